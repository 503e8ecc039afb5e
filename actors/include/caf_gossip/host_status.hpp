/// The weight of an entity host, and the progress of its drain (docs/operate/weights.md).
#pragma once

#include <cstdint>
#include <string>

#include "caf_gossip/detail/fields.hpp"

namespace caf_gossip {

/// The counts are sums over the entity types that the host runs.
struct host_status {
  /// A drain does not change it.
  std::uint32_t weight = 0;
  /// `gossip.host-share-capped`.
  bool is_capped = false;
  /// From `drain` until `undrain`.
  bool is_draining = false;
  /// The drain is complete: other hosts have all shards, and all replicas that they can take.
  bool is_drained = false;
  /// It is draining, and the other hosts are too few for the `copies` of a type.
  bool keeps_replicas = false;
  /// The shards that run here, that migrate to this host, and that migrate away.
  std::uint64_t shards = 0;
  std::uint64_t incoming = 0;
  std::uint64_t outgoing = 0;
  /// Why the weight or the drain has no effect; empty if it has.
  std::string problem{};

  friend bool operator==(const host_status&, const host_status&) = default;
};

CAF_GOSSIP_FIELDS(host_status, weight, is_capped, is_draining, is_drained, keeps_replicas, shards,
                  incoming, outgoing, problem)

} // namespace caf_gossip
