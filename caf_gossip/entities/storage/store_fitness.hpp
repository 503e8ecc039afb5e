/// Decides whether a host gives up its shards, because it alone cannot use the store.
#pragma once

#include <algorithm>
#include <chrono>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip::detail {

/// In an outage that is common to all hosts, migrating would only add to it.
class store_fitness {
public:
  /// Longer than an idle host needs to notice a common outage: a probe's interval and its timeout.
  static constexpr std::chrono::seconds unfit_after{10};
  static constexpr std::chrono::seconds fit_after{5};

  /// `is_failing`: this host's last probe has failed. `do_others_work`: another host runs shards
  /// and reports no trouble with the store.
  void update(bool is_failing, bool do_others_work, time_point now) {
    const bool tends_to_change = is_fit_ ? is_failing && do_others_work : !is_failing;
    since_ = tends_to_change ? std::min(since_, now) : never;
    if (tends_to_change && now >= since_ + (is_fit_ ? unfit_after : fit_after)) {
      is_fit_ = !is_fit_;
      since_ = never;
    }
  }

  [[nodiscard]] bool is_fit() const { return is_fit_; }

private:
  bool is_fit_ = true;
  time_point since_ = never;
};

} // namespace caf_gossip::detail
