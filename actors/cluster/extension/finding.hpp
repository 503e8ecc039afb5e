/// What `doctor` reports: a problem, and what an operator can do about it.
#pragma once

#include <cstdint>
#include <set>
#include <string>

namespace caf_gossip {

/// The gossiped findings that `doctor` treats specially.
enum class finding_topic : std::uint8_t { other, paused_wakeups, parked_entity };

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
  /// Travels as the advice; `findings_in` decodes it.
  finding_topic topic = finding_topic::other;

  friend bool operator==(const finding&, const finding&) = default;
};

} // namespace caf_gossip
