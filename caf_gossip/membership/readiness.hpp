/// Is a node ready to serve, and if not, why?
///
/// Everybody who says so asks here: `/health/ready`, `gossipctl`, the metric and the facade.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "caf_gossip/membership/event.hpp"
#include "caf_gossip/membership/snapshot.hpp"

namespace caf_gossip {

/// What readiness depends on, from all parts of a node.
struct readiness_facts {
  /// With the members.
  const membership_snapshot& now;
  /// The node has begun to stop.
  bool is_stopping = false;
  /// This node has the state of all members of the moment in which it came.
  bool has_state = true;
  /// Why a seed has refused this node last; empty if none has.
  std::string refusal = {};
  /// How many entries this node has until `has_state`, and how many the member has that sends them;
  /// 0 = unknown.
  std::uint64_t entries = 0;
  std::uint64_t entries_expected = 0;
  /// Entries of other members exceed the limits of this node.
  bool has_refused_state = false;
};

/// Why a node should get no work.
struct not_ready_reason {
  /// A clause about "this node".
  std::string what;
  /// What people can do about it.
  std::string advice;
};

/// Why nobody has let this node in since its start, as the events of its membership say it.
class join_failures {
public:
  /// `has_joined`: before the event.
  void learn(const membership_event& what, bool has_joined);
  /// Returns why a seed has refused this node last; else why none was reached. Empty if neither has
  /// happened.
  [[nodiscard]] std::string last() const;

private:
  std::string refusal_;
  std::string failure_;
};

/// Returns which seeds could not be looked up, and why a seed has refused this node last.
[[nodiscard]] std::string why_not_joined(const membership_snapshot& now,
                                         const std::string& refusal);

/// Returns which seeds keep this node's new cluster from starting work that no store fences;
/// nothing if none does.
[[nodiscard]] std::optional<not_ready_reason> why_founder_waits(const membership_snapshot& now);

/// The same for a node that would found a cluster alone.
[[nodiscard]] std::optional<not_ready_reason>
why_lone_founder_waits(const membership_snapshot& now);

/// Returns the first reason; nothing if the node is ready.
[[nodiscard]] std::optional<not_ready_reason> why_not_ready(const readiness_facts& what);

} // namespace caf_gossip
