/// A lack of CPU time causes no false death.
#include <chrono>
#include <cstdint>
#include <optional>
#include <variant>

#include <boost/test/unit_test.hpp>

#include "simulator/simulator.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

/// The join responses of node 0 never arrive.
class overloaded_cluster : public simulator {
public:
  overloaded_cluster() : simulator(1) {
    with_state = false;
    BOOST_REQUIRE(start_converged(40));
    run_for(5s);
  }

  /// All members but `exempt` run only five times a second.
  void starve(duration span, std::uint32_t exempt) {
    for (const auto end = now() + span; now() < end; run_for(200ms))
      for (const auto number : living())
        if (number != exempt)
          pause(number, 190ms);
  }

  /// If set, only this node's gossip arrives.
  std::optional<std::uint32_t> only_gossiper;

private:
  bool lets_pass(const sim_message& message) override {
    const auto* payload = std::get_if<membership_payload>(&message.body);
    if (only_gossiper && message.from != only_gossiper && std::get_if<delta>(payload) != nullptr)
      return false;
    return message.from != 0 || std::get_if<join_response>(payload) == nullptr;
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(overloaded_members, overloaded_cluster)

BOOST_AUTO_TEST_CASE(a_node_without_the_response_of_its_seed_joins_through_an_observer) {
  const auto newcomer = add();
  start(newcomer, {0});
  run_for(20s);
  BOOST_TEST(node(newcomer).membership->is_joined());
  BOOST_TEST(counted().deaths.empty());
}

BOOST_AUTO_TEST_CASE(starved_observers_wait_longer_for_a_silent_member_but_not_for_ever) {
  pause(7, 2min);
  starve(30s, 7);
  BOOST_TEST(counted().deaths.empty());
  starve(45s, 7);
  BOOST_TEST(counted().deaths.size() == 1U);
}

BOOST_AUTO_TEST_CASE(starved_observers_do_not_wait_for_a_process_that_has_exited) {
  starve(5s, 7);
  kill(7);
  starve(3s, 7);
  BOOST_TEST(counted().deaths.size() == 1U);
}

BOOST_AUTO_TEST_CASE(observers_that_were_starved_recently_wait_longer_for_a_stalled_process) {
  pause(7, 2min);
  starve(5s, 7);
  run_for(15s);
  BOOST_TEST(counted().deaths.empty());
  run_for(10s);
  BOOST_TEST(counted().deaths.size() == 1U);
}

BOOST_AUTO_TEST_CASE(a_leave_is_no_death_if_gossip_is_slower_than_the_exit) {
  for (std::uint32_t leaver = 1; leaver <= 10; ++leaver) {
    only_gossiper = leaver;
    call(leaver,
         [](sim_node& member, time_point time) { (void)member.membership->leave_cluster(time); });
    run_for(4ms);
    kill(leaver);
    run_for(300ms);
    only_gossiper.reset();
    run_for(10s);
  }
  BOOST_TEST(counted().deaths.empty());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
