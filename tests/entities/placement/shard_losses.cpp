// A used shard whose copies are all gone refuses requests, and what ends that.
#include <algorithm>
#include <cstddef>
#include <set>
#include <string>
#include <variant>

#include <boost/test/unit_test.hpp>

#include "tests/support/entities/core_cluster.hpp"

namespace caf_gossip::test {

namespace {

/// At first a and b are the hosts, and c only calls.
struct doomed_pair : core_cluster {
  doomed_pair() {
    cfg.replicas = 1;
    cfg.type = "user";
    policy = partition_policy::majority;
  }

  void use_shard() {
    show("abc", "abc", "ab");
    BOOST_TEST(ask('c') == "1");
  }

  /// Appends "1" to anna's state, and returns the state or "refused".
  std::string ask(char member, const std::string& key = "anna") {
    const auto before = rejected.size();
    send(member, key, "1");
    return rejected.size() > before ? "refused" : response;
  }

  void crash(const std::string& victims, const std::string& survivors) {
    for (const char name : victims) {
      cores.erase(name);
      running.erase(name);
      started_after[name] += 1min;
    }
    show(survivors);
  }

  std::size_t lost_shards() {
    std::size_t count = 0;
    for (const auto& [name, member] : cores)
      count += member.stats().lost_shards;
    return count;
  }

  std::size_t accept_loss() {
    std::size_t count = 0;
    for (auto& [name, member] : cores)
      count += member.accept_loss(now);
    run();
    return count;
  }

  void cut(const std::string& side) {
    intercept = [side](char from, char to, shard_message&) {
      return (side.find(from) == std::string::npos) == (side.find(to) == std::string::npos);
    };
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(shard_losses, doomed_pair)

BOOST_AUTO_TEST_CASE(refuse_requests_until_an_operator_accepts_the_loss) {
  use_shard();
  crash("ab", "c");
  pass(1min);
  BOOST_TEST(ask('c') == "refused");
  BOOST_TEST(last_error.find("`gossipctl entities accept-loss user`") != std::string::npos);
  BOOST_TEST((lost_shards() == 1U && refused_shards == 1U && losses.empty()));
  BOOST_TEST((core('c').stats().coming.empty() && core('c').stats().stalled_shards == 0U));
  BOOST_TEST(accept_loss() == 1U);
  BOOST_TEST(ask('c') == "1");
  BOOST_TEST((lost_shards() == 0U && losses.size() == 1U));
  BOOST_TEST(accept_loss() == 0U);
}

BOOST_AUTO_TEST_CASE(do_not_follow_from_the_loss_of_a_machine_with_two_hosts) {
  constexpr int entities = 100;
  machines = {{'a', "x"}, {'b', "x"}, {'c', "y"}, {'d', "y"}, {'e', "z"}};
  show("abcde");
  for (int id = 0; id < entities; ++id)
    BOOST_TEST(ask('e', std::to_string(id)) == "1");
  crash("ab", "cde");
  for (int id = 0; id < entities; ++id)
    BOOST_TEST(ask('e', std::to_string(id)) == "11");
}

BOOST_AUTO_TEST_CASE(refuse_the_requests_that_have_waited_for_the_claim) {
  use_shard();
  show("abcd", "abcd", "ab");
  cores.erase('a');
  cores.erase('b');
  show("c", "cd", "c");
  send('c', "anna", "1");
  BOOST_TEST(rejected.empty());
  show("d", "cd", "c");
  BOOST_TEST(rejected.size() == 1U);
}

BOOST_AUTO_TEST_CASE(concern_no_shard_that_was_never_used) {
  use_shard();
  crash("ab", "c");
  for (int id = 0; id < 64; ++id) {
    const auto key = std::to_string(id);
    const bool is_lost = shard_of(key, cfg.shards) == shard_of("anna", cfg.shards);
    BOOST_TEST(ask('c', key) == (is_lost ? "refused" : "1"));
  }
}

BOOST_AUTO_TEST_CASE(end_when_the_owner_or_the_replica_returns) {
  for (const std::string members : {"ac", "bc"}) {
    cores.clear();
    use_shard();
    show("c");
    BOOST_TEST(ask('c') == "refused");
    cores.erase(members == "ac" ? 'b' : 'a');
    started_after[members[0]] += 1min; // It was declared dead.
    show(members);
    pass(1s);
    BOOST_TEST(ask('c') == "11");
    BOOST_TEST((lost_shards() == 0U && losses.empty()));
  }
}

BOOST_AUTO_TEST_CASE(outlast_all_processes_that_have_seen_the_crash) {
  use_shard();
  crash("ab", "c");
  for (const std::string pair : {"cd", "de", "ea", "ab"}) {
    show({std::min(pair[0], pair[1]), std::max(pair[0], pair[1])});
    crash(pair.substr(0, 1), pair.substr(1));
    BOOST_TEST(ask(pair[1]) == "refused", pair);
    BOOST_TEST(lost_shards() == 1U);
  }
}

BOOST_AUTO_TEST_CASE(reach_a_member_that_has_joined_without_claiming) {
  use_shard();
  crash("ab", "c");
  lose<shard_claim>();
  show("cd", "cd", "c");
  is_lost = nullptr;
  pass(1s);
  crash("c", "d");
  BOOST_TEST(ask('d') == "refused");
  BOOST_TEST(refused_shards == 1U, "a known loss is not reported again");
}

BOOST_AUTO_TEST_CASE(keep_a_host_from_leaving_until_a_successor_knows) {
  cfg.shards = 1;
  use_shard();
  crash("ab", "c");
  show("c", "cd", "d");
  BOOST_TEST(!core('c').is_empty());
  show("d", "cd", "d");
  pass(1s);
  BOOST_TEST(core('c').is_empty());
}

BOOST_AUTO_TEST_CASE(keep_an_outdated_copy_for_the_operator) {
  cfg.shards = 1;
  show("abce", "abce", "ae");
  ask('c');
  show("abc", "abc", "ab");
  BOOST_TEST(ask('c') == "11");
  crash("ab", "c");
  started_after['e'] += 1min;
  show("ce", "ce", "c");
  pass(1s);
  BOOST_TEST(ask('c') == "refused");
  BOOST_TEST((core('e').is_empty() && core('e').finish_leave() == 0U));
  crash("e", "c");
  BOOST_TEST(accept_loss() == 1U);
  BOOST_TEST(ask('c') == "11");
}

BOOST_AUTO_TEST_CASE(concern_a_shard_that_has_migrated_with_only_a_deleted_entity) {
  cfg.shards = 1;
  use_shard();
  send('c', "anna", "quit");
  show("abcde", "abcde", "de");
  pass(1s);
  crash("de", "abc");
  pass(1s);
  BOOST_TEST(ask('c') == "refused");
}

BOOST_AUTO_TEST_CASE(need_a_new_acceptance_each_time) {
  use_shard();
  crash("ab", "c");
  BOOST_TEST(accept_loss() == 1U);
  use_shard();
  crash("ab", "c");
  BOOST_TEST(ask('c') == "refused");
}

BOOST_AUTO_TEST_CASE(delay_no_rebalance) {
  cfg.shards = 1024;
  show("abc", "abc", "ab");
  for (int id = 0; id < 1024; ++id)
    ask('c', std::to_string(id));
  crash("ab", "c");
  const auto lost = lost_shards();
  show("cd");
  BOOST_TEST(core('d').stats().lost_shards > shard_placement::migrating_max);
  BOOST_TEST(lost_shards() == lost);
  BOOST_TEST(core('c').stats().slots + core('d').stats().slots + lost == cfg.shards);
}

BOOST_AUTO_TEST_CASE(are_noticed_because_no_use_precedes_its_announcement) {
  show("abcde", "abcde", "ab");
  cut("ab");
  send('a', "anna", "1");
  pass(1s);
  BOOST_TEST(responses == 0U, "the majority takes the shard for unused");
  intercept = nullptr;
  pass(1s);
  BOOST_TEST(response == "1");
}

BOOST_AUTO_TEST_CASE(are_not_called_unused_by_a_witness_that_was_declared_dead) {
  cfg.shards = 1;
  show("abe", "abe", "ab");
  show("abc", "abc", "ab");
  cut("e");
  BOOST_TEST(ask('c') == "1");
  intercept = nullptr;
  for (const char name : {'a', 'b', 'c'})
    cores.erase(name);
  started_after['e'] += 1min;
  show("e");
  BOOST_TEST(ask('e') == "refused");
}

BOOST_AUTO_TEST_CASE(are_only_reported_where_the_options_accept_them) {
  const auto defaults = cfg;
  for (int choice = 0; choice < 3; ++choice) {
    cores.clear();
    losses.clear();
    cfg = defaults;
    cfg.accepts_loss = choice == 0;
    cfg.replicas = choice == 1 ? 0 : 1;
    if (choice == 2) {
      cfg.store = store_kind::conditional;
      cfg.save_after = 1min;
    }
    use_shard();
    crash("ab", "c");
    BOOST_TEST(ask('c') == "1");
    BOOST_TEST(losses.size() == 1U);
  }
}

BOOST_AUTO_TEST_CASE(are_announced_to_the_members_that_join) {
  use_shard();
  crash("ab", "c");
  std::string informed;
  intercept = [&](char, char to, shard_message& message) {
    if (const auto* claim = std::get_if<shard_claim>(&message))
      if (std::ranges::any_of(claim->shards, [](const auto& x) { return x.lost.epoch > 0; }))
        informed += to;
    return true;
  };
  show("cde", "cde", "c");
  BOOST_TEST((std::set(informed.begin(), informed.end()) == std::set{'d', 'e'}), informed);
  BOOST_TEST(ask('d') == "refused");
}

BOOST_AUTO_TEST_CASE(spare_the_replicas_on_a_host_that_makes_none_itself) {
  core('a');
  cfg.replicas = 0;
  show("ab", "ab", "ab");
  std::string key = "0";
  while (core('a').owner(key)->id != "a")
    key += '0';
  ask('a', key);
  crash("a", "b");
  BOOST_TEST(ask('b', key) == "11");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
