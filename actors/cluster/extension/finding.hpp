/// What `doctor` reports: a problem, and what an operator can do about it.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>

namespace caf_gossip {

/// The findings that `doctor` or the dashboard treats specially.
enum class finding_topic : std::uint8_t { other, paused_wakeups, parked_entity, calls };

/// By `finding_topic`. They are gossiped, and shown by `GET /v1/doctor`.
inline constexpr std::array<std::string_view, 4> finding_topic_names{"other", "paused_wakeups",
                                                                     "parked_entity", "calls"};

[[nodiscard]] constexpr std::string_view to_string(finding_topic topic) {
  return finding_topic_names.at(static_cast<std::size_t>(topic));
}

struct finding {
  std::string what;
  std::string advice;

  // The other fields are only for entities; see `merge_findings`.

  /// At most one of these is set; the first for durable messages. Within one type, equal values
  /// mean one cause.
  std::string delivery_cause{};
  std::string cause{};
  /// A failing or slow store would explain it.
  bool is_symptom = false;
  /// Whom it concerns. Hosts do not gossip these.
  std::set<std::string> types{};
  std::set<std::string> hosts{};
  finding_topic topic = finding_topic::other;
  /// The ids of the entities that `what` names, as the routes of entities take them.
  std::set<std::string> entities{};

  friend bool operator==(const finding&, const finding&) = default;
};

} // namespace caf_gossip
