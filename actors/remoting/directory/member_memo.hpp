/// Evaluates a predicate on members once for each member of a listing.
#pragma once

#include <string_view>
#include <unordered_map>
#include <utility>

#include "caf_gossip/base/member_ref.hpp"

namespace caf_gossip {

/// For one pass over a listing, whose ids must outlive it. A member's actors are often adjacent.
template <class Predicate>
class member_memo {
public:
  explicit member_memo(Predicate predicate) : predicate_(std::move(predicate)) {}

  [[nodiscard]] bool holds_for(const node_id& member) {
    if (last_ == nullptr || last_->first != member) {
      const auto [entry, is_new] = results_.try_emplace(member, false);
      if (is_new)
        entry->second = predicate_(member);
      last_ = &*entry;
    }
    return last_->second;
  }

private:
  Predicate predicate_;
  std::unordered_map<std::string_view, bool> results_;
  const std::pair<const std::string_view, bool>* last_ = nullptr;
};

} // namespace caf_gossip
