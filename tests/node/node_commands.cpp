#include "tests/node/node_commands.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <functional>
#include <iomanip>
#include <sstream>
#include <string_view>

#include "actors/cluster/admin/lines/readable_value.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

using nlohmann::json;

namespace {

using lines::value_to_json;

/// The words of a line; the last one is the rest of the line.
using words = std::array<std::string, 3>;

struct command {
  std::string_view name;
  /// How many words follow.
  std::size_t arguments = 0;
  std::string_view usage;
  std::function<expected<json>(member_access&, const words&)> run;
};

byte_buffer to_bytes(std::string_view text) {
  return {text.begin(), text.end()};
}

json to_json(const membership_snapshot& now) {
  json members = json::array();
  for (const auto& member : now.members)
    members.push_back({{"id", member.rec.id},
                       {"address", to_string(member.rec.address)},
                       {"incarnation", member.rec.incarnation},
                       {"status", to_string(member.rec.status)},
                       {"cause", to_string(member.why.kind)}});
  std::ostringstream hash;
  hash << std::hex << std::setfill('0') << std::setw(16) << now.roster_hash;
  return {{"event", "members"},
          {"self", now.self.id},
          {"phase", to_string(now.phase)},
          {"hash", hash.str()},
          {"members", members}};
}

json to_json(std::string_view key, const gossip_values& values) {
  json members = json::object();
  for (const auto& [id, what] : values)
    members[id] = {{"value", value_to_json(what.value)}, {"seq", what.sequence_number}};
  return {{"event", "state"}, {"key", key}, {"values", members}};
}

json ok(std::string_view command_name, json more = json::object()) {
  more["event"] = "done";
  more["command"] = command_name;
  return more;
}

expected<json> done(const expected<void>& result, std::string_view command_name) {
  return result.map([&] { return ok(command_name); });
}

bool anybody_has(const member_access& node, const std::string& key, const byte_buffer& value) {
  const auto values = node.get_state(key);
  return values && std::any_of(values->begin(), values->end(), [&](const auto& one) {
           return one.second.value == value;
         });
}

expected<json> await_value(member_access& node, const words& args) {
  const auto value = to_bytes(args[1]);
  const auto has_it = [&](const member_access& now) { return anybody_has(now, args[0], value); };
  return done(node.await_state(has_it, test::patience), "await");
}

expected<json> show_map_entry(member_access& node, const words& args) {
  return node.get_map_state(args[0], args[1]).map([&](const auto& found) {
    return json{{"event", "map_entry"},
                {"key", args[0]},
                {"entry", args[1]},
                {"value", found ? value_to_json(*found) : json{}}};
  });
}

const std::array<command, 13>& commands() {
  static const std::array<command, 13> all{{
      {"members", 0, "members",
       [](member_access& node, const words&) { return expected<json>{to_json(*node.snapshot())}; }},
      {"set", 2, "set KEY VALUE",
       [](member_access& node, const words& args) {
         return done(node.set_state(args[0], to_bytes(args[1])), "set");
       }},
      {"get", 1, "get KEY",
       [](member_access& node, const words& args) {
         return node.get_state(args[0]).map(
             [&](const auto& values) { return to_json(args[0], values); });
       }},
      {"remove", 1, "remove KEY",
       [](member_access& node, const words& args) {
         return done(node.remove_state(args[0]), "remove");
       }},
      {"map-set", 3, "map-set KEY ENTRY VALUE",
       [](member_access& node, const words& args) {
         return done(node.set_map_state(args[0], args[1], to_bytes(args[2])), "map-set");
       }},
      {"map-get", 2, "map-get KEY ENTRY", show_map_entry},
      {"map-del", 2, "map-del KEY ENTRY",
       [](member_access& node, const words& args) {
         return done(node.remove_map_state(args[0], args[1]), "map-del");
       }},
      {"blocked", 0, "blocked",
       [](member_access& node, const words&) {
         return node.get_blocked_members().map([](const auto& ids) {
           return json{{"event", "blocked_members"}, {"members", ids}};
         });
       }},
      {"unblock", 1, "unblock ID",
       [](member_access& node, const words& args) {
         return done(node.unblock_member(args[0]), "unblock");
       }},
      {"await", 2, "await KEY VALUE", await_value},
      {"join", 1, "join HOST:PORT",
       [](member_access& node, const words& args) {
         return parse_authority(args[0]).and_then(
             [&](const authority& who) { return done(node.join(who), "join"); });
       }},
      {"quarantine", 2, "quarantine HOST:PORT REASON",
       [](member_access& node, const words& args) {
         return parse_authority(args[0]).and_then([&](const authority& who) {
           return done(node.quarantine(who, args[1]), "quarantine");
         });
       }},
      {"leave", 0, "leave",
       [](member_access& node, const words&) { return done(node.stop(), "leave"); }},
  }};
  return all;
}

json refusal(const std::string& text) {
  return {{"event", "error"}, {"reason", text}};
}

/// Cuts off and returns the first word.
std::string take_word(std::string& rest) {
  const auto begin = std::min(rest.find_first_not_of(' '), rest.size());
  const auto end = std::min(rest.find(' ', begin), rest.size());
  auto word = rest.substr(begin, end - begin);
  rest.erase(0, std::min(end + 1, rest.size()));
  return word;
}

json run(const command& what, std::string rest, member_access& node) {
  words args;
  for (std::size_t i = 0; i < what.arguments; ++i) {
    const bool takes_all =
        i > 0 && i + 1 == what.arguments && what.name != "map-get" && what.name != "map-del";
    args[i] = takes_all ? rest : take_word(rest);
    if (args[i].empty())
      return refusal("usage: " + std::string{what.usage});
  }
  auto result = what.run(node, args);
  return result ? *result : refusal(to_string(result.error()));
}

std::string all_usages() {
  std::string result;
  for (const auto& one : commands())
    result.append(one.usage).append(", ");
  return result + "quit";
}

} // namespace

command_result execute(const std::string& line, member_access& node) {
  auto rest = line;
  const auto name = take_word(rest);
  if (name == "quit")
    return {{}, false};
  if (name.empty())
    return {};
  const auto& all = commands();
  const auto found =
      std::find_if(all.begin(), all.end(), [&](const command& one) { return one.name == name; });
  if (found == all.end())
    return {{refusal("'" + name + "' is none of " + all_usages())}, true};
  return {{run(*found, rest, node)}, true};
}

} // namespace caf_gossip::test
