/// Follows the work of one activation across its turns. It collects the facts for `judge`, and
/// applies its verdicts. Docs: internals/protocol/exactly-once.md.
///
/// Invariants:
/// * Work commits with its first change: that turn consumes its message or stores its receipt.
/// * Each pending keyed call of committed work is stored.
/// * Committed work that is open has a mark, or was reported.
/// * At most one durable message is tentative.
///
/// It has an entry for each continuation and promise that the actor holds. It needs a store with
/// effects. `activation_machine` describes the calls that it forwards.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "caf_gossip/entities/turn/activation_input.hpp"
#include "caf_gossip/entities/turn/blocking_call.hpp"
#include "caf_gossip/entities/turn/durable_reply.hpp"
#include "caf_gossip/entities/turn/entity_turn.hpp"
#include "caf_gossip/entities/turn/message_work.hpp"

namespace caf_gossip::detail {

class work_table {
public:
  /// Committed work with more turns gets generated keys, so that an endless loop needs no memory.
  static constexpr std::size_t numbered_turns_max = 1024;
  /// Milliseconds. The store refuses an expired receipt, and with it the change of slow work.
  static constexpr wake_time late_receipt_lifetime = 60'000;

  /// Both references must outlive this object.
  work_table(const entity_config& config, entity_turn& turn) : config_(config), turn_(turn) {}

  [[nodiscard]] bool empty() const { return works_.empty(); }
  /// Is a durable request open, or a keyed request that its caller can still repeat?
  [[nodiscard]] bool has_waiting_caller(wake_time now) const;
  /// Each returns nullptr if there is no such work.
  [[nodiscard]] const message_work* of_request(request_number request) const;
  [[nodiscard]] const message_work* present() const { return draft_.work.get(); }
  [[nodiscard]] const message_work* unconsumed() const { return unconsumed_.get(); }

  // -- before and in the handler ------------------------------------------------------------------

  /// The factory shares the first turn, but its calls are work of their own.
  void end_factory() { draft_.work.reset(); }
  work_ref begin_keyed(std::shared_ptr<const keyed_call> call, std::string_view values);
  work_ref begin_durable(durable_delivery delivery);
  void begin_reminder(const std::string& name);
  [[nodiscard]] bool begin_continuation(request_number request, const response_facts& response,
                                        const actor_port& actor);
  /// No handler has taken the keyed request.
  void cancel_keyed();
  /// If the attempt of the present durable message fails, the cause is not in the message.
  void excuse(delay_reason reason);
  void retry_durable(const std::string& reason, std::optional<delay_reason> excuse);
  void take_result(const work_ref& work, const handler_result& result);
  [[nodiscard]] expected<call_number> defer(wake_time now, std::uint64_t seed);

  void note_key_read() { draft_.work->has_read_key = true; }
  /// Returns nothing if the call needs a generated key.
  [[nodiscard]] expected<std::optional<unsigned>> number_call(const std::string& target);
  [[nodiscard]] call_ref hold_call(request_number request, stored_call call, bool is_delegated);
  void note_blocking_call(std::shared_ptr<const blocking_call> call);

  // -- after the handler --------------------------------------------------------------------------

  struct turn_facts {
    /// The last request before this turn.
    request_number last_request = 0;
    bool has_thrown = false;
    bool has_barrier = false;
  };
  /// For a prepared turn that has had an input.
  void prepare(const turn_facts& facts, const actor_port& actor);
  /// Before each `entity_turn::finish`, when no further failure can follow.
  void finish();
  /// Drops the continuations of failed work, which would change the state beside its next attempt.
  void clean_up(actor_port& actor);
  /// The present turn is rolled back. `finish` includes this call.
  void report_blocking_calls(const std::string& failure);
  /// The next turn is the last.
  void stop();
  /// Returns what has started the work, once after the activation has set its first mark.
  [[nodiscard]] std::string take_warning() { return std::exchange(warning_, {}); }

private:
  struct draft : turn_facts {
    /// The work whose code runs.
    work_ref work;
    /// The call to which it has delegated its request.
    call_ref delegated;
    /// Those that no later run of the handler accounts for.
    std::vector<std::shared_ptr<const blocking_call>> blocking_calls;
    /// Of a durable message, whose handler may pass the call's failure on.
    std::shared_ptr<const blocking_call> last_blocking_call;
    /// Of a continuation.
    response_facts response;
    call_ref continued;
    /// Other continuations of its work are open.
    bool has_siblings = false;
    wake_time now = 0;
    /// The activation terminates after this turn; with a text if an error is the reason.
    std::optional<std::string> exit_reason;
    /// The actor has quit, but stays for requests that it has made since.
    bool lingers = false;
    bool ends_attempt = false;
    /// The turn fails only to make its keyed request run again.
    bool repeats = false;
  };

  const work_ref& begin(work_origin origin);
  void end(message_work& work);
  /// Ends tentative work that can run again.
  void give_up(message_work& work);
  [[nodiscard]] bool runs(const message_work& work) const;
  [[nodiscard]] bool has_crashed() const;
  [[nodiscard]] work_facts facts_of(const message_work& work, work_moment moment) const;
  /// `cause` is the text of the result or of the lost response, if any.
  [[nodiscard]] std::string text_of(work_problem problem, const std::string& cause = {}) const;

  void take_durable_result(message_work& work, const handler_result& result);

  void add_requests(const work_ref& work, const actor_port& actor);
  void close_requests(message_work& work, request_number after = 0);
  void close_cancelled(const work_ref& work, const actor_port& actor);
  void conclude_attempt(const actor_port& actor);

  void follow_tentative(message_work& work, bool changes);
  void commit(message_work& work, bool changes);
  void follow_committed(message_work& work);
  [[nodiscard]] std::string failure_text() const;

  const entity_config& config_;
  entity_turn& turn_;
  /// All work that has not ended, by id and by its requests.
  std::map<unfinished_work::work_id, work_ref> works_;
  std::map<request_number, work_ref> requests_;
  work_ref unconsumed_;
  draft draft_;
  /// The work that `finish` has to examine.
  std::vector<work_ref> touched_;
  /// For `clean_up`.
  std::set<request_number> obsolete_;
  unfinished_work::work_id last_id_ = 0;
  std::string warning_;
  bool has_warned_ = false;
};

} // namespace caf_gossip::detail
