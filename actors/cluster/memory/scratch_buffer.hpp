/// Reuses the buffer into which a thread serializes.
#pragma once

#include <cstddef>
#include <vector>

namespace caf_gossip {

/// Borrows the thread's buffer for its own lifetime. An `inspect` may serialize another value, so a
/// nested object gets a new buffer. A thread retains one buffer of at most `RetainedBytesMax`.
template <std::size_t RetainedBytesMax = std::size_t{64} << 10U>
class scratch_buffer {
public:
  scratch_buffer() {
    if (auto* spare = thread_buffer())
      bytes_.swap(*spare);
  }
  ~scratch_buffer() {
    if (auto* spare = thread_buffer(); spare != nullptr && bytes_.capacity() <= RetainedBytesMax)
      bytes_.swap(*spare);
  }
  scratch_buffer(const scratch_buffer&) = delete;
  scratch_buffer& operator=(const scratch_buffer&) = delete;

  /// May still have its previous content, which `content_output` replaces.
  [[nodiscard]] std::vector<char>& bytes() { return bytes_; }

private:
  struct retained {
    ~retained() { is_destroyed = true; }

    std::vector<char> bytes;
  };

  /// Returns nullptr in the destructor of a static or thread-local object that outlives the buffer.
  static std::vector<char>* thread_buffer() {
    if (is_destroyed)
      return nullptr;
    thread_local retained spare;
    return &spare.bytes;
  }

  static inline thread_local bool is_destroyed = false;

  std::vector<char> bytes_;
};

} // namespace caf_gossip
