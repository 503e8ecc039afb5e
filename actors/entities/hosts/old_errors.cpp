#include "actors/entities/hosts/old_errors.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include "actors/entities/hosts/published_stats.hpp"
#include "caf_gossip/state_access.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip::detail {

namespace {

constexpr std::string_view old_errors_key = "caf.old_errors";

constexpr std::array error_counters{&entity_census::dropped, &entity_census::store_conflicts,
                                    &entity_census::store_failures};

std::string counter_name(std::uint64_t entity_census::*counter) {
  return std::string{std::ranges::find(health_fields, counter, &health_field::value)->name};
}

} // namespace

bool error_ages::update(const entity_census& stats, time_point now) {
  bool has_risen = false;
  for (const auto counter : error_counters) {
    if (stats.*counter == 0)
      continue;
    const auto name = counter_name(counter);
    if (auto& latest = latest_[name]; latest.value != stats.*counter) {
      latest = {stats.*counter, now};
      has_risen = true;
    } else if (now >= latest.since + old_age) {
      old_errors_[name] = latest.value;
    }
  }
  return has_risen;
}

void publish_old_errors(state_access& node, const std::string& type, const error_counts& counts) {
  if (!counts.empty())
    publish_if_changed(node, old_errors_key, type, to_bytes(counts).value_or(byte_buffer{}));
}

std::vector<entity_census> published_old_errors(const state_access& node) {
  std::vector<entity_census> result;
  for (const auto& [type, hosts] : node.get_merged_map_state(old_errors_key).value_or(merged_map{}))
    for (const auto& [host, bytes] : hosts) {
      auto counts = from_bytes<error_counts>(bytes).value_or(error_counts{});
      auto& stats = result.emplace_back();
      stats.kind = type;
      stats.member = host;
      for (const auto counter : error_counters)
        stats.*counter = counts[counter_name(counter)];
    }
  return result;
}

} // namespace caf_gossip::detail
