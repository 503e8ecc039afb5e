// Journals, loading, readiness and the leave of nodes with replicated tables.
#include <filesystem>
#include <fstream>
#include <string>
#include <variant>

#include <boost/test/unit_test.hpp>

#include "tests/actors/cluster/tables/table_nodes.hpp"

namespace caf_gossip::test {

namespace {

namespace fs = std::filesystem;

bool mentions(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

void overwrite_byte(const std::string& path, std::streamoff offset) {
  std::fstream file{path, std::ios::in | std::ios::out | std::ios::binary};
  file.seekp(offset).put('\xee');
}

struct written_tables : three_table_nodes {
  written_tables() {
    BOOST_REQUIRE(at(0).flags.put("beta", "on"));
    BOOST_REQUIRE(at(1).revoked.insert("token", 24h));
    BOOST_REQUIRE(at(2).usage.add("acme", 3));
    world.advance(2s);
  }

  void crash_all() {
    for (std::size_t slot = 0; slot < 3; ++slot)
      crash(slot);
  }

  void check_rows(std::size_t slot) {
    BOOST_TEST(at(slot).flag("beta") == "on");
    BOOST_TEST(at(slot).revoked.contains("token").value());
    BOOST_TEST(at(slot).usage.total("acme").value() == 3U);
    BOOST_TEST(at(slot).node->facade().is_ready());
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(table_durability, written_tables)

BOOST_AUTO_TEST_CASE(reads_fail_and_the_node_is_unready_until_all_replicas_are_back) {
  crash_all();
  const auto& first = start(0);
  const auto joined = first.node->ask<void>(first.node->facade().node_actor(), await_joined{1h});
  const auto loaded = first.ask(await_loaded{"revoked", 1h});
  world.advance(1min);
  BOOST_TEST(code_of(first.revoked.contains("token")) == errc::invalid_state);
  BOOST_TEST(code_of(first.flags.put("beta", "off")) == errc::invalid_state);
  BOOST_TEST(mentions(first.node->facade().why_not_ready().value().what, "1 of its 3 replicas"));
  BOOST_TEST((!first.flags.is_loaded() && !joined.arrived() && !loaded.arrived()));
  const auto late = first.ask(await_loaded{"revoked", 0s});
  BOOST_TEST(mentions(late.text(), "1 of its 3 replicas"), late.text());
  BOOST_TEST(!start(1).flags.is_loaded());
  start(3); // It replaces the third replica.
  BOOST_TEST((joined.code() == errc::none && loaded.code() == errc::none));
  check_rows(0);
  check_rows(1);
}

BOOST_AUTO_TEST_CASE(a_member_with_a_journal_keeps_a_table_from_starting_empty) {
  crash_all();
  auto& holder = add_node({{"state-dir", caf::config_value{directory(0)}}});
  BOOST_REQUIRE(holder.start().code() == errc::none);
  world.advance(3s);
  auto& empty = open(3, {{"seeds", caf::config_value{std::vector{to_string(holder.where())}}}});
  BOOST_REQUIRE(empty.node->start().code() == errc::none);
  world.advance(1min);
  BOOST_TEST(empty.node->facade().members().size() == 2U);
  BOOST_TEST(code_of(empty.revoked.contains("token")) == errc::invalid_state);
}

BOOST_AUTO_TEST_CASE(a_founder_waits_for_the_members_of_an_older_cluster) {
  const auto& founder = open(3, {{"seeds", caf::config_value{std::vector<std::string>{}}}});
  BOOST_REQUIRE(founder.node->start().code() == errc::none);
  world.advance(200ms);
  BOOST_REQUIRE(founder.node->facade().is_joined());
  BOOST_TEST(code_of(founder.revoked.contains("token")) == errc::invalid_state);
  world.advance(3s);
  BOOST_TEST(founder.revoked.is_loaded());
}

BOOST_AUTO_TEST_CASE(a_minority_confirms_nothing_and_names_the_commands) {
  crash(1);
  crash(2);
  world.advance(1min);
  BOOST_REQUIRE(at(0).flags.put("beta", "off"));
  const auto stored = at(0).ask(await_stored{"flags", 0, 1s});
  world.advance(2s);
  BOOST_TEST(stored.code() == errc::timeout);
  BOOST_TEST(mentions(stored.text(), "`gossipctl data force-load flags`"), stored.text());
  BOOST_TEST(mentions(at(0).findings(), "'flags' confirms no write"));
  BOOST_TEST(at(0).ask(await_stored{"flags", 1, 1s}).code() == errc::none);
}

BOOST_AUTO_TEST_CASE(a_program_can_force_the_load) {
  crash_all();
  BOOST_TEST(!start(0).flags.is_loaded());
  BOOST_REQUIRE(at(0).flags.force_load());
  BOOST_TEST(at(0).flag("beta") == "on");
  BOOST_TEST(!at(0).revoked.is_loaded());
}

BOOST_AUTO_TEST_CASE(an_old_disk_revives_nothing) {
  crash(2);
  BOOST_REQUIRE(at(1).flags.erase("beta"));
  world.advance(5min); // The tombstone is pruned.
  start(2);
  for (std::size_t slot = 0; slot < 3; ++slot)
    BOOST_TEST(at(slot).flag("beta") == "-");
}

BOOST_AUTO_TEST_CASE(a_graceful_leave_hands_over_the_last_writes) {
  BOOST_REQUIRE(at(0).usage.add("first"));
  world.settle(); // The next push is a second away.
  BOOST_REQUIRE(at(0).usage.add("acme", 4));
  const auto stopped = at(0).node->stop();
  BOOST_REQUIRE(world.advance_until([&] { return stopped.arrived(); }, 500ms));
  BOOST_TEST(stopped.code() == errc::none);
  BOOST_TEST(at(1).usage.total("acme").value() == 7U);
  BOOST_TEST(code_of(at(0).usage.add("acme")) == errc::already_stopped);
  BOOST_TEST(code_of(at(0).usage.total("acme")) == errc::already_stopped);

  BOOST_REQUIRE(at(0).node->start().code() == errc::none);
  BOOST_REQUIRE(world.advance_until([&] { return at(0).usage.add("acme").has_value(); }, 5s));
  BOOST_TEST(world.advance_until([&] { return at(1).usage.total("acme") == 8U; }));
}

BOOST_AUTO_TEST_CASE(a_leave_reports_writes_that_no_member_has_stored) {
  using fate = net::memory_network::fate;
  world.network.filter_frames([](const authority&, const authority&, const wire::frame& frame) {
    return std::holds_alternative<wire::table_message>(frame.body) ? fate::drop : fate::deliver;
  });
  BOOST_REQUIRE(at(0).flags.put("last", "on"));
  const auto stopped = at(0).node->stop();
  BOOST_REQUIRE(world.advance_until([&] { return stopped.arrived(); }, 25s));
  BOOST_TEST(stopped.code() == errc::timeout);
  BOOST_TEST(mentions(stopped.text(), "table 'flags'"), stopped.text());

  world.network.filter_frames({});
  crash(0);
  start(0);
  world.advance(10s);
  BOOST_TEST(at(1).flag("last") == "on");
}

BOOST_AUTO_TEST_CASE(a_damaged_journal_is_reloaded_from_members_and_set_aside) {
  crash(0);
  overwrite_byte(journal(0, "revoked"), 30);
  fs::resize_file(journal(0, "flags"), fs::file_size(journal(0, "flags")) - 3); // a torn tail
  start(0);
  check_rows(0);
  check_rows(1);
  const auto findings = at(0).findings();
  BOOST_TEST(mentions(findings, "revoked.table"), findings);
  BOOST_TEST(mentions(findings, "flags.table': its last"), findings);
  BOOST_TEST(!mentions(findings, "usage"), findings);
  BOOST_TEST(fs::exists(journal(0, "revoked") + ".unusable"));
}

BOOST_AUTO_TEST_CASE(a_torn_journal_stays_until_its_snapshot_is_written) {
  crash(0);
  const auto path = journal(0, "flags");
  std::ofstream{path, std::ios::app} << "torn";
  const auto size = fs::file_size(path);
  fs::create_directory(path + ".new"); // Snapshots fail.
  BOOST_TEST(code_of(start(0).flags.put("beta", "off")) == errc::store_unavailable);
  BOOST_TEST(fs::file_size(path) == size);
}

BOOST_AUTO_TEST_CASE(a_lone_node_with_a_damaged_journal_refuses_after_each_restart) {
  crash_all();
  fs::resize_file(journal(0, "revoked"), 0);
  for (int restart = 0; restart < 2; ++restart) {
    const auto read = start(0).revoked.contains("token");
    BOOST_REQUIRE(code_of(read) == errc::invalid_state);
    BOOST_TEST(mentions(read.error().text, "journal is damaged"), read.error().text);
    crash(0);
  }
}

BOOST_AUTO_TEST_CASE(a_failing_disk_refuses_writes_until_it_works_again) {
  const auto path = journal(0, "flags");
  fs::remove(path);
  fs::create_symlink("/dev/full", path);
  fs::create_directory(path + ".new"); // Snapshots fail too.
  BOOST_REQUIRE(at(0).flags.put("first", "on"));
  world.advance(1s);
  const auto refused = at(0).flags.put("second", "on");
  BOOST_REQUIRE(code_of(refused) == errc::store_unavailable);
  BOOST_TEST(mentions(refused.error().text, "No space left on device"), refused.error().text);
  BOOST_REQUIRE(at(1).flags.put("third", "on"));
  const auto stored = at(1).ask(await_stored{"flags", 3, 30s});
  world.advance(30s);
  BOOST_TEST((stored.arrived() && stored.code() == errc::timeout));
  BOOST_TEST(mentions(at(0).findings(), "its journal has failed"));
  BOOST_TEST(at(0).flag("third") == "on");

  fs::remove(path + ".new");
  BOOST_REQUIRE(world.advance_until([&] { return at(0).flags.put("second", "on").has_value(); }));
  BOOST_TEST(at(0).ask(await_stored{"flags", 3, 1s}).code() == errc::none);
  BOOST_TEST(at(0).findings() == "");
  BOOST_TEST(!fs::is_symlink(path));
}

BOOST_AUTO_TEST_CASE(a_journal_of_another_kind_or_cluster_is_refused_and_kept) {
  crash(0);
  const caf::config_value state_dir{directory(0)};
  auto* node = &add_node({{"state-dir", state_dir}, {"cluster-name", caf::config_value{"other"}}});
  const auto foreign = replicated_data::of(node->sys()).counters("usage");
  BOOST_REQUIRE(code_of(foreign) == errc::invalid_state);
  BOOST_TEST(mentions(foreign.error().text, "belong to the cluster"), foreign.error().text);
  world.remove(*node);

  node = &add_node({{"state-dir", state_dir}});
  const auto data = replicated_data::of(node->sys());
  BOOST_TEST(code_of(data.counters("flags")) == errc::invalid_argument);
  BOOST_TEST(code_of(data.map<std::string>("flags")) == errc::none);
  BOOST_TEST(!fs::exists(journal(0, "flags") + ".unusable"));
}

BOOST_AUTO_TEST_CASE(a_handle_that_outlives_its_node_fails) {
  const auto flags = at(0).flags;
  const auto data = at(0).data;
  crash(0);
  BOOST_TEST(code_of(flags.get("beta")) == errc::already_stopped);
  BOOST_TEST(code_of(flags.await_stored(1s)) == errc::already_stopped);
  BOOST_TEST(code_of(data.counters("new")) == errc::already_stopped);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
