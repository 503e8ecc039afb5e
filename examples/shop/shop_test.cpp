/// The shop's entities on two hosts in one thread, with a manual clock.
#define BOOST_TEST_MODULE shop
#include "shop.hpp"

#include <boost/test/included/unit_test.hpp>
#include <caf_gossip/test_kit.hpp>

using namespace std::chrono_literals;
using namespace shop;
using caf_gossip::once;

void start_host(caf_gossip::cluster& node, const std::shared_ptr<caf_gossip::entity_store>& store) {
  host(node, {.store = store}, 30min);
}

/// Five books are in stock, and two are in Anna's cart.
struct fixture {
  caf_gossip::test_cluster kit{
      start_host, {.configure = caf_gossip::compat::add_id_block<caf::id_block::shop>}};
  service app{kit.entities<std::string, cart_actor>("cart"),
              kit.entities<std::string, stock_actor>("stock"),
              kit.entities<std::string, order_actor>("order"),
              kit.transaction<checkout_handle>("checkout")};
  std::vector<std::string> products{"book"};

  fixture() {
    kit.call(app.stocks, "book", restock{5, 1200});
    kit.call(app.carts, "anna", add_item{"book", 2});
  }

  std::int64_t books() { return kit.call(app.stocks, "book", show{}).available; }
};

BOOST_FIXTURE_TEST_CASE(a_reservation_expires_across_a_crash, fixture) {
  kit.call(app.checkout, "1", "anna", products);
  kit.advance(20min);
  kit.crash(kit.owner(app.orders, "1"));
  kit.advance(9min);
  BOOST_TEST(books() == 3);
  kit.advance(2min);
  BOOST_TEST(books() == 5);
  BOOST_TEST(kit.request(app.orders, "1", pay{}).error_text() == "the reservation has expired");
}

BOOST_FIXTURE_TEST_CASE(a_paid_order_keeps_its_products, fixture) {
  kit.call(app.checkout, "1", "anna", products);
  kit.call(app.orders, "1", pay{});
  kit.advance(31min);
  BOOST_TEST(kit.call(app.orders, "1", show{}).status == "paid");
  BOOST_TEST(books() == 3);
}

BOOST_FIXTURE_TEST_CASE(a_refused_checkout_changes_nothing, fixture) {
  kit.call(app.carts, "anna", add_item{"lamp", 1});
  products.emplace_back("lamp");
  BOOST_TEST(kit.request(app.checkout, "1", "anna", products).error_text()
             == "lamp is out of stock");
  BOOST_TEST(books() == 5);
  BOOST_TEST(kit.call(app.carts, "anna", show{}).items.size() == 2U);
  BOOST_TEST(kit.request(app.orders, "1", show{}).error_text() == "there is no order 1");
}

BOOST_FIXTURE_TEST_CASE(a_repeated_checkout_takes_effect_once, fixture) {
  BOOST_TEST(kit.call(once(app.checkout, "key"), "1", "anna", products).total == 2400);
  kit.restart_all();
  BOOST_TEST(kit.call(once(app.checkout, "key"), "1", "anna", products).total == 2400);
  BOOST_TEST(kit.request(app.checkout, "1", "anna", products).error_text()
             == "order 1 already exists");
  BOOST_TEST(books() == 3);
}

BOOST_FIXTURE_TEST_CASE(a_checkout_outlasts_an_outage_of_the_store, fixture) {
  kit.fail_store();
  const auto checkout = kit.request(app.checkout, "1", "anna", products);
  kit.advance(3s);
  BOOST_TEST(!checkout.is_ready());
  kit.heal_store();
  BOOST_TEST(checkout.value().status == "reserved");
  BOOST_TEST(books() == 3);
}
