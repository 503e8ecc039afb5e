/// What the membership actor has published of itself, readable from any thread without a message.
///
/// Because readers only take a short lock, they may call from event handlers too.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/membership/event.hpp"
#include "caf_gossip/membership/id_conflict_tracker.hpp"
#include "caf_gossip/membership/key_owners.hpp"
#include "caf_gossip/membership/member_roster.hpp"
#include "caf_gossip/membership/readiness.hpp"
#include "caf_gossip/membership/snapshot.hpp"
#include "caf_gossip/membership/topology/topology.hpp"

namespace caf_gossip {

class shared_view {
public:
  using snapshot_ptr = std::shared_ptr<const membership_snapshot>;

  /// Adds a listener, before the node starts. The membership actor calls it after each change of
  /// the summary, a member or the applied topology, outside the lock.
  void on_change(std::function<void(node_mode)> listener) {
    listeners_.push_back(std::move(listener));
  }

  // -- for the membership actor -----------------------------------------------------------------

  /// Takes what is so now, without the members, and the members that have changed; those with a
  /// final status are gone. They are copied into a snapshot when somebody reads it, so a change
  /// costs the same in a cluster of any size.
  void update(membership_snapshot now, const std::vector<member_view>& changed);
  void set_stream_only_members(std::vector<node_id> members);

  /// This node starts, or has ended: there are no topologies before and after.
  void start();
  void stop();

  /// Takes in an event before it is published, so that whoever gets it can read already what it is
  /// about. A topology that contradicts itself becomes a `topology_apply_failed`.
  void learn(membership_event& what);

  /// Returns whether `request_confirmations` was called since the last call.
  [[nodiscard]] bool take_confirmation_request() { return wants_confirmations_.exchange(false); }

  // -- for the table actor ----------------------------------------------------------------------

  /// The loaded tables have caught up as this incarnation; 0 = one is catching up.
  void set_tables_caught_up(std::uint64_t incarnation);

  // -- for everybody ----------------------------------------------------------------------------

  /// Returns the snapshot without its members.
  [[nodiscard]] membership_snapshot summary() const;

  /// Returns what is so now; before the first update, a stopped node.
  [[nodiscard]] snapshot_ptr snapshot() const;

  /// A loaded table may lack writes that were confirmed while this node was away. It holds from the
  /// moment of a rejoin, before the table actor has learned of that.
  [[nodiscard]] bool are_tables_catching_up() const;

  /// Is this member in that zone? Returns nothing for an unknown member.
  [[nodiscard]] std::optional<bool> is_in_zone(const node_id& id, std::string_view zone) const;

  /// Is this a member with all these labels?
  [[nodiscard]] bool has_labels(const node_id& id, const label_map& labels) const;
  /// Grows whenever the result of `has_labels` may change.
  [[nodiscard]] std::uint64_t labels_revision() const { return labels_revision_; }

  /// As in `member_roster`.
  [[nodiscard]] std::optional<member_view> member(const node_id& id,
                                                  std::uint64_t incarnation) const;
  [[nodiscard]] std::optional<member_ref> oldest(const std::string& role) const;

  /// As in `key_owners`. The first call after a change of the members builds that index.
  [[nodiscard]] std::optional<member_ref> owner_of(std::string_view key,
                                                   const label_map& labels) const;

  /// As in `membership_coordinator`.
  [[nodiscard]] std::vector<node_id> stream_only_members() const;

  /// As `join_failures` has it.
  [[nodiscard]] std::string last_refusal() const;

  /// Names the process that has taken this node's id, until this node is up or starts again.
  [[nodiscard]] std::optional<not_ready_reason> id_conflict() const;

  /// Returns the applied topology.
  [[nodiscard]] topology applied() const;

  /// As in `membership_coordinator`, from its next step on. Takes no lock, so a caller can repeat
  /// it whenever it finds the phase unconfirmed, also within `wait`.
  void request_confirmations() const { wants_confirmations_ = true; }

  /// Waits until a topology is applied, or the node is no longer joined.
  void wait_for_topology(std::chrono::milliseconds limit) const;

  /// Waits until the summary fulfils `done`. Returns whether it did within `limit`.
  bool wait(const std::function<bool(const membership_snapshot&)>& done,
            std::chrono::milliseconds limit) const;

private:
  /// `member` still finds so many members that are gone.
  static constexpr std::size_t departed_max = 16'384;

  std::vector<std::function<void(node_mode)>> listeners_;
  mutable std::mutex mutex_;
  mutable std::condition_variable changed_;
  membership_snapshot summary_;
  detail::member_roster members_{departed_max};
  std::atomic<std::uint64_t> labels_revision_ = 0;
  mutable std::atomic<bool> wants_confirmations_ = false;
  std::vector<node_id> stream_only_members_;
  /// Null after a change, until somebody reads it.
  mutable snapshot_ptr snapshot_;
  /// Null after a change of `members_`, until the next `owner_of`.
  mutable std::shared_ptr<const detail::key_owners> owners_;
  cluster_view view_;
  /// Nothing until a table is loaded.
  std::optional<std::uint64_t> tables_caught_up_as_;
  /// `learn` has applied a topology since the last `update`.
  bool has_new_topology_ = false;
  join_failures failures_;
  id_conflict_tracker id_conflict_;
};

} // namespace caf_gossip
