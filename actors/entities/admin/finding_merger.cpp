#include "actors/entities/admin/finding_merger.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <map>
#include <set>
#include <string>

#include "actors/entities/inbox/delivery_summary.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/text/type_label.hpp"

namespace caf_gossip::detail {

namespace {

/// Returns "a, b, c", and only counts the names that would make it long.
std::string name_list(const std::set<std::string>& names) {
  constexpr std::size_t named_max = 6;
  std::string text;
  auto name = names.begin();
  for (std::size_t index = 0; index < std::min(names.size(), named_max); ++index)
    text.append(index == 0 ? "" : ", ").append(*name++);
  return names.size() <= named_max
             ? text
             : text + " and " + std::to_string(names.size() - named_max) + " more";
}

/// Returns "entity types cart, order and service card on a, b: ".
std::string scope_label(const finding& found) {
  std::set<std::string> types;
  std::set<std::string> services;
  for (const auto& type : found.types)
    (service_name(type) ? services : types).insert(service_name(type).value_or(type));
  const auto group = [](const std::string& noun, const std::set<std::string>& names) {
    return names.empty() ? "" : noun + (names.size() == 1 ? " " : "s ") + name_list(names);
  };
  return without_controls(group("entity type", types)
                          + (types.empty() || services.empty() ? "" : " and ")
                          + group("service", services) + " on " + name_list(found.hosts) + ": ");
}

std::array<std::string, 3> merge_key(const finding& found) {
  if (found.delivery_cause.empty() && found.cause.empty())
    return {"", found.what, found.advice};
  return {*found.types.begin(), found.delivery_cause, found.cause};
}

std::string figures_suffix(const finding& found, const std::vector<entity_census>& hosts) {
  if (!found.delivery_cause.empty())
    return " (in all: " + backlog_figures(total_backlog(hosts, *found.types.begin())) + ")";
  std::size_t waiting = 0;
  if (found.topic == finding_topic::paused_wakeups)
    for (const auto& type : found.types)
      waiting += total_backlog(hosts, type).inbox_messages;
  return waiting == 0 ? "" : "; " + std::to_string(waiting) + " durable messages wait too";
}

} // namespace

std::vector<finding> merge_findings(const std::vector<finding>& findings,
                                    const std::vector<entity_census>& hosts) {
  std::map<std::array<std::string, 3>, std::size_t> positions;
  std::set<std::size_t> with_more_entities;
  std::vector<finding> result;
  for (const auto& found : findings) {
    const auto [position, is_new] = positions.try_emplace(merge_key(found), result.size());
    auto& kept = is_new ? result.emplace_back(found) : result[position->second];
    if (!is_new && !found.cause.empty() && std::ranges::includes(kept.hosts, found.hosts))
      with_more_entities.insert(position->second);
    kept.types.insert(found.types.begin(), found.types.end());
    kept.hosts.insert(found.hosts.begin(), found.hosts.end());
    if (found.what.size() > kept.what.size()) { // A shorter text may lack the example.
      kept.what = found.what;
      kept.advice = found.advice;
      kept.entities = found.entities;
    }
  }
  for (const auto position : with_more_entities)
    result[position].what += "; other entities too";
  for (auto& found : result)
    if (!found.hosts.empty())
      found.what = scope_label(found) + found.what + figures_suffix(found, hosts);
  return result;
}

} // namespace caf_gossip::detail
