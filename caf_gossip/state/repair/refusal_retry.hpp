/// Finds out when this node has room for the entries that it has refused.
///
/// No peer sends a refused entry again. Instead this node fetches the owner's entries, until it has
/// to refuse one again. If it reaches the last page, the refusal ends. A further attempt needs a
/// change of the store, so a quiet cluster sends nothing.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/state/exchange/delta_exchange.hpp"
#include "caf_gossip/state/message.hpp"
#include "caf_gossip/state/store/state_context.hpp"

namespace caf_gossip {

class refusal_retry final : public state_protocol {
public:
  /// The pause between attempts doubles from one gossip interval up to this.
  static constexpr std::chrono::minutes pause_max{1};

  refusal_retry(state_context& node, delta_exchange& exchange) : node_(node), exchange_(exchange) {}

  void changed(const peer_change& change) override;
  void restart() override { clear(); }
  void clear() override;

  /// Plans the attempts, for the time between this round and the next.
  void round_sent();
  void tick();
  [[nodiscard]] time_point next_deadline() const override { return due_; }

  /// Takes a page, after its entries were merged.
  void answered(const node_id& id, const gossip_response& response);
  void failed(const node_id& id);

private:
  struct attempt {
    time_point earliest{};
    duration pause{};
    /// Hash and bytes of the store when the last attempt began; nothing = it was interrupted.
    std::optional<std::pair<std::uint64_t, std::size_t>> tried_with;
    /// `state_refusal::count` at that time.
    std::uint64_t refused = 0;
    std::string last_key;
  };

  state_context& node_;
  delta_exchange& exchange_;
  /// Invariant: each owner here has a refusal in the store.
  std::map<node_id, attempt> attempts_;
  time_point due_ = never;
};

} // namespace caf_gossip
