/// Sends the entries that describe an entity host from their owner to every peer.
///
/// A host writes several entries for each entity type at once. An epidemic broadcast delivers each
/// of them several times, and scatters them so that no digest matches. The host contacts every
/// member for its claims anyway. Receivers do not forward these entries; see
/// `host_entry_repair` for losses.
#pragma once

#include <chrono>
#include <cstddef>
#include <set>
#include <string>
#include <string_view>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/state/exchange/delta_exchange.hpp"
#include "caf_gossip/state/message.hpp"
#include "caf_gossip/state/store/state_context.hpp"

namespace caf_gossip::detail {

/// Holds each key at most once, so `state_keys_max` bounds its size.
class direct_broadcast {
public:
  /// Lets all entity types of a host share datagrams.
  static constexpr std::chrono::milliseconds gathering{20};
  /// Datagrams for each peer and tick. The rest follows after another `gathering`.
  static constexpr std::size_t datagrams_max = 4;

  direct_broadcast(state_context& node, delta_exchange& exchange)
      : node_(node), exchange_(exchange) {}

  /// Is this entry sent directly at the present size of the cluster?
  [[nodiscard]] bool covers(std::string_view stored_key) const;
  /// An entry of this node has changed.
  void add(const std::string& stored_key);
  void tick();
  void clear();
  [[nodiscard]] time_point next_deadline() const { return due_; }

private:
  [[nodiscard]] gossip_member_state take_datagram();

  state_context& node_;
  delta_exchange& exchange_;
  std::set<std::string> keys_;
  time_point due_ = never;
};

} // namespace caf_gossip::detail
