/// A node of 0.7.0 or older neither joins through this node nor admits it.
#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <variant>

#include <boost/test/unit_test.hpp>

#include "tests/support/membership/coordinator_fixture.hpp"

namespace caf_gossip::test {

namespace {

const std::string refusal_text = "node 'old' runs caf_gossip 0.7.0 or older, which cannot work "
                                 "with releases after 0.8.0; upgrade all nodes to 0.8.0 first";

struct beside_an_old_node : coordinator_fixture {
  member_ref old = named("old");
  roster_page old_page{{record_of(old, member_status::up)}, {}};

  expected<void> receive_from_old(membership_payload payload, std::uint64_t correlation = 0) {
    auto head = head_of(old, correlation);
    head.is_outdated = true;
    return call([&](auto& sut) { return sut.receive({head, std::move(payload)}, now); });
  }

  /// The old node responds to each `Request` that this node has sent to it.
  template <class Request>
  void respond(const membership_payload& response) {
    for (const auto& message : std::exchange(outbounds, {}))
      if (std::holds_alternative<Request>(message.payload) && message.target == old.address)
        (void)receive_from_old(response, message.head.correlation);
  }

  void check_that_the_seed_is_refused() {
    BOOST_TEST(core->table().find(old.id) == nullptr);
    const auto refusals = told<join_refused>();
    BOOST_REQUIRE(!refusals.empty());
    BOOST_TEST(refusals.back().seed == old.address);
    BOOST_TEST(refusals.back().code == errc::wrong_protocol);
    BOOST_TEST(refusals.back().reason == refusal_text);
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(outdated_nodes, beside_an_old_node)

BOOST_AUTO_TEST_CASE(a_seed_refuses_an_old_node_and_reports_it,
                     *boost::unit_test::description("S4.7")) {
  start();
  (void)receive_from_old(join_request{record_of(old, member_status::joining)}, 5);
  BOOST_TEST(question_to(old) == 0U);
  const auto refused = sent<join_response>(old).at(0).refused.value();
  BOOST_TEST(refused.code == errc::wrong_protocol);
  BOOST_TEST(refused.text == refusal_text);
  BOOST_TEST(told<rejoin_refused>().at(0).reason == refusal_text);
  BOOST_TEST(core->table().find(old.id) == nullptr);
}

BOOST_AUTO_TEST_CASE(a_joining_node_takes_no_old_node_for_a_seed) {
  start({named("absent").address});
  (void)receive_from_old(join_request{record_of(old, member_status::joining)}, 5);
  pass(10s);
  BOOST_TEST(sent<join_response>(old).at(0).refused.value().code == errc::wrong_protocol);
  BOOST_TEST(sent<join_request>(old).empty());
}

BOOST_AUTO_TEST_CASE(an_admission_by_an_old_seed_does_not_count) {
  start({old.address});
  tick();
  respond<join_request>(join_response{{}, old_page});
  check_that_the_seed_is_refused();
  BOOST_TEST(!core->is_joined());
}

BOOST_AUTO_TEST_CASE(the_first_seed_forms_no_cluster_while_an_old_seed_responds) {
  start({self.address, old.address});
  for (int step = 0; step < 600; ++step) {
    pass(100ms);
    respond<join_request>(join_response{refusal{errc::authority_conflict, "cannot reach"}, {}});
  }
  check_that_the_seed_is_refused();
  BOOST_TEST(!core->is_joined());
}

BOOST_AUTO_TEST_CASE(an_old_node_at_the_address_of_a_former_member_is_no_seed) {
  start({old.address});
  tick();
  respond<join_request>(join_response{refusal{errc::unknown_authority, "no longer here"}, {}});
  BOOST_TEST(told<join_refused>().at(0).code == errc::unknown_authority);
}

BOOST_AUTO_TEST_CASE(a_client_takes_no_member_list_from_an_old_seed) {
  core = std::make_unique<membership_coordinator>(cfg, 7, clock, signatures);
  BOOST_REQUIRE(core->start_client(self, {old.address}, now));
  tick();
  respond<roster_request>(roster_response{old_page});
  check_that_the_seed_is_refused();
}

// If the two nodes ignored each other, each would declare the other dead and take over its shards.
BOOST_AUTO_TEST_CASE(an_old_member_that_another_member_has_admitted_stays_a_member) {
  start();
  add(named("released"));
  BOOST_REQUIRE(tell(named("released"), record_of(old, member_status::up)));
  BOOST_TEST(receive_from_old(ping{}, 5).has_value());
  BOOST_TEST(sent<ping_ack>(old).size() == 1U);
  BOOST_TEST(is_member(old));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
