/// Lets the receivers of durable messages take turns, in bounded memory. Rules:
/// docs/internals/protocol/exactly-once.md.
///
/// A *round* handles one page of an inbox:
///
///     idle -> queued -> reading -> [marking] -> ready <-> running -> committing
///
/// A ready round is `blocked` while its entity cannot run. Each turn of a suspect goes
/// `ready -> locking -> ready -> marking -> ready -> running`, and is followed by `awaiting` if the
/// handler waits for a response.
///
/// The rounds share a *window*, which keeps the queues of the store and the workers short. A round
/// that takes too long is *set aside*: it keeps one message, and leaves the window.
///
/// Invariants:
/// * An entity has at most one message in its mailbox, so none overtakes a failed message.
/// * An inbox is read only after the marks and consumptions of its last round are settled.
/// * A suspect holds no lock, and has no raised mark, while it waits for a response or a loan.
/// * A query has at most one long read, which does not count towards its budget.
/// * Forgetting an inbox between rounds is safe, because a scan finds it again.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/effect_query.hpp"
#include "caf_gossip/entities/inbox/inbox_round.hpp"
#include "caf_gossip/entities/inbox/long_read_pace.hpp"
#include "caf_gossip/entities/inbox/mailbox_pass.hpp"
#include "caf_gossip/entities/inbox/page_sizer.hpp"
#include "caf_gossip/entities/inbox/read_pace.hpp"
#include "caf_gossip/entities/inbox/suspect_turns.hpp"

namespace caf_gossip::detail {

/// Only tests change these.
struct delivery_limits {
  /// From so many queued inboxes on, the scan pauses, and inboxes that have had a round wait for
  /// it.
  std::size_t backlog = 16'384;
  /// Queued inboxes, including the hinted ones. Beyond it the oldest is forgotten.
  std::size_t queued = 65'536;
  /// Delayed messages in other inboxes. Beyond it an idle inbox is forgotten with its backoff.
  std::size_t delayed = 100'000;
  /// The window: messages that are read and not committed, and rounds that have not started.
  std::size_t messages = 8192;
  std::size_t unstarted = 512;
  /// Of large payloads, also outside the window. A read takes at most half of the free
  /// `express_bytes`, so slow receivers leave room for smaller messages. A message that does not
  /// fit queues for `bytes`, which one message may exceed.
  std::size_t express_bytes = std::size_t{16} << 20U;
  std::size_t bytes = std::size_t{48} << 20U;
  /// Of one inbox, unless twice `inbox_max` is more.
  std::size_t lagging_senders = 250'000;
};

class inbox_table {
public:
  static constexpr std::size_t inboxes_per_read = 256;
  static constexpr std::size_t marks_per_query = 1024;
  /// The first messages of an inbox after an adoption are guarded.
  static constexpr std::size_t guarded_messages = 256;
  /// A round may run this long (longer on a slow store), or wait this long for its entity or the
  /// lock.
  static constexpr std::chrono::milliseconds slice{200};

  /// The latest hints get every second read, so that a backlog does not delay a new message.
  enum class source : std::uint8_t { hint, scan };

  /// The references must outlive this object.
  inbox_table(const entity_config& config, entity_actions& actions,
              std::shared_ptr<wakeup_lock> lock, delivery_limits limits = {})
      : config_(config), limits_(limits), context_{config, actions}, turns_(std::move(lock)) {}

  /// An entity of a running shard may have messages. `is_inherited`: they may be older than the
  /// shard's adoption.
  void note(const std::string& key, source origin, bool is_inherited, time_point now);
  /// Gives the entity's parked messages new attempts.
  void resume(const std::string& key, time_point now);
  /// Forgets the page and the positions of an inbox, checks its delays again, and ends its hold.
  void reread(const std::string& key, time_point now);
  /// No further message of the entity starts before `until`.
  void hold(const std::string& key, time_point until, time_point now);
  /// The shard has no activations and no uncommitted effects.
  void release(shard_id shard, time_point now);
  void set_paused(bool is_paused) { is_paused_ = is_paused; }
  [[nodiscard]] inbox_evidence& evidence() { return context_.evidence; }

  // -- the store ----------------------------------------------------------------------------------

  [[nodiscard]] bool has_lookups() const;
  [[nodiscard]] bool has_unwritten_marks() const { return !context_.marks.empty(); }
  void fill(effect_query& query, time_point now);
  void finish(expected<effect_rows>& rows, time_point now);
  void committed(const std::string& key, std::size_t messages, time_point now);
  /// The uncommitted consumptions are undone. `refusal` is null after a conflict.
  void discarded(const std::string& key, const error* refusal, time_point now);

  // -- activations --------------------------------------------------------------------------------

  struct ready_inbox {
    std::string key;
    bool is_suspect = false;
    /// Its activation has the message, and waits for `begin`.
    bool is_continuation = false;
    /// Its round was read for a hint, and has not started.
    bool is_urgent = false;
  };

  /// Both return an inbox for `begin`, `block` or `handled`. The second has the first messages of
  /// the rounds without suspects, which the caller paces.
  [[nodiscard]] std::optional<ready_inbox> next_ready(time_point now);
  [[nodiscard]] std::optional<ready_inbox> next_starting();
  [[nodiscard]] bool has_starting() const { return !starting_.empty(); }
  /// The entity can run. Returns nothing if a suspect needs its lock or its mark first.
  [[nodiscard]] std::optional<entity_action::deliver_durable> begin(const std::string& key,
                                                                    time_point now);
  /// `is_activating`: the entity only waits for its place or its state.
  void block(const std::string& key, bool is_activating, time_point now);
  void unblock(const std::string& key);
  /// The delivered message waits behind requests.
  void queued(const std::string& key, time_point now);
  /// The attempt is over. `reason` classifies a failure.
  void handled(const std::string& key, const std::optional<error>& failure, delay_reason reason,
               time_point now);
  /// A suspect waits for a response, and has got it.
  void awaits(const std::string& key);
  void continues(const std::string& key);
  /// The activation has terminated.
  void deactivated(const std::string& key, time_point now);

  /// Its activation has a message.
  [[nodiscard]] bool is_running(const std::string& key) const;
  /// The position of the message that its activation has, or 0 while consumptions are uncommitted.
  [[nodiscard]] std::optional<std::int64_t> in_progress(const std::string& key) const;
  /// The inbox has a round, or waits for a round.
  [[nodiscard]] bool has_work(const std::string& key) const;
  /// A suspect of the entity runs, or waits for its turn.
  [[nodiscard]] bool has_suspect(const std::string& key) const;
  /// The sender's messages to the entity wait behind a message that has failed or is parked.
  [[nodiscard]] bool is_failing(const std::string& key, const row_id& sender) const;
  /// What the store can examine in one query.
  [[nodiscard]] std::size_t rows_per_query() const { return pace_.rows(); }
  [[nodiscard]] bool is_backlogged() const { return queued_.size() >= limits_.backlog; }
  [[nodiscard]] std::size_t size() const { return inboxes_.size(); }
  [[nodiscard]] delivery_report& report() { return context_.report; }
  [[nodiscard]] const delivery_report& report() const { return context_.report; }
  [[nodiscard]] time_point next_deadline() const;

private:
  enum class stage : std::uint8_t {
    idle,
    queued,
    reading,
    marking,
    ready,
    blocked,
    locking,
    running,
    awaiting,
    committing,
  };

  /// What a round takes of the limits.
  struct usage {
    std::size_t rounds = 0;
    std::size_t unstarted = 0;
    std::size_t messages = 0;
    std::size_t bytes = 0;
    /// The part of `bytes` that was read from `oversized_`.
    std::size_t queued_bytes = 0;
    /// The part of `messages` that was read without a hint.
    std::size_t backlog = 0;
  };

  struct round_state {
    inbox_round page;
    usage used{};
    /// `never` once it is set aside.
    time_point aside_at = never;
    bool has_started = false;
    /// The activation has the first message.
    bool is_delivered = false;
    /// The first message has its raised mark.
    bool is_marked = false;
    /// It was read for a hint.
    bool is_urgent = false;
    bool is_oversized = false;
    wakeup_lock::mode lock = wakeup_lock::mode::none;
    time_point locked_until = never;
  };

  using key_list = std::list<std::string>;

  struct inbox {
    inbox(delivery_report& report, std::size_t lagging_max, std::size_t page)
        : senders(report, lagging_max), sizer(page) {}

    sender_rotation senders;
    page_sizer sizer;
    /// It outlasts a round that is set aside, whose page is then read again.
    mailbox_pass pass{};
    stage current = stage::idle;
    /// Valid while it is queued.
    key_list::iterator place{};
    bool is_hinted = false;
    /// When it was queued. A hinted inbox keeps this time until its front has reached the end.
    time_point waits_since = never;
    /// Set from `reading` on.
    std::unique_ptr<round_state> round{};
    /// How many further messages are guarded, and how many get a commit of their own.
    std::size_t guarded = 0;
    std::size_t isolated = 0;
    time_point suspected_since = never;
    time_point held_until{};
    time_point timer = never;
    time_point noted_at{};
  };
  using inbox_map = std::map<std::pair<shard_id, std::string>, inbox>;
  using entry = inbox_map::iterator;

  enum class queue_name : std::uint8_t { hinted, oldest, oversized, stalled };

  [[nodiscard]] entry find(const std::string& key);
  /// Returns the end unless the inbox is in this stage.
  [[nodiscard]] entry find(const std::string& key, stage expected);
  entry find_or_add(const std::string& key, source origin, bool is_inherited);
  void forget(entry target);

  /// Queues the next round of an idle inbox, waits for a retry, or forgets the inbox.
  void plan_round(entry target, time_point now);
  [[nodiscard]] key_list& queue_of(const inbox& state);
  [[nodiscard]] const key_list& queue_named(queue_name name) const;
  [[nodiscard]] std::size_t queued_inboxes() const;
  void dequeue(entry target);
  void prefer(entry target);
  [[nodiscard]] bool may_read(queue_name name) const;
  /// The payloads that may be read without queuing.
  [[nodiscard]] std::size_t express_allowance() const;
  [[nodiscard]] entry next_read();
  void plan_read(inbox& state, inbox_query& read, inbox_limits share, time_point now);
  void begin_round(entry target, inbox_page page, time_point now);
  void make_ready(entry target);
  void continue_round(entry target, time_point now);
  /// Ends the round as soon as the activation and the store allow.
  void cut_round(entry target, time_point now);
  void close_round(entry target, time_point now);
  void set_usage(round_state& round, usage next);
  /// After each change of a round: updates its usage and its timer.
  void account(entry target);

  /// Lowers the suspect's mark if it is raised, and gives up the lock.
  void end_turn(entry target);
  void set_timer(entry target, time_point due);
  void on_timer(entry target, time_point now);

  const entity_config& config_;
  const delivery_limits limits_;
  round_context context_;
  suspect_turns turns_;
  /// The exclusive lock stays until the marks of this entity are written.
  std::optional<std::string> unlocking_;
  inbox_map inboxes_;
  /// Each queued inbox is in one of these. In the second, its next message is large. In the
  /// third, which is sorted by `waits_since`, its next read may be a long read.
  key_list queued_;
  key_list oversized_;
  key_list stalled_;
  /// These may name inboxes that have left the stage.
  std::deque<std::string> hinted_;
  std::deque<std::string> starting_;
  std::deque<std::string> ready_;
  queue_name last_queue_ = queue_name::stalled;
  std::set<std::pair<time_point, std::string>> timers_;
  usage used_;
  read_pace pace_;
  long_read_pace long_reads_;
  bool is_paused_ = false;
  // The query in flight.
  std::vector<std::string> reading_;
  time_point sent_at_{};
  read_pace::query_size asked_;
};

} // namespace caf_gossip::detail
