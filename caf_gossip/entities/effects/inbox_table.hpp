/// Decides which durable message an entity handles next, and retries and parks those that fail.
/// Rules: docs/protocol/exactly-once.md.
///
/// A *round* handles one page of an inbox:
///
///     idle -> queued -> reading -> [locking -> marking] -> ready <-> running -> committing
///
/// The first messages after an adoption are *guarded*: they get a mark in the store before they
/// run. A message that is found with a mark runs alone, and `inbox_evidence` judges a second mark.
///
/// Invariants:
/// * An entity has at most one message in its mailbox, so none overtakes a failed message.
/// * An inbox is read only after the consumptions of the last round are committed or discarded.
/// * No message runs before an earlier message of its sender, unless that is parked.
/// * No message gets its second mark while its entity is blocked. An unrelated crash would park it.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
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
#include "caf_gossip/entities/effects/inbox_evidence.hpp"
#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/entity_config.hpp"
#include "caf_gossip/entities/wakeup_lock.hpp"

namespace caf_gossip::detail {

class inbox_table {
public:
  /// Failures that park a message. The delay between them doubles.
  static constexpr unsigned attempts_max = 10;
  static constexpr std::chrono::seconds retry_min{1};
  static constexpr std::chrono::seconds retry_max{30};
  /// Further entities and senders wait in the store.
  static constexpr std::size_t entities_max = 100'000;
  static constexpr std::size_t failing_senders_max = 1024;
  /// No further inbox is read while the rounds reach one of these.
  static constexpr std::size_t rounds_max = 4096;
  static constexpr std::size_t page_bytes_max = std::size_t{64} << 20U;
  static constexpr std::size_t inboxes_per_read = 256;
  /// After a crash each marked message runs alone, so these two bound the recovery.
  static constexpr std::size_t marks_per_round = 16;
  static constexpr std::size_t guarded_rounds_max = 64;

  /// Whether an entity can run no handler for now, for example during a loan.
  using blocked_predicate = std::function<bool(const std::string& key)>;

  /// The references must outlive this object.
  inbox_table(const entity_config& config, entity_actions& actions,
              std::shared_ptr<wakeup_lock> lock, blocked_predicate is_blocked);
  ~inbox_table();
  inbox_table(const inbox_table&) = delete;
  inbox_table& operator=(const inbox_table&) = delete;

  /// An entity of a running shard may have messages. `is_inherited`: they may be older than the
  /// shard's adoption.
  void note(const std::string& key, bool is_inherited);
  /// Gives the entity's parked messages new attempts.
  void resume(const std::string& key);
  /// The shard has no activations and no uncommitted effects.
  void release(shard_id shard);
  void set_paused(bool is_paused) { is_paused_ = is_paused; }
  [[nodiscard]] inbox_evidence& evidence() { return evidence_; }

  // -- the store ----------------------------------------------------------------------------------

  [[nodiscard]] bool has_lookups() const { return !marks_.empty() || may_read(); }
  [[nodiscard]] bool has_unwritten_marks() const { return !marks_.empty() || !writing_.empty(); }
  void fill(effect_query& query);
  void finish(expected<effect_rows>& rows, time_point now);
  void committed(const std::string& key, std::size_t messages, time_point now);
  /// The uncommitted consumptions are undone. `refusal` is null after a conflict.
  void discarded(const std::string& key, const error* refusal, time_point now);

  // -- activations --------------------------------------------------------------------------------

  /// Returns an entity with a message to run. Call `begin` or `postpone`.
  [[nodiscard]] std::optional<std::string> next_ready(time_point now);
  [[nodiscard]] entity_action::deliver_durable begin(const std::string& key);
  void unblock(const std::string& key) {
    if (!is_running(key))
      offer_again(key);
  }
  void postpone(const std::string& key, time_point now);
  /// The message's turn is over, or the activation cannot start.
  void handled(const std::string& key, const std::optional<error>& failure, time_point now);
  /// An activation has started or ended, so it has no message.
  void offer_again(const std::string& key);
  [[nodiscard]] bool is_running(const std::string& key) const;
  /// Lets a marked message use the gap before a loan. Returns whether it runs alone, now or next.
  [[nodiscard]] bool try_isolate(const std::string& key, time_point now);

  [[nodiscard]] bool empty() const { return inboxes_.empty(); }
  [[nodiscard]] time_point next_deadline() const {
    return timers_.empty() ? never : timers_.begin()->first;
  }

private:
  enum class stage : std::uint8_t {
    idle,
    queued,
    reading,
    locking,
    marking,
    ready,
    running,
    committing,
  };

  struct failed_message {
    inbox_id id{};
    unsigned attempts = 0;
    /// Until then its sender is skipped. Nothing: it is due.
    std::optional<time_point> retry_at{};
    /// Each read since then has found it marked `isolated`.
    time_point isolated_since = never;
  };

  struct round_state {
    std::list<inbox_message> page{};
    std::size_t bytes = 0;
    /// The messages that it has marked, with their earlier marks.
    std::map<inbox_id, message_mark> marked{};
    bool has_failures = false;
    std::size_t uncommitted = 0;
    std::optional<inbox_message> last_consumed{};
    wakeup_lock::mode lock = wakeup_lock::mode::none;
    time_point locked_until = never;
  };

  struct inbox {
    stage is = stage::idle;
    /// Set from `reading` on.
    std::unique_ptr<round_state> round{};
    bool has_more = false;
    /// How many further messages are guarded, and how many get a commit of their own.
    std::size_t guarded = 0;
    std::size_t isolated = 0;
    /// By sender.
    std::map<row_id, failed_message> failed{};
    /// When the first message with a mark was found.
    time_point suspected_since = never;
    time_point timer = never;
  };
  using inbox_map = std::map<std::pair<shard_id, std::string>, inbox>;
  using entry = inbox_map::iterator;
  /// By entity and message.
  using mark_map = std::map<std::pair<std::string, std::optional<inbox_id>>, message_mark>;

  [[nodiscard]] entry find(const std::string& key);
  [[nodiscard]] bool may_read() const;
  void enter(entry target, stage next);
  void set_timer(entry target, time_point due);
  void on_timer(entry target, time_point now);
  void begin_round(entry target, std::vector<inbox_message> page, time_point now);
  /// Returns how many messages of the page this round runs.
  [[nodiscard]] static std::size_t round_size(const inbox& source,
                                              const std::vector<inbox_message>& page);
  void try_mark(entry target, time_point now);
  void unlock(round_state& round);
  /// Returns whether the message may run. Otherwise its sender waits, or it is parked.
  [[nodiscard]] bool judge_mark(entry target, const inbox_message& message, time_point now);
  void count_failure(entry target, const inbox_message& message, const std::string& reason,
                     time_point now);
  void park(entry target, const inbox_message& message, const std::string& reason);
  void continue_round(entry target, time_point now);
  void close_round(entry target);
  /// Queues the next round, waits for a retry, or erases the entry.
  void plan_round(entry target, time_point now);

  const entity_config& config_;
  entity_actions& actions_;
  const std::shared_ptr<wakeup_lock> lock_;
  const blocked_predicate is_blocked_;
  inbox_evidence evidence_;
  inbox_map inboxes_;
  /// These may name entities that have left the stage.
  std::deque<std::string> queued_;
  std::deque<std::string> ready_;
  std::set<std::pair<time_point, std::string>> timers_;
  mark_map marks_;
  /// Of the query in flight.
  mark_map writing_;
  std::vector<std::string> reading_;
  std::size_t rounds_ = 0;
  std::size_t page_bytes_ = 0;
  std::size_t lock_holders_ = 0;
  bool is_paused_ = false;
};

} // namespace caf_gossip::detail
