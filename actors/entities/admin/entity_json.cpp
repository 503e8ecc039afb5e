#include "actors/entities/admin/entity_json.hpp"

#include <iomanip>
#include <locale>
#include <sstream>
#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include "actors/entities/hosts/published_stats.hpp"

namespace caf_gossip {

using nlohmann::json;

json entity_hosts_json(const std::vector<entity_census>& hosts) {
  json result = json::array();
  for (const auto& host : hosts) {
    json entry{
        {"kind", host.kind},          {"member", host.member},       {"running", host.running},
        {"states", host.states},      {"slots", host.slots},         {"coming", host.coming.size()},
        {"going", host.going.size()}, {"coming_slots", host.coming}, {"going_slots", host.going},
        {"waiting", host.waiting},    {"refused", host.refused},     {"problem", host.problem}};
    entry["is_store_problem"] = host.is_store_problem;
    for (const auto& field : health_fields)
      entry[std::string{field.name}] = host.*field.value;
    result.push_back(std::move(entry));
  }
  return result;
}

json entity_page_json(const entity_key_page& page) {
  json entities = json::array();
  for (const auto& entity : page.entities) {
    json entry{{"id", entity.text}};
    if (!entity.label.empty())
      entry["label"] = entity.label;
    entities.push_back(std::move(entry));
  }
  return {{"entities", std::move(entities)},
          {"next", page.next.empty() ? json{} : json(page.next)}};
}

json entity_info_json(const entity_selector& entity, const entity_info& info,
                      const json_response& state) {
  json reminders = json::array();
  for (const auto& reminder : info.reminders)
    reminders.push_back(
        {{"name", reminder.name}, {"due", reminder.due_ms}, {"period_ms", reminder.period_ms}});
  std::ostringstream fingerprint; // Many readers of JSON keep only 53 bits of a number.
  fingerprint.imbue(std::locale::classic());
  fingerprint << std::hex << std::setfill('0') << std::setw(16) << info.fingerprint;
  auto parsed = json::parse(state.state, nullptr, false);
  return {{"type", entity.type},
          {"id", entity.id.value_or("")},
          {"label", info.id},
          {"owner", info.owner},
          {"exists", info.exists},
          {"active", info.is_active},
          {"remembered", info.is_remembered},
          {"bytes", info.bytes},
          {"version", info.version},
          {"fingerprint", fingerprint.str()},
          {"reminders", std::move(reminders)},
          {"topics", info.topics},
          {"state", parsed.is_discarded() ? json{} : std::move(parsed)},
          {"state_problem", state.problem},
          {"problem", info.problem}};
}

} // namespace caf_gossip
