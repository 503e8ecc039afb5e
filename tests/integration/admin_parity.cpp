// Operators can do what programs can do, and the other way round.
#include <fstream>
#include <map>
#include <regex>
#include <set>
#include <string>

#include <boost/test/unit_test.hpp>

#include "actors/cluster/admin/admin_endpoint.hpp"
#include "tests/integration/host.hpp"
#include "tests/support/paths.hpp"

namespace caf_gossip::test {

namespace {

using names = std::set<std::string>;

/// The function of the facade behind each request. A request with none is about the process itself,
/// or only for operators.
const std::map<std::string, std::string> function_of{
    {"GET /v1/members", "snapshot"},
    {"GET /v1/members/", "subscribe"}, // with replay
    {"GET /v1/node", "snapshot"},
    {"GET /v1/doctor", ""},
    {"GET /v1/ping/", ""},
    {"GET /v1/traffic", ""},
    {"GET /v1/state", "get_state"},
    {"GET /v1/state/", "get_state"},
    {"PUT /v1/state/", "set_state"},
    {"DELETE /v1/state/", "remove_state"},
    {"GET /v1/data", ""},
    {"GET /v1/data/", "rows"},
    {"PUT /v1/data/", "put"}, // or insert
    {"POST /v1/data/", "add"},
    {"DELETE /v1/data/", "erase"},
    {"POST /v1/force-load/", ""},
    {"GET /v1/actors", "get_state"},
    {"GET /v1/entities", "get_merged_map_state"},
    {"GET /v1/entities/", "list_entities"},
    {"GET /v1/entity/", "describe_entity"},
    {"DELETE /v1/entity/", "delete_entity"},
    {"GET /v1/calls", "list_messages"},
    {"GET /v1/messages", "get_merged_map_state"},
    {"GET /v1/messages/", "list_messages"},
    {"DELETE /v1/messages/", "discard_messages"},
    {"POST /v1/retry-messages/", "retry_messages"},
    {"GET /v1/message-types/", "list_message_types"},
    {"GET /v1/feed", ""},
    {"GET /v1/feed-events", ""}, // programs call read_events
    {"PUT /v1/followers/", ""},
    {"DELETE /v1/followers/", ""},
    {"POST /v1/purge/", ""}, // programs call the store
    {"GET /v1/purge/", ""},
    {"GET /v1/top", ""},
    {"GET /v1/parked", ""},
    {"DELETE /v1/parked/", ""},
    {"POST /v1/accept-loss/", "accept_loss"},
    {"PUT /v1/wakeups-paused/", ""},
    {"DELETE /v1/wakeups-paused/", ""},
    {"GET /v1/hosts", "hosting"},
    {"GET /v1/hosts/", "hosting"},
    {"PUT /v1/weight/", "set_host_weight"},
    {"PUT /v1/drain/", "drain"},
    {"DELETE /v1/drain/", "undrain"},
    {"GET /v1/events", "subscribe"},
    {"GET /v1/blocked", "blocks"},
    {"PUT /v1/blocked/", "block_members"},
    {"DELETE /v1/blocked/", "unblock_member"},
    {"GET /v1/quarantine", "quarantined"},
    {"PUT /v1/quarantine/", "quarantine"},
    {"DELETE /v1/quarantine/", "clear_quarantine"},
    {"POST /v1/join/", "join"},
    {"POST /v1/down/", "down"},
    {"POST /v1/remove-voter/", "remove_voter"},
    {"POST /v1/leave", "stop"},
    {"POST /v1/reload-keys", "reload_keys"},
    {"POST /v1/labels", "change_labels"},
    {"GET /v1/config", "settings"},
    {"PUT /v1/config/", "change_setting"},
    {"GET /v1/openapi.json", ""},
    {"GET /metrics", "metrics"},
    {"GET /health/live", ""},
    {"GET /health/ready", "is_ready"},
};

/// What only programs need: other forms of the above, waiting, actors and typed values.
const names for_programs{"start",
                         "await_joined",
                         "is_joined",
                         "why_not_ready",
                         "await_converged",
                         "await_state",
                         "consensus",
                         "register_check",
                         "register_consensus_check",
                         "remove_consensus_check",
                         "members",
                         "members_with",
                         "member",
                         "oldest",
                         "owner_of",
                         "self",
                         "phase",
                         "status",
                         "admin_address",
                         "network",
                         "events",
                         "unsubscribe",
                         "gossiper",
                         "membership",
                         "transport",
                         "event_stream",
                         "node_actor",
                         "entity_inspector",
                         "delete_with_inbox",
                         "set_state_request",
                         "set_map_state",
                         "set_map_entry",
                         "get_map_state",
                         "remove_map_state",
                         "get_map_keys",
                         "get_blocked_members",
                         "get_merged_map_state",
                         "set",
                         "get",
                         "set_entry",
                         "get_entry",
                         "get_entries",
                         "undecodable",
                         "state_metrics",
                         "own_sequence",
                         "state_holders",
                         "set_actor_counter",
                         "actor_statistics",
                         "subscribe_state",
                         "subscribe_prefix",
                         "unsubscribe_state",
                         "unsubscribe_key",
                         "unsubscribe_prefix",
                         "publish",
                         "withdraw",
                         "find",
                         "find_all",
                         "await",
                         "await_actors",
                         "watch",
                         "unwatch",
                         "monitor_node",
                         "topic",
                         "router",
                         "ask_all",
                         "collector",
                         "singleton",
                         "entities",
                         "owner",
                         "entities_of",
                         "choose_member",
                         "spawn_on",
                         "actor_metrics",
                         "directory",
                         "of"};

/// The functions that the public part of a header declares.
names functions_in(const std::string& header) {
  std::ifstream in{source_path("actors/include/caf_gossip/" + header)};
  const std::regex declaration{R"(^  (?!\s|//|return|using|requires).*?\b([a-z_]+)\()"};
  names result;
  bool is_public = false;
  for (std::string line; std::getline(in, line);) {
    is_public = line == "public:" || (is_public && line != "private:" && line != "protected:");
    std::smatch found;
    if (is_public && std::regex_search(line, found, declaration))
      result.insert(found[1]);
  }
  return result;
}

} // namespace

BOOST_AUTO_TEST_SUITE(admin_parity)

BOOST_AUTO_TEST_CASE(each_request_has_its_function) {
  auto functions = functions_in("cluster.hpp");
  functions.merge(functions_in("member_access.hpp"));
  functions.merge(functions_in("state_access.hpp"));
  BOOST_REQUIRE(functions.size() > 40U);
  const auto table_functions = functions_in("replicated_data.hpp");
  names used;
  host node{{{"admin-address", caf::config_value{"127.0.0.1:0"}}}};
  for (const auto& one : cluster_module::of(node.sys())->admin()->routes) {
    const auto request = std::string{one.method} + " " + std::string{one.path};
    BOOST_REQUIRE_MESSAGE(function_of.contains(request), request << " is not in this list");
    const auto& function = function_of.at(request);
    BOOST_TEST(
        (function.empty() || functions.contains(function) || table_functions.contains(function)),
        request);
    used.insert(function);
  }
  for (const auto& one : functions)
    BOOST_TEST((used.contains(one) || for_programs.contains(one)),
               one << " is neither for operators nor listed as one for programs only");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
