#include "caf_gossip/net/stack_end.hpp"

#include <pthread.h>

#include <cstddef>

namespace caf_gossip::net {

std::uintptr_t stack_end() {
  thread_local const auto result = [] {
    void* lowest = nullptr;
    if (pthread_attr_t own{}; ::pthread_getattr_np(::pthread_self(), &own) == 0) {
      std::size_t size = 0;
      ::pthread_attr_getstack(&own, &lowest, &size);
      ::pthread_attr_destroy(&own);
    }
    return reinterpret_cast<std::uintptr_t>(lowest);
  }();
  return result;
}

} // namespace caf_gossip::net
