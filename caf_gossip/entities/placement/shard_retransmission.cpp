// How `shard_placement` finds and repeats the messages that were lost.
#include <algorithm>
#include <utility>

#include "caf_gossip/entities/placement/shard_placement.hpp"

namespace caf_gossip {

detail::shard_list shard_placement::sent_and_ungranted(const peer& other) const {
  detail::shard_list shards;
  for (const auto shard : other.ungranted)
    if (!other.unasked.contains(shard))
      shards.insert(shard);
  return shards;
}

void shard_placement::send_echoes(time_point now) {
  const bool is_starved = pace_.is_starved(std::exchange(next_echo_, never), now);
  const int skipped_rounds_max = is_starved ? 20 : 3;
  // While grants keep arriving, or CPU time is short, the missing ones are late rather than lost.
  if ((std::exchange(has_progress_, false) || is_starved) && !pace_.is_small()
      && ++skipped_echo_rounds_ <= skipped_rounds_max) {
    next_echo_ = now + pace_.echo_after();
    return;
  }
  skipped_echo_rounds_ = 0;
  const bool awaits_responses = !is_dormant();
  for (auto& [id, other] : peers_) {
    const bool owes_response =
        !other.lagging.empty() || other.ungranted.size() > other.unasked.size();
    const bool is_window_full = other.granted_bytes >= window_batches * batch_bytes;
    if (!view_.self || !(is_window_full || (owes_response && awaits_responses)))
      continue;
    if (now >= other.echo_due) {
      other.echo_interval =
          std::clamp(2 * other.echo_interval, pace_.echo_after(), pace_.echo_interval_max());
      other.echo_due = now + other.echo_interval;
      send_echo(other);
    }
    next_echo_ = std::min(next_echo_, other.echo_due);
  }
}

void shard_placement::send_echo(peer& to) {
  if (to.echo == 0) {
    to.echo = ++last_number_;
    to.unanswered = sent_and_ungranted(to);
    to.stalled = to.lagging;
  }
  send(to, shard_echo{to.echo, false});
  expects_response_ = true;
}

void shard_placement::on(peer& from, const shard_echo& echo) {
  if (!echo.is_response)
    return send(from, shard_echo{echo.number, true});
  if (echo.number != from.echo)
    return;
  if (from.unanswered.empty()) {
    from.echo_interval = {};
    from.echo_due = {};
  }
  from.needs_member_list |= !from.unanswered.empty();
  for (const auto shard : std::exchange(from.unanswered, {}))
    from.unasked.insert(shard);
  for (const auto shard : from.stalled)
    from.needs_snapshot.insert(shard);
  std::erase_if(from.snapshots_in_transit, [&](std::uint32_t sent) { return sent < from.echo; });
  from.granted_bytes = 0;
  from.echo = 0;
  expects_response_ = true;
  is_dirty_ = true;
}

} // namespace caf_gossip
