/// Recognizes a keyed request that another release has encoded differently, or whose hash tables
/// have another order.
#pragma once

#include <cstddef>
#include <string_view>

#include <caf/fwd.hpp>

#include "caf_gossip/entities/keyed_call.hpp"

namespace caf_gossip {

/// Combinations of the layouts of a request's values. A retry in a further combination is refused
/// as a different request.
inline constexpr std::size_t request_encodings_max = 256;

/// Completes `call`, which has the hash of the encoded `message`. It runs the program's `inspect`
/// and upgrades, so the caller must hold no lock.
[[nodiscard]] detail::keyed_call
with_equivalent_hashes(caf::actor_system& sys, detail::keyed_call call, std::string_view message);

} // namespace caf_gossip
