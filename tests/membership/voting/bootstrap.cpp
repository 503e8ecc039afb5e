// Cold starts and restarts on the real membership.
#include "caf_gossip/membership/voting/bootstrap.hpp"

#include <cstdint>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/membership/partition_rule.hpp"
#include "caf_gossip/membership/readiness.hpp"
#include "simulator/simulator.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

/// Five nodes, whose numbers are written as digits. Nodes 0 and 1 are the seeds.
struct seeded_cluster : simulator {
  explicit seeded_cluster(std::uint64_t seed = 1) : simulator(seed) {
    cfg.in_partition = "majority";
    while (size() < 5)
      add();
  }

  ~seeded_cluster() override {
    for (const auto& violation : violations())
      BOOST_ERROR(violation);
  }

  void boot(const std::string& digits, duration span = 10s) {
    for (const char digit : digits)
      start(static_cast<std::uint32_t>(digit - '0'), {0, 1});
    run_for(span);
  }

  /// Returns the nodes that may start entities.
  std::string hosting() {
    std::string result;
    for (const auto number : living()) {
      const auto view = node(number).membership->snapshot();
      partition_rule rule{policy_of(cfg, false)};
      if (view.joined && !rule.awaits_bootstrap(view) && rule.may_go_on(view, now()))
        result += std::to_string(number);
    }
    return result;
  }

  bool first_seed_hosts_within(duration limit) {
    return run_until([this] { return hosting().starts_with('0'); }, limit, 10ms);
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(bootstrap, seeded_cluster)

BOOST_AUTO_TEST_CASE(lets_no_node_found_a_cluster_alone_on_a_network) {
  start(0, {});
  BOOST_TEST(!first_seed_hosts_within(1min));
  BOOST_TEST(why_lone_founder_waits(node(0).membership->snapshot()).has_value());
  start(1, {0});
  BOOST_TEST(first_seed_hosts_within(1s));
}

BOOST_AUTO_TEST_CASE(minds_a_silent_seed_although_enough_members_are_there) {
  cfg.bootstrap_expect = 2;
  boot("1", 0s);
  lose_host(1);
  boot("02", 1min);
  BOOST_TEST(hosting() == "");
}

BOOST_AUTO_TEST_CASE(does_not_delay_a_single_node) {
  cfg.port = 7000;
  cfg.bootstrap_expect = 1;
  start(0, {});
  BOOST_TEST(first_seed_hosts_within(20ms));
  cfg = {};
  cfg.in_partition = "everybody";
  cfg.port = 7000;
  start(0, {});
  BOOST_TEST(hosting() == "0");
}

BOOST_AUTO_TEST_CASE(lets_a_founder_wait_for_survivors_even_if_clocks_differ) {
  set_clock(1, 1h);
  boot("01", 1200ms);
  BOOST_TEST(hosting() == "");
  run_for(500ms);
  BOOST_TEST(hosting() == "01");
}

BOOST_AUTO_TEST_CASE(does_not_wait_in_a_cluster_that_has_run_without_votes) {
  cfg.in_partition = "everybody";
  boot("01");
  cfg.in_partition = "majority";
  boot("2", 1s);
  BOOST_TEST(hosting() == "012");
}

BOOST_AUTO_TEST_CASE(lets_survivors_reach_a_restarted_seed_before_it_hosts) {
  for (std::uint64_t seed = 1; seed <= 9; ++seed) {
    seeded_cluster sut{seed};
    sut.boot("01234");
    for (const auto number : {0U, 1U})
      if (seed % 3 == 0)
        sut.lose_host(number);
      else
        BOOST_TEST(sut.stop(number).has_value());
    sut.run_for(seed % 3 == 0 ? 0s : 5s);
    sut.boot("0", 0s);
    BOOST_TEST(sut.first_seed_hosts_within(20s));
    BOOST_TEST(sut.node(0).membership->table().active_count() > 1U, "seed " << seed);
  }
}

BOOST_AUTO_TEST_CASE(brings_a_restarted_sole_seed_back_within_a_second) {
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    seeded_cluster sut{seed};
    sut.cfg.in_partition = seed % 2 == 0 ? "majority" : "everybody";
    for (std::uint32_t number = 0; number < 5; ++number)
      sut.start(number, {0});
    sut.run_for(10s);
    if (seed % 3 == 0)
      sut.kill(0);
    else if (seed % 3 == 1)
      sut.lose_host(0);
    else
      BOOST_TEST(sut.stop(0).has_value());
    sut.run_for(seed * 20s);
    sut.start(0, {0});
    const auto is_back = [&] { return sut.node(0).membership->table().active_count() == 5; };
    BOOST_TEST(sut.run_until(is_back, 1s, 10ms), "seed " << seed);
  }
}

BOOST_AUTO_TEST_CASE(holds_a_sole_seed_that_restarts_before_the_members_miss_it) {
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    seeded_cluster sut{seed};
    sut.cfg.detector = detector_names.at(seed % detector_names.size());
    for (std::uint32_t number = 0; number < 3; ++number)
      sut.start(number, {0});
    sut.run_for(10s + seed * 70ms);
    sut.lose_host(0);
    sut.start(0, {0});
    BOOST_TEST(sut.first_seed_hosts_within(20s));
    BOOST_TEST(sut.node(0).membership->table().active_count() == 3U, "seed " << seed);
  }
}

BOOST_AUTO_TEST_CASE(does_not_take_silent_seeds_for_absent_ones) {
  boot("012");
  network.set_group(0, 1);
  boot("0", 0s);
  BOOST_TEST(!first_seed_hosts_within(1min));
  const auto view = node(0).membership->snapshot();
  BOOST_TEST(view.joined, "membership stays available");
  const auto reason = why_founder_waits(view).value();
  BOOST_TEST(reason.advice.find("remove-voter " + to_string(address_of(1))) != std::string::npos);
  network.heal();
  BOOST_TEST(first_seed_hosts_within(10s));
  BOOST_TEST(node(0).membership->table().active_count() >= 2U, "only beside a survivor");
  run_for(2s);
  BOOST_TEST(node(0).membership->table().active_count() == 3U);
}

BOOST_AUTO_TEST_CASE(needs_a_silent_seed_written_off_only_on_the_oldest_member) {
  boot("1", 0s);
  lose_host(1);
  boot("0");
  boot("2");
  BOOST_TEST(!why_founder_waits(node(2).membership->snapshot()));
  const auto remove = [&](auto& self, time_point at) {
    return self.membership->remove_voter(address_of(1), at);
  };
  BOOST_TEST(call(0, remove).has_value());
  run_for(2s);
  BOOST_TEST(hosting() == "02");
}

BOOST_AUTO_TEST_CASE(holds_every_member_of_a_new_cluster_with_a_silent_seed) {
  boot("1", 0s);
  lose_host(1);
  cfg.in_partition = "everybody";
  boot("0");
  cfg.in_partition = "majority";
  boot("2", 1min);
  BOOST_TEST(hosting() == "");
}

BOOST_AUTO_TEST_CASE(lets_an_operator_write_off_a_silent_seed) {
  boot("1", 0s);
  lose_host(1);
  boot("02");
  BOOST_TEST(hosting() == "");
  const auto remove = [](sim_node& self, time_point at) {
    return self.membership->remove_voter(address_of(1), at);
  };
  BOOST_TEST(call(0, remove).has_value());
  BOOST_TEST(first_seed_hosts_within(1s));
  kill(2);
  cfg.bootstrap_expect = 1;
  boot("0", 0s);
  BOOST_TEST(first_seed_hosts_within(2s));
}

BOOST_AUTO_TEST_CASE(serves_a_cold_start_within_two_seconds) {
  boot("210", 2s);
  BOOST_TEST(hosting() == "012");
}

BOOST_AUTO_TEST_CASE(keeps_the_majority_if_both_seeds_fail_right_after_the_founding) {
  for (int seed = 0; seed < 16; ++seed) {
    seeded_cluster sut{static_cast<std::uint64_t>(seed)};
    sut.with_state_dir = seed % 2 == 0;
    sut.boot("01234", 0s);
    BOOST_REQUIRE(sut.first_seed_hosts_within(10s));
    sut.run_for(seed * 20ms);
    sut.lose_host(0);
    sut.lose_host(1);
    sut.run_for(20s);
    BOOST_TEST(sut.hosting() == "234", "seed " << seed << ": " << sut.hosting());
  }
}

BOOST_AUTO_TEST_CASE(keeps_the_majority_if_the_founder_fails_while_members_join) {
  for (int seed = 0; seed < 16; ++seed) {
    seeded_cluster sut{static_cast<std::uint64_t>(seed)};
    sut.cfg.bootstrap_expect = 3;
    sut.boot("01", 5s);
    for (const auto* digit : {"2", "3", "4"})
      sut.boot(digit, seed % 8 * 3ms);
    BOOST_REQUIRE(sut.first_seed_hosts_within(10s));
    sut.run_for(seed % 5 * 40ms);
    sut.lose_host(0);
    sut.run_for(20s);
    BOOST_TEST(sut.hosting() == "1234", "seed " << seed << ": " << sut.hosting());
  }
}

BOOST_AUTO_TEST_CASE(lets_a_cold_start_wait_for_its_hosts_only_once) {
  for (const auto* policy : {"everybody", "majority", "oldest"}) {
    seeded_cluster sut;
    sut.cfg.in_partition = policy;
    sut.cfg.bootstrap_expect = 3;
    sut.boot("01", 0s);
    BOOST_TEST(!sut.first_seed_hosts_within(10s));
    sut.boot("2", 1s);
    BOOST_TEST(sut.hosting() == "012");
    BOOST_TEST((sut.stop(1) && sut.stop(2)));
    sut.run_for(5s);
    sut.boot("3", 1s);
    BOOST_TEST(sut.hosting() == "03");
  }
}

BOOST_AUTO_TEST_CASE(does_not_start_seeds_that_restart_inside_a_partition) {
  for (const bool has_state_dir : {false, true}) {
    seeded_cluster sut;
    sut.with_state_dir = has_state_dir;
    sut.cfg.bootstrap_expect = has_state_dir ? 0 : 3;
    sut.boot("01234");
    sut.network.set_group(0, 1);
    sut.network.set_group(1, 1);
    sut.boot("01", 0s);
    BOOST_TEST(!sut.first_seed_hosts_within(20s));
    BOOST_TEST(sut.hosting() == "234");
    sut.network.heal();
    sut.run_for(15s);
    BOOST_TEST(sut.hosting() == "01234");
  }
}

BOOST_AUTO_TEST_CASE(resumes_with_a_majority_of_the_saved_voters_at_new_addresses) {
  with_state_dir = true;
  boot("01234");
  for (const auto number : living()) {
    lose_host(number);
    move(number);
  }
  boot("01");
  BOOST_TEST(hosting() == "");
  boot("4");
  BOOST_TEST(hosting() == "014");
}

BOOST_AUTO_TEST_CASE(lets_a_majority_of_the_saved_voters_wait_for_survivors) {
  for (std::uint64_t seed = 0; seed < 8; ++seed) {
    seeded_cluster sut{seed};
    sut.with_state_dir = true;
    sut.cfg.bootstrap_expect = seed % 2 == 0 ? 0 : 3;
    sut.boot("01234");
    for (const auto number : {0U, 1U, 2U})
      sut.lose_host(number);
    sut.boot("012", 0s);
    BOOST_REQUIRE(sut.first_seed_hosts_within(5s));
    const auto& members = sut.node(0).membership->table();
    BOOST_TEST((members.find(id_of(3)) != nullptr || members.find(id_of(4)) != nullptr),
               "seed " << seed);
  }
}

BOOST_AUTO_TEST_CASE(lets_an_older_founder_wait_for_a_member_with_saved_voters) {
  with_state_dir = true;
  boot("01234");
  network.set_group(0, 1);
  network.set_group(1, 1);
  kill(1);
  with_state_dir = false;
  boot("0", 100ms);
  with_state_dir = true;
  boot("1", 0s);
  BOOST_TEST(!run_until([this] { return hosting().starts_with('0'); }, 5s, 1ms));
}

BOOST_AUTO_TEST_CASE(waits_for_the_member_that_left_last) {
  with_state_dir = true;
  boot("012");
  for (const auto number : living()) {
    BOOST_TEST(stop(number).has_value());
    run_for(5s);
  }
  boot("01");
  BOOST_TEST(hosting() == "", "node 2 may still run alone");
  boot("2");
  BOOST_TEST(hosting() == "012");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
