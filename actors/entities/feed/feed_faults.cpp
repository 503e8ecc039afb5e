#include "actors/entities/feed/feed_faults.hpp"

#include <utility>

#include "actors/stores/feed/feed_store.hpp"
#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip::detail {

namespace {

const char* stop_reason(const feed_follower& stored) {
  switch (stored.state) {
    case follower_state::active:
      return "its cursor is of another history of the feed";
    case follower_state::dropped:
      return stored.is_valid ? "it was dropped"
                             : "it was dropped, and its next events have expired";
    case follower_state::incomplete:
      return "a drop, a purge or an unfinished deletion has discarded some of its events";
    case follower_state::deleted:
    case follower_state::retired:
      break;
  }
  return "its entity was deleted";
}

} // namespace

finding describe_stopped(const feed_follower& stored, std::int64_t start) {
  const auto text =
      "follower " + in_quotes(stored.name) + " gets no events, because " + stop_reason(stored);
  const auto move = "`gossipctl feed move " + printable(stored.name);
  const auto resume = "run " + move + " resume`";
  const auto skip = "to continue without the missed events, run " + move + " end`";
  if (stored.state == follower_state::dropped && stored.is_valid)
    return {text, "remove the call of follow; or, unless its state is lost, " + resume};
  if (start > 0)
    return {text, "it cannot be rebuilt, because old events have expired; " + skip};
  if (stored.state >= follower_state::deleted)
    return {text, "to rebuild it, " + resume + "; " + skip};
  return {text, "to rebuild it, delete its entity and " + resume + "; " + skip};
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
