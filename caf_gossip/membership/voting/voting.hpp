/// Feeds a `voter_set` from the member table, and publishes this node's vote in its record.
/// Until there is a voter set, it publishes the stage of the `bootstrap` instead.
///
/// It does not vote until `in-partition=majority`, `enable` or the vote of another member turns it
/// on. Docs: internals/protocol/voting.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "caf_gossip/membership/node/node_context.hpp"
#include "caf_gossip/membership/voting/bootstrap.hpp"
#include "caf_gossip/membership/voting/voter_set.hpp"

namespace caf_gossip {

class voting final : public protocol {
public:
  /// Connections at once that check whether a dead voter has crashed. A voter that is not checked
  /// keeps its seat, unless another member has seen the crash.
  static constexpr std::size_t checks_max = 64;
  /// Errors name so many lost voters.
  static constexpr std::size_t lost_voters_max = 8;

  voting(node_context& node, detail::bootstrap& founding);

  /// Holds for all later runs of this node, too.
  void enable();
  void announce_actors() { has_actors_ = true; }
  /// As `membership_coordinator::persist_voters` and `voters_saved`.
  void persist(detail::saved_voters state);
  void saved(const detail::saved_voters& state);
  void clear() override;
  void changed(const member_change& change) override;
  void tick();
  [[nodiscard]] time_point next_deadline() const override { return due_; }

  /// This process has not run for so long.
  void woke_up_late(duration pause);
  /// As of the last count.
  [[nodiscard]] const std::vector<member_ref>& lost_voters() const { return lost_voters_; }

  /// A message was not delivered. Returns whether the message belongs to this protocol.
  bool failed(std::uint64_t correlation, errc reason);
  /// As `voter_set::write_off`.
  expected<void> write_off(const authority& address);

private:
  struct crash_check {
    authority address;
    time_point expires;
  };

  void schedule();
  [[nodiscard]] vote count();
  void save(bool is_leaving);
  void check_for_crash(const member_ref& voter, shared_records updates);
  void check_lost_voters(const voter_set::view& members);
  void on_refused(const authority& address);

  node_context& node_;
  detail::bootstrap& bootstrap_;
  bool is_enabled_;
  bool has_actors_ = false;
  voter_set voters_;
  /// What the shell was last asked to save; nothing without persistence.
  std::optional<detail::saved_voters> persisted_;
  /// By correlation id.
  std::map<std::uint64_t, crash_check> checks_;
  time_point next_check_{};
  std::vector<member_ref> lost_voters_;
  /// The others may have run without this node during a pause, and may have the only current
  /// states. A majority at this time or later shows that it has caught up.
  std::optional<time_point> outdated_until_;
  time_point due_ = never;
};

} // namespace caf_gossip
