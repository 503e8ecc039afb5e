/// The timers of an entity whose factory may run several times. Each run starts a *generation*.
///
/// A handler's timer outlives its generation. A timer that goes back to the factory does so only if
/// the next factory starts the same timer: the pending timer then stands for both.
///
/// Invariants:
/// * Of the factories' timers, only those of the newest generation fire.
/// * Each entry stands for a message that the clock or the mailbox holds, or for a revoked timer.
/// * So the ledger needs no limit of its own: it has at most twice the peak number of those
///   messages, plus one.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip::detail {

/// What a turn goes back to. A continuation has the origin of its request.
enum class turn_origin : std::uint8_t {
  /// Includes the messages that the factory sends to its actor without a delay.
  factory,
  first_timer,
  later_timer,
  /// A message from outside.
  handler,
};

/// A timer that the program can dispose of, in any thread. Both calls wait for a delivery that is
/// in progress.
class revocable_timer {
public:
  virtual ~revocable_timer() = default;
  /// Returns false if the timer has fired.
  virtual bool revoke() = 0;
  /// From then on, another message may have its id.
  [[nodiscard]] virtual bool is_revoked() const = 0;
};

class timer_ledger {
public:
  using message_id = const void*;
  /// Between the program's reading of the clock and ours, the thread may be preempted.
  static constexpr std::chrono::milliseconds tolerance{10};

  struct timer {
    /// Of the message's types and values.
    std::size_t hash = 0;
    /// A periodic timer keeps the delay of its first round.
    duration delay{};
    time_point due{};
    /// Of the turn that will handle the message.
    turn_origin origin = turn_origin::handler;
    std::uint64_t generation = 0;
    std::shared_ptr<revocable_timer> handle{};

    [[nodiscard]] bool is_revoked() const { return handle && handle->is_revoked(); }
  };

  void begin_generation() { ++generation_; }

  void add(message_id id, timer started) {
    remove(id);
    if (size() > 2 * swept_size_)
      sweep();
    started.generation = generation_;
    by_id_.emplace(id, by_hash_.emplace(started.hash, started));
  }

  /// For a timer that goes back to the factory. Returns the timer of an earlier generation that
  /// continues in its place. That needs an equal message, and the same delay or deadline.
  [[nodiscard]] const timer* adopt(const timer& started, bool ignores_time = false) {
    if (generation_ == 1)
      return nullptr;
    timer* match = nullptr;
    for (auto [entry, end] = by_hash_.equal_range(started.hash); entry != end; ++entry) {
      auto& pending = entry->second;
      if (pending.generation != generation_ && !pending.is_revoked()
          && (ignores_time || std::chrono::abs(pending.delay - started.delay) <= tolerance
              || std::chrono::abs(pending.due - started.due) <= tolerance)
          && (match == nullptr || match->origin == turn_origin::handler))
        match = &pending;
    }
    if (match != nullptr)
      match->generation = generation_;
    else
      supersede(started.hash);
    if (match != nullptr && match->origin == turn_origin::handler)
      match->origin = started.origin;
    return match;
  }

  /// For a message that is already in the mailbox.
  void cancel(message_id id) {
    add(id, {.origin = turn_origin::factory});
    by_id_.at(id)->second.generation = 0;
  }

  [[nodiscard]] bool is_cancelled(message_id id) const {
    return by_id_.at(id)->second.generation == 0;
  }

  void remove(message_id id) {
    if (const auto entry = by_id_.extract(id))
      by_hash_.erase(entry.mapped());
  }

  /// Removes the revoked timers.
  void sweep() {
    for (auto entry = by_id_.begin(); entry != by_id_.end();)
      if (const auto [id, pending] = *entry++; pending->second.is_revoked())
        remove(id);
    swept_size_ = size();
  }

  [[nodiscard]] std::size_t size() const { return by_id_.size(); }
  [[nodiscard]] const timer* find(message_id id) const {
    const auto entry = by_id_.find(id);
    return entry == by_id_.end() || entry->second->second.is_revoked() ? nullptr
                                                                       : &entry->second->second;
  }
  [[nodiscard]] bool has_ended(const timer& pending) const {
    return pending.origin != turn_origin::handler && pending.generation != generation_;
  }

private:
  using timer_table = std::multimap<std::size_t, timer>;

  /// The factory resumes, at another time, the timer that a handler has started.
  void supersede(std::size_t hash) {
    for (auto [entry, end] = by_hash_.equal_range(hash); entry != end; ++entry)
      if (entry->second.generation != generation_)
        entry->second.origin = turn_origin::later_timer;
  }

  std::uint64_t generation_ = 0;
  std::size_t swept_size_ = 0;
  timer_table by_hash_;
  std::map<message_id, timer_table::iterator> by_id_;
};

} // namespace caf_gossip::detail
