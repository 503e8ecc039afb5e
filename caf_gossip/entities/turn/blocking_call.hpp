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
      : origin_(std::move(origin)),
        has_derived_key_(key.starts_with(derived_key_prefix)),
        has_shared_key_(is_shared_key(key)) {}

  [[nodiscard]] const std::string& origin() const { return origin_; }
  [[nodiscard]] bool has_derived_key() const { return has_derived_key_; }
  /// This call, and not another one with its key.
  [[nodiscard]] bool may_have_effect() const {
    const call_end outcome = outcome_;
    return outcome == call_end::pending || outcome == call_end::responded
           || outcome == call_end::unknown;
  }
  /// As `nested_call::doubt`.
  [[nodiscard]] call_doubt doubt() const {
    return has_shared_key_ ? doubt_after(outcome_) : call_doubt::none;
  }

  /// Before the caller gets the response.
  call_consequence end(call_end outcome) {
    outcome_ = outcome;
    return {.is_in_doubt = doubt() != call_doubt::none};
  }

private:
  const std::string origin_;
  const bool has_derived_key_;
  const bool has_shared_key_;
  std::atomic<call_end> outcome_ = call_end::pending;
};

} // namespace caf_gossip::detail
