/// Feeds a `voter_set` from the member table, and publishes this node's vote in its record.
/// Until there is a voter set, it publishes the stage of the `bootstrap` instead.
///
/// It does not vote until `in-partition=majority`, `enable` or the vote of another member turns it
/// on. Docs: internals/protocol/voting.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "caf_gossip/membership/node/node_context.hpp"
#include "caf_gossip/membership/voting/bootstrap.hpp"
#include "caf_gossip/membership/voting/roll_call.hpp"
#include "caf_gossip/membership/voting/set_transfer.hpp"
#include "caf_gossip/membership/voting/voter_set.hpp"

namespace caf_gossip {

class voting final : public protocol {
public:
  /// Connections at once that check whether a dead voter has crashed. A voter that is not checked
  /// keeps its seat, unless another member has seen the crash.
  static constexpr std::size_t checks_max = 64;
  /// Errors name so many lost voters.
  static constexpr std::size_t lost_voters_max = 8;

  /// The tokens of this node's claim derive from `seed` and from its incarnation.
  voting(node_context& node, detail::bootstrap& founding, std::uint64_t seed);

  /// Holds for all later runs of this node, too.
  void enable();
  void announce_actors() { has_actors_ = true; }
  /// As `membership_coordinator::persist_voters` and `voters_saved`.
  void persist(detail::saved_voters state);
  void saved(const detail::saved_voters& state);
  void start() override;
  void clear() override;
  void changed(const member_change& change) override;
  void tick();
  [[nodiscard]] time_point next_deadline() const override { return due_; }

  /// As in `membership_coordinator`.
  void wish_table(const std::string& table, std::optional<detail::table_wish> wish);
  void wish_type(const std::string& type, std::optional<detail::type_wish> wish);
  void want_lease(const std::string& singleton, bool is_wanted);
  void begin_departure();
  [[nodiscard]] bool awaits_release() const { return awaits_release_; }

  /// This process has not run for so long.
  void woke_up_late(duration pause);
  /// As of the last count. Null before the first count of a run.
  [[nodiscard]] const std::shared_ptr<const detail::seat_view>& seats() const { return seats_; }
  [[nodiscard]] std::vector<member_ref> lost_voters() const;

  void handle(const envelope& head, const voters_request& request);
  void handle(const envelope& head, const voters_response& response);
  void handle(const envelope& head, const ping_ack&);
  /// A message was not delivered. Returns whether the message belongs to this protocol.
  bool failed(std::uint64_t correlation, errc reason);
  /// As in `voter_set`.
  bool dismiss(const authority& address);
  expected<void> write_off(const authority& address);

private:
  struct crash_check {
    member_ref voter;
    bool is_late = false;
    time_point expires;
  };

  void schedule();
  void on_loss(const member_change& change, const record* latest);
  void on_refused(const member_ref& voter, bool is_late);
  [[nodiscard]] voter_set::ballot count();
  [[nodiscard]] voter_set::view call_roll(const voter_set::view& members);
  [[nodiscard]] bool may_rival_run(const voter_set::view& members, bool is_stopped);
  /// `leave` is the record that announces this node's leave, or null.
  void save(const record* leave);
  void check_for_crash(const member_ref& voter, bool is_late, shared_records updates);
  void check_lost_voters(const voter_set::view& members);

  node_context& node_;
  detail::bootstrap& bootstrap_;
  const std::uint64_t seed_;
  /// `seat_claim::process`, from the first start on.
  std::uint64_t process_ = 0;
  bool is_enabled_;
  bool has_actors_ = false;
  voter_set voters_{1, 1};
  detail::set_transfer transfer_{node_};
  /// What the shell was last asked to save; nothing without persistence.
  std::optional<detail::saved_voters> persisted_;
  std::shared_ptr<const detail::seat_view> seats_;
  std::uint64_t seats_revision_ = 0;
  bool is_departing_ = false;
  bool awaits_release_ = false;
  /// By correlation id.
  std::map<std::uint64_t, crash_check> checks_;
  time_point next_check_{};
  /// The others may have run without this node during a pause, and may have the only current
  /// states. A majority at this time or later shows that it has caught up.
  std::optional<time_point> outdated_until_;
  detail::roll_call roll_call_{node_};
  /// The singletons that this node runs, or is next to run.
  std::set<std::string> lease_users_;
  /// When the lease of a member that was lost by silence has certainly ended.
  std::map<authority, time_point> rival_leases_;
  bool had_majority_ = false;
  time_point due_ = never;
};

} // namespace caf_gossip
