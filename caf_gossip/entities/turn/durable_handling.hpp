/// Decides which turn consumes a durable message, and numbers the keyed calls of its turns.
///
/// The *turns of a message* are its handler, and the continuations of the requests that they make.
/// The first of them that changes something consumes the message; otherwise the last one does. So a
/// crash repeats a handler that was still asking other actors, and never repeats a change.
#pragma once

#include <cassert>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/turn/entity_turn.hpp"

namespace caf_gossip::detail {

class durable_handling {
public:
  explicit durable_handling(inbox_id message) : message_(message) {}

  /// The present turn has made the requests with the numbers in (`after`, `last`].
  void add_requests(std::uint64_t after, std::uint64_t last) {
    if (after != last)
      requests_.emplace(last, request_range{after, turn_});
  }
  [[nodiscard]] bool has_request(std::uint64_t number) const {
    const auto range = requests_.lower_bound(number);
    return range != requests_.end() && number > range->second.after;
  }
  void begin_continuation(std::uint64_t request) {
    assert(has_request(request));
    turn_ = request;
  }

  /// Returns the number of the present turn's next call to `target`, which is the same in each
  /// attempt. Returns nothing if a concurrent continuation has made the previous call, because the
  /// next attempt may run the two in the other order.
  [[nodiscard]] std::optional<unsigned> number_call(const std::string& target) {
    auto& calls = calls_[target];
    auto ancestor = turn_;
    while (ancestor > calls.last_turn)
      ancestor = requests_.lower_bound(ancestor)->second.turn;
    if (ancestor != calls.last_turn)
      return std::nullopt;
    calls.last_turn = turn_;
    return calls.count++;
  }

  /// If this attempt fails, the cause is not in the message.
  void excuse(delay_reason reason) { delay_ = reason; }

  /// For a prepared turn of the message. `may_continue`: one of its requests has no response yet.
  /// Returns whether this turn ends the attempt, by its commit or by its failure.
  [[nodiscard]] bool conclude(entity_turn& turn, bool may_continue) const {
    if (may_continue && turn.changes_nothing())
      return false;
    turn.consume(message_, delay_);
    return true;
  }

private:
  /// 0 for the handler, and otherwise the request that the turn continues. It exceeds the id of
  /// the turn that has made this request.
  using turn_id = std::uint64_t;
  struct request_range {
    std::uint64_t after = 0;
    turn_id turn = 0;
  };
  struct call_sequence {
    unsigned count = 0;
    turn_id last_turn = 0;
  };

  inbox_id message_;
  delay_reason delay_ = delay_reason::handler_failed;
  turn_id turn_ = 0;
  /// By their last request.
  std::map<std::uint64_t, request_range> requests_;
  std::map<std::string, call_sequence> calls_;
};

} // namespace caf_gossip::detail
