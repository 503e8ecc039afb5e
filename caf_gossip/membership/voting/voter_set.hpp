/// The one record of who counts, and the agreement by which it changes.
///
/// A set changes by joint consensus (Raft, section 6): from the moment a member agrees to a
/// proposal, the member needs a majority of the committed set and of the proposal. A proposal is
/// committed when all active members have agreed. So each majority of an outdated set contains a
/// member that knows better, and `has_majority` follows that member.
///
/// A side that misses a commit can derive a later set from the earlier one. So tables and entity
/// types act on a set only once it is *established*: a majority of its witnesses has stored it, and
/// these agree to no set that derives from an older one.
///
/// Invariants: a set has at least as many seats as voters. The generations of the open proposals
/// increase, and exceed the committed generation. Not thread-safe.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/membership/voting/set_draft.hpp"

namespace caf_gossip {

class voter_set {
public:
  using member = detail::voting_member;
  using view = detail::voting_view;
  using configuration = detail::voter_configuration;

  /// A set for members that come or depart is proposed when the view has not changed for this long,
  /// so that members which start or stop together cost one proposal.
  static constexpr std::chrono::milliseconds settle{200};
  /// Every proposal waits this long for each member, because the views agree only after a moment.
  static constexpr std::chrono::milliseconds settle_per_member{2};
  /// With this many open proposals a member agrees to no further one. It cannot drop one, because
  /// another side may have committed it.
  static constexpr std::size_t proposals_max = 256;

  /// The numbers of this node's `seat_claim`, which are not 0.
  voter_set(std::uint64_t memory, std::uint64_t process) : own_{memory, process} {}

  struct ballot {
    vote cast;
    detail::seat_claim claim;
  };
  /// Returns what to publish, and sets this node's claim in `members`. Call it after each input,
  /// each change of the view or of a vote, and at `next_deadline`.
  ballot update(view& members, const authority& self, time_point now);
  [[nodiscard]] time_point next_deadline() const { return deadline_; }

  // -- the state directory ------------------------------------------------------------------------

  /// Continues with what an earlier process has saved. From now on this node agrees to a proposal
  /// only after `saved`, so that a restart cannot make it forget an agreement.
  void restore(detail::saved_voters state);
  [[nodiscard]] detail::saved_voters state() const {
    return {committed_, proposals_, own_.has_left, own_.memory};
  }
  /// An earlier result of `state` is durable.
  void saved(const detail::saved_voters& state);

  // -- the transfer of sets -----------------------------------------------------------------------

  /// The content digest of a set that the last `update` has missed; 0 = none.
  [[nodiscard]] std::uint64_t wanted() const { return wanted_; }
  /// Returns null unless this node has that set.
  [[nodiscard]] const configuration* find(std::uint64_t content) const;
  void received(configuration set);

  // -- this node ----------------------------------------------------------------------------------

  /// Nothing withdraws a wish.
  void wish_table(const std::string& table, std::optional<detail::table_wish> wish);
  void wish_type(const std::string& type, std::optional<detail::type_wish> wish);
  void forget_wishes();
  /// This node begins to stop.
  void depart() { is_departing_ = true; }
  /// As of the last `update`: a leave would cost the others their majority, or leave them the seat.
  [[nodiscard]] bool awaits_release() const { return awaits_release_; }

  // -- members that are gone ----------------------------------------------------------------------
  // These name a member by its id or, without an id, by its address.

  /// Any loss of a member comes first. The record is not current until the next `update`.
  void doubt_record() { is_current_ = false; }
  /// The host has refused a connection. A firewall can do that too, so the seat counts until the
  /// next set. That keeps it only if it has a disk. `is_late`: the member was silent before.
  void crashed(const member_ref& who, bool is_late = false);
  /// The process has certainly ended. Its seat stops counting, unless its disk may return to a
  /// cluster with durable tables.
  void ended(const member_ref& who);
  /// The member has announced its leave. Its seat stops counting at once, unless it has departed
  /// with a disk.
  void left(const authority& address, const member& leaver);
  /// An operator has declared the member dead, so the next set omits it. Returns whether it has a
  /// seat.
  bool dismiss(const member_ref& who);
  /// An operator says that the member and its disk are gone, so its seat stops counting. An address
  /// without a seat stands for a vacant seat. Errors: unknown_authority (no such seat counts),
  /// invalid_state (the address is unknown, and this node knows only some of the voters).
  expected<void> write_off(const authority& address);

  // -- queries; `members` is that of the last `update` --------------------------------------------

  [[nodiscard]] bool empty() const { return committed_.generation == 0; }
  [[nodiscard]] bool is_stopped() const { return is_stopped_; }
  /// This node has yet to receive the committed set.
  [[nodiscard]] bool awaits_content() const {
    return !committed_.is_complete && committed_.content != 0;
  }
  /// Do these members, by themselves, make a majority of the committed set and of each proposal?
  [[nodiscard]] bool is_majority(const view& members) const;
  /// Returns the seats that count, are not among the members, and pass the filter.
  using seat_filter = std::function<bool(const authority&, const detail::voter_seat&)>;
  [[nodiscard]] std::vector<member_ref> absent(const view& members,
                                               const seat_filter& filter = {}) const;
  /// Returns the absent voters that have refused no connection, and whose machine has a member. A
  /// refusal would free their seats, or pass them on.
  [[nodiscard]] std::vector<member_ref> worth_checking(const view& members) const;
  /// Changes whenever the result of `describe` may.
  [[nodiscard]] std::uint64_t revision() const;
  [[nodiscard]] detail::seat_view describe(const view& members, const authority& self) const;

private:
  using seat_state = detail::seat_state;
  /// A generation and a content digest.
  using set_id = std::pair<std::uint64_t, std::uint64_t>;

  template <class Visitor>
  void for_each_set(const Visitor& visit);
  template <class Visitor>
  bool for_each_seat_of(const member_ref& who, const Visitor& visit);
  void note_end(const authority& address, detail::holder_fate fate);
  [[nodiscard]] detail::attendance attendance_of(const configuration& set,
                                                 const view& members) const {
    return {set, members, is_restored_};
  }
  void follow_members(const view& members, time_point now);
  void catch_up(const view& members);
  void copy_marks(configuration& to) const;
  void commit(configuration next);
  void agree_to(configuration next, std::uint64_t generation);
  [[nodiscard]] bool has_waited(const view& members, duration extra, time_point now);
  void propose_addresses(const view& members, time_point now);
  void propose(const view& members, time_point now);
  [[nodiscard]] const detail::set_draft* draft(const view& members);
  [[nodiscard]] bool fits(const configuration& proposal, const view& members) const;
  [[nodiscard]] bool has_proposed(const view& members) const;
  [[nodiscard]] bool has_agreed(const view& members) const;
  void commit_if_agreed(const view& members);
  [[nodiscard]] ballot own_ballot(const view& members, const authority& self) const;
  void review(const view& members, const ballot& own);
  [[nodiscard]] bool holds_invariants() const;

  /// The fields that do not follow from the sets.
  detail::seat_claim own_;
  bool is_departing_ = false;
  detail::seat_wishes wishes_;

  configuration committed_;
  std::vector<configuration> proposals_;
  /// The committed set is that of an earlier process.
  bool is_restored_ = false;
  /// What is durable; only with `own_.has_disk`.
  set_id saved_committed_;
  set_id saved_proposal_;
  /// The last few sets that other members have sent.
  std::deque<configuration> received_;
  detail::process_ends ends_;
  /// Counts the changes of the marks, the ends and the wishes.
  std::uint64_t inputs_ = 0;

  // -- as of the last update
  std::uint64_t view_digest_ = 0;
  /// Also covers the members' incarnations and departures, and then their tokens.
  std::uint64_t roster_digest_ = 0;
  std::uint64_t claims_digest_ = 0;
  time_point view_since_{};
  bool has_old_voter_ = false;
  bool is_stopped_ = false;
  bool awaits_release_ = false;
  std::uint64_t wanted_ = 0;
  time_point deadline_ = never;
  configuration established_;
  bool is_current_ = false;
  /// The last draft, whether it differs from the committed set, and a digest of its inputs.
  detail::set_draft draft_;
  bool is_draft_new_ = false;
  std::uint64_t draft_inputs_ = 0;
};

} // namespace caf_gossip
