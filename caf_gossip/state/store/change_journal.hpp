/// Names the entries of the store that have changed, for a reader that keeps a copy.
#pragma once

#include <compare>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/member_ref.hpp"

namespace caf_gossip {

/// Ordered as the store orders its entries.
struct entry_name {
  node_id member_id;
  std::string stored_key;

  friend auto operator<=>(const entry_name&, const entry_name&) = default;
};

struct store_changes {
  /// A name may repeat, and its entry may be unchanged.
  std::vector<entry_name> names;
  /// Any entry may have changed, and `names` is empty.
  bool is_incomplete = false;
};

/// Costs nothing until a reader has called `take`.
class change_journal {
public:
  /// Twice the default keys of a member, so that its removal fits.
  static constexpr std::size_t names_max = 1U << 18U;

  [[nodiscard]] bool is_recording() const { return is_recording_ && !changes_.is_incomplete; }

  void record(const node_id& member_id, std::string stored_key) {
    if (changes_.names.size() == names_max)
      invalidate();
    else if (is_recording())
      changes_.names.push_back({member_id, std::move(stored_key)});
  }

  void invalidate() { changes_ = {{}, is_recording_}; }

  /// Returns the changes since the last call.
  [[nodiscard]] store_changes take(bool keeps_recording) {
    is_recording_ = keeps_recording;
    return std::exchange(changes_, {});
  }

private:
  store_changes changes_;
  bool is_recording_ = false;
};

} // namespace caf_gossip
