/// The flow control of a CAF stream between two nodes, without I/O. Docs: guide/streams.md.
///
/// Batches are numbered from 0. The sink's node pulls them, and the source's node keeps each batch
/// until a pull acknowledges it. So a pull can be repeated after a lost connection.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace caf_gossip {

/// The batches that a source may be ahead of its sink, whatever buffer the sink has asked for.
inline constexpr std::uint32_t stream_window_max = 1024;

struct encoded_batch {
  std::string bytes;
  std::uint64_t fingerprint = 0;
};

/// Acknowledges the batches before `next`, and admits `credit` batches from there on.
struct stream_pull {
  std::uint64_t next = 0;
  std::uint32_t credit = 0;
};

/// On the source's node. Invariant: `batches_` begins with the batch `pull_.next`.
class stream_send_window {
public:
  /// Returns the further batches to demand of the source; nothing for a pull outside the window.
  [[nodiscard]] std::optional<std::uint32_t> on_pull(stream_pull pull) {
    if (pull.next < pull_.next || pull.next > pull_.next + batches_.size()
        || pull.credit > stream_window_max)
      return std::nullopt;
    batches_.erase(batches_.begin(),
                   batches_.begin() + static_cast<std::ptrdiff_t>(pull.next - pull_.next));
    pull_ = pull;
    const auto before = std::exchange(demanded_, std::max(demanded_, pull.next + pull.credit));
    return static_cast<std::uint32_t>(demanded_ - before);
  }

  void push(encoded_batch batch) { batches_.push_back(std::move(batch)); }
  [[nodiscard]] std::size_t size() const { return batches_.size(); }

  /// Otherwise the last pull waits for a batch.
  [[nodiscard]] bool can_respond() const { return pull_.credit == 0 || !batches_.empty(); }

  /// Returns the batches for the last pull. Only a single batch exceeds `bytes_max`.
  [[nodiscard]] std::vector<encoded_batch> response(std::size_t bytes_max) const {
    std::vector<encoded_batch> result;
    std::size_t bytes = 0;
    for (const auto& batch : batches_) {
      bytes += batch.bytes.size();
      if (result.size() == pull_.credit || (bytes > bytes_max && !result.empty()))
        break;
      result.push_back(batch);
    }
    return result;
  }

private:
  std::deque<encoded_batch> batches_;
  stream_pull pull_;
  std::uint64_t demanded_ = 0;
};

/// On the sink's node. Invariant: it holds at most `capacity_` batches.
class stream_receive_window {
public:
  explicit stream_receive_window(std::uint32_t capacity)
      : capacity_(std::clamp(capacity, std::uint32_t{1}, stream_window_max)) {}

  [[nodiscard]] stream_pull next_pull() const {
    return {received_, capacity_ - static_cast<std::uint32_t>(batches_.size())};
  }

  /// Waiting until half of the window is free saves requests.
  [[nodiscard]] bool should_pull() const { return 2 * batches_.size() <= capacity_; }

  /// Returns false, and takes none, if the batches exceed the credit.
  [[nodiscard]] bool push(std::vector<encoded_batch> batches) {
    if (batches.size() > next_pull().credit)
      return false;
    received_ += batches.size();
    for (auto& batch : batches)
      batches_.push_back(std::move(batch));
    return true;
  }

  [[nodiscard]] std::optional<encoded_batch> pop() {
    if (batches_.empty())
      return std::nullopt;
    auto batch = std::move(batches_.front());
    batches_.pop_front();
    return batch;
  }

private:
  std::uint32_t capacity_;
  std::deque<encoded_batch> batches_;
  std::uint64_t received_ = 0;
};

} // namespace caf_gossip
