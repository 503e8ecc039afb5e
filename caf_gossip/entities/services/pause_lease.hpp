/// The lease in which the store keeps a provider's pause.
#pragma once

#include <string>

#include "caf_gossip/entities/services/start_permit.hpp"

namespace caf_gossip::detail {

/// All hosts share it, so any host can renew or end the pause.
inline constexpr const char* pause_holder = "pause";

[[nodiscard]] inline std::string pause_lease_of(const std::string& service_type) {
  return std::string{pause_lease_prefix} + service_type;
}

} // namespace caf_gossip::detail
