/// Runs the store calls of operators for a `region_manager`.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <vector>

#include <caf/fwd.hpp>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {
class shard_region;
} // namespace caf_gossip

namespace caf_gossip::detail {

/// Only the manager's handlers call it. Jobs run in their order, in batches. Only a batch with a
/// deletion pauses the writes of entities.
/// Invariant: one batch is submitted exactly while `queue_` is not empty.
class inspection_jobs {
public:
  enum class purpose : std::uint8_t { listing, deletion };

  /// By `purpose`. Further jobs are rejected, so that a hung store collects none. Programs delete
  /// many entities at once.
  static constexpr std::array<std::size_t, 2> queued_max{16, 100'000};
  /// A batch starts no further job after either of these.
  static constexpr std::size_t batch_jobs_max = 256;
  static constexpr std::chrono::milliseconds batch_time_max{20};

  using store_job = std::function<expected<void>()>;
  using continuation = std::function<void(const expected<void>&)>;

  /// The references must outlive this object.
  inspection_jobs(caf::event_based_actor& manager, shard_region& region)
      : manager_(manager), region_(region) {}

  /// Runs `job` on a thread of the store, and then `finish` in the manager. `finish` gets the job's
  /// result, or limit_reached at once. Only `finish` may hold a promise.
  void run(store_job job, continuation finish, purpose kind = purpose::listing);

  [[nodiscard]] std::uint64_t rejected() const { return rejected_; }

private:
  struct queued_job {
    store_job job;
    continuation finish;
    purpose kind = purpose::listing;
  };

  void submit_batch();
  void finish_batch(const std::vector<expected<void>>& results);

  caf::event_based_actor& manager_;
  shard_region& region_;
  std::deque<queued_job> queue_;
  std::array<std::size_t, queued_max.size()> queued_{};
  std::uint64_t rejected_ = 0;
};

} // namespace caf_gossip::detail
