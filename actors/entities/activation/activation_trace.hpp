/// Gives each turn of an activation its trace context, and records the turn's spans.
///
/// Threads: the actor's thread; `set_cause` comes before the actor is spawned.
///
/// Invariants:
/// * A turn has the context of its own input, or none, whatever has run before.
/// * A skipped message leaves no span, and a failed turn leaves no link for a reminder.
/// * The tables exist only after a traced turn. They grow to at most twice the actor's pending
///   requests and the entity's reminders.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include <caf/fwd.hpp>

#include "actors/entities/spans/entity_span.hpp"
#include "actors/entities/tracing/trace_scope.hpp"
#include "caf_gossip/entities/turn/activation_input.hpp"
#include "caf_gossip/entities/turn/turn_result.hpp"
#include "seam/entities/message_signature.hpp"

namespace caf_gossip {

class entity_activation;
class entity_envelope;

class activation_trace {
public:
  /// A longer chain of durable messages continues in a linked trace, because it may never end.
  static constexpr std::uint32_t durable_hops_max = 64;

  /// Ends the turn.
  struct turn_guard {
    activation_trace& trace;
    caf::scheduled_actor& self;

    ~turn_guard() {
      if (trace.turn_)
        trace.close_turn(self);
    }
  };

  explicit activation_trace(entity_activation& activation) : activation_(activation) {}

  /// The factory runs in the trace of the message that activates the entity.
  void set_cause(const trace_context& parent, time_point arrival = never);
  [[nodiscard]] trace_context cause() const {
    return tables_ ? tables_->load.context() : trace_context{};
  }
  void run_factory(caf::scheduled_actor& self, const std::function<void()>& factory);
  void fail_load(const error& failure);

  /// Makes the input's context current. `envelope` may be null.
  [[nodiscard]] turn_guard begin_turn(caf::scheduled_actor& self,
                                      const caf::mailbox_element& element,
                                      const detail::activation_input& input,
                                      const entity_envelope* envelope);
  void begin_reminder(caf::scheduled_actor& self, const std::string& name);
  void note_reminder_set(const std::string& name);
  /// For an exception, and for a failure that is no rollback.
  void fail(const error& failure, bool is_exception = false);
  /// Unless the actor has skipped the input.
  void end_handler(const compat::message_signature& signature) {
    if (turn_)
      describe_turn(signature);
  }
  /// May add an output, which ends the span of the commit. The caller may hold any lock.
  void note_result(turn_result& result) {
    if (turn_)
      finish_turn(result);
  }

private:
  using link_map = std::map<std::string, trace_context>;

  struct traced_turn {
    traced_turn(const char* name, entity_span started)
        : operation(name), span(std::move(started)), scope(span.context()) {}

    const char* operation;
    entity_span span;
    detail::trace_scope scope;
    span_kind kind = span_kind::internal;
    /// The input's time in the mailbox or the inbox.
    entity_span wait;
    time_point begun = never;
    /// The actor's last request before this turn, and the request whose response this turn handles.
    detail::request_number last_request = 0;
    detail::request_number continued = 0;
    bool is_consumed = false;
    link_map set_reminders;
  };

  struct tables {
    entity_span load;
    std::map<detail::request_number, trace_context> continuations;
    link_map reminders;
  };

  [[nodiscard]] caf::actor_system& system() const;
  [[nodiscard]] tables& edit_tables();
  void open_turn(caf::scheduled_actor& self, const char* operation, entity_span span);
  void begin_durable(caf::scheduled_actor& self, const inbox_message& message);
  void begin_continuation(caf::scheduled_actor& self, detail::request_number request);
  void describe_turn(const compat::message_signature& signature);
  void finish_turn(turn_result& result);
  void close_turn(caf::scheduled_actor& self);
  void commit_links();
  /// Gives `context` to the continuations of the requests after `last_request`.
  void add_continuations(caf::scheduled_actor& self, detail::request_number last_request,
                         const trace_context& context);

  entity_activation& activation_;
  /// Null in an untraced turn.
  std::unique_ptr<traced_turn> turn_;
  std::unique_ptr<tables> tables_;
};

} // namespace caf_gossip
