/// The ordinary and keyed requests that wait on this host for the reply through a token. They
/// outlast the activation, but not the ownership of its shard.
///
/// Thread-safe. Its lock is a leaf.
#pragma once

#include <chrono>
#include <cstddef>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <tuple>

#include <caf/fwd.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/open_calls.hpp"
#include "caf_gossip/entities/shard.hpp"

namespace caf_gossip {

class open_request;

class reply_waiters {
public:
  /// CAF does not tell when a requester has given up, so a further waiter fails the oldest one.
  static constexpr std::size_t waiters_max = 100'000;
  /// A keyed caller then polls its receipt.
  static constexpr std::chrono::seconds keyed_wait_max{10};

  struct waiter {
    std::string key;
    detail::call_number token = 0;
    std::shared_ptr<open_request> request{};
    bool is_keyed = false;
    time_point since{};
  };

  /// Returns the error of the waiter that it has displaced.
  [[nodiscard]] std::optional<error> add(waiter added);
  /// Does nothing without such a waiter.
  void respond(const std::string& key, detail::call_number token, caf::message response);
  void expire(time_point now);
  /// Fails the waiters of one shard, or of all shards.
  void release(std::optional<shard_id> shard);

private:
  using waiter_id = std::tuple<shard_id, std::string, detail::call_number>;
  using waiter_list = std::list<waiter>;

  [[nodiscard]] static waiter_id id_of(const std::string& key, detail::call_number token);
  void move_out(waiter_list::iterator position, waiter_list& removed);

  std::mutex mutex_;
  /// Oldest first. `index_` has exactly the entries of both.
  waiter_list ordinary_;
  waiter_list keyed_;
  std::map<waiter_id, waiter_list::iterator> index_;
};

} // namespace caf_gossip
