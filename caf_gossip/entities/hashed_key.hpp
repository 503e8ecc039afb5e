/// The form of the idempotency keys that outside services see. They must never change.
#pragma once

#include <string>

namespace caf_gossip::detail {

/// Returns 32 hexadecimal digits.
[[nodiscard]] std::string hashed_key(const std::string& source);

} // namespace caf_gossip::detail
