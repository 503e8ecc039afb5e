#include "actors/entities/region/published_stats.hpp"

#include <map>
#include <optional>
#include <utility>

#include "actors/messages/entity_messages.hpp"
#include "caf_gossip/state_access.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip {

namespace {

using health_values = std::map<std::string, std::uint64_t>;

void publish_if_changed(state_access& node, std::string_view key, const std::string& type,
                        std::optional<byte_buffer> value) {
  if (node.get_map_state(key, type).value_or(std::nullopt) == value)
    return;
  (void)(value ? node.set_map_state(key, type, std::move(*value))
               : node.remove_map_state(key, type));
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

expected<std::string> health_text(const byte_buffer& value) {
  return from_bytes<health_values>(value).map([](const health_values& values) {
    std::string text;
    for (const auto& [name, number] : values)
      text.append(text.empty() ? "" : ", ").append(name).append("=").append(std::to_string(number));
    return text;
  });
}

} // namespace caf_gossip
