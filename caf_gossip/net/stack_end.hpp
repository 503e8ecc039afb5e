/// How deep a thread may go when it reads what others have sent.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>

namespace caf_gossip::net {

/// Returns the lowest address of this thread's stack, towards which it grows; 0 if that is unknown.
[[nodiscard]] std::uintptr_t stack_end();

/// Returns how far this thread's stack has grown, as an address.
[[nodiscard]] inline std::uintptr_t stack_position() {
  return reinterpret_cast<std::uintptr_t>(__builtin_frame_address(0));
}

/// Runs `call`, which must not throw, on a new thread with this much stack, and waits for it. Does
/// nothing if there are no resources for the thread.
void call_with_stack(std::size_t bytes, std::function<void()> call);

} // namespace caf_gossip::net
