/// Deletes the entries of a member in slices, because the membership shares the caller's thread.
///
/// Readers and peers see none of the entries from the first moment. Only the reports of their
/// removal, the retained copy (state_resume.hpp) and the release of their memory take further
/// ticks. A member with at most `entries_per_slice` entries is deleted at once.
///
/// Invariants: an item of `running_` exists exactly while the store has detached entries of that
/// member. A removal is reported before any later update of the same key.
#pragma once

#include <cstdint>
#include <map>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/state/exchange/first_transfer.hpp"
#include "caf_gossip/state/exchange/state_resume.hpp"
#include "caf_gossip/state/message.hpp"
#include "caf_gossip/state/store/state_context.hpp"

namespace caf_gossip {

class member_removal final : public state_protocol {
public:
  enum class reason : std::uint8_t {
    /// The entries are reported as removed.
    member_gone,
    /// This node is a new incarnation, and awaits the entries again.
    rejoin,
  };

  member_removal(state_context& node, state_resume& resume, first_transfer& transfer)
      : node_(node), resume_(resume), transfer_(transfer) {}

  /// Removes another member from the store.
  void remove(const node_id& id, reason cause);
  /// Call it before these entries are merged.
  void entries_received(const node_id& owner, const gossip_member_state& entries);

  void tick();
  void clear() override;
  [[nodiscard]] time_point next_deadline() const override { return due_; }

private:
  /// `id` must not point into `running_`.
  void pass_on(const node_id& id, swept_entries swept);

  state_context& node_;
  state_resume& resume_;
  first_transfer& transfer_;
  std::map<node_id, reason> running_;
  time_point due_ = never;
};

} // namespace caf_gossip
