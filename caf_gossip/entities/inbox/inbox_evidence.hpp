/// Judges by the membership whether a durable message that is marked `isolated` has crashed a host.
///
/// The mark alone proves nothing: its writer may be frozen, or cut off from the store. Such an
/// owner consumes the message or removes the mark when it is back.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/membership/event.hpp"

namespace caf_gossip::detail {

class inbox_evidence {
public:
  /// A member has this long to reach the store, and a dead member has this long to return.
  static constexpr std::chrono::seconds store_grace{10};
  static constexpr std::chrono::minutes return_grace{5};
  /// A crash explains the marks that are found within this time, which exceeds a restart backoff.
  static constexpr std::chrono::minutes crash_memory{10};
  /// The earliest deaths are forgotten.
  static constexpr std::size_t missing_max = 256;

  enum class verdict : std::uint8_t { wait, run, park };

  /// The change counts from the next `set_time`.
  void observe(const member_status_changed& change) {
    const auto is_same = [&](const missing_member& entry) {
      return entry.member.id == change.member.id || entry.member.address == change.member.address;
    };
    if (!is_final(change.to) && std::erase_if(missing_, is_same) > 0)
      last_return_ = never;
    if (!change.has_crashed)
      return;
    last_crash_ = never;
    if (change.to == member_status::dead && change.why.kind != cause_kind::refused
        && change.why.kind != cause_kind::replaced)
      missing_.push_back({change.member, never});
    if (missing_.size() > missing_max)
      missing_.pop_front();
  }

  void set_time(time_point now) {
    last_crash_ = std::min(last_crash_, now);
    last_return_ = std::min(last_return_, now);
    for (auto& entry : missing_)
      entry.since = std::min(entry.since, now);
  }

  /// The mark has been there since `found_at`.
  [[nodiscard]] verdict judge(time_point found_at, time_point now) {
    set_time(now);
    const bool is_in_doubt = now < std::max(found_at, last_return_) + store_grace
                             || (!missing_.empty() && now < missing_.back().since + return_grace);
    if (is_in_doubt && now < found_at + return_grace)
      return verdict::wait;
    return found_at < last_crash_ + crash_memory ? verdict::park : verdict::run;
  }

private:
  struct missing_member {
    member_ref member;
    time_point since;
  };

  /// Dead members whose process may still run, oldest first.
  std::deque<missing_member> missing_;
  /// The start of this process counts, because it may replace a process that has crashed.
  time_point last_crash_ = never;
  time_point last_return_{};
};

} // namespace caf_gossip::detail
