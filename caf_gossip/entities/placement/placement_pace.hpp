/// How long placement waits so that one round of messages covers more changes.
///
/// A round costs a message to each member, and in a larger cluster more members change at once. So
/// all delays grow with the members, and a small cluster has none beyond their minimums.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip::detail {

class placement_pace {
public:
  static constexpr std::chrono::milliseconds step_per_member{25};
  static constexpr std::chrono::seconds step_max{1};
  /// A view that keeps growing counts as settled after this many steps.
  static constexpr int settle_steps_max = 10;
  /// A host whose timer is so late lacks CPU time, and postpones the work that no request needs.
  static constexpr std::chrono::milliseconds starved_lateness{30};
  static constexpr int starved_steps_max = 120;

  explicit placement_pace(std::size_t small_cluster) : small_cluster_(small_cluster) {}

  /// `size` counts the members and then the hosts. A loss is never waited out.
  /// `own_hash` staggers the hosts, so that the later ones notice the load of the earlier ones.
  void set_view(std::size_t members, std::size_t size, bool has_loss, std::uint64_t own_hash,
                time_point now) {
    step_ = step_for(members);
    if (has_loss || size < size_ || is_small()) {
      settled_at_ = never;
    } else if (size > size_) {
      growing_since_ = is_settling() ? growing_since_ : now;
      const auto stagger =
          step_ == step_max ? step_ * static_cast<int>(own_hash % 10) / 10 : duration{};
      const auto limit = growing_since_ + settle_steps_max * step_;
      if (!is_settling() || now < limit)
        settle_at(std::min(now + step_, limit) + stagger);
    }
    size_ = size;
  }

  /// The next view will be larger, so the present one must not settle.
  void expect_growth(time_point now) {
    if (now >= settled_at_ && now < growing_since_ + starved_steps_max * step_)
      settle_at(now + step_);
  }

  /// Returns true once, when the view has settled.
  bool tick(time_point now) {
    if (now < settled_at_)
      return false;
    if (is_starved(settled_at_, now) && now < growing_since_ + starved_steps_max * step_) {
      settle_at(now + step_);
      return false;
    }
    settled_at_ = never;
    return true;
  }

  void finish_settling() { settled_at_ = never; }

  [[nodiscard]] bool is_starved(time_point deadline, time_point now) const {
    return !is_small() && now - deadline > starved_lateness;
  }
  [[nodiscard]] bool is_small() const { return step_ == duration{}; }
  [[nodiscard]] bool is_settling() const { return settled_at_ != never; }
  [[nodiscard]] time_point next_deadline() const { return settled_at_; }

  /// How much longer an announcement waits for its batch if no request waits for it.
  [[nodiscard]] duration batch_delay() const { return step_; }
  /// How long a message waits for others to the same member.
  [[nodiscard]] duration bundle_delay() const { return step_ / 200; }
  /// About the time that a membership update needs to reach all members.
  [[nodiscard]] duration echo_after() const { return std::chrono::milliseconds{25} + step_ / 2; }
  [[nodiscard]] duration echo_interval_max() const {
    return std::chrono::milliseconds{400} + 8 * step_;
  }
  /// How long news of a join waits for further news before the view is read again.
  [[nodiscard]] duration view_delay(std::size_t members) const { return step_for(members) / 4; }

private:
  /// Rounded, so that the entity types of a process act together.
  void settle_at(time_point time) {
    settled_at_ = std::chrono::ceil<std::chrono::duration<duration::rep, std::deci>>(time);
  }
  [[nodiscard]] duration step_for(std::size_t members) const {
    const auto excess = static_cast<int>(members - std::min(members, small_cluster_));
    return std::min<duration>(step_per_member * excess, step_max);
  }

  std::size_t small_cluster_;
  std::size_t size_ = 0;
  duration step_{};
  time_point growing_since_{};
  time_point settled_at_ = never;
};

} // namespace caf_gossip::detail
