/// Finds reply tokens in serialized values, without their types.
#pragma once

#include <algorithm>
#include <set>
#include <string_view>

#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/open_calls.hpp"

namespace caf_gossip::detail {

/// A stored token is its number in 8 big-endian bytes. The number has 52 random bits, so other
/// data is unlikely to match. The cost does not depend on the number of open tokens.
class token_search {
public:
  /// Searches for the whole range of `calls`, so it also finds the copies of closed tokens.
  explicit token_search(const open_calls& calls)
      : first_(calls.first_number), end_(calls.next_number) {}

  void scan(std::string_view bytes) {
    call_number window = 0;
    for (const char byte : bytes) {
      window = (window << 8U) | static_cast<unsigned char>(byte);
      if (window >= first_ && window < end_)
        found_.insert(window);
    }
  }
  void scan(const entity_record& record) {
    scan(record.state);
    for (const auto& reminder : record.reminders)
      scan(reminder.message);
  }

  [[nodiscard]] const std::set<call_number>& found() const { return found_; }

private:
  call_number first_;
  call_number end_;
  std::set<call_number> found_;
};

/// Does `state` lack an open token that the state of `record` has?
[[nodiscard]] inline bool drops_token(const entity_record& record, std::string_view state) {
  const auto& tokens = record.calls.tokens;
  if (tokens.empty())
    return false;
  token_search before{record.calls};
  auto after = before;
  before.scan(record.state);
  after.scan(state);
  return std::ranges::any_of(before.found(), [&](call_number token) {
    const auto open = tokens.find(token);
    return open != tokens.end() && open->second.kind != caller_kind::promised
           && !after.found().contains(token);
  });
}

} // namespace caf_gossip::detail
