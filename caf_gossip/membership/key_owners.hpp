/// Assigns keys to members by consistent hashing.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

#include "caf_gossip/base/labels.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/membership/member_roster.hpp"

namespace caf_gossip::detail {

/// An immutable index of the members for which `may_take_work` holds. A member's weight for a key
/// depends only on its node id. All versions of the library must compute the same weights.
class key_owners {
public:
  explicit key_owners(const member_roster& roster);

  /// Returns null if no member has all these labels. It allocates nothing, and computes one weight
  /// for each member with the rarest of the labels.
  [[nodiscard]] const member_ref* owner_of(std::string_view key, const label_map& labels) const;

private:
  struct labeled_member {
    member_ref ref;
    label_map labels;
  };

  struct candidate {
    std::uint64_t id_hash = 0;
    /// In `members_`.
    std::size_t position = 0;
  };

  std::vector<labeled_member> members_;
  std::vector<candidate> all_;
  std::map<label_map::value_type, std::vector<candidate>> by_label_;
};

} // namespace caf_gossip::detail
