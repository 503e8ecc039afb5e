/// Finds the gates of members and hosts in the actor registry.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>

#include <caf/fwd.hpp>

#include "actors/remoting/directory/name_index.hpp"

namespace caf_gossip {

/// A snapshot of the gates, for one decision. Each call reads the current regions of its type.
///
/// The names of a starting member arrive one by one, and a leaving member withdraws its gate first.
/// Without its gate a member may run a refused release, and is no host here.
class host_directory {
public:
  /// `index` must outlive this object.
  explicit host_directory(const name_index& index);
  /// The directory is empty while the module does not run.
  [[nodiscard]] static host_directory of(caf::actor_system& sys);

  /// These three return gates in one order, that of this node first.
  [[nodiscard]] const actor_listing& members() const { return *gates_; }
  [[nodiscard]] actor_listing members(const std::set<node_id>& ids) const;
  [[nodiscard]] actor_listing hosts_of(const std::string& type) const;

  /// Also true if the gates of all these members are unknown.
  [[nodiscard]] bool has_regions(const std::string& type) const;
  /// Returns the gate. Errors: unreachable.
  [[nodiscard]] expected<listed_actor_ptr> member(const node_id& id) const;
  /// Has the gate of the node that has published `actor` arrived, and is that node not refused?
  [[nodiscard]] bool is_accepted(const listed_actor& actor) const;

  /// Elects the reporter of a database: the host with the lowest id of the first type by name.
  /// `rivals` returns the types that could make the same report, and is called only on the first
  /// host of `type`.
  [[nodiscard]] bool reports_for(const std::string& type,
                                 const std::function<std::set<std::string>()>& rivals) const;

private:
  const name_index& index_;
  std::shared_ptr<const actor_listing> gates_;
};

} // namespace caf_gossip
