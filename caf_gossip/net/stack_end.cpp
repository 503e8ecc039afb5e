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

void call_with_stack(std::size_t bytes, std::function<void()> call) {
  const auto run = [](void* argument) -> void* {
    (*static_cast<std::function<void()>*>(argument))();
    return nullptr;
  };
  pthread_attr_t attributes{};
  if (::pthread_attr_init(&attributes) != 0)
    return;
  if (pthread_t thread{}; ::pthread_attr_setstacksize(&attributes, bytes) == 0
                          && ::pthread_create(&thread, &attributes, run, &call) == 0)
    ::pthread_join(thread, nullptr);
  ::pthread_attr_destroy(&attributes);
}

} // namespace caf_gossip::net
