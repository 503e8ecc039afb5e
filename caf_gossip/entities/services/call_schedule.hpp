/// Decides which open call of one queue gets a slot, and when an attempt has timed out.
///
///     waiting <-> attempting -> finished        waiting -> finished, by a late response
///
/// A call is *leased* while the previous owner of the queue runs its attempt. It counts like a
/// slot.
///
/// New calls and retries get half of the slots each while both wait, so calls that keep failing
/// cannot starve the others.
///
/// Invariants:
/// * At most `concurrency` slots are taken. A call takes none for its backoff.
/// * A slot can outlive its call. It is *overdue* from its timeout until a blocking attempt
/// returns.
/// * An isolated attempt runs beside overdue attempts only.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/call_attempt.hpp"
#include "caf_gossip/entities/entity_config.hpp"

namespace caf_gossip::detail {

struct queued_call {
  enum class stage : std::uint8_t { waiting, attempting, finished, leased };

  /// As in `inbox_message`.
  std::int64_t sent_at = 0;
  std::string last_error{};
  /// Without the present attempt.
  std::uint32_t attempts = 0;
  /// The attempts in a row during which a host has crashed.
  std::uint8_t crashes = 0;
  time_point added_at{};
  /// Since then `crashes` has its value.
  time_point crashed_at{};
  /// The last `call_finder::generation` that has found it in the store.
  std::uint32_t generation = 0;
  bool is_withdrawable = false;

  stage current = stage::waiting;
  std::uint8_t slots = 0;
  std::uint64_t last_attempt = 0;
  /// Of its next attempt, or the end of its lease.
  time_point due{};
  /// For the log.
  std::string trace_suffix{};
};

class call_schedule {
public:
  /// The attempt that would be the last is isolated.
  static constexpr std::uint8_t crashes_max = 4;
  /// A function that hangs for one call must not take all threads.
  static constexpr std::uint8_t slots_per_call = 2;

  explicit call_schedule(const call_settings& settings) : settings_(settings) {}

  /// The call is waiting or leased.
  void add(inbox_id id, queued_call call, time_point now);
  /// These three ignore an unknown call. The second ends a backoff, and forgets the failures.
  void erase(inbox_id id);
  void reset(inbox_id id, time_point now);
  void set_generation(inbox_id id, std::uint32_t generation);

  /// Gives a slot to the next call that is due. Call `begin` or `release`.
  [[nodiscard]] std::optional<call_attempt> reserve(time_point now);
  /// The call that `reserve` would return.
  [[nodiscard]] std::optional<inbox_id> next_call(time_point now) const;
  void begin(const call_attempt& attempt, time_point now);
  /// Frees the slot, if the attempt still has it. The stage of its call does not change.
  void release(const call_attempt& attempt);
  /// Returns an attempt that has just timed out. Its slot is then free or overdue.
  [[nodiscard]] std::optional<call_attempt> take_timeout(time_point now);

  /// How long a call waits after the failure of its present attempt. `jitter` is in [0, 1).
  [[nodiscard]] time_point end_of_backoff(inbox_id id, double jitter, time_point now) const;
  /// These three let a call wait again: unchanged, with one crash less, or after a failure.
  void postpone(inbox_id id, time_point until);
  void excuse_crash(inbox_id id);
  void fail(inbox_id id, const std::string& text, bool is_crash, time_point due, time_point now);
  void finish(inbox_id id);

  /// Returns nullptr for an unknown call.
  [[nodiscard]] const queued_call* find(inbox_id id) const;
  /// Its call waits for the outcome of this attempt.
  [[nodiscard]] bool is_current(const call_attempt& attempt) const;
  [[nodiscard]] const std::map<inbox_id, queued_call>& calls() const { return calls_; }
  [[nodiscard]] const std::set<inbox_id>& leased() const { return leased_; }
  [[nodiscard]] std::size_t taken_slots() const { return slots_.size(); }
  [[nodiscard]] bool has_free_slot() const {
    return slots_.size() + leased_.size() < settings_.concurrency;
  }
  [[nodiscard]] std::size_t overdue_slots() const { return overdue_; }
  /// The calls that have had an attempt without a response.
  [[nodiscard]] std::size_t failing() const { return failing_; }
  /// When `reserve` and `take_timeout` will succeed.
  [[nodiscard]] time_point next_start() const;
  [[nodiscard]] time_point next_timeout() const;
  /// When the first call was added; `never` without calls.
  [[nodiscard]] time_point known_since() const {
    return calls_.empty() ? never : calls_.begin()->second.added_at;
  }
  /// Like `next_start`, if a slot were free.
  [[nodiscard]] time_point next_due() const;
  /// Of the present attempt of the call; `never` unless that has begun and still has its slot.
  [[nodiscard]] time_point deadline_of(const queued_call& call) const;

private:
  enum lane_index : std::uint8_t { fresh, retries, isolated };

  struct lane {
    std::set<std::pair<time_point, inbox_id>> waiting;
    /// Without the overdue slots.
    std::size_t slots = 0;

    [[nodiscard]] time_point due() const {
      return waiting.empty() ? never : waiting.begin()->first;
    }
  };

  struct slot {
    inbox_id call;
    lane_index source = fresh;
    time_point deadline = never;
    bool is_overdue = false;
  };

  [[nodiscard]] static lane_index lane_of(const queued_call& call);
  [[nodiscard]] lane_index choose_lane(time_point now) const;
  /// Each change of a call lies between these two.
  void unlink(inbox_id id, const queued_call& call);
  void link(inbox_id id, const queued_call& call);
  template <class Change>
  void change(inbox_id id, const Change& apply);

  const call_settings settings_;
  std::map<inbox_id, queued_call> calls_;
  std::array<lane, 3> lanes_;
  std::set<inbox_id> leased_;
  /// By the number of the attempt.
  std::map<std::uint64_t, slot> slots_;
  std::set<std::pair<time_point, std::uint64_t>> deadlines_;
  std::uint64_t last_attempt_ = 0;
  lane_index last_lane_ = retries;
  /// An isolated call is due, and waits for the running attempts.
  bool is_clearing_ = false;
  std::size_t overdue_ = 0;
  std::size_t failing_ = 0;
};

} // namespace caf_gossip::detail
