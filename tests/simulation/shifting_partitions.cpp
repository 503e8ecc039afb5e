/// `in-partition=majority` on the real membership, through chains of partitions and crashes.
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/membership/partition_rule.hpp"
#include "simulator/simulator.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

/// Node numbers are written as digits.
struct majority_cluster : simulator {
  majority_cluster(std::uint64_t seed, std::uint32_t count, const char* trust = nullptr)
      : simulator(seed) {
    cfg.in_partition = "majority";
    if (trust != nullptr)
      cfg.security_trust = trust;
    with_state = false;
    for (std::uint32_t number = 0; number < count; ++number)
      start(add(), {0});
    run_for(10s);
    BOOST_TEST(running().size() == count);
  }

  ~majority_cluster() override {
    for (const auto& violation : violations())
      BOOST_ERROR(violation);
  }

  std::string running() {
    std::string result;
    for (const auto number : living()) {
      const auto roster = node(number).membership->snapshot();
      if (roster.joined && partition_rule{partition_policy::majority}.may_go_on(roster, now()))
        result += std::to_string(number);
    }
    return result;
  }

  /// Returns the nodes that run when the sides have settled.
  std::string split(const std::string& groups) {
    for (std::uint32_t number = 0; number < groups.size(); ++number)
      network.set_group(number, static_cast<std::uint32_t>(groups[number] - 'A'));
    run_for(60s); // A small side may postpone its death declarations for isolation-timeout.
    return running();
  }

  void join(std::uint32_t seed, char group) {
    const auto number = add();
    network.set_group(number, static_cast<std::uint32_t>(group - 'A'));
    start(number, {seed});
    run_for(10s);
  }
};

} // namespace

BOOST_AUTO_TEST_SUITE(shifting_partitions)

BOOST_AUTO_TEST_CASE(stop_two_of_five) {
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    majority_cluster sut{seed, 5};
    BOOST_TEST(sut.split("AABBB") == "234");
    BOOST_TEST(sut.split("AABBA") == "014");
    BOOST_TEST(sut.split("AAAAA") == "01234");
  }
}

BOOST_AUTO_TEST_CASE(do_not_stop_a_cluster_that_shrinks_by_kills) {
  for (const auto* trust : {"keys", "pinned"})
    for (std::uint64_t seed = 1; seed <= 3; ++seed) {
      majority_cluster sut{seed, 9, trust};
      for (const auto& victims : {std::vector{0U, 1U, 2U, 3U}, {4U, 5U}, {6U}}) {
        for (const auto victim : victims)
          sut.kill(victim);
        sut.run_for(15s);
      }
      BOOST_TEST(sut.running() == "78");
    }
}

BOOST_AUTO_TEST_CASE(stop_a_cluster_that_shrinks_by_silence_until_an_operator_acts) {
  majority_cluster sut{1, 5};
  sut.lose_host(0);
  sut.lose_host(1);
  BOOST_TEST(sut.split("") == "234");
  sut.lose_host(2);
  BOOST_TEST(sut.split("") == "");
  const auto remove_voter = [&](std::uint32_t voter) {
    return sut.call(3, [&](sim_node& node, time_point now) {
      return node.membership->remove_voter(simulator::address_of(voter), now).has_value();
    });
  };
  BOOST_TEST(!remove_voter(3), "this node is active");
  BOOST_TEST(!remove_voter(4), "the member is active");
  BOOST_TEST(remove_voter(0));
  BOOST_TEST(remove_voter(1));
  sut.run_for(2s);
  BOOST_TEST(sut.running() == "34");
}

BOOST_AUTO_TEST_CASE(do_not_start_a_minority_that_downs_the_other_side) {
  majority_cluster sut{1, 5};
  for (const auto number : {0U, 1U})
    sut.network.set_group(number, 1);
  for (const auto unreachable : {2U, 3U, 4U})
    BOOST_TEST(sut.call(0, [&](sim_node& node, time_point now) {
      return node.membership->down(simulator::address_of(unreachable), now).has_value();
    }));
  BOOST_TEST(sut.split("BBAAA") == "234");
}

BOOST_AUTO_TEST_CASE(let_newcomers_replace_lost_hosts) {
  majority_cluster sut{1, 3};
  for (std::uint32_t lost = 0; lost < 4; ++lost) {
    sut.lose_host(lost);
    BOOST_TEST(sut.split("").size() == 2U);
    sut.join(lost + 1, 'A');
  }
  BOOST_TEST(sut.running() == "456");
}

BOOST_AUTO_TEST_CASE(do_not_start_a_minority_by_newcomers_or_restarts) {
  majority_cluster sut{1, 5};
  BOOST_TEST(sut.split("AABBB") == "234");
  sut.join(0, 'A');
  sut.join(0, 'A');
  sut.kill(1);
  sut.start(1, {0});
  BOOST_TEST(sut.split("") == "234");
  BOOST_TEST(sut.split("AAAAAAA") == "0123456");
}

BOOST_AUTO_TEST_CASE(never_run_two_sides) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    majority_cluster sut{seed, static_cast<std::uint32_t>(3 + seed % 4)};
    std::string groups(sut.size(), 'A');
    for (int round = 0; round < 5; ++round) {
      for (auto& group : groups)
        group = static_cast<char>('A' + sut.random().below(2 + seed % 2));
      std::set<char> running;
      for (const char digit : sut.split(groups))
        running.insert(groups[static_cast<std::size_t>(digit - '0')]);
      BOOST_TEST(running.size() <= 1U, "seed " << seed << ": " << groups << " " << sut.running());
      if (sut.size() < 9 && sut.random().below(2) == 0) {
        const auto contact = static_cast<std::uint32_t>(sut.random().below(sut.size()));
        groups += groups[contact];
        sut.join(contact, groups.back());
      }
    }
    sut.network.heal();
    BOOST_TEST(sut.run_until([&] { return sut.running().size() == sut.size(); }, 5min, 1s),
               "seed " << seed << ": after the heal only " << sut.running() << " run");
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
