/// The events that only those subscribers get who name them.
///
/// They are no alternatives of `membership_event`, and take no sequence number: each has that of
/// the last event before it.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "caf_gossip/base/labels.hpp"
#include "caf_gossip/membership/snapshot.hpp"

namespace caf_gossip {

/// A member has arrived with labels, or has changed them.
struct labels_changed {
  event_stamp stamp;
  member_ref member;
  /// All labels that it has now.
  label_map labels;
  friend bool operator==(const labels_changed&, const labels_changed&) = default;
};

struct oldest_changed {
  event_stamp stamp;
  /// Empty for the oldest of all members.
  std::string role;
  /// Nothing if no member has the role any more.
  std::optional<member_ref> member;
  friend bool operator==(const oldest_changed&, const oldest_changed&) = default;
};

} // namespace caf_gossip
