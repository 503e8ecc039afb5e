/// Passes the control messages that arrive at a gate to their regions, and responds for the entity
/// types that this node does not know. Only the gate calls it.
#pragma once

#include <cstdint>
#include <string>

#include <caf/fwd.hpp>

#include "caf_gossip/entities/control/control_bundle.hpp"
#include "caf_gossip/entities/placement/claim_bystander.hpp"

namespace caf_gossip::detail {

class control_receiver {
public:
  explicit control_receiver(caf::event_based_actor& gate) : gate_(gate) {}

  /// Counts a bundle that it cannot read as a refused message.
  void receive(std::uint8_t format, const std::string& bytes);
  void receive(control_bundle bundle);
  /// For each `tick_atom` that it has sent to the gate.
  void respond_as_bystander(bool is_retry);

private:
  caf::event_based_actor& gate_;
  claim_bystander bystander_;
  bool is_response_due_ = false;
  bool is_retry_due_ = false;
};

} // namespace caf_gossip::detail
