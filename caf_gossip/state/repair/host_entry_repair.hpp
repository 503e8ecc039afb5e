/// Repairs the losses of `direct_broadcast`, whose entries the deltas of a large cluster leave out.
///
/// A different hash starts an exchange of up to three requests: a sum for each member, a list of
/// the entries of the members that differ, and the entries that the peer wants. One exchange runs
/// at a time, so an entry seldom arrives twice. Unlike `state_repair`, it also works while the
/// application keeps writing.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/state/exchange/delta_exchange.hpp"
#include "caf_gossip/state/message.hpp"
#include "caf_gossip/state/store/state_context.hpp"

namespace caf_gossip::detail {

class host_entry_repair final : public state_protocol {
public:
  /// For so many gossip intervals after a host entry or the members have changed, an exchange can
  /// start in each interval. Later, exchanges are so many intervals apart.
  static constexpr int active_rounds = 20;

  host_entry_repair(state_context& node, delta_exchange& exchange)
      : node_(node), exchange_(exchange) {}

  void entry_changed(std::string_view stored_key);
  void changed(const peer_change& change) override;
  void restart() override;
  void clear() override;

  void hash_received(const node_id& peer, std::uint64_t state_hash);
  /// Takes the response to a request of this class, after its entries were merged.
  void answered(const gossip_response& response);
  void finish();

private:
  enum class phase : std::uint8_t { idle, sums, list, entries };

  void activate();
  void send(phase next, gossip_request request);
  void send_sums();
  void send_list(const std::vector<hash_range>& different);
  void send_entries(const std::vector<std::uint64_t>& places);

  state_context& node_;
  delta_exchange& exchange_;
  bool has_host_entries_ = false;
  time_point active_until_{};
  time_point next_start_{};
  /// Unless it is `idle`, one request to `peer_` is pending.
  phase phase_ = phase::idle;
  node_id peer_;
  time_point started_{};
  /// The members take turns if one request cannot hold all sums.
  std::size_t cursor_ = 0;
  std::size_t lists_ = 0;
};

} // namespace caf_gossip::detail
