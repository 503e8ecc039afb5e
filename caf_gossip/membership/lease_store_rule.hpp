/// Keeps a singleton from running under a lease in a second database, which would fence nobody.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "caf_gossip/membership/snapshot.hpp"

namespace caf_gossip {

/// Each member that may hold the lease publishes the identity of its store, and the oldest of them
/// decides. An exclusion outlasts that member, because the member may only be cut off.
class lease_store_rule {
public:
  using store_identity = std::vector<std::uint8_t>;

  void update(const membership_snapshot& membership,
              const std::map<node_id, store_identity>& published, const store_identity& own) {
    const record* oldest = nullptr;
    for (const auto& member : membership.members)
      if (published.contains(member.rec.id)
          && (oldest == nullptr || member.rec.incarnation < oldest->incarnation))
        oldest = &member.rec;
    if (oldest != nullptr)
      excluded_by_ = published.at(oldest->id) == own ? std::nullopt : std::optional{oldest->id};
  }

  /// The member with the other store. While it is set, this node neither publishes its identity nor
  /// asks for the lease.
  [[nodiscard]] const std::optional<node_id>& excluded_by() const { return excluded_by_; }

private:
  std::optional<node_id> excluded_by_;
};

} // namespace caf_gossip
