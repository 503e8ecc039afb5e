/// A keyed call whose caller blocks an entity's turn, so that the call leaves before the commit.
#pragma once

#include <atomic>
#include <string>
#include <string_view>
#include <utility>

#include "caf_gossip/entities/turn/nested_call.hpp"

namespace caf_gossip::detail {

/// Thread-safe.
class blocking_call {
public:
  /// `origin` names the work in reports. `key` is empty if it will be generated.
  blocking_call(std::string origin, std::string_view key)
      : origin_(std::move(origin)), has_derived_key_(key.starts_with('d')) {}

  [[nodiscard]] const std::string& origin() const { return origin_; }
  [[nodiscard]] bool has_derived_key() const { return has_derived_key_; }
  [[nodiscard]] bool may_have_effect() const { return may_have_effect_; }

  /// Before the caller gets the response.
  void end(call_end outcome) {
    may_have_effect_ = outcome == call_end::responded || outcome == call_end::unknown;
  }

private:
  const std::string origin_;
  const bool has_derived_key_;
  std::atomic<bool> may_have_effect_ = true;
};

} // namespace caf_gossip::detail
