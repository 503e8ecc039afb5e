/// The limits on the state subscriptions of a node.
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <tuple>

#include <caf/actor_addr.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip {

/// The facade does not wait for the event stream, so both share this table. A call of the facade
/// takes effect here at once, and a message of a user when the event stream handles it.
///
/// Thread-safe. Invariant: a slot whose ticket exceeds `last_handled_` belongs to a message that
/// the event stream has not handled yet, so an earlier unsubscription must not free it.
class subscription_quota {
public:
  static constexpr std::size_t updates_max = 4096;
  /// Each may hold `batch_feed::default_held_bytes_max`.
  static constexpr std::size_t batches_max = 256;

  /// Equal subscriptions share one slot.
  struct subscription {
    caf::actor_addr subscriber;
    std::string key;
    bool is_prefix = false;
    update_decoder decode = nullptr;
    bool is_batched = false;
  };

  /// Selects the subscriptions of an actor; without a key, all of them.
  struct selection {
    caf::actor_addr subscriber;
    std::optional<std::string> key{};
    bool is_prefix = false;
  };

  // -- for the facade; `send` runs under the lock, so the messages keep the order of the calls ----

  /// Errors: limit_reached; `send` is not called then.
  expected<void> reserve(const subscription& wanted,
                         const std::function<void(std::uint64_t ticket)>& send);
  void cancel(const selection& ended, const std::function<void()>& send);

  // -- for the event stream -----------------------------------------------------------------------

  void on_reserved(std::uint64_t ticket);
  /// For a subscription without a ticket. Errors: limit_reached.
  expected<void> acquire(const subscription& wanted);
  void release(const selection& ended);

  /// Counts the errors.
  [[nodiscard]] std::uint64_t refused() const { return refused_; }

private:
  /// The subscriber, the key, `is_prefix` and the address of the decoder.
  using slot = std::tuple<caf::actor_addr, std::string, bool, std::uintptr_t>;

  /// The caller of these two holds the lock.
  expected<void> insert(const subscription& wanted, std::uint64_t ticket);
  void erase(const selection& ended, std::uint64_t ticket_max);

  std::mutex mutex_;
  /// The last ticket of each slot, by `is_batched`.
  std::array<std::map<slot, std::uint64_t>, 2> slots_;
  std::uint64_t last_ticket_ = 0;
  std::uint64_t last_handled_ = 0;
  std::atomic<std::uint64_t> refused_ = 0;
};

} // namespace caf_gossip
