/// Probes members for others (SWIM 3.1: ping-req).
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>

#include "caf_gossip/base/envelope.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/membership/node/node_context.hpp"

namespace caf_gossip {

class probe_relay final : public protocol {
public:
  /// Probes at once. Others that want more are not served; they have other helpers.
  static constexpr std::size_t probes_max = 1024;

  explicit probe_relay(node_context& node) : node_(node) {}

  void clear() override { open_.clear(); }

  /// Pings the member that the sender asks about. Errors: limit_reached; the sender gets no answer
  /// and has other helpers. Returns false when there was nothing to ping: the answer was clear.
  expected<bool> handle(const envelope& head, const probe_request& what);

  /// Reports the answer to a ping that was sent for another member.
  void handle(const envelope& head, const ping_ack& what);

  /// Tells those that wait that there is no answer yet (Lifeguard 4.1: nack).
  void tick();

  [[nodiscard]] time_point next_deadline() const override;

private:
  struct probe_for_other {
    member_ref asker;
    /// The number of the asker's request.
    std::uint64_t request = 0;
    member_ref subject;
    /// When the asker learns that there is no answer yet.
    time_point nack_at = never;
    time_point expires_at = never;
  };

  void report(const probe_for_other& one, bool answered);

  node_context& node_;
  /// By the number of this node's ping.
  std::map<std::uint64_t, probe_for_other> open_;
};

} // namespace caf_gossip
