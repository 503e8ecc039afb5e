/// How many bytes of messages wait at a place, and at all places of its kind.
#pragma once

#include <atomic>
#include <cstddef>
#include <memory>
#include <utility>

namespace caf_gossip {

/// Thread-safe.
class byte_count {
public:
  /// What a message takes in memory besides its content.
  static constexpr std::size_t overhead = 256;

  /// What waits here counts for `all` too.
  explicit byte_count(std::shared_ptr<byte_count> all = nullptr) : all_(std::move(all)) {}

  [[nodiscard]] std::size_t bytes() const { return bytes_; }

  /// One place may hold `most`, and all together twice as much. Beyond that each keeps a small
  /// share, so that those that are stuck do not stop the others. An empty place takes any message.
  [[nodiscard]] bool has_room(std::size_t most, std::size_t for_more = 0) const {
    constexpr std::size_t shares = 256;
    const std::size_t here = bytes_;
    if (all_ && here + for_more > most / shares && all_->bytes() + for_more > 2 * most)
      return here == 0;
    return here == 0 || here + for_more <= most;
  }

private:
  friend class counted_bytes;

  const std::shared_ptr<byte_count> all_;
  std::atomic<std::size_t> bytes_{0};
};

/// The content of one message, which counts as long as this lives.
class counted_bytes {
public:
  counted_bytes(std::shared_ptr<byte_count> where, std::size_t content)
      : where_(std::move(where)), content_(content) {
    for (auto* each = where_.get(); each != nullptr; each = each->all_.get())
      each->bytes_ += content_ + byte_count::overhead;
  }
  counted_bytes(counted_bytes&&) noexcept = default;
  counted_bytes& operator=(counted_bytes&& other) noexcept {
    std::swap(where_, other.where_);
    std::swap(content_, other.content_);
    return *this;
  }
  ~counted_bytes() {
    for (auto* each = where_.get(); each != nullptr; each = each->all_.get())
      each->bytes_ -= content_ + byte_count::overhead;
  }

  [[nodiscard]] std::size_t content() const { return content_; }

private:
  std::shared_ptr<byte_count> where_;
  std::size_t content_;
};

} // namespace caf_gossip
