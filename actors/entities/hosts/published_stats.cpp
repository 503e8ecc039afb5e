#include "actors/entities/hosts/published_stats.hpp"

#include <algorithm>
#include <iomanip>
#include <map>
#include <optional>
#include <sstream>
#include <tuple>
#include <utility>

#include "actors/cluster/state/library_state.hpp"
#include "actors/entities/messages/entity_messages.hpp"
#include "actors/entities/messages/inspection_messages.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/state_access.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip {

namespace {

using health_values = std::map<std::string, std::uint64_t>;
using finding_texts = std::vector<std::map<std::string, std::string>>;

/// In `caf.health`, beside each problem.
constexpr const char* store_problem_key = "store_problem";

finding_topic topic_named(std::string_view text) {
  const auto* name = std::ranges::find(finding_topic_names, text);
  return name == finding_topic_names.end()
             ? finding_topic::other
             : static_cast<finding_topic>(name - finding_topic_names.begin());
}

/// Omits ids that would take the room of other findings.
std::string join_ids(const std::set<std::string>& ids) {
  constexpr std::size_t id_bytes_max = 1024;
  std::string lines;
  for (const auto& id : ids)
    if (id.size() <= id_bytes_max)
      lines.append(id).append("\n");
  return lines;
}

std::set<std::string> split_ids(const std::string& lines) {
  std::set<std::string> ids;
  std::istringstream input{lines};
  for (std::string id; std::getline(input, id);)
    ids.insert(without_controls(id));
  return ids;
}

expected<merged_map> entries_of_type(const state_access& node, std::string_view key,
                                     std::string_view type) {
  return type.empty() ? node.get_merged_map_state(key) : node.get_merged_map_state(key, type);
}

} // namespace

bool publish_if_changed(state_access& node, std::string_view key, const std::string& type,
                        std::optional<byte_buffer> value) {
  if (node.get_map_state(key, type).value_or(std::nullopt) == value)
    return true;
  const detail::library_state state{node};
  return (value ? state.set_map_state(key, type, std::move(*value))
                : state.remove_map_state(key, type))
      .has_value();
}

encoded_stats encode_stats(const entity_census& stats) {
  health_values values;
  for (const auto& field : health_fields)
    if (stats.*field.value > 0)
      values.emplace(field.name, stats.*field.value);
  if (!stats.problem.empty())
    values.emplace(store_problem_key, stats.is_store_problem ? 1 : 0);
  return {to_bytes(stats).value_or(byte_buffer{}),
          values.empty() ? byte_buffer{} : to_bytes(values).value_or(byte_buffer{})};
}

expected<entity_census> decode_stats(const encoded_stats& encoded) {
  auto stats = from_bytes<entity_census>(encoded.census);
  if (!stats)
    return stats;
  const auto values = encoded.health.empty()
                          ? health_values{}
                          : from_bytes<health_values>(encoded.health).value_or(health_values{});
  const auto source = values.find(store_problem_key);
  stats->is_store_problem = source != values.end() && source->second > 0;
  for (const auto& field : health_fields)
    if (const auto found = values.find(std::string{field.name}); found != values.end())
      (*stats).*field.value = found->second;
  return stats;
}

problem_source problem_source_of(const entity_census& host) {
  // Loads and writes can fail while the probe works.
  if (host.store_failing > 0 || (host.store_failures > 0 && host.is_store_problem))
    return problem_source::store;
  return host.problem.empty() ? problem_source::none : problem_source::other;
}

expected<entity_census> own_published_stats(const state_access& node, const std::string& type) {
  const auto read = [&](std::string_view key) {
    return node.get_map_state(key, type).value_or(std::nullopt).value_or(byte_buffer{});
  };
  const encoded_stats encoded{read(entity_stats_key), read(entity_health_key)};
  if (encoded.census.empty())
    return fail(errc::invalid_argument, "this node has gossiped no statistics");
  return decode_stats(encoded);
}

void publish_entity_stats(state_access& node, const entity_census& stats) {
  const auto [census, health] = encode_stats(stats);
  publish_if_changed(node, entity_stats_key, stats.kind, census);
  publish_if_changed(node, entity_health_key, stats.kind,
                     health.empty() ? std::nullopt : std::optional{health});
}

expected<std::vector<entity_census>> published_entity_stats(const state_access& node,
                                                            std::string_view type) {
  auto health = entries_of_type(node, entity_health_key, type).value_or(merged_map{});
  return entries_of_type(node, entity_stats_key, type).map([&](const merged_map& types) {
    std::vector<entity_census> result;
    for (const auto& [name, hosts] : types)
      for (const auto& [host, bytes] : hosts)
        if (auto stats = decode_stats({bytes, health[name][host]}))
          result.push_back(std::move(*stats));
    return result;
  });
}

expected<std::vector<entity_census>> published_entity_hosts(const state_access& node,
                                                            std::string_view type) {
  auto profiles = entries_of_type(node, host_profile_key, type).value_or(merged_map{});
  for (auto& [name, candidates] :
       entries_of_type(node, candidate_profile_key, type).value_or(merged_map{}))
    profiles[name].merge(candidates);
  return published_entity_stats(node, type).map([&](std::vector<entity_census> result) {
    for (const auto& stats : result)
      profiles[stats.kind].erase(stats.member);
    for (const auto& [name, hosts] : profiles)
      for (const auto& [host, profile] : hosts) {
        result.emplace_back().kind = name;
        result.back().member = host;
      }
    std::ranges::sort(
        result, {}, [](const entity_census& stats) { return std::tie(stats.kind, stats.member); });
    return result;
  });
}

void publish_entity_findings(state_access& node, const std::string& type,
                             const std::vector<finding>& findings) {
  finding_texts texts;
  for (const auto& found : findings) {
    texts.push_back({{"what", found.what},
                     {"advice", found.advice},
                     {"topic", std::string{to_string(found.topic)}},
                     {"entities", join_ids(found.entities)}});
    if (!found.delivery_cause.empty())
      texts.back()["delivery_cause"] = found.delivery_cause;
    if (!found.cause.empty())
      texts.back()["cause"] = found.cause;
    if (found.is_symptom)
      texts.back()["symptom"] = "true";
  }
  for (; !texts.empty(); texts.resize(texts.size() / 2))
    if (publish_if_changed(node, entity_faults_key, type, to_bytes(texts).value_or(byte_buffer{})))
      return;
  publish_if_changed(node, entity_faults_key, type, std::nullopt);
}

std::vector<finding> published_entity_findings(const state_access& node) {
  std::vector<finding> result;
  for (const auto& [type, hosts] :
       node.get_merged_map_state(entity_faults_key).value_or(merged_map{}))
    for (const auto& [host, bytes] : hosts)
      for (auto& found : findings_in(bytes).value_or(std::vector<finding>{})) {
        found.types = {type};
        found.hosts = {host};
        result.push_back(std::move(found));
      }
  return result;
}

expected<std::vector<finding>> findings_in(const byte_buffer& value) {
  return from_bytes<finding_texts>(value).map([](finding_texts texts) {
    std::vector<finding> result;
    result.reserve(texts.size());
    for (auto& text : texts)
      result.push_back({without_controls(text["what"]),
                        without_controls(text["advice"]),
                        text["delivery_cause"],
                        text["cause"],
                        text.contains("symptom"),
                        {},
                        {},
                        topic_named(text["topic"]),
                        text.contains("entities") ? split_ids(text["entities"])
                                                  : entities_in_text(text["what"])});
    return result;
  });
}

std::set<std::string> entities_in_text(const std::string& text) {
  std::set<std::string> ids;
  std::istringstream input{text};
  for (std::string word; input >> word;) {
    if (word != "entity")
      continue;
    std::string id;
    if ((input >> std::ws).peek() == '"')
      input >> std::quoted(id);
    else
      while (input.peek() == '-' || (input.peek() >= '0' && input.peek() <= '9'))
        id += static_cast<char>(input.get());
    if (!id.empty())
      ids.insert(without_controls(id));
  }
  return ids;
}

expected<std::string> health_text(const byte_buffer& value) {
  return from_bytes<health_values>(value).map([](const health_values& values) {
    std::string text;
    for (const auto& [name, number] : values)
      text.append(text.empty() ? "" : ", ").append(name).append("=").append(std::to_string(number));
    return text;
  });
}

} // namespace caf_gossip
