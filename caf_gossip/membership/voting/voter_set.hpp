/// The members that count for the majority, and the agreement by which that set changes.
///
/// A set changes by joint consensus (Raft, section 6): from the moment a member agrees to a
/// proposal, the member needs a majority of the committed set and of the proposal. A proposal is
/// committed when all its members have agreed. So each majority of an outdated set contains a
/// member that knows better, and `has_majority` follows that member.
///
/// Invariants: a set has at least as many seats as voters. The generations of the open proposals
/// increase, and exceed the committed generation. Not thread-safe.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "caf_gossip/base/authority.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/membership/members/saved_voters.hpp"
#include "caf_gossip/membership/members/vote.hpp"

namespace caf_gossip {

/// Do these addresses have the same host, or both a loopback host?
[[nodiscard]] bool is_same_machine(const authority& lhs, const authority& rhs);

class voter_set {
public:
  struct member {
    node_id id;
    /// Nothing for this node, and for a member that has published no vote.
    std::optional<vote> published;
    std::uint64_t incarnation = 0;
  };
  /// The active members, including this node. A seat belongs to an address, so a restarted process
  /// takes over the seat of its predecessor.
  using view = std::map<authority, member>;

  /// A view is proposed when it has not changed for this long, plus `settle_per_member` for each
  /// member, so that members which join together cost one proposal.
  static constexpr std::chrono::milliseconds settle{200};
  static constexpr std::chrono::milliseconds settle_per_member{2};
  /// With this many open proposals a member agrees to no further view. It cannot drop one, because
  /// another side may have committed it.
  static constexpr std::size_t proposals_max = 256;

  /// Returns the vote to publish. Call it after each input, each change of the view or of a vote,
  /// and at `next_deadline`.
  vote update(const view& members, time_point now);
  [[nodiscard]] time_point next_deadline() const { return deadline_; }

  /// Continues with what an earlier process has saved. From now on this node agrees to a proposal
  /// only after `saved`, so that a restart cannot make it forget an agreement.
  void restore(detail::saved_voters state);
  [[nodiscard]] detail::saved_voters state() const { return {committed_, proposals_, has_left_}; }
  /// An earlier result of `state` is durable.
  void saved(const detail::saved_voters& state);

  [[nodiscard]] bool empty() const { return committed_.generation == 0; }
  [[nodiscard]] bool is_voter(const authority& address) const;
  /// Returns up to `limit` voters that count, but are not among the members.
  [[nodiscard]] std::vector<member_ref> lost(const view& members, std::size_t limit) const;
  /// Returns the lost voters that have refused no connection, and whose machine has a member. A
  /// refusal would free their seats, or pass them on.
  [[nodiscard]] std::set<authority> worth_checking(const view& members) const;
  /// The host has refused a connection. A firewall can do that too, so the seat is removed only by
  /// the next proposal, which needs a majority. Until then a member without a seat on that machine
  /// takes it.
  void crashed(const authority& address);
  /// The member has announced its leave, or has certainly ended. Its seat stops counting at once.
  void left(const authority& address);
  /// An operator says that the member is gone, so its seat stops counting. An address without a
  /// seat stands for a vacant seat. Errors: unknown_authority (no such seat counts), invalid_state
  /// (the address is unknown, and this node knows only some of the voters).
  expected<void> write_off(const authority& address);

private:
  using seat_state = detail::seat_state;
  using seat = detail::voter_seat;
  using configuration = detail::voter_configuration;

  template <class Visitor>
  void for_each_set(const Visitor& visit);
  /// Returns the seats of all sets that count, and whose addresses have no member.
  [[nodiscard]] std::map<authority, seat> lost_seats(const view& members) const;
  void set_state(const authority& address, seat_state state);
  [[nodiscard]] configuration from_view(const view& members, std::uint64_t generation) const;
  void catch_up(const view& members);
  void commit(configuration next);
  [[nodiscard]] bool is_outdated(const view& members) const;
  void propose(const view& members, time_point now);
  void commit_if_agreed(const view& members);
  [[nodiscard]] bool has_proposed_view() const;
  [[nodiscard]] bool has_agreed_to_view() const;
  [[nodiscard]] bool holds_invariants() const;
  [[nodiscard]] vote own_vote(const view& members) const;

  configuration committed_;
  std::vector<configuration> proposals_;
  /// The committed set is that of an earlier process, which may have left.
  bool is_restored_ = false;
  bool has_left_ = false;
  /// The last proposal that is durable; nothing without persistence.
  std::optional<std::uint64_t> saved_proposal_;
  std::uint64_t view_digest_ = 0;
  time_point view_since_{};
  time_point deadline_ = never;
};

} // namespace caf_gossip
