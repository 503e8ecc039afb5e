/// Which deaths does this node publish in the shared state, for the nodes that start later?
#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "caf_gossip/membership/death_list.hpp"

namespace caf_gossip {

/// A member's entries vanish with it, so the oldest members each publish the whole list. Any other
/// member publishes only what they have lacked for `fallback_delay`, as at their key limit. So the
/// number of entries does not grow with the size of the cluster.
class death_publisher {
public:
  /// Two of them can go at once, and a new node still gets the list without delay.
  static constexpr std::size_t publishers = 3;
  /// Several rounds of gossip, in which the oldest members report the same death.
  static constexpr std::chrono::seconds fallback_delay{2};

  /// The entries in the shared state, by their owner and then by the dead member.
  using published_deaths = std::map<node_id, std::map<node_id, death_record>>;

  struct changes {
    std::vector<death_record> to_set;
    std::vector<node_id> to_remove;
    /// When to call `plan` again, if nothing changes before.
    std::optional<unix_time> next_call;
  };

  explicit death_publisher(node_id self) : self_(std::move(self)) {}

  /// Merge `published` into `list` first.
  [[nodiscard]] changes plan(const death_list& list, const published_deaths& published,
                             unix_time now);

private:
  const node_id self_;
  /// Since when the oldest members have lacked each death. Its keys were keys of the list.
  std::map<node_id, unix_time> lacking_since_;
};

} // namespace caf_gossip
