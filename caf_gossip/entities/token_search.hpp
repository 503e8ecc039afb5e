/// Finds reply tokens in serialized values, without their types.
#pragma once

#include <set>
#include <string_view>

#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/open_calls.hpp"

namespace caf_gossip::detail {

/// A stored token is its number in 8 big-endian bytes. The number has 52 random bits, so other
/// data is unlikely to match, and such a match would only hide a loss.
class token_search {
public:
  /// Searches for the open tokens, except those of promises, which no value holds.
  explicit token_search(const open_calls& calls) {
    for (const auto& [token, caller] : calls.tokens)
      if (caller.kind != caller_kind::promised)
        missing_.insert(missing_.end(), token);
  }

  void scan(std::string_view bytes) {
    if (missing_.empty())
      return;
    const auto lowest = *missing_.begin();
    const auto highest = *missing_.rbegin();
    call_number window = 0;
    for (const char byte : bytes) {
      window = (window << 8U) | static_cast<unsigned char>(byte);
      if (window >= lowest && window <= highest)
        missing_.erase(window);
    }
  }
  void scan(const entity_record& record) {
    scan(record.state);
    for (const auto& reminder : record.reminders)
      scan(reminder.message);
  }
  void ignore(const std::set<call_number>& tokens) {
    for (const auto token : tokens)
      missing_.erase(token);
  }

  [[nodiscard]] const std::set<call_number>& missing() const { return missing_; }

private:
  std::set<call_number> missing_;
};

/// Does `state` lack an open token that the state of `record` has?
[[nodiscard]] inline bool drops_token(const entity_record& record, std::string_view state) {
  token_search before{record.calls};
  auto after = before;
  before.scan(record.state);
  after.scan(state);
  after.ignore(before.missing());
  return !after.missing().empty();
}

} // namespace caf_gossip::detail
