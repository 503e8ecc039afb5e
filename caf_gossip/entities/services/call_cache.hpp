/// The values of a service's new calls that wait for a slot, so that their first attempts need no
/// query. Dropping a call is always safe: its attempt then marks and reads it.
///
/// Invariants:
/// * The calls take at most `bytes_max`.
/// * `take` returns no call whose read has begun `age_max` or longer ago.
#pragma once

#include <cassert>
#include <chrono>
#include <cstddef>
#include <map>
#include <optional>
#include <utility>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/commit_group.hpp"

namespace caf_gossip::detail {

class call_cache {
public:
  /// Admits over ten thousand small calls, which is about what a queue starts within `age_max`.
  static constexpr std::size_t bytes_max = std::size_t{4} << 20U;
  /// For so long can an owner that is frozen or cut off miss a change of a call's row.
  static constexpr std::chrono::seconds age_max{1};

  /// Ignores a call that does not fit.
  void add(inbox_message call, time_point read_at) {
    const auto id = call.id;
    assert(!calls_.contains(id));
    const auto bytes = sizeof(entry) + call.payload.size() + call.context.size()
                       + call.sender.type.size() + call.sender.key.size();
    if (bytes_ + bytes > bytes_max)
      return;
    bytes_ += bytes;
    calls_.emplace_hint(calls_.end(), id, entry{std::move(call), read_at + age_max, bytes});
  }

  [[nodiscard]] std::optional<inbox_message> take(inbox_id id, time_point now) {
    auto taken = extract(id);
    if (!taken || now >= taken.mapped().expires_at)
      return std::nullopt;
    return std::move(taken.mapped().call);
  }

  void erase(inbox_id id) { extract(id); }
  /// A call that has committed late can keep the expired calls behind it until its own expiry.
  void expire(time_point now) {
    while (!calls_.empty() && now >= calls_.begin()->second.expires_at)
      erase(calls_.begin()->first);
  }
  void clear() { *this = {}; }
  [[nodiscard]] bool empty() const { return calls_.empty(); }

private:
  struct entry {
    inbox_message call;
    time_point expires_at;
    std::size_t bytes = 0;
  };
  using entry_map = std::map<inbox_id, entry>;

  entry_map::node_type extract(inbox_id id) {
    auto removed = calls_.extract(id);
    bytes_ -= removed ? removed.mapped().bytes : 0;
    assert(bytes_ <= bytes_max && (bytes_ == 0) == calls_.empty());
    return removed;
  }

  entry_map calls_;
  std::size_t bytes_ = 0;
};

} // namespace caf_gossip::detail
