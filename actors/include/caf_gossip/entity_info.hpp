/// What the owner of an entity says about it, without running the entity's code.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/detail/fields.hpp"

namespace caf_gossip {

struct reminder_info {
  std::string name;
  /// Milliseconds since the Unix epoch.
  std::int64_t due_ms = 0;
  /// 0 = it fires once.
  std::int64_t period_ms = 0;

  friend bool operator==(const reminder_info&, const reminder_info&) = default;
};

struct entity_info {
  node_id owner;
  /// The id as the owner's program prints it.
  std::string id;
  /// It has a state, or is active.
  bool exists = false;
  bool is_active = false;
  bool is_remembered = false;
  /// Of the serialized state.
  std::uint64_t bytes = 0;
  std::uint32_t version = 0;
  /// 0 = unknown.
  std::uint64_t fingerprint = 0;
  std::vector<reminder_info> reminders{};
  std::vector<std::string> topics{};
  /// Why the owner has last failed to read the state; otherwise empty.
  std::string problem{};

  friend bool operator==(const entity_info&, const entity_info&) = default;
};

CAF_GOSSIP_FIELDS(reminder_info, name, due_ms, period_ms)
CAF_GOSSIP_FIELDS(entity_info, owner, id, exists, is_active, is_remembered, bytes, version,
                  fingerprint, reminders, topics, problem)

} // namespace caf_gossip
