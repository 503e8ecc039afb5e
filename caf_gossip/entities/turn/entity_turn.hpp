/// Decides what the turns of one activation commit, roll back or delete. A turn is the handling of
/// one message; the factory belongs to the first turn. The actor and the simulator run this class.
///
///     running -> idle -> running -> ... -> closed
///
/// A turn is `begin`, the handler, `prepare` and `finish`.
///
/// Invariants:
/// * A turn has one result, in which state, reminders, subscriptions and effects change together.
/// * An output is in the result of the turn that produced it, or in a later one.
/// * A failed turn changes nothing, and all its outputs are errors.
/// * Even a failed turn reports interrupted work, and removes its marks.
/// * Only `turn_end::quit` deletes. Every later output waits until the deletion is durable, and no
///   later turn writes a record.
/// * No result after that of `close` needs the core.
///
/// Threads: the shell serializes the calls under "phase and outputs". The others belong to the
/// actor's thread, and may run beside `add_output` and `settle`.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/entity_config.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/token_items.hpp"
#include "caf_gossip/entities/turn/item_table.hpp"
#include "caf_gossip/entities/turn/turn_result.hpp"
#include "caf_gossip/entities/turn/unfinished_work.hpp"

namespace caf_gossip {

struct typed_bytes {
  state_type type;
  std::string bytes;
};

/// Nothing stands for a state that is not serialized between messages.
using serialized_state = expected<std::optional<typed_bytes>>;

/// A state that is still in the buffer into which it was serialized.
struct state_view {
  state_type type;
  std::string_view bytes;

  [[nodiscard]] typed_bytes copy() const { return {type, std::string{bytes}}; }
};

using buffered_state = expected<std::optional<state_view>>;

enum class turn_end : std::uint8_t {
  /// No handler has run.
  skipped,
  normal,
  /// The handler has thrown, which `fail` has been told.
  thrown,
  /// The entity has called `quit()` without an error, or a command deletes the entity.
  quit,
  /// The activation ends, and keeps its state.
  stopped,
};

class entity_turn {
public:
  using call_ptr = std::shared_ptr<const detail::keyed_call>;

  /// `config` must outlive this object. `record` is empty for a new entity.
  entity_turn(const entity_config& config, std::string record,
              std::unique_ptr<detail::item_map> items = nullptr);

  // -- the draft ----------------------------------------------------------------------------------

  /// The actor has loaded its state. `reproducible` is that state if every activation would get the
  /// same from the record, so that only a change has to be written.
  void start(const std::optional<typed_bytes>& reproducible);

  [[nodiscard]] const record_header& header() const { return header_; }
  [[nodiscard]] record_header& edit_header();
  /// Also after `prepare`.
  [[nodiscard]] detail::open_calls& edit_calls();
  void set_subscribed(const std::string& topic, bool is_subscribed);
  /// The turn has handled a wakeup. `finish` completes the outcome from the record.
  void note_wakeup(wakeup_outcome outcome) {
    draft_.wakeup = std::make_unique<wakeup_outcome>(std::move(outcome));
  }
  /// The handler does not change the state, so that need not be serialized.
  void note_read_only() { draft_.is_read_only = true; }

  /// A handler has taken a keyed request. `turn_output::receipt` completes the receipt.
  void add_receipt(std::shared_ptr<const detail::keyed_call> call) {
    effects().add_receipt(std::move(call));
  }
  /// Instead, the receipt commits with the response, or by `commit_receipt`.
  void defer_receipt(const call_ptr& call);
  /// Both ignore a receipt that is no longer deferred. The first also applies to a failed turn.
  void commit_receipt(const call_ptr& call, wake_time expiry_min);
  void withdraw_receipt(const call_ptr& call);
  [[nodiscard]] bool has_deferred_receipts() const {
    return receipts_ && !receipts_->deferred.empty();
  }
  /// `delay` applies if the turn fails.
  void consume(inbox_id message, detail::delay_reason delay = detail::delay_reason::handler_failed);
  /// Returns nullptr if the entity has items that were not loaded.
  [[nodiscard]] const detail::item_table* items();
  /// Before the first turn, from a closed turn of the same entity.
  void take_items(entity_turn& predecessor) { items_ = std::move(predecessor.items_); }
  /// No value erases the item. After an error of these two, call `fail`.
  [[nodiscard]] expected<void> set_item(const std::string& name, std::optional<std::string> value);
  [[nodiscard]] expected<void> send(outbox_message message);
  /// Without the limit of `send`.
  [[nodiscard]] detail::turn_effects& effects();
  [[nodiscard]] expected<void> check_effect_bytes() const;
  /// Such a turn stores even a default state, so that the entity's deletion will add an event.
  [[nodiscard]] bool has_events() const;

  /// These cover the reply tokens in the record and in items. The first returns nothing unless the
  /// token is open. The last needs an open token, and may follow `prepare`.
  [[nodiscard]] std::optional<detail::waiting_caller> find_token(detail::call_number token) const;
  [[nodiscard]] detail::token_map all_tokens() const;
  [[nodiscard]] bool has_all_tokens() const;
  detail::waiting_caller close_token(detail::call_number token);

  /// Also after `prepare`. It needs a store with effects.
  [[nodiscard]] detail::unfinished_work& work();
  [[nodiscard]] bool has_open_work() const { return work_ && work_->marks.has_open(); }

  /// The turn will be rolled back. The first reason counts.
  void fail(error reason);
  /// The same, but the result consumes and refuses a request, unless the turn has failed before.
  void fail_and_refuse(error reason, inbox_id request, outbox_message refusal);
  [[nodiscard]] const error* failure() const { return draft_.failure.get(); }
  /// Withdraws the call of `fail`.
  std::unique_ptr<error> take_failure() { return std::move(draft_.failure); }

  /// The handler is over. If the turn needs the state, calls `save` for a `serialized_state` or a
  /// `buffered_state`, and copies its bytes only if the record has changed.
  template <class Save>
  void prepare(turn_end end, const Save& save) {
    draft_.end = end;
    if (needs_state())
      prepare_record(save());
    else
      prepare_record(buffered_state{});
  }
  /// The prepared turn has returned without a change, an effect or a failure.
  [[nodiscard]] bool changes_nothing() const;
  /// Before a handler, with the present state. The second call is `changes_nothing` since then.
  void set_baseline(const serialized_state& state);
  [[nodiscard]] bool keeps_baseline() const;
  [[nodiscard]] bool is_deleting() const {
    return is_live() && !draft_.failure && draft_.end == turn_end::quit;
  }
  /// The open reply tokens whose last stored copy the prepared turn removes, or never stores.
  [[nodiscard]] std::set<detail::call_number> dropped_tokens() const;
  /// The prepared state is the reproducible one of a new entity.
  void omit_default_record();
  /// The size of the prepared record, if its shard might no longer fit into a message.
  [[nodiscard]] std::optional<std::size_t> size_to_check() const { return draft_.size_to_check; }
  void fail_for_size();
  /// The subscriptions after the prepared turn, if it changes them.
  [[nodiscard]] std::optional<std::vector<std::string>> prepared_topics() const;

  /// The record after the last committed turn that serialized the state.
  [[nodiscard]] const std::string& committed() const { return committed_.bytes; }
  /// No handler has run since `committed` was serialized.
  [[nodiscard]] bool is_current() const { return committed_.is_current; }
  /// The type in the record that the core or the store has; nothing without such a record.
  [[nodiscard]] std::optional<state_type> recorded_type() const { return recorded_type_; }
  [[nodiscard]] turn_number number() const { return number_; }
  [[nodiscard]] bool is_deleted() const { return status_ == status::deleted; }
  /// Neither deleted nor stopped: a change can still be committed.
  [[nodiscard]] bool is_live() const { return status_ == status::live; }

  // -- phase and outputs --------------------------------------------------------------------------

  /// Starts a turn unless one is running. A turn without a requester of its own counts as a
  /// continuation. It may work for any open request, so its failure fails them all.
  /// The requests of the turn `served` are known to depend on no failed turn.
  void begin(bool is_continuation, turn_number served = 0);
  /// The running turn counts as no continuation.
  void spare_open_requests() { std::get<running>(phase_).is_continuation = false; }
  /// `origin` is the turn that received the request. Returns nothing if a later result will have
  /// the output.
  [[nodiscard]] std::optional<turn_result> add_output(turn_output output, turn_number origin);
  [[nodiscard]] turn_result finish();
  /// A loan is one long turn without a handler, so nothing is committed meanwhile. If the
  /// activation stops during that turn, it is abandoned, because its state may be stale.
  [[nodiscard]] turn_result begin_loan();
  /// Takes the stored record after a loan. If it returns false, more than the state has changed:
  /// call `abandon`, and terminate.
  [[nodiscard]] bool adopt(std::string record);
  /// The actor could not be restored. Its state is never committed, and its open requests fail.
  void abandon();
  /// The actor has terminated, which fails a running turn with `reason`. If delegated requests may
  /// still get responses, pass a `marker`, and call `settle` when it is released.
  [[nodiscard]] turn_result close(const error& reason, std::unique_ptr<entity_payload> marker);
  [[nodiscard]] turn_result settle(const std::optional<error>& failure);
  /// The committed record if the core lacks it, for a host that cannot wait for the actor.
  [[nodiscard]] record_change::any unrecorded() const;
  [[nodiscard]] bool is_running() const { return std::holds_alternative<running>(phase_); }
  [[nodiscard]] bool is_closed() const { return std::holds_alternative<closed>(phase_); }

private:
  struct running {
    bool is_continuation = false;
    turn_number served = 0;
  };
  struct idle {};
  struct closed {
    /// Whether the last record has become durable, once that is known.
    std::unique_ptr<expected<void>> outcome;
  };
  enum class status : std::uint8_t { live, deleted, stopped };

  struct baseline {
    std::string record;
    std::size_t effects = 0;
  };
  struct late_receipts {
    std::set<call_ptr> deferred;
    /// For the next result, with their expiry.
    std::vector<std::pair<call_ptr, wake_time>> due;
  };

  struct draft {
    turn_end end = turn_end::skipped;
    bool has_run_factory = false;
    bool has_new_header = false;
    bool has_new_topics = false;
    /// `record` lacks them.
    bool has_new_calls = false;
    bool has_state = false;
    bool is_read_only = false;
    bool has_durable_message = false;
    detail::delay_reason delay = detail::delay_reason::handler_failed;
    bool is_loan = false;
    std::unique_ptr<detail::turn_effects> effects{};
    /// What the turn commits if it fails.
    std::unique_ptr<detail::turn_effects> refusal{};
    /// Nothing if the committed record stays.
    std::optional<std::string> record{};
    std::optional<std::size_t> size_to_check{};
    std::unique_ptr<error> failure{};
    std::unique_ptr<wakeup_outcome> wakeup{};
    std::unique_ptr<baseline> before{};
  };

  [[nodiscard]] bool has_run_code() const;
  [[nodiscard]] bool needs_state() const;
  void prepare_record(const serialized_state& state);
  void prepare_record(const buffered_state& state);
  void draft_record(state_view state);
  [[nodiscard]] const std::string& prepared_record() const {
    return draft_.record ? *draft_.record : committed_.bytes;
  }
  [[nodiscard]] std::string encode(const typed_bytes& state);
  [[nodiscard]] bool keeps_state() const;
  /// Has the turn only moved a periodic reminder of a large stored record to its next time?
  [[nodiscard]] bool may_defer_record() const;
  [[nodiscard]] const detail::item_map& loaded_items() const;
  /// Returns whether the item has changed, and with it `record_header::items_version`.
  bool change_item(const std::string& name, std::optional<std::string> value);
  void change_token_items(detail::item_changes changes);
  void place_tokens();
  /// Adds the receipts of the outputs, and the record that effects need.
  void complete_effects(turn_result& result);
  void add_late_receipts(turn_result& result);
  void commit_work(turn_result& result);
  void record_marks(std::string marks, turn_result& result);
  void commit(turn_result& result);
  void commit_deletion(turn_result& result);
  void roll_back(turn_result& result);
  void complete_wakeup(turn_result& result);
  [[nodiscard]] record_change::any take_unrecorded();
  /// Moves the waiting outputs into the result, and says where the result goes.
  void release_outputs(turn_result& result);

  const entity_config& config_;
  record_header header_;
  draft draft_;
  struct {
    std::string bytes;
    bool is_current = true;
    /// The core has these bytes, or does not need them.
    bool is_recorded = true;
    /// The core gets them with the next change, or when the activation ends.
    bool is_deferred = false;
  } committed_;
  std::unique_ptr<detail::item_table> items_;
  detail::item_map no_items_; ///< Always empty. The core may have no static objects.
  struct work_state {
    detail::unfinished_work marks;
    /// The committed bytes from before the first mark, if the entity had no record then.
    std::optional<std::string> absent_as{};
  };
  std::unique_ptr<work_state> work_;
  /// Other threads use it only between turns.
  std::unique_ptr<late_receipts> receipts_;
  std::optional<state_type> recorded_type_;

  std::variant<running, idle, closed> phase_{running{}};
  status status_ = status::live;
  turn_number number_ = 1;
  /// The requests that were received up to this turn can no longer succeed.
  turn_number failed_through_ = 0;
  std::vector<turn_output> outputs_;
};

} // namespace caf_gossip
