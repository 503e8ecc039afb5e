// The dead members that the admin endpoints of a cluster list, across restarts and partitions.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <stdexcept>
#include <string>
#include <typeinfo>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <nlohmann/json.hpp>

#include "actors/cluster/deaths/death_format.hpp"
#include "actors/cluster/deaths/death_tracker.hpp"
#include "actors/cluster/deaths/down_notices.hpp"
#include "tests/support/actors/deterministic_actors.hpp"
#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

namespace {

/// Nodes by the number of their address. All running nodes are the seeds of a new one.
struct mortal_nodes {
  virtual_node& start(std::size_t place, const std::string& id, settings options = {}) {
    std::vector<std::string> seeds;
    seeds.reserve(nodes.size());
    for (const auto& [other, node] : nodes)
      seeds.push_back(to_string(deterministic_actors::at(other)));
    const auto address = deterministic_actors::at(place);
    options.insert(options.begin(), {{"seeds", caf::config_value{seeds}},
                                     {"bind-address", caf::config_value{address.host}},
                                     {"port", caf::config_value{std::int64_t{address.port}}},
                                     {"admin-address", caf::config_value{"127.0.0.1:0"}}});
    auto& node = *(nodes[place] = &world.add(id, options));
    BOOST_REQUIRE(node.start().code() == errc::none);
    BOOST_REQUIRE(world.advance_until([&] { return node.facade().is_ready(); }));
    return node;
  }

  void start_all(const std::string& ids) {
    for (const char id : ids)
      start(nodes.size(), {id}, {{"labels", caf::config_value{std::vector<std::string>{"k=v"}}}});
    world.advance(2s);
  }

  void leave(std::size_t place) {
    const auto stopped = nodes.at(place)->stop();
    BOOST_REQUIRE(world.advance_until([&] { return stopped.arrived(); }));
    world.remove(*nodes.extract(place).mapped());
  }

  void set_cut_off(std::size_t place, bool is_cut_off) {
    const auto change = is_cut_off ? &net::memory_network::cut : &net::memory_network::mend;
    for (const auto& [other, node] : nodes) {
      (world.network.*change)(deterministic_actors::at(place), deterministic_actors::at(other));
      (world.network.*change)(deterministic_actors::at(other), deterministic_actors::at(place));
    }
  }

  void crash(std::size_t place) {
    auto& node = *nodes.extract(place).mapped();
    set_cut_off(place, true);
    world.remove(node);
    set_cut_off(place, false);
    BOOST_REQUIRE(world.advance_until([&] {
      return std::ranges::all_of(nodes, [&](const auto& item) {
        return item.second->facade().members().size() == nodes.size();
      });
    }));
  }

  net::http_response request(std::size_t place, const std::string& method, const std::string& path,
                             const std::string& name = "") {
    net::http_request message;
    message.target = path + "?dead=true";
    for (const auto& route : nodes.at(place)->owner().admin().value().routes)
      if (route.method == method && route.path == path)
        return route.run({name, message});
    throw std::logic_error{"no such route"};
  }

  /// Returns the sorted ids.
  std::string dead_on(std::size_t place) {
    std::set<std::string> ids;
    for (const auto& member : nlohmann::json::parse(request(place, "GET", "/v1/members").body))
      if (member.at("status") == "dead")
        ids.insert(member.at("id").get<std::string>());
    std::string result;
    for (const auto& id : ids)
      result += id;
    return result;
  }

  /// Returns the owner of each published death, sorted. The ids must have one character.
  std::string publishers() {
    std::string result;
    const auto entries = nodes.begin()->second->owner().state()->read(
        [](const auto& core) { return core.read_updates(deaths_key, false); });
    for (const auto& entry : entries)
      result += entry.member_id;
    std::sort(result.begin(), result.end());
    return result;
  }

  void expect_dead(const std::string& ids) {
    world.advance(5s);
    for (const auto& [place, node] : nodes)
      BOOST_TEST(dead_on(place) == ids, node->id() << " lists '" << dead_on(place) << "'");
  }

  [[nodiscard]] settings with_state_dir(const std::string& name) const {
    return {{"state-dir", caf::config_value{folder.file(name)}}};
  }

  temporary_folder folder;
  deterministic_actors world;
  std::map<std::size_t, virtual_node*> nodes;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(shared_deaths, mortal_nodes)

BOOST_AUTO_TEST_CASE(one_restart_under_a_new_id_clears_only_its_predecessor) {
  start_all("abc");
  crash(1);
  crash(2);
  expect_dead("bc");
  start(2, "x");
  expect_dead("b");
}

BOOST_AUTO_TEST_CASE(rolling_restarts_hide_no_death) {
  start_all("abc");
  crash(2);
  for (const std::size_t place : {0U, 1U}) {
    const auto id = nodes.at(place)->id();
    leave(place);
    start(place, id);
  }
  expect_dead("c");
  for (const std::size_t place : {0U, 1U}) {
    leave(place);
    start(place, "new id " + std::to_string(place));
  }
  expect_dead("c");
  for (const std::size_t place : {0U, 1U}) {
    leave(place);
    start(place + 10, "new address " + std::to_string(place));
  }
  expect_dead("c");
  const auto member = nlohmann::json::parse(request(11, "GET", "/v1/members/", "c").body);
  BOOST_TEST((member.at("status") == "dead" && member.at("labels").at("k") == "v"), member.dump());
  start(2, "c");
  expect_dead("");
}

BOOST_AUTO_TEST_CASE(a_node_without_an_endpoint_passes_a_death_on) {
  start(0, "a", {{"admin-address", caf::config_value{""}}});
  start(1, "b");
  crash(1);
  start(2, "c");
  start(3, "d");
  BOOST_TEST(request(3, "POST", "/v1/down/", "b").status < 300U, "c has replaced b");
}

BOOST_AUTO_TEST_CASE(each_new_pod_replaces_one_death_on_all_nodes) {
  start_all("abcdef");
  crash(0);
  crash(4);
  start(10, "x");
  expect_dead("e");
  start(11, "y");
  expect_dead("");
}

BOOST_AUTO_TEST_CASE(one_down_dismisses_a_death_everywhere_and_across_restarts) {
  start_all("abcde");
  crash(3);
  crash(4);
  BOOST_TEST(request(2, "POST", "/v1/down/", "d").status < 300U);
  expect_dead("e");
  BOOST_TEST(request(0, "GET", "/v1/members/", "d").body.find("given_up") != std::string::npos);
  BOOST_TEST(request(0, "POST", "/v1/down/", "d").status == 404U);
  for (const std::size_t place : {2U, 1U, 0U}) {
    leave(place);
    start(place, "new " + std::to_string(place));
  }
  expect_dead("e");
}

BOOST_AUTO_TEST_CASE(the_notice_of_the_previous_release_dismisses_a_death) {
  start_all("abc");
  const auto incarnation = nodes.at(2)->facade().self().incarnation;
  auto sender = nodes.at(0)->facade();
  BOOST_REQUIRE(publish_down_notice(sender, "c", incarnation).has_value());
  world.advance(1s);
  crash(2);
  expect_dead("");
}

BOOST_AUTO_TEST_CASE(a_healed_partition_leaves_only_the_real_deaths) {
  start_all("abcdef");
  crash(5);
  set_cut_off(4, true);
  world.advance(30s);
  BOOST_TEST(dead_on(0) == "ef");
  leave(3);
  set_cut_off(4, false);
  world.advance(40s);
  expect_dead("f");
  crash(0);
  expect_dead("af");
}

BOOST_AUTO_TEST_CASE(a_client_drops_the_deaths_that_no_member_publishes) {
  start_all("abc");
  crash(2);
  expect_dead("c");
  config client_config;
  client_config.node_id = "z";
  client_config.mode = "client";
  death_tracker client{client_config, nodes.at(0)->owner().state(), nullptr};
  client.restore({{.member = {"x", 7, {"::1", 80}}}});
  BOOST_REQUIRE(client.all().size() == 1U);
  (void)client.synchronize();
  BOOST_REQUIRE(client.all().size() == 1U);
  BOOST_TEST(client.all().front().member.id == "c");
}

BOOST_AUTO_TEST_CASE(a_new_member_replaces_the_death_with_its_role) {
  const auto with_role = [](const std::string& role) {
    return settings{{"roles", caf::config_value{std::vector<std::string>{role}}}};
  };
  start_all("a");
  start(1, "d", with_role("db"));
  start(2, "w", with_role("web"));
  crash(1);
  crash(2);
  start(10, "x", with_role("web"));
  expect_dead("d");
}

BOOST_AUTO_TEST_CASE(three_members_publish_a_death_once) {
  start_all("abcdef");
  leave(5);
  expect_dead("");
  const auto writes_in_a_minute = [&] {
    const auto before = nodes.at(1)->facade().own_sequence();
    world.advance(1min);
    return nodes.at(1)->facade().own_sequence() - before;
  };
  BOOST_TEST(publishers() == "");
  const auto idle_writes = writes_in_a_minute();
  crash(0);
  expect_dead("a");
  BOOST_TEST(publishers() == "bcd");
  BOOST_TEST(writes_in_a_minute() <= idle_writes);
}

BOOST_AUTO_TEST_CASE(other_members_publish_what_the_oldest_do_not) {
  start_all("abcdef");
  // The three oldest members publish no death.
  for (const std::size_t place : {0U, 1U, 2U})
    for (const auto& actor : nodes.at(place)->owner().actors())
      if (const auto& object = *actor->get();
          std::string{typeid(object).name()}.find("death_actor") != std::string::npos)
        nodes.at(place)->owner().retire(caf::actor_cast<caf::actor>(actor));
  crash(5);
  world.advance(5s);
  BOOST_TEST(publishers() == "de");
  leave(4);
  start(4, "e");
  expect_dead("f");
}

BOOST_AUTO_TEST_CASE(the_state_directory_keeps_a_death_while_no_member_runs) {
  start(0, "a", with_state_dir("a"));
  start(1, "b");
  crash(1);
  leave(0);
  start(0, "a", with_state_dir("a"));
  expect_dead("b");
  BOOST_TEST(request(0, "POST", "/v1/down/", "b").status < 300U);
  leave(0);
  start(0, "a", with_state_dir("a"));
  expect_dead("");
}

BOOST_AUTO_TEST_CASE(an_unusable_file_is_set_aside_with_a_warning) {
  std::filesystem::create_directory(folder.file("a"));
  std::ofstream{folder.file("a/deaths.json")} << "{";
  const auto warnings =
      start(0, "a", with_state_dir("a")).subscribed(start_with::replay).told<security_warning>();
  BOOST_TEST(std::ranges::any_of(warnings, [](const security_warning& warning) {
    return warning.reason.find("deaths.json' is unusable") != std::string::npos;
  }));
  BOOST_TEST(std::filesystem::exists(folder.file("a/deaths.json.unusable")));
}

BOOST_AUTO_TEST_CASE(invalid_values_and_the_files_of_other_clusters_are_ignored) {
  const death_record entry{{"b", 7, {"::1", 80}},
                           death_state::open,
                           3,
                           unix_time{5ms},
                           {},
                           {cause_kind::refused, "a", 0.0, 9ms},
                           "west",
                           {"front"},
                           {{"k", "v"}}};
  BOOST_TEST((decode_death(encode_death(entry)) == entry));
  const std::map<std::string, nlohmann::json> wrong_fields{
      {"id", ""}, {"address", "nowhere"}, {"state", "x"}, {"died_at", -1}, {"labels", 1}};
  for (const auto& [name, value] : wrong_fields) {
    auto fields = nlohmann::json::parse(encode_death(entry));
    fields[name] = value;
    const auto text = fields.dump();
    BOOST_TEST(!decode_death({text.begin(), text.end()}), name);
  }
  const auto file = format_deaths_file({entry}, "ours");
  BOOST_TEST((parse_deaths_file(file, "ours").value() == std::vector{entry}));
  BOOST_TEST(parse_deaths_file(file, "theirs").value().empty());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
