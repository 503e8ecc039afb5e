/// Learns within a millisecond that the process of a watched member may have died.
///
/// This node keeps one idle stream open to each member that it watches. The kernel of the other
/// host ends the stream when the process ends, whatever the reason. That alone proves nothing,
/// because a firewall may have ended it, so the member is probed then.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "caf_gossip/membership/node/node_context.hpp"

namespace caf_gossip {

class process_watch final : public protocol {
public:
  explicit process_watch(node_context& node) : node_(node) {}

  void clear() override;

  /// Watches exactly these members.
  void watch(const std::vector<member_ref>& members);

  /// The stream to this address has ended. Returns the member to probe, if it is watched.
  std::optional<node_id> ended(const authority& where);

  /// A message could not be delivered. Returns the member to probe, if it was to open a stream.
  std::optional<node_id> failed(std::uint64_t correlation);

  /// Opens the streams again that have ended a while ago.
  void tick();

  [[nodiscard]] time_point next_deadline() const override { return reopening_.next(); }

private:
  void open(const member_ref& member);

  node_context& node_;
  std::map<authority, member_ref> watched_;
  /// The number of the message that opens each stream.
  std::map<authority, std::uint64_t> opening_;
  named_deadlines reopening_;
};

} // namespace caf_gossip
