// How `shard_placement` lets a successor tell whether a lost shard was ever used.
//
// A lost shard counts as used unless a *witness* of its owner says otherwise. So only the witnesses
// must learn of a first use, and their loss can cause a needless event, but never a silent loss.
#include <algorithm>
#include <cassert>
#include <utility>

#include "caf_gossip/entities/placement/shard_placement.hpp"

namespace caf_gossip {

void shard_placement::take_over(const shard_placement& sender) {
  assert(sender.phases_.owned.none() && sender.phases_.claimed.none());
  assert(shards_.size() == sender.shards_.size());
  shards_ = sender.shards_;
}

/// The next hosts on the ring of member hashes.
void shard_placement::choose_witnesses() {
  const auto own_hash = view_.self ? detail::member_hash(*view_.self) : 0;
  const auto rank = [own_hash](const peer& other) {
    return std::pair{!other.is_host, other.hash - own_hash};
  };
  std::vector<std::pair<bool, std::uint64_t>> ranks;
  ranks.reserve(peers_.size());
  for (const auto& [id, other] : peers_)
    ranks.push_back(rank(other));
  std::ranges::sort(ranks);
  const auto qualifies = [&](const peer& other) {
    return ranks.size() <= config_.witnesses || rank(other) < ranks[config_.witnesses];
  };
  const auto changes = [&](const peer& other) { return other.is_witness != qualifies(other); };
  if (!config_.is_write_through()
      && std::ranges::any_of(peers_, [&](const auto& item) { return changes(item.second); }))
    for_each_shard(phases_.owned & ~phases_.used,
                   [&](shard_id shard) { renew_claim(shard, std::cref(changes)); });
  for (auto& [id, other] : peers_)
    other.is_witness = qualifies(other);
}

/// It also waits for former witnesses, which still owe the grant of their dismissal.
bool shard_placement::announce_use(shard_id shard, time_point now) {
  assert(is_running(shard));
  note_demand();
  if (!phases_.used[shard] && !config_.is_write_through()) {
    phases_.used.set(shard);
    shards_[shard].announced_use = shard_use::used;
    if (!peers_.empty() || !gate_.may_confirm) {
      phases_.announcing.set(shard);
      announcements_.push_back({now + announce_limit / 2, shard});
      renew_claim(shard, &peer::is_witness);
    }
  }
  return !phases_.announcing[shard];
}

/// A silent witness may still call the shard unused, so all members must be able to contradict it.
void shard_placement::expire_announcements(time_point now) {
  while (!announcements_.empty() && announcements_.front().deadline <= now) {
    const auto expired = announcements_.front();
    announcements_.pop_front();
    if (!phases_.announcing[expired.shard])
      continue;
    if (expired.is_to_all) {
      finish_announcement(expired.shard);
    } else {
      // The silent members may be the majority, which would start the shard empty.
      if (!runs_one_side_ || !config_.refuses_lost_shards())
        announcements_.push_back({now + announce_limit / 2, expired.shard, true});
      renew_claim(expired.shard, [](const peer& other) { return !other.is_witness; });
    }
  }
}

void shard_placement::finish_announcement(shard_id shard) {
  phases_.announcing.reset(shard);
  advanced_.push_back(shard);
}

} // namespace caf_gossip
