/// One page of an inbox while it runs: which of its messages may run, their crash marks, and what
/// follows from their failures. Rules: docs/internals/protocol/exactly-once.md.
///
/// Invariants:
/// * A round has only suspects or none, and a suspect that runs alone has a round of its own.
/// * After `close`, each message that is still in the inbox has the mark that it was found with,
///   unless an attempt of this round has failed or parked it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/entity_config.hpp"
#include "caf_gossip/entities/inbox/delivery_report.hpp"
#include "caf_gossip/entities/inbox/inbox_evidence.hpp"
#include "caf_gossip/entities/inbox/mark_queue.hpp"
#include "caf_gossip/entities/inbox/message_history.hpp"
#include "caf_gossip/entities/inbox/sender_rotation.hpp"

namespace caf_gossip::detail {

/// What the rounds of one type share.
struct round_context {
  const entity_config& config;
  entity_actions& actions;
  inbox_evidence evidence{};
  mark_queue marks{};
  delivery_report report{};
};

class inbox_round {
public:
  /// One mark, on the last message, stands for a guarded page of up to this size.
  static constexpr std::size_t guarded_page = 16;
  /// Smaller payloads are limited by the number of messages alone.
  static constexpr std::size_t small_payload = 4096;

  /// The references must outlive this object.
  inbox_round(round_context& context, const std::string& key, sender_rotation& senders)
      : context_(context), key_(key), senders_(senders) {}

  /// Takes up to `limit` messages that may run now. `suspected_since` is when the inbox's first
  /// mark was found.
  void load(inbox_page page, std::size_t limit, time_point& suspected_since, time_point now);
  /// Marks a page without suspects, so that a crash leaves a trace.
  void guard();
  /// Leaves all but the first `kept` (0 or 1) messages to a later round.
  void trim(std::size_t kept);
  /// Raises the suspicion of the first message for a turn, and lowers it again.
  void mark_turn(bool is_in_turn);

  /// These two remove the first message.
  void consume();
  void fail(delay_reason reason, const std::string& text, time_point now);
  void committed(std::size_t messages);
  /// The uncommitted consumptions are undone. `refusal` is null after a conflict.
  void discarded(const error* refusal, time_point now);
  void close(time_point now);

  [[nodiscard]] std::shared_ptr<const inbox_message> first() const { return page_.front(); }
  [[nodiscard]] std::int64_t last_position() const { return page_.back()->id.position; }
  [[nodiscard]] std::size_t size() const { return page_.size(); }
  [[nodiscard]] std::size_t handled() const { return handled_; }
  [[nodiscard]] std::size_t uncommitted() const { return uncommitted_; }
  /// The first attempts that have failed, if the store counts attempts. The next owner reads past
  /// these messages, as it does past the consumed ones.
  [[nodiscard]] std::size_t first_failures() const { return first_failures_; }
  /// Of the payloads that are not small.
  [[nodiscard]] std::size_t bytes() const { return bytes_; }
  /// Of all its messages; at most `in_turn`.
  [[nodiscard]] suspicion level() const { return level_; }

private:
  using message_list = std::list<std::shared_ptr<const inbox_message>>;

  /// An operator's retry ends a backoff, because it resets the stored attempts.
  [[nodiscard]] time_point backoff_end(const inbox_message& message) const;
  /// Returns whether the message may run. Otherwise its sender waits, or it is parked.
  [[nodiscard]] bool judge(inbox_message& message, suspicion level, time_point& suspected_since,
                           time_point now);
  void count_failure(inbox_message message, delay_reason reason, const std::string& text,
                     time_point now);
  /// Returns whether it is a `work_report`, which never runs and blocks no sender.
  bool park_report(const inbox_message& message);
  void park(const inbox_message& message, const std::string& reason, time_point now);
  void delay(const inbox_message& message, delay_reason reason, time_point until, time_point now,
             time_point marked_since = never);
  void store(const inbox_message& message, message_mark mark);
  void mark_for_now(const inbox_message& message, message_mark mark,
                    std::optional<message_failure> failure);
  message_list::iterator erase(message_list::iterator message);

  round_context& context_;
  const std::string& key_;
  sender_rotation& senders_;
  message_list page_;
  suspicion level_ = suspicion::none;
  std::size_t bytes_ = 0;
  std::size_t handled_ = 0;
  std::size_t uncommitted_ = 0;
  std::size_t first_failures_ = 0;
  bool has_details_ = false;
  /// Without its payload. Valid while it is the only uncommitted message.
  inbox_message last_consumed_;
  std::optional<inbox_id> guard_mark_;
  /// What takes this round's marks back, and which of these messages wait for their commit.
  std::map<inbox_id, mark_change> undo_;
  std::vector<inbox_id> consumed_marks_;
};

} // namespace caf_gossip::detail
