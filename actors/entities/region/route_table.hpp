/// The actors of one name, by member.
#pragma once

#include <algorithm>
#include <utility>
#include <vector>

#include "actors/remoting/directory/name_index.hpp"

namespace caf_gossip::detail {

class route_table {
public:
  /// Returns nullptr for an unknown member.
  [[nodiscard]] const listed_actor_ptr* find(const node_id& member) const {
    const auto found = std::ranges::lower_bound(routes_, member, {}, &route::first);
    return found != routes_.end() && found->first == member ? &found->second : nullptr;
  }

  /// An actor that is no longer listed stays until its member is gone.
  template <class IsMember>
  void update(const actor_listing& listing, const IsMember& is_member) {
    for (const auto& listed : listing) {
      const auto& member = listed->member.id;
      const auto found = std::ranges::lower_bound(routes_, member, {}, &route::first);
      if (found != routes_.end() && found->first == member)
        found->second = listed;
      else
        routes_.emplace(found, member, listed);
    }
    std::erase_if(routes_, [&](const route& known) { return !is_member(known.first); });
  }

private:
  using route = std::pair<node_id, listed_actor_ptr>;

  /// Sorted. Each change of the view copies it.
  std::vector<route> routes_;
};

} // namespace caf_gossip::detail
