/// Decides which turn consumes a durable message.
///
/// The *turns of a message* are its handler, and the continuations of the requests that they make.
/// The first of them that changes something consumes the message; otherwise the last one does. So a
/// crash repeats a handler that was still asking other actors, and never repeats a change.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/turn/entity_turn.hpp"

namespace caf_gossip::detail {

class durable_handling {
public:
  explicit durable_handling(inbox_id message) : message_(message) {}

  /// A turn of the message has made the requests with the numbers in (`after`, `last`].
  void add_requests(std::uint64_t after, std::uint64_t last) {
    if (after != last)
      requests_.emplace_back(after, last);
  }
  [[nodiscard]] bool has_request(std::uint64_t number) const {
    return std::ranges::any_of(requests_, [&](const auto& range) {
      return number > range.first && number <= range.second;
    });
  }

  /// For a prepared turn of the message. `may_continue`: one of its requests has no response yet.
  /// Returns whether this turn ends the attempt, by its commit or by its failure.
  [[nodiscard]] bool conclude(entity_turn& turn, bool may_continue) const {
    if (may_continue && turn.changes_nothing())
      return false;
    turn.consume(message_);
    return true;
  }

private:
  inbox_id message_;
  std::vector<std::pair<std::uint64_t, std::uint64_t>> requests_;
};

} // namespace caf_gossip::detail
