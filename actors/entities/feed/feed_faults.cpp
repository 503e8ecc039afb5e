#include "actors/entities/feed/feed_faults.hpp"

#include <utility>

#include "actors/stores/feed_store.hpp"
#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip::detail {

finding describe_stopped(const feed_follower& stored) {
  const auto subject = "follower " + in_quotes(stored.name) + " gets no events, because ";
  const auto move = "`gossipctl feed move " + printable(stored.name) + ' ';
  const auto rebuild = "run " + move + "0`, which fails if the history has expired; ";
  if (stored.state >= follower_state::deleted)
    return {subject + "its entity was deleted",
            "to rebuild it, " + rebuild + "to accept the loss, move it to start"};
  if (stored.state == follower_state::dropped && stored.is_valid)
    return {subject + "it was dropped",
            "remove the call of follow; or, unless its entity was deleted, resume it with " + move
                + std::to_string(stored.cursor.position) + '`'};
  const auto* reason =
      stored.state == follower_state::incomplete
          ? "a drop, a purge or an unfinished deletion has discarded some of its events"
      : stored.state == follower_state::dropped ? "it was dropped, and its next events have expired"
                                                : "its cursor is of another history of the feed";
  return {subject + reason,
          "to rebuild it, delete its entity and " + rebuild + "to accept the loss, move it to end"};
}

void feed_faults::set(const std::string& database, std::vector<feed_fault> faults) {
  const std::lock_guard guard{mutex_};
  by_database_[database] = std::move(faults);
}

std::vector<feed_fault> feed_faults::all() const {
  std::vector<feed_fault> result;
  const std::lock_guard guard{mutex_};
  for (const auto& [database, faults] : by_database_)
    result.insert(result.end(), faults.begin(), faults.end());
  return result;
}

} // namespace caf_gossip::detail
