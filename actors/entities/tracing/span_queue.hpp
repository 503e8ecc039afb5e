/// A bounded queue of spans, and the thread that exports them.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "actors/entities/tracing/otel_settings.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/span_record.hpp"

namespace caf_gossip::detail {

struct export_result {
  std::size_t rejected = 0;
  std::string reason{};
  /// Set if the whole batch may be sent again, after at least this long.
  std::optional<duration> retry_after{};
  /// What the collector says about spans that it has accepted.
  std::string warning{};
};

struct span_exporter {
  /// An exception drops the batch.
  std::function<export_result(std::span<const span_record>)> send;
  /// Makes `send` return soon, from another thread.
  std::function<void()> cancel = [] {};
};

/// What the queues of a node report to.
struct export_reports {
  std::function<void(const std::string&)> warn;
  std::atomic<std::uint64_t> exported{0};
  std::atomic<std::uint64_t> dropped{0};
};

/// Invariant: each pushed span is queued, is in the running batch, or was counted once, as exported
/// or as dropped.
///
/// Thread-safe. `mutex_` is a leaf. The thread starts with the first span, and keeps the queue
/// alive, so the owner must call `stop`, once.
class span_queue : public std::enable_shared_from_this<span_queue> {
public:
  /// Estimates of the memory. Even with JSON escapes, a batch fits a collector's default 20 MiB.
  static constexpr std::size_t queue_bytes_max = 64U << 20U;
  static constexpr std::size_t batch_bytes_max = 1U << 20U;
  /// With their pauses they cover 8 to 12 s, enough for a collector's restart.
  static constexpr std::uint32_t attempts_max = 6;

  span_queue(span_exporter exporter, const span_batching& limits,
             std::shared_ptr<export_reports> reports)
      : exporter_(std::move(exporter)), limits_(limits), reports_(std::move(reports)) {}

  /// Never blocks. A full queue drops `span`.
  void push(span_record span);
  /// Exports without retries for at most `limit`, drops the rest, and waits for `send` to return.
  void stop(duration limit);

private:
  using lock = std::unique_lock<std::mutex>;

  void run();
  [[nodiscard]] bool has_full_batch() const;
  [[nodiscard]] std::vector<span_record> take_batch();
  /// Returns the Retry-After of the last attempt, or 0.
  [[nodiscard]] duration export_batch(lock& guard, std::vector<span_record> batch);
  void pause(lock& guard, std::uint32_t attempt, duration retry_after);
  void drop(std::size_t count, std::string_view reason);
  void warn_of_drops(lock& guard);

  const span_exporter exporter_;
  const span_batching limits_;
  const std::shared_ptr<export_reports> reports_;

  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<span_record> spans_;
  std::size_t bytes_ = 0;
  bool is_stopping_ = false;
  bool is_running_ = false;
  /// Since the last warning.
  std::size_t unreported_drops_ = 0;
  std::string drop_reason_;
  time_point next_warning_{};
  /// Only `thread_` uses it.
  time_point next_collector_warning_{};
  std::thread thread_;
};

} // namespace caf_gossip::detail
