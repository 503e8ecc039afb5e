/// What a region tells the actor of an activation. These messages never leave the process.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip {

namespace detail {
class activation_machine;
} // namespace detail

/// See `entity_action::wake`. With `no_wake` it only ends the running turn and a deferred wakeup.
struct wakeup_signal {
  wake_time now = 0;
  std::vector<detail::reminder_id> postponed{};
  wake_time handled_until = 0;
};

struct passivation_signal {
  passivation_mode mode = passivation_mode::drain;
};

/// See the actions `deliver_durable`, `suspend` and `resume`.
struct durable_signal {
  std::shared_ptr<const inbox_message> message;
  bool is_retry = false;
  /// Instead of a message: passes a result from another thread to the machine.
  std::function<void(detail::activation_machine&)> update{};
  /// Without a message: the suspect may take its next turn.
  bool is_suspect = false;
  /// Set if a copy of this signal may overtake the mailbox. Only the first of the two runs.
  std::shared_ptr<bool> has_run{};
};

struct suspend_signal {};

struct resume_signal {
  std::optional<std::string> record;
};

/// Stands in for the entity id in a message that has come through a subscription.
struct publication_mark {
  std::string topic;
};

} // namespace caf_gossip
