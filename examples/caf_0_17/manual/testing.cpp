/// A program of docs/guide/testing.md, for CAF 0.17.6.
#define BOOST_TEST_MODULE carts
#include <boost/test/included/unit_test.hpp>
#include <caf_gossip/reminders.hpp>
#include <caf_gossip/test_kit.hpp>

using namespace std::chrono_literals;

caf::behavior cart(caf::stateful_actor<int>* self, const std::string& /*user*/) {
  return {[self](int items) {
            caf_gossip::set_reminder(self, "expiry", 30min, caf::delete_atom{});
            self->state += items;
          },
          [self](caf::get_atom) { return self->state; },
          [self](caf::delete_atom) { self->state = 0; }};
}

// The service's main function calls this too, with its own store.
auto host_carts(caf_gossip::cluster& node, const std::shared_ptr<caf_gossip::entity_store>& store) {
  return node.entities<std::string>("cart", cart, {.store = store});
}

BOOST_AUTO_TEST_CASE(a_cart_expires_although_its_host_crashes) {
  caf_gossip::test_cluster cluster{host_carts, {.strict = true}};
  const auto carts = cluster.entities<std::string>("cart");
  cluster.call(carts, "anna", 3);
  cluster.crash(cluster.owner(carts, "anna"));
  cluster.advance(29min);
  BOOST_TEST(cluster.call<int>(carts, "anna", caf::get_atom{}) == 3);
  cluster.advance(1min);
  BOOST_TEST(cluster.call<int>(carts, "anna", caf::get_atom{}) == 0);
}

BOOST_AUTO_TEST_CASE(a_retry_adds_nothing) {
  caf_gossip::test_cluster cluster{host_carts, {.strict = true}};
  const auto carts = cluster.entities<std::string>("cart");
  cluster.fail_store(caf_gossip::store_fault::lost_acknowledgments);
  const auto added = cluster.request(caf_gossip::once(carts), "anna", 3);
  cluster.advance(1s);
  BOOST_TEST(!added.is_ready()); // committed, but the host does not know
  cluster.crash(cluster.owner(carts, "anna"));
  cluster.heal_store();
  BOOST_TEST(added.error_code() == caf_gossip::errc::none);
  BOOST_TEST(cluster.call<int>(carts, "anna", caf::get_atom{}) == 3);
}

BOOST_AUTO_TEST_CASE(items_are_added_once_wherever_a_host_crashes) {
  caf_gossip::crash_after_each_step(host_carts, [](caf_gossip::test_cluster& cluster) {
    const auto carts = cluster.entities<std::string>("cart");
    cluster.call(caf_gossip::once(carts), "anna", 3);
    cluster.end_faults();
    caf_gossip::require_equal("the cart", cluster.call<int>(carts, "anna", caf::get_atom{}), 3);
  });
}
