/// Tells which published actors are in the zone of this node.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "actors/cluster/membership/shared_view.hpp"
#include "actors/remoting/directory/name_index.hpp"
#include "caf_gossip/base/member_ref.hpp"

namespace caf_gossip {

/// Immutable, and so thread-safe.
class zone_preference {
public:
  /// Prefers no member.
  zone_preference() = default;
  /// An empty zone prefers no member either: members without a zone may be anywhere.
  zone_preference(node_id self, std::string zone, std::shared_ptr<const shared_view> view)
      : self_(std::move(self)), zone_(std::move(zone)), view_(std::move(view)) {}

  [[nodiscard]] bool is_enabled() const { return !zone_.empty(); }

  /// Returns nothing for a member that the membership has not reported yet.
  [[nodiscard]] std::optional<bool> prefers(const node_id& member) const {
    if (!is_enabled())
      return false;
    return member == self_ ? std::optional{true} : view_->is_in_zone(member, zone_);
  }

  /// Returns the listing with the preferred actors first, and otherwise in the same order.
  [[nodiscard]] std::shared_ptr<const actor_listing>
  sorted(std::shared_ptr<const actor_listing> listing) const;

private:
  node_id self_;
  std::string zone_;
  std::shared_ptr<const shared_view> view_;
};

} // namespace caf_gossip
