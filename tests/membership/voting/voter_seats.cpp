// Seats with disks, the transfer of sets and the lease of a singleton, on the real membership.
#include <algorithm>
#include <cstdint>
#include <string>
#include <variant>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/base/seat_view.hpp"
#include "simulator/simulator.hpp"
#include "tests/support/membership/coordinator_fixture.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

struct seated_cluster : simulator {
  explicit seated_cluster(std::uint32_t count = 3) : simulator(1) {
    cfg.in_partition = "majority";
    with_state_dir = true;
    while (size() < count)
      start(add(), {0});
    run_for(10s);
  }

  ~seated_cluster() override {
    for (const auto& violation : violations())
      BOOST_ERROR(violation);
  }

  detail::seat_view seats(std::uint32_t number) {
    return *node(number).membership->summary().seats;
  }

  void want_lease(std::uint32_t number) {
    call(number, [](sim_node& who, time_point now) { who.membership->want_lease("s", true, now); });
    run_for(1s);
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(voter_seats, seated_cluster)

BOOST_AUTO_TEST_CASE(stay_with_an_absent_member_until_down) {
  lose_host(2);
  run_for(10min);
  BOOST_TEST((seats(0).seats == 3U && seats(0).absent.at(0).id == id_of(2)));
  BOOST_TEST(call(1, [](sim_node& who, time_point now) {
    return who.membership->down(address_of(2), now).has_value();
  }));
  run_for(2s);
  BOOST_TEST((seats(0).seats == 2U && seats(0).absent.empty()));
}

BOOST_AUTO_TEST_CASE(are_released_before_a_leave_even_if_a_loss_is_not_detected_yet) {
  lose_host(2);
  BOOST_REQUIRE(stop(1).has_value());
  run_for(30s);
  BOOST_TEST(!node(1).is_alive());
  BOOST_TEST(seats(0).is_current);
}

BOOST_AUTO_TEST_CASE(of_members_that_have_stopped_together_go_at_the_next_start) {
  seated_cluster sut{5};
  for (const auto number : sut.living())
    BOOST_REQUIRE(sut.stop(number).has_value());
  sut.run_for(10s);
  for (const auto number : {0U, 1U, 2U})
    sut.start(number, {0});
  sut.run_for(10s);
  BOOST_TEST((sut.seats(0).is_current && sut.seats(0).seats == 3U));
}

BOOST_AUTO_TEST_CASE(can_be_removed_although_a_member_has_taken_their_address) {
  const auto first = address_of(0);
  const auto third = address_of(2);
  for (const auto number : living())
    lose_host(number);
  take_address(1, 0);
  start(1, {});
  run_for(10s);
  BOOST_REQUIRE(seats(1).is_stopped);
  for (const auto& address : {third, first})
    BOOST_TEST(call(1, [&](sim_node& who, time_point now) {
      return who.membership->remove_voter(address, now).has_value();
    }));
  run_for(2s);
  BOOST_TEST((seats(1).is_current && seats(1).seats == 1U));
}

BOOST_AUTO_TEST_CASE(give_a_lease_that_ends_before_the_majority_stops_waiting) {
  want_lease(2);
  BOOST_TEST((seats(2).has_majority_lease && !seats(2).may_rival_run));
  network.set_group(2, 1);
  BOOST_REQUIRE(run_until([this] { return !seats(0).absent.empty(); }, 30s, 10ms));
  run_for(cfg.suspicion_timeout);
  BOOST_TEST((!seats(2).has_majority_lease && seats(0).may_rival_run));
  run_for(2s);
  BOOST_TEST(!seats(0).may_rival_run);
}

BOOST_AUTO_TEST_CASE(need_no_margin_after_a_kill) {
  want_lease(0);
  kill(2);
  run_for(200ms);
  BOOST_TEST((seats(0).has_majority_lease && !seats(0).may_rival_run));
}

BOOST_AUTO_TEST_CASE(start_no_singleton_beside_a_silent_member) {
  network.set_group(2, 1);
  want_lease(0);
  BOOST_TEST((seats(0).has_majority_lease && seats(0).may_rival_run));
}

BOOST_FIXTURE_TEST_CASE(that_a_member_lacks_are_refused_at_once, coordinator_fixture) {
  start();
  const auto peer = named("a");
  BOOST_REQUIRE(call(
      [&](auto& member) { return member.join(record_of(peer, member_status::joining), now); }));
  BOOST_TEST(receive(peer, voters_request{7}, 9).has_value());
  BOOST_TEST(std::ranges::any_of(outbounds, [](const auto& sent) {
    const auto* response = std::get_if<voters_response>(&sent.payload);
    return response != nullptr && response->voters.voters.empty() && sent.head.correlation == 9;
  }));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
