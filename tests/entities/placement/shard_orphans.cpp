// What a member that was away brings back, and what it must not.
#include <cstddef>
#include <string>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities/placement/tombstones.hpp"
#include "tests/support/entities/core_cluster.hpp"

namespace caf_gossip::test {

namespace {

struct replicated_pair : core_cluster {
  replicated_pair() {
    cfg.shards = 1;
    cfg.replicas = 1;
  }

  std::string ask(char member, const std::string& key, const std::string& text = "") {
    const auto before = responses;
    send(member, key, text);
    BOOST_TEST(responses == before + 1, last_error);
    return response;
  }

  /// Moves the shard between a and b, without e.
  void change_owners(int times) {
    for (int change = 0; change < times; ++change)
      show("ab", "ab", change % 2 == 0 ? "b" : "a");
  }

  void heal() {
    show("abe");
    pass(1s);
  }
};

struct five_voters : replicated_pair {
  static constexpr int entities = 40;

  five_voters() {
    policy = partition_policy::majority;
    cfg.shards = 16;
    cfg.replicas = 2;
  }

  /// d and e are cut off. Their view has no other host, but `members` keeps their majority.
  void write_on_both_sides(const std::string& members, const std::string& minority_write) {
    show("abcde", "abcde", "cde");
    for (int id = 0; id < entities; ++id)
      ask('c', std::to_string(id), "1");
    intercept = [](char from, char to, shard_message&) { return (from < 'd') == (to < 'd'); };
    show("de", members, "de");
    show("abc");
    for (int id = 0; id < entities; ++id) {
      send('d', std::to_string(id), minority_write);
      ask('c', std::to_string(id), "2");
    }
    pass(2 * cfg.wait);
    intercept = nullptr;
    started_after = {{'d', 1min}, {'e', 1min}};
    show("abcde");
    pass(2s);
    for (int id = 0; id < entities; ++id)
      BOOST_TEST(ask('d', std::to_string(id)) == "12");
    BOOST_TEST(losses.empty());
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(shard_orphans, replicated_pair)

BOOST_AUTO_TEST_CASE(revive_nothing_under_majority_after_any_number_of_deletions_and_owners) {
  policy = partition_policy::majority;
  show("abe", "abe", "ae");
  constexpr auto count = 2 * detail::shard_tombstones_max;
  for (std::size_t id = 0; id < count; ++id)
    ask('a', std::to_string(id), "1");
  show("ab");
  for (std::size_t id = 1; id < count; ++id)
    ask('a', std::to_string(id), "quit");
  change_owners(50);
  heal();
  for (std::size_t id = 0; id < count; ++id)
    BOOST_TEST(ask('e', std::to_string(id)) == (id == 0 ? "1" : ""));
  BOOST_TEST(losses.empty());
}

BOOST_FIXTURE_TEST_CASE(include_no_write_of_a_minority_with_too_few_hosts, five_voters) {
  write_on_both_sides("ade", "x");
}

BOOST_FIXTURE_TEST_CASE(include_no_deletion_of_such_a_minority, five_voters) {
  write_on_both_sides("abde", "quit");
}

BOOST_FIXTURE_TEST_CASE(include_no_write_of_a_minority_with_enough_hosts, five_voters) {
  cfg.replicas = 1;
  show("abcde", "abcde", "cd");
  for (int id = 0; id < entities; ++id)
    ask('c', std::to_string(id), "1");
  intercept = [](char from, char to, shard_message&) { return (from < 'd') == (to < 'd'); };
  show("de", "ade", "de");
  show("abc");
  for (int id = 0; id < entities; ++id) {
    send('d', std::to_string(id), "x");
    ask('c', std::to_string(id), "quit");
  }
  pass(2 * cfg.wait);
  intercept = nullptr;
  started_after = {{'d', 1min}, {'e', 1min}};
  show("abcde");
  pass(2s);
  for (int id = 0; id < entities; ++id)
    BOOST_TEST(ask('d', std::to_string(id)) == "");
  BOOST_TEST(losses.empty());
}

BOOST_FIXTURE_TEST_CASE(include_no_write_after_a_host_has_begun_to_leave, five_voters) {
  write_on_both_sides("abcde", "x");
}

BOOST_FIXTURE_TEST_CASE(do_not_keep_too_few_hosts_from_running, five_voters) {
  show("abcde");
  show("abcde", "abcde", "de");
  for (int id = 0; id < entities; ++id)
    BOOST_TEST(ask('a', std::to_string(id), "1") == "1");
}

BOOST_AUTO_TEST_CASE(revive_nothing_that_either_of_two_running_sides_has_deleted) {
  for (const int changes : {0, 1, 20}) {
    cores.clear();
    show("abe", "abe", "ae");
    for (const auto* key : {"anna", "emil", "again"})
      ask('a', key, "1");
    show("ab");
    show("e");
    ask('a', "anna", "2");
    ask('a', "anna", "quit");
    ask('e', "emil", "quit");
    ask('e', "again", "quit");
    ask('e', "again", "3");
    change_owners(changes);
    heal();
    BOOST_TEST(ask('b', "anna") + ask('b', "emil") == "");
    BOOST_TEST(ask('b', "again") == "3");
    BOOST_TEST(losses.empty());
  }
}

BOOST_AUTO_TEST_CASE(revive_no_entity_that_many_owners_have_changed) {
  show("abe", "abe", "ae");
  ask('a', "anna", "1");
  for (std::size_t round = 0; round < 2 * state_lineage::earlier_max; ++round) {
    change_owners(2);
    ask('a', "anna", "2");
  }
  ask('a', "anna", "quit");
  heal();
  BOOST_TEST(ask('e', "anna") == "");
}

BOOST_AUTO_TEST_CASE(keep_and_report_a_change_that_conflicts_with_a_deletion) {
  show("abe", "abe", "ae");
  ask('a', "anna", "1");
  show("ab");
  show("e");
  ask('a', "anna", "quit");
  ask('e', "anna", "2");
  change_owners(20);
  heal();
  BOOST_TEST(ask('a', "anna") == "12");
  BOOST_TEST(!losses.empty());
}

BOOST_AUTO_TEST_CASE(keep_the_newest_tombstones_and_count_the_others) {
  shard_content content;
  std::size_t dropped = 0;
  for (auto id = detail::shard_tombstones_max + 3; id > 0; --id) {
    content.states[std::to_string(id)] = {};
    ++content.version.changes;
    dropped += detail::replace_by_tombstone(content, std::to_string(id));
  }
  BOOST_TEST(dropped == 3U);
  for (const auto& [key, tombstone] : content.tombstones)
    BOOST_TEST(tombstone.version.changes > 3U);
  content.tombstones[std::string(detail::shard_tombstone_bytes_max, 'x')].version.epoch = 1;
  BOOST_TEST(detail::trim_tombstones(content.tombstones) == detail::shard_tombstones_max);
}

BOOST_AUTO_TEST_CASE(of_a_cluster_that_was_founded_later_never_replace_real_states) {
  cfg.shards = 16;
  started_after = {{'a', 1min}, {'b', 1min}};
  for (const int changes : {0, 7}) {
    cores.clear();
    show("e");
    show("ab");
    change_owners(changes);
    for (int id = 0; id < 32; ++id) {
      ask('e', std::to_string(id), "real");
      ask('a', std::to_string(id), "new");
    }
    heal();
    for (int id = 0; id < 32; ++id)
      BOOST_TEST(ask('a', std::to_string(id)) == "real");
  }
}

BOOST_AUTO_TEST_CASE(of_a_seed_that_has_restarted_alone_stop_no_activation) {
  cfg.shards = 16;
  cfg.replicas = 0;
  started_after['a'] = 1min;
  show("e");
  for (int id = 0; id < 32; ++id)
    ask('e', std::to_string(id), "1");
  show("a");
  show("ae");
  BOOST_TEST(!running['e'].empty());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
