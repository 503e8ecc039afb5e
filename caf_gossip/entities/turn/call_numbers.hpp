/// Numbers the keyed calls of one piece of work, so that each attempt derives the same keys.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>

#include "caf_gossip/entities/turn/activation_input.hpp"

namespace caf_gossip::detail {

class call_numbers {
public:
  /// The present turn has made the requests up to `last`.
  void add_requests(request_number last) { parents_.emplace(last, turn_); }
  void begin_continuation(request_number request) { turn_ = request; }
  [[nodiscard]] std::size_t turns() const { return parents_.size(); }

  /// Returns the number of the present turn's next call to `target`. Returns nothing if a
  /// concurrent continuation has made the previous call, because the next attempt may run the two
  /// in the other order.
  [[nodiscard]] std::optional<unsigned> next(const std::string& target) {
    auto& calls = calls_[target];
    auto ancestor = calls.last_turn == 0 ? 0 : turn_;
    while (ancestor > calls.last_turn)
      ancestor = parents_.lower_bound(ancestor)->second;
    if (ancestor != calls.last_turn)
      return std::nullopt;
    calls.last_turn = turn_;
    return calls.count++;
  }

private:
  /// 0 for the handler, and otherwise the request that the turn continues. It exceeds the id of
  /// the turn that has made this request.
  using turn_id = request_number;
  struct call_sequence {
    unsigned count = 0;
    turn_id last_turn = 0;
  };

  turn_id turn_ = 0;
  /// The turns that have made requests, by their last request.
  std::map<request_number, turn_id> parents_;
  std::map<std::string, call_sequence> calls_;
};

} // namespace caf_gossip::detail
