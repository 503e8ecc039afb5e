#include "tests/support/allocation_count.hpp"

#include <cstdlib>
#include <new>

namespace {

thread_local std::size_t counted_bytes_min = 0;
thread_local std::size_t counted_blocks = 0;

} // namespace

std::size_t caf_gossip::test::allocations_of(const std::function<void()>& code,
                                             std::size_t bytes_min) {
  counted_bytes_min = bytes_min;
  counted_blocks = 0;
  code();
  return counted_blocks;
}

// If these were inlined, g++ would see `free` where it expects `operator delete`.
[[gnu::noinline]] void* operator new(std::size_t size) {
  counted_blocks += size >= counted_bytes_min ? 1 : 0;
  if (void* const block = std::malloc(size == 0 ? 1 : size))
    return block;
  throw std::bad_alloc{};
}

[[gnu::noinline]] void operator delete(void* block) noexcept {
  std::free(block);
}

[[gnu::noinline]] void operator delete(void* block, std::size_t) noexcept {
  std::free(block);
}
