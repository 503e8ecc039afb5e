// What a node finds again in its folder, and what it does when that is of no use.
#include "actors/cluster/membership/saved_state/saved_state.hpp"

#include <filesystem>
#include <fstream>
#include <sstream>

#include <unistd.h>

#include <boost/test/unit_test.hpp>

#include "actors/cluster/membership/security/security_watch.hpp"
#include "actors/cluster/time/clocks.hpp"

namespace caf_gossip::test {

namespace {

namespace fs = std::filesystem;

struct own_folder {
  config cfg;
  fs::path path = fs::temp_directory_path() / ("caf_gossip_state_" + std::to_string(::getpid()));
  const unix_time now = time_of_day();
  const saved_node known{"shop",
                         "a",
                         42,
                         {{"b", 0, {"10.0.0.1", 4000}}, {"", 0, {"::1", 4001}}},
                         {{"b", {"00ff", 0}}, {"c", {"01ff", 17}}}};

  own_folder() {
    fs::remove_all(path);
    cfg.cluster_name = "shop";
    cfg.state_dir = path.string();
  }
  ~own_folder() { fs::remove_all(path); }
  own_folder(const own_folder&) = delete;
  own_folder& operator=(const own_folder&) = delete;

  [[nodiscard]] std::shared_ptr<saved_state> open(const std::string& machine = "") const {
    return saved_state::open(cfg, now, machine).value();
  }
  void write(const std::string& text) const { std::ofstream{path / "node.json"} << text; }
  [[nodiscard]] std::string read(const std::string& name) const {
    std::stringstream all;
    all << std::ifstream{path / name}.rdbuf();
    return all.str();
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(saved_state, own_folder)

BOOST_AUTO_TEST_CASE(is_there_in_the_next_run) {
  auto run = open();
  BOOST_TEST(run->problem() == "");
  BOOST_TEST(run->last().id == "");
  BOOST_TEST(run->save(known).has_value());
  run.reset();
  run = open();
  BOOST_TEST((run->last() == known));
  BOOST_TEST(run->problem() == "");
}

BOOST_AUTO_TEST_CASE(may_tell_addresses_without_names) {
  (void)open();
  write(R"({"format": 1, "cluster": "shop", "node": "a", "incarnation": 42,
            "members": ["10.0.0.1:4000", "[::1]:4001"]})");
  const auto read = open()->last();
  BOOST_REQUIRE(read.members.size() == 2U);
  BOOST_TEST(read.members[1].id == "");
  BOOST_TEST(read.members[1].address == (authority{"::1", 4001}));
}

// Hosts that were made from one image would all be one node.
BOOST_AUTO_TEST_CASE(that_was_copied_to_another_machine_gives_no_name) {
  auto first = known;
  first.machine = "first";
  BOOST_TEST(open("first")->save(first).has_value());
  std::ofstream{path / "identity.key"} << "secret";
  BOOST_TEST(open("first")->problem() == "");
  BOOST_TEST(open("")->last().id == "a", "a container does not know its machine");
  const auto copy = open("second");
  BOOST_TEST(copy->last().id == "");
  BOOST_TEST(copy->last().incarnation == 0U);
  BOOST_TEST(copy->last().members.empty(), "a clone must not join production");
  BOOST_TEST(copy->problem().find("from node 'a' on another machine, so this node takes a new id")
                 != std::string::npos,
             copy->problem());
  BOOST_TEST(read("identity.key.unusable") == "secret");
  BOOST_TEST(!fs::exists(path / "identity.key"));
}

BOOST_AUTO_TEST_CASE(that_was_moved_keeps_a_name_that_was_given) {
  auto first = known;
  first.machine = "first";
  BOOST_TEST(open("first")->save(first).has_value());
  cfg.security_trust = "listed";
  BOOST_TEST(open("second")->last().id == "a");
  BOOST_TEST(open("second")->problem().find("empty it if that node still exists")
             != std::string::npos);
  cfg.security_trust = "keys";
  cfg.node_id = "a";
  BOOST_TEST(open("second")->last().id == "a");
  BOOST_TEST(open("second")->problem() == "");
}

BOOST_AUTO_TEST_CASE(that_was_copied_for_a_node_of_another_name_gives_no_key) {
  auto first = known;
  first.machine = "first";
  for (const auto* machine : {"first", "second"}) {
    cfg.node_id = "a";
    BOOST_TEST(open("first")->save(first).has_value());
    std::ofstream{path / "identity.key"} << "secret";
    cfg.node_id = "b";
    BOOST_TEST(open(machine)->problem() != "");
    BOOST_TEST(fs::exists(path / "identity.key") == (machine == first.machine));
  }
  BOOST_TEST(read("identity.key.unusable") == "secret");
}

BOOST_AUTO_TEST_CASE(has_the_name_for_the_list_before_the_node_is_on_it) {
  cfg.security_trust = "listed";
  cfg.security_nodes_file = (path / "nodes").string();
  auto first = open();
  auto named = cfg;
  named.node_id = "by-chance";
  BOOST_TEST(!open_node_keys(named, *first, now).has_value(), "there is no list yet");
  BOOST_TEST(read("identity.pub").ends_with(" by-chance\n"));
  first.reset();
  BOOST_TEST(open()->last().id == "by-chance");
}

BOOST_AUTO_TEST_CASE(keeps_what_was_set_aside_before_within_a_bound) {
  (void)open();
  constexpr int bound = state_folder::set_aside_max;
  for (int i = 1; i <= bound + 2; ++i) {
    write("torn " + std::to_string(i));
    (void)open();
  }
  BOOST_TEST(read("node.json.unusable") == "torn " + std::to_string(bound + 2));
  BOOST_TEST(read("node.json.unusable.1") == "torn 1");
  BOOST_TEST(!fs::exists(path / ("node.json.unusable." + std::to_string(bound + 1))));
}

BOOST_AUTO_TEST_CASE(is_for_its_owner_only) {
  BOOST_TEST(open()->save(known).has_value());
  const auto others = fs::perms::group_all | fs::perms::others_all;
  for (const auto& each : {path, path / "node.json", path / "lock"})
    BOOST_TEST((fs::status(each).permissions() & others) == fs::perms::none);
}

BOOST_AUTO_TEST_CASE(belongs_to_one_node_at_a_time) {
  auto first = open();
  const auto second = caf_gossip::saved_state::open(cfg, now);
  BOOST_TEST(second.error().code == errc::invalid_state);
  BOOST_TEST(second.error().text.find("another node uses the directory") != std::string::npos);
  first.reset();
  BOOST_TEST(caf_gossip::saved_state::open(cfg, now).has_value());
}

BOOST_AUTO_TEST_CASE(that_is_of_no_use_is_set_aside_and_explained) {
  BOOST_TEST(open()->save(known).has_value());
  const auto good = read("node.json");
  const auto with = [&](const std::string& from, const std::string& to) {
    auto text = good;
    return text.replace(text.find(from), from.size(), to);
  };
  const std::pair<std::string, std::string> all[] = {
      {"", "parse error"},
      {good.substr(0, good.size() / 2), "parse error"},
      {"[1]", "cannot use at()"},
      {with("\"shop\"", "1"), "type must be"},
      {with("42", "\"x\""), "not an integer"},
      {with("42", "4.3e82"), "not an integer"},
      {with("42", "18446744073709551615"), "no node can have the incarnation"},
      {with("\"format\": 1", "\"format\": 2"), "another version"},
      {with("shop", "bar"), "belongs to the cluster 'bar'"},
  };
  for (const auto& [text, reason] : all) {
    write(text);
    const auto next = open();
    BOOST_TEST(next->problem().find(reason) != std::string::npos, next->problem());
    BOOST_TEST(next->last().incarnation == 0U);
    BOOST_TEST(next->last().members.empty());
    BOOST_TEST(read("node.json.unusable") == text);
    BOOST_TEST(next->save(known).has_value());
  }
  cfg.node_id = "b";
  BOOST_TEST(open()->problem().find("belongs to the node 'a'") != std::string::npos);
}

// The disk may work again at the next start.
BOOST_AUTO_TEST_CASE(that_cannot_be_read_stays_as_it_is) {
  (void)open();
  fs::create_directory(path / "node.json");
  const auto sut = open();
  BOOST_TEST(sut->problem().find("node.json' cannot be read") != std::string::npos, sut->problem());
  BOOST_TEST(!sut->save(known).has_value(), "so the warning comes again");
  BOOST_TEST(fs::is_directory(path / "node.json"));
}

BOOST_AUTO_TEST_CASE(is_not_needed_for_the_public_key) {
  cfg.security_trust = "pinned";
  cfg.node_id = "a";
  (void)open();
  fs::create_directory(path / "identity.pub");
  BOOST_TEST(open_node_keys(cfg, *open(), now).has_value());
}

// So nobody can take the name of a node while this one is away.
BOOST_AUTO_TEST_CASE(has_the_keys_of_other_nodes_as_long_as_they_count) {
  cfg.security_trust = "pinned";
  cfg.node_id = "a";
  const statement hello{"hello"};
  const net::node_keys b{"b", "shop", {1}, {}};
  const auto knows = [&](const std::map<node_id, saved_key>& keys, unix_time time) {
    BOOST_TEST(open()->save({"shop", "a", 1, {}, keys}).has_value());
    return open_node_keys(cfg, *open(), time).value()->verify("b", hello, b.sign(hello));
  };
  const std::map<node_id, std::string> digits{{"b", b.own_line().substr(0, 64)}};
  const auto member = keys_with_times(digits, {{{"b", {}, 1, 1, {}, {}}, {}, {}}}, {}, now);
  BOOST_TEST(knows(member, now + 10 * cfg.tombstone_ttl));
  const auto gone = keys_with_times(digits, {}, member, now);
  BOOST_TEST(knows(gone, now + cfg.tombstone_ttl / 2));
  const auto still = keys_with_times(digits, {}, gone, now + cfg.tombstone_ttl / 2);
  BOOST_TEST(!knows(still, now + cfg.tombstone_ttl), "the time counts from when it went");
}

BOOST_AUTO_TEST_CASE(keeps_the_keys_of_members_before_those_of_others) {
  std::map<node_id, std::string> digits{{"z", "key of a member"}};
  for (std::size_t i = 0; i < caf_gossip::saved_state::keys_max; ++i)
    digits.emplace("gone-" + std::to_string(i), "key");
  const auto kept =
      keys_with_times(digits, {{{"z", {}, 1, 1, {}, {}}, {}, {}}}, {{"gone-7", {"key", 1}}}, now);
  BOOST_TEST(kept.size() == caf_gossip::saved_state::keys_max);
  BOOST_TEST(kept.contains("z"));
  BOOST_TEST(!kept.contains("gone-7"), "it went first");
}

BOOST_AUTO_TEST_CASE(without_a_usable_folder_is_refused_with_the_reason) {
  cfg.state_dir = "/dev/null/state";
  const auto opened = caf_gossip::saved_state::open(cfg, now);
  BOOST_TEST(opened.error().code == errc::invalid_config);
  BOOST_TEST(opened.error().text.find("gossip.state-dir: '/dev/null/state' cannot be made: Not a")
             == 0U);
}

BOOST_AUTO_TEST_CASE(in_a_folder_that_everybody_can_change_is_a_risk) {
  (void)open();
  BOOST_TEST(risks_of(cfg).empty());
  fs::permissions(path, fs::perms::all);
  BOOST_TEST(risks_of(cfg).size() == 1U);
}

BOOST_AUTO_TEST_CASE(that_cannot_be_written_stays_as_it_was) {
  const auto sut = open();
  BOOST_TEST(sut->save(known).has_value());
  fs::create_directory(path / "node.json.new");
  auto next = known;
  next.incarnation = 43;
  BOOST_TEST(sut->save(next).error().text.find("cannot be written") != std::string::npos);
  BOOST_TEST((sut->last() == known));
  BOOST_TEST(read("node.json").find("42") != std::string::npos);
}

BOOST_AUTO_TEST_CASE(that_was_copied_on_one_machine_gives_no_id_but_a_rename_keeps_it) {
  fs::create_directories(path);
  cfg.state_dir = path / "original";
  BOOST_TEST(open()->save(known).has_value());
  const bool can_tell = !open()->folder().fingerprint().empty();
  std::ofstream{path / "original/identity.key"} << "secret";
  std::ofstream{path / "original/voters.json"} << "voters";
  fs::copy(path / "original", path / "copy");
  fs::copy(path / "original", path / "restored");
  fs::remove(path / "restored/origin");
  fs::rename(path / "original", path / "renamed");
  for (const auto* name : {"renamed", "restored"}) {
    cfg.state_dir = path / name;
    BOOST_TEST((open()->last() == known));
  }
  cfg.state_dir = path / "copy";
  auto copy = open();
  BOOST_TEST(copy->last().id == (can_tell ? "" : "a"));
  BOOST_TEST(fs::exists(path / "copy/voters.json") != can_tell);
  BOOST_TEST(read("copy/identity.key.unusable") == (can_tell ? "secret" : ""));
  BOOST_TEST(copy->problem().ends_with("so this node takes a new id, and forgets its cluster")
             == can_tell);
  BOOST_TEST(copy->save(known).has_value());
  copy.reset();
  BOOST_TEST(open()->last().id == "a", "it is no copy any more");
}

BOOST_AUTO_TEST_CASE(that_is_marked_as_a_duplicate_gives_no_id) {
  BOOST_TEST(open()->save(known).has_value());
  BOOST_TEST(open()->mark_as_duplicate().has_value());
  BOOST_TEST(open()->last().id == "");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
