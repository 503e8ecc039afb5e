/// Keeps the time in which a new cluster waits for survivors from counting against `wait`.
#pragma once

#include <algorithm>
#include <string>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/entity_config.hpp"
#include "caf_gossip/membership/partition_rule.hpp"

namespace caf_gossip::detail {

class bootstrap_pause {
public:
  /// `config` must outlive this object.
  explicit bootstrap_pause(const entity_config& config) : config_(config) {}

  void update(bootstrap_wait stage, time_point now) {
    if (stage_ == bootstrap_wait::timed)
      ended_at_ = now;
    else if (stage == bootstrap_wait::timed)
      began_at_ = now;
    stage_ = stage;
  }

  /// No buffered message expires before this time. Survivors can prolong the bootstrap forever, so
  /// a pause lasts at most `handoff_timeout`.
  [[nodiscard]] time_point earliest_expiry(time_point now) const {
    if (began_at_ == never)
      return {};
    const auto end = stage_ == bootstrap_wait::timed ? now : ended_at_;
    return std::min<time_point>(end, began_at_ + config_.handoff_timeout) + config_.wait;
  }

  /// Returns the text for a message that has expired without reaching a running shard.
  [[nodiscard]] std::string explain(const std::string& reason) const {
    return stage_ == bootstrap_wait::open_ended ? reason + "; " + std::string{bootstrap_refusal}
                                                : reason;
  }

private:
  const entity_config& config_;
  bootstrap_wait stage_ = bootstrap_wait::none;
  time_point began_at_ = never;
  time_point ended_at_{};
};

} // namespace caf_gossip::detail
