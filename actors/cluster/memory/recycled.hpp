/// Reuses the memory of the objects that each message needs. A read allocates about 128 of each
/// before it frees any, and the thread cache of glibc holds seven.
#pragma once

#include <cassert>
#include <cstddef>
#include <new>
#include <utility>

namespace caf_gossip {

/// Each thread keeps the blocks that it has released, whichever thread has allocated them, until it
/// ends.
template <std::size_t Bytes>
class block_cache {
public:
  /// For each thread. Further blocks go back to the heap.
  static constexpr std::size_t blocks_max = 256;

  [[nodiscard]] static void* allocate() {
    auto& own = blocks();
    if (own.first == nullptr)
      return ::operator new(Bytes);
    --own.size;
    return std::exchange(own.first, own.first->next);
  }

  static void release(void* memory) noexcept {
    auto& own = blocks();
    if (!own.is_opened) {
      own.is_opened = true;
      thread_local const closer at_thread_exit;
    }
    if (own.size >= own.limit)
      return ::operator delete(memory);
    own.first = new (memory) block{own.first};
    ++own.size;
  }

  /// Of this thread.
  [[nodiscard]] static std::size_t size() { return blocks().size; }

private:
  struct block {
    block* next;
  };
  static_assert(Bytes >= sizeof(block));

  /// It has no destructor, because those of other thread-local objects may still release blocks.
  struct block_list {
    block* first = nullptr;
    std::size_t size = 0;
    std::size_t limit = blocks_max;
    bool is_opened = false;
  };

  struct closer {
    ~closer() {
      blocks().limit = 0;
      while (blocks().first != nullptr)
        ::operator delete(std::exchange(blocks().first, blocks().first->next));
      blocks().size = 0;
    }
  };

  static block_list& blocks() {
    thread_local block_list own;
    return own;
  }
};

#if defined(__SANITIZE_ADDRESS__)
inline constexpr bool has_address_sanitizer = true;
#elif defined(__has_feature)
inline constexpr bool has_address_sanitizer = __has_feature(address_sanitizer);
#else
inline constexpr bool has_address_sanitizer = false;
#endif

/// A base of the final class `Self`. It keeps nothing under the address sanitizer, which could not
/// detect a use after free otherwise.
template <class Self>
struct recycled {
  static void* operator new([[maybe_unused]] std::size_t bytes) {
    assert(bytes == sizeof(Self));
    return block_cache<sizeof(Self)>::allocate();
  }
  static void operator delete(void* memory) noexcept {
    if constexpr (has_address_sanitizer)
      ::operator delete(memory);
    else
      block_cache<sizeof(Self)>::release(memory);
  }
};

} // namespace caf_gossip
