/// Recognizes a provider's `retry_after`.
#pragma once

#include <optional>

#include <caf/fwd.hpp>

#include "caf_gossip/retry_after.hpp"

namespace caf_gossip {

/// `response` has the value itself, or the error that `to_caf` has made from it.
[[nodiscard]] std::optional<retry_after> retry_after_in(const caf::message& response);

} // namespace caf_gossip
