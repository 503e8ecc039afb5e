/// What has become of the holders that a voter set lists.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string_view>
#include <unordered_map>

#include "caf_gossip/base/seat_view.hpp"
#include "caf_gossip/membership/voting/attendance.hpp"

namespace caf_gossip::detail {

enum class holder_fate : std::uint8_t {
  present,
  /// It may run on another side, or come back.
  absent,
  /// A refusal or an operator says that it has ended, but a firewall or a mistake can say that too.
  presumed_ended,
  ended,
};

/// By the address of a process that is no member any more.
using process_ends = std::map<authority, holder_fate>;

/// Refers to its arguments, which must outlive it.
class holder_census {
public:
  holder_census(const voting_view& members, const voter_configuration& committed,
                const process_ends& ends);

  [[nodiscard]] holder_fate fate_of(const holder& listed) const;
  [[nodiscard]] bool has_ended(const holder& listed) const {
    return fate_of(listed) >= holder_fate::presumed_ended;
  }
  /// Returns the active member with this id, or null.
  [[nodiscard]] const voting_view::value_type* find(const node_id& id) const;

  /// Adds the tables and entity types of the `established` set to a view. `later` are the sets that
  /// may replace it. Data whose copies have all ended with their processes has no entry.
  void describe(const voter_configuration& established,
                std::span<const voter_configuration* const> later, seat_view& view) const;

private:
  const voting_view& members_;
  const process_ends& ends_;
  std::unordered_map<std::string_view, const voting_view::value_type*> by_id_;
  std::set<std::uint64_t> lost_disks_;
};

} // namespace caf_gossip::detail
