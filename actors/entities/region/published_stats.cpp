#include "actors/entities/region/published_stats.hpp"

#include <map>
#include <optional>
#include <utility>

#include "actors/messages/entity_messages.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/state_access.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip {

namespace {

using health_values = std::map<std::string, std::uint64_t>;
using finding_texts = std::vector<std::map<std::string, std::string>>;

/// Returns false if the node refuses the value.
bool publish_if_changed(state_access& node, std::string_view key, const std::string& type,
                        std::optional<byte_buffer> value) {
  if (node.get_map_state(key, type).value_or(std::nullopt) == value)
    return true;
  return (value ? node.set_map_state(key, type, std::move(*value))
                : node.remove_map_state(key, type))
      .has_value();
}

void add_health(entity_stats& stats, const byte_buffer& bytes) {
  const auto values = from_bytes<health_values>(bytes).value_or(health_values{});
  for (const auto& field : health_fields)
    if (const auto found = values.find(std::string{field.name}); found != values.end())
      stats.*field.value = found->second;
}

} // namespace

void publish_entity_stats(state_access& node, const entity_stats& stats) {
  health_values values;
  for (const auto& field : health_fields)
    if (stats.*field.value > 0)
      values.emplace(field.name, stats.*field.value);
  publish_if_changed(node, entity_reports_key, entity_report_format, byte_buffer{1});
  publish_if_changed(node, entity_stats_key, stats.kind, to_bytes(stats).value_or(byte_buffer{}));
  publish_if_changed(node, entity_health_key, stats.kind,
                     values.empty() ? std::nullopt
                                    : std::optional{to_bytes(values).value_or(byte_buffer{})});
}

expected<std::vector<entity_stats>> published_entity_stats(const state_access& node,
                                                           std::string_view type) {
  const auto read = [&](std::string_view key) {
    return type.empty() ? node.get_merged_map_state(key) : node.get_merged_map_state(key, type);
  };
  auto health = read(entity_health_key).value_or(merged_map{});
  return read(entity_stats_key).map([&](const merged_map& types) {
    std::vector<entity_stats> result;
    for (const auto& [name, hosts] : types)
      for (const auto& [host, bytes] : hosts)
        if (auto stats = from_bytes<entity_stats>(bytes)) {
          if (const auto found = health[name].find(host); found != health[name].end())
            add_health(*stats, found->second);
          result.push_back(std::move(*stats));
        }
    return result;
  });
}

std::set<node_id> reporting_hosts(const state_access& node) {
  auto formats = node.get_merged_map_state(entity_reports_key).value_or(merged_map{});
  std::set<node_id> hosts;
  for (const auto& [host, value] : formats[entity_report_format])
    hosts.insert(host);
  return hosts;
}

void publish_entity_findings(state_access& node, const std::string& type,
                             const std::vector<finding>& findings) {
  finding_texts texts;
  for (const auto& [what, advice] : findings)
    texts.push_back({{"what", what}, {"advice", advice}});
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
      for (auto& found : findings_in(bytes).value_or(std::vector<finding>{}))
        result.push_back({host_label(type, host) + found.what, std::move(found.advice)});
  return result;
}

std::string host_label(const std::string& type, const node_id& member) {
  return without_controls("entity type " + type + " on " + member + ": ");
}

expected<std::vector<finding>> findings_in(const byte_buffer& value) {
  return from_bytes<finding_texts>(value).map([](finding_texts texts) {
    std::vector<finding> result;
    result.reserve(texts.size());
    for (auto& text : texts)
      result.push_back({without_controls(text["what"]), without_controls(text["advice"])});
    return result;
  });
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
