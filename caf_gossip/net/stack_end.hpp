/// How deep a thread may go when it reads what others have sent.
#pragma once

#include <cstdint>

namespace caf_gossip::net {

/// Returns the lowest address of this thread's stack, towards which it grows; 0 if that is unknown.
[[nodiscard]] std::uintptr_t stack_end();

} // namespace caf_gossip::net
