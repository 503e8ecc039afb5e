/// The difference between two serializations of a state, as an owner sends it to its replicas.
///
/// A delta has the size and the checksum of the result, and then steps: literal bytes, followed by
/// the offset and the length of a range of the base.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace caf_gossip::detail {

/// Returns nothing unless the delta saves at least half of the bytes. Takes linear time.
[[nodiscard]] std::optional<std::string> make_state_delta(std::string_view base,
                                                          std::string_view target);

/// Returns nothing if the delta is malformed, or if it does not yield its target from this base.
[[nodiscard]] std::optional<std::string> apply_state_delta(std::string_view base,
                                                           std::string_view delta);

} // namespace caf_gossip::detail
