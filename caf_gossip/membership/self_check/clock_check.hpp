/// How far the clocks of other hosts are off, as seen from this one.
///
/// Nothing in the cluster depends on clocks, but people compare the times in logs, and certificates
/// have a date. So some answers to probes say what the clock of their sender shows.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>

#include "caf_gossip/base/envelope.hpp"
#include "caf_gossip/membership/message.hpp"
#include "caf_gossip/membership/node/node_context.hpp"

namespace caf_gossip {

class clock_check final : public protocol {
public:
  /// The time takes 8 bytes, so not every answer says it, but one in this time.
  static constexpr std::chrono::seconds interval{15};
  /// An answer that takes longer says nothing.
  static constexpr std::chrono::seconds answer_max{1};
  /// Less is no fault.
  static constexpr std::chrono::seconds difference_min{5};
  /// Members that are remembered.
  static constexpr std::size_t members_max = 64;

  explicit clock_check(node_context& node) : node_(node) {}

  void clear() override {
    asked_.clear();
    next_told_ = {};
    off_.clear();
  }
  void changed(const member_change& what) override {
    if (what.is_new_run())
      off_.erase(what.id);
  }

  /// This node asks a member for an answer. The last one that was asked counts.
  void asked(const node_id& whom) {
    asked_ = whom;
    asked_at_ = node_.now;
  }

  /// Returns what an answer of this node says, in milliseconds since 1970; 0 = nothing.
  [[nodiscard]] std::uint64_t time_to_tell() {
    if (node_.now < next_told_)
      return 0;
    next_told_ = node_.now + interval;
    return static_cast<std::uint64_t>(std::max<std::int64_t>(host_time().count(), 0));
  }

  void answered(const envelope& head, const ping_ack& what) {
    if (head.sender.id != asked_ || what.host_time == 0 || node_.now > asked_at_ + answer_max)
      return;
    const std::chrono::milliseconds there{static_cast<std::int64_t>(what.host_time)};
    const auto ahead = there - host_time();
    if (ahead < difference_min && ahead > -difference_min)
      off_.erase(asked_);
    else if (off_.size() < members_max || off_.contains(asked_))
      off_.insert_or_assign(asked_, ahead);
  }

  /// Returns the members whose clocks are off, and how far they are ahead of this host's.
  [[nodiscard]] const std::map<node_id, std::chrono::milliseconds>& off() const { return off_; }

private:
  [[nodiscard]] std::chrono::milliseconds host_time() const {
    return node_.host_clock.at(node_.now).time_since_epoch();
  }

  node_context& node_;
  node_id asked_;
  time_point asked_at_{};
  time_point next_told_{};
  std::map<node_id, std::chrono::milliseconds> off_;
};

} // namespace caf_gossip
