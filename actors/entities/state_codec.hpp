/// The state of an entity as bytes and back. Whatever can be written can be read, exactly.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include <caf/fwd.hpp>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

/// Errors: invalid_argument, with the cause.
[[nodiscard]] expected<std::string>
save_state(const std::function<caf::error(caf::serializer&)>& write);

/// For a deeply nested state, `read` is called a second time, on a thread with a larger stack.
/// Errors: invalid_argument, unless the bytes are exactly one state.
[[nodiscard]] expected<void> load_state(const std::function<caf::error(caf::deserializer&)>& read,
                                        std::string_view bytes);

} // namespace caf_gossip
