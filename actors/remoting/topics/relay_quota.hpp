/// Limits the sequenced relays of a node.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip {

/// An entity's relay opens only after the subscription has committed. A reservation holds its place
/// meanwhile, and expires if the turn was rolled back. Not thread-safe.
///
/// Invariant: no relay is both open and reserved, and together they stay within the limit.
class relay_quota {
public:
  /// The topic and the role.
  using relay_key = std::pair<std::string, std::string>;

  /// Longer than a commit with several retries.
  static constexpr std::chrono::seconds reservation_time{10};

  /// Both return false at the limit.
  [[nodiscard]] bool reserve(const relay_key& relay, std::size_t limit, time_point now) {
    if (open_.contains(relay))
      return true;
    if (!reserved_.contains(relay) && !has_capacity(limit, now))
      return false;
    reserved_[relay] = now + reservation_time;
    return true;
  }

  [[nodiscard]] bool open(const relay_key& relay, std::size_t limit, time_point now) {
    if (reserved_.erase(relay) == 0 && !has_capacity(limit, now))
      return false;
    open_.insert(relay);
    return true;
  }

  void close(const relay_key& relay) { open_.erase(open_.find(relay)); }

  /// Is the relay open, or reserved?
  [[nodiscard]] bool contains(const relay_key& relay, time_point now) const {
    const auto found = reserved_.find(relay);
    return open_.contains(relay) || (found != reserved_.end() && found->second > now);
  }

  [[nodiscard]] std::size_t reserved(time_point now) {
    expire(now);
    return reserved_.size();
  }

private:
  void expire(time_point now) {
    if (now < next_expiry_)
      return;
    std::erase_if(reserved_, [&](const auto& entry) { return entry.second <= now; });
    next_expiry_ = now + reservation_time;
    for (const auto& [relay, expiry] : reserved_)
      next_expiry_ = std::min(next_expiry_, expiry);
  }

  bool has_capacity(std::size_t limit, time_point now) {
    return open_.size() + reserved(now) < limit;
  }

  std::multiset<relay_key> open_;
  /// With their expiry.
  std::map<relay_key, time_point> reserved_;
  /// No reservation expires earlier.
  time_point next_expiry_{};
};

} // namespace caf_gossip
