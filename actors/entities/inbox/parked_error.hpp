/// Reads why a message is parked, for `doctor`. Only the store knows that after a restart.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "actors/entities/inspection/inspection_jobs.hpp"
#include "caf_gossip/base/time.hpp"

namespace caf_gossip::detail {

/// A part of the `region_manager` of a host. Only that actor's handlers call it. It runs at most
/// one bounded read at a time, and only after a change or a failure.
class parked_error {
public:
  static constexpr std::chrono::seconds retry_pause{10};

  /// Interrupted work has its own finding.
  enum class subject : std::uint8_t { message, work_report };

  /// The references must outlive this object.
  parked_error(shard_region& region, inspection_jobs& jobs, subject selected)
      : region_(region), jobs_(jobs), subject_(selected) {}

  /// `receiver` has one of the host's parked `messages`. The store must offer an `inbox_admin`.
  void poll(const std::optional<std::string>& receiver, std::uint64_t messages);

  /// Of a parked message of the last `receiver`; empty while it is unknown.
  [[nodiscard]] const std::string& text() const { return text_; }
  /// Can a later `poll` have another text, although its arguments are the same?
  [[nodiscard]] bool is_pending() const { return is_running_ || (receiver_ && due_ != never); }

private:
  shard_region& region_;
  inspection_jobs& jobs_;
  const subject subject_;
  std::optional<std::string> receiver_;
  std::uint64_t messages_ = 0;
  std::string text_;
  time_point due_ = never;
  bool is_running_ = false;
};

} // namespace caf_gossip::detail
