// What becomes of the seat of a lost voter, on the real membership.
#include <cstdint>
#include <string>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/membership/members/vote.hpp"
#include "caf_gossip/membership/partition_rule.hpp"
#include "simulator/simulator.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

/// Node numbers are written as digits. Node 0 wins a tie.
struct voting_cluster : simulator {
  voting_cluster() : simulator(1) { with_state = false; }

  ~voting_cluster() override {
    for (const auto& violation : violations())
      BOOST_ERROR(violation);
  }

  /// Adds a node at a new port on the machine of `neighbor`.
  std::uint32_t add_beside(std::uint32_t neighbor) {
    const auto number = add();
    take_address(number, neighbor);
    for (std::uint32_t step = 0; step < 10 * number; ++step)
      move(number);
    for (std::uint32_t other = 0; other < number; ++other) // The moves have passed their ports.
      take_address(other, other);
    return number;
  }

  void start_voter(std::uint32_t number, std::uint32_t seed) {
    start(number, {seed});
    call(number, [](sim_node& who, time_point now) { who.membership->enable_voting(now); });
  }

  void found(std::uint32_t count, bool is_one_machine) {
    add();
    while (size() < count)
      is_one_machine ? add_beside(0) : add();
    for (std::uint32_t number = 0; number < count; ++number)
      start_voter(number, 0);
    run_for(10s);
    BOOST_REQUIRE(running().size() == count);
  }

  std::string running() {
    std::string result;
    for (const auto number : living()) {
      const auto view = node(number).membership->snapshot();
      partition_rule rule{policy_of(cfg, false)};
      if (view.joined && rule.may_go_on(view, now()) && !rule.awaits_recount(view))
        result += std::to_string(number);
    }
    return result;
  }

  std::string running_after(duration span) {
    run_for(span);
    return running();
  }

  bool refusal_has(std::uint32_t number, const std::string& part) {
    return why_nothing_starts(node(number).membership->snapshot()).find(part) != std::string::npos;
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(lost_voters, voting_cluster)

BOOST_AUTO_TEST_CASE(do_not_exist_until_something_needs_the_majority) {
  start(add(), {0});
  start(add(), {0});
  run_for(10s);
  kill(0);
  run_for(10s);
  const auto view = node(1).membership->snapshot();
  BOOST_TEST(!vote_of(view.members.at(0).rec).has_value());
  BOOST_TEST(view.lost_voters.empty());
}

BOOST_AUTO_TEST_CASE(free_their_seats_if_they_are_killed_on_this_machine) {
  for (const auto victim : {0U, 1U}) {
    voting_cluster sut;
    sut.found(2, true);
    const auto survivor = 1 - victim;
    sut.kill(victim);
    BOOST_TEST(sut.running_after(100ms) == std::to_string(survivor));
    sut.start_voter(sut.add_beside(survivor), survivor);
    BOOST_TEST(sut.running_after(2s).size() == 2U);
    sut.kill(survivor);
    BOOST_TEST(sut.running_after(100ms) == "2");
  }
}

BOOST_AUTO_TEST_CASE(free_their_seats_if_most_of_one_machine_is_killed) {
  found(5, true);
  for (const auto victim : {0U, 1U, 2U, 3U})
    kill(victim);
  BOOST_TEST(running_after(15s) == "4");
}

BOOST_AUTO_TEST_CASE(keep_their_seats_while_they_are_frozen) {
  found(2, true);
  pause(0, 1h);
  run_for(60s);
  BOOST_TEST(refusal_has(1, "'node-00000'"));
  kill(0);
  BOOST_TEST(running_after(2s) == "1");
}

BOOST_AUTO_TEST_CASE(keep_their_seats_if_they_may_have_run_without_this_node) {
  found(2, true);
  pause(1, 1h);
  run_for(60s);
  kill(0);
  resume(1);
  BOOST_TEST(running_after(60s) == "");
}

BOOST_AUTO_TEST_CASE(free_their_seats_again_when_this_node_has_caught_up) {
  found(2, true);
  pause(1, 60s);
  BOOST_TEST(running_after(120s) == "01");
  kill(0);
  BOOST_TEST(running_after(100ms) == "1");
}

BOOST_AUTO_TEST_CASE(keep_their_seats_behind_a_shared_gateway) {
  cfg.advertise = to_string(address_of(0));
  found(2, true);
  kill(0);
  BOOST_TEST(running_after(60s) == "");
}

BOOST_AUTO_TEST_CASE(stop_another_machine_with_an_error_that_names_the_way_out) {
  found(2, false);
  kill(0);
  BOOST_TEST(running_after(60s) == "");
  const auto address = to_string(address_of(0));
  BOOST_TEST(refusal_has(1, "'node-00000' at " + address));
  BOOST_TEST(refusal_has(1, "`gossipctl remove-voter " + address + "`"));
  BOOST_TEST(refusal_has(1, "`gossipd` as third voter"));
  BOOST_TEST(call(1, [](sim_node& who, time_point now) {
    return who.membership->remove_voter(address_of(0), now).has_value();
  }));
  BOOST_TEST(running_after(100ms) == "1");
  BOOST_TEST(why_nothing_starts(node(1).membership->snapshot()) == "");
}

BOOST_AUTO_TEST_CASE(are_all_named_and_can_be_removed_by_the_last_survivor) {
  found(3, false);
  lose_host(0);
  lose_host(1);
  BOOST_TEST(running_after(60s) == "");
  BOOST_TEST((refusal_has(2, "'node-00000'") && refusal_has(2, "'node-00001'")));
  BOOST_TEST(!refusal_has(2, "third voter"));
  for (const auto lost : {0U, 1U}) {
    BOOST_TEST(running() == "");
    BOOST_TEST(call(2, [lost](sim_node& who, time_point now) {
      return who.membership->remove_voter(address_of(lost), now).has_value();
    }));
    run_for(100ms);
  }
  BOOST_TEST(running() == "2");
  BOOST_TEST(why_nothing_starts(node(2).membership->snapshot()) == "");
}

BOOST_AUTO_TEST_CASE(stop_nothing_if_the_higher_id_of_two_falls_silent) {
  found(2, false);
  lose_host(1);
  for (int second = 0; second < 60; ++second)
    BOOST_TEST(running_after(1s) == "0");
}

BOOST_AUTO_TEST_CASE(pass_a_refused_seat_only_to_a_new_process_on_their_machine) {
  found(2, false);
  kill(0);
  start_voter(add(), 1);
  BOOST_TEST(running_after(60s) == "");
  start_voter(add_beside(0), 1);
  BOOST_TEST(running_after(2s) == "123");
  lose_host(3);
  BOOST_TEST(running_after(60s) == "12");
}

BOOST_AUTO_TEST_CASE(pass_on_no_seat_before_their_address_refuses) {
  found(2, false);
  lose_host(0);
  run_for(60s);
  start_voter(add_beside(0), 1);
  BOOST_TEST(running_after(60s) == "");
  // The machine is back, and the process is not.
  start(0, {0});
  kill(0);
  BOOST_TEST(running_after(3s) == "12");
}

BOOST_AUTO_TEST_CASE(pass_their_seats_to_themselves_at_a_new_port) {
  for (const auto downtime : {0s, 60s}) {
    voting_cluster sut;
    sut.found(2, false);
    sut.kill(0);
    sut.run_for(downtime);
    sut.move(0);
    sut.start_voter(0, 1);
    BOOST_TEST(sut.running_after(10s) == "01");
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
