/// Everything that one turn of an entity produces. The core takes it as a whole.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/delay_reason.hpp"
#include "caf_gossip/entities/entity_message.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/turn_effects.hpp"

namespace caf_gossip {

/// Counts the turns of one activation, from 1.
using turn_number = std::uint64_t;

/// The response to a keyed request, as it is stored.
struct receipt_completion {
  std::shared_ptr<const detail::keyed_call> call;
  std::string response;
};

/// A response, the result for a one-way message, or the continuation of `when_durable`.
struct turn_output {
  std::unique_ptr<entity_payload> payload;
  /// Waits for the store's commit or for the replicas, whatever the settings say.
  bool is_barrier = false;
  /// The receiver gets this error instead, at once.
  std::optional<error> failure{};
  std::unique_ptr<receipt_completion> receipt{};
};

namespace record_change {

struct unchanged {};
/// No bytes stand for an entity that needs no record.
struct replaced {
  std::string bytes;
};
struct deleted {};

using any = std::variant<unchanged, replaced, deleted>;

} // namespace record_change

/// What the shell does with the actor after a turn.
enum class after_turn : std::uint8_t {
  proceed,
  /// Load the committed state into the actor, or terminate the actor if that is impossible.
  restore,
  terminate,
};

/// What a wakeup has achieved. One turn fires at most one reminder.
struct wakeup_outcome {
  /// From `entity_action::wake`.
  wake_time woken_at = 0;
  std::vector<detail::reminder_id> postponed{};
  /// When the turn has looked for a due reminder, and the one that it has found.
  wake_time now = 0;
  std::optional<detail::reminder_id> fired{};
  /// That reminder stays due.
  bool has_failed = false;
  /// When the first of the other reminders is due; `now` if one is due already.
  wake_time next = no_wake;
  /// Of a record that a later result will have.
  std::optional<wake_times> deferred{};
  /// A due reminder is `postponed`, because it is later than `entity_action::wake::handled_until`.
  bool awaits_responses = false;

  [[nodiscard]] bool has_more() const { return next <= now; }
};

struct turn_result {
  record_change::any record{};
  std::vector<turn_output> outputs{};
  /// Otherwise the outputs have nothing to wait for, and the shell releases them itself.
  bool needs_core = false;
  /// Why the turn was rolled back.
  std::optional<error> failure{};
  after_turn next = after_turn::proceed;
  std::unique_ptr<wakeup_outcome> wakeup{};
  /// Never with an unchanged record.
  std::unique_ptr<detail::turn_effects> effects{};
  /// The turn was for `entity_action::deliver_durable`.
  bool has_durable_message = false;
  /// Classifies the failure of such a turn.
  detail::delay_reason delay = detail::delay_reason::handler_failed;
  std::size_t item_bytes = 0;
  /// The new `unfinished_work::at_risk`.
  std::optional<std::size_t> open_work{};
  /// The failed turn has consumed its message, so that is not retried.
  bool is_refused = false;
};

} // namespace caf_gossip
