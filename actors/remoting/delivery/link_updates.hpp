/// The links and unlinks between local actors and the actors of one peer that are not sent yet.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <utility>

#include "caf_gossip/wire/letter.hpp"

namespace caf_gossip {

/// CAF reports a link while it holds the locks of both actors, where nothing may be sent.
///
/// Thread-safe. Lock order: `send_mutex_`, then `mutex_`, which is a leaf.
///
/// Invariant: when `send_all` returns, every update that was added before the call has been passed
/// to a `send`. So the exit signal of an actor can be sent behind its last unlink.
class link_updates {
public:
  explicit link_updates(std::size_t size_max) : size_max_(size_max) {}

  /// Replaces an earlier update for the two actors. Returns false at the limit.
  [[nodiscard]] bool add(std::uint64_t remote, std::uint64_t local, bool is_linked) {
    const std::lock_guard guard{mutex_};
    if (pending_.size() >= size_max_ && !pending_.contains({remote, local}))
      return false;
    pending_[{remote, local}] = is_linked;
    return true;
  }

  [[nodiscard]] bool empty() const {
    const std::lock_guard guard{mutex_};
    return pending_.empty();
  }

  template <class Send>
  void send_all(const Send& send) {
    const std::lock_guard order{send_mutex_};
    std::unique_lock guard{mutex_};
    const auto updates = std::exchange(pending_, {});
    guard.unlock();
    for (const auto& [actors, is_linked] : updates) {
      wire::letter update{is_linked ? wire::letter_kind::link : wire::letter_kind::unlink,
                          actors.first};
      update.sender = actors.second;
      send(update);
    }
  }

private:
  const std::size_t size_max_;
  /// A failed send closes the connection, which may end a linked actor in the same thread.
  std::recursive_mutex send_mutex_;
  mutable std::mutex mutex_;
  std::map<std::pair<std::uint64_t, std::uint64_t>, bool> pending_;
};

} // namespace caf_gossip
