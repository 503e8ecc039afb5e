#include "actors/cluster/membership/saved_state/saved_node.hpp"

#include <nlohmann/json.hpp>

namespace caf_gossip {

namespace {

using json = nlohmann::json;

/// Raised when the fields change their meaning.
constexpr int format = 1;

} // namespace

std::string to_text(const saved_node& what) {
  auto members = json::array();
  auto names = json::object();
  for (const auto& member : what.members) {
    const auto where = to_string(member.address);
    members.push_back(where);
    if (!member.id.empty())
      names[where] = member.id;
  }
  auto keys = json::object();
  for (const auto& [who, key] : what.keys)
    keys[who] = {{"key", key.digits}, {"gone_since", key.gone_since}};
  const json result{{"format", format},
                    {"cluster", what.cluster_name},
                    {"node", what.id},
                    {"incarnation", what.incarnation},
                    {"members", std::move(members)},
                    {"names", std::move(names)},
                    {"keys", std::move(keys)},
                    {"machine", what.machine}};
  constexpr int indent = 2;
  return result.dump(indent, ' ', false, json::error_handler_t::replace) + "\n";
}

expected<saved_node> parse_saved_node(std::string_view text) {
  // Only this library throws, and only here.
  try {
    const auto all = json::parse(text);
    if (all.at("format") != format)
      return fail(errc::invalid_argument, "it was written by another version of this program");
    if (!all.at("incarnation").is_number_unsigned())
      return fail(errc::invalid_argument, "its incarnation is not an integer");
    saved_node result{all.at("cluster"), all.at("node"), all.at("incarnation"), {}, {}};
    const auto names = all.value("names", json::object());
    for (const auto& item : all.at("members")) {
      const auto text = item.get<std::string>();
      const auto name = names.value(text, node_id{});
      if (auto where = parse_authority(text);
          where && is_reachable(*where) && (name.empty() || is_valid_node_id(name)))
        result.members.push_back({name, 0, std::move(*where)});
    }
    const auto keys = all.value("keys", json::object());
    for (const auto& [who, key] : keys.items())
      if (const auto& since = key.at("gone_since"); since.is_number_unsigned())
        result.keys.emplace(who, saved_key{key.at("key"), since});
    result.machine = all.value("machine", "");
    return result;
  } catch (const json::exception& why) {
    return fail(errc::invalid_argument, why.what());
  }
}

} // namespace caf_gossip
