/// Members that come and go again and again (RFC 2439, route flap damping).
///
/// Each suspicion that several observers shared, and that the member came back from, adds one to
/// its penalty, which halves in every half-life (4.2). At the cut-off the member is flapping, until
/// the penalty is below the reuse limit.
///
/// A first removal costs a member little. Each return of the same process, before it was stable for
/// a while, makes the next removal cost more. Restarts count for themselves.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <utility>

#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"

namespace caf_gossip {

/// How long a member that was declared dead is refused, counted from its death.
struct time_outside {
  /// When the same process comes back.
  duration rejoin{};
  /// When another process was started in its place, which proves that the old one has ended.
  duration restart{};

  friend bool operator==(const time_outside&, const time_outside&) = default;
};

class flap_damping {
public:
  /// Restarts in a row that cost nothing.
  static constexpr std::uint32_t free_restarts = 3;
  /// After one return a removal takes so many times `quarantine-ttl`. Each further return doubles
  /// that, up to `quarantine-ttl-max`.
  static constexpr int second_factor = 30;

  /// Members remembered at most.
  static constexpr std::size_t members_max = 1024;

  /// `cfg` must outlive this, and may change.
  explicit flap_damping(const config& cfg) : cfg_(cfg) {}

  /// A member came back from a suspicion that several shared.
  void came_back(const node_id& who, time_point now);

  /// A member was removed, of so many `members`. `was_well`: it had refuted nothing as this
  /// incarnation. Returns how long it has to stay outside. When many are removed at once the
  /// network has failed, and none of them is the worse for it.
  time_outside removed(const member_ref& who, bool was_well, std::size_t members, time_point now);

  /// A member is in, as this incarnation.
  void returned(const member_ref& who, time_point now);

  [[nodiscard]] bool is_flapping(const node_id& who, time_point now) const;
  [[nodiscard]] double penalty(const node_id& who, time_point now) const;

  void clear() {
    histories_.clear();
    recent_.clear();
  }
  [[nodiscard]] std::size_t size() const { return histories_.size(); }
  /// Members that were forgotten because of the bound.
  [[nodiscard]] std::uint64_t dropped() const { return dropped_; }

private:
  struct history {
    /// As it was at `penalty_at`.
    double penalty = 0;
    time_point penalty_at{};
    bool above_cut_off = false;
    /// Returns of the same process, and of others in its place, since it was stable.
    std::uint32_t returns = 0;
    std::uint32_t restarts = 0;
    /// It came back later than it could have, so its network had failed as a whole. Who is unstable
    /// asks all the time.
    bool was_cut_off = false;
    /// The incarnation that was removed last; 0 = its return says nothing against it.
    std::uint64_t removed = 0;
    time_point out_until{};
    /// After so long as a member it begins anew.
    time_point stable_at{};
  };

  [[nodiscard]] double decayed(const history& of, time_point now) const;
  history& of(const node_id& who, time_point now);
  [[nodiscard]] bool is_over(const history& of, time_point now) const;
  bool network_has_failed(const node_id& who, std::size_t members, time_point now);

  const config& cfg_;
  std::map<node_id, history> histories_;
  /// Who was removed of late, and when.
  std::deque<std::pair<time_point, node_id>> recent_;
  std::uint64_t dropped_ = 0;
};

} // namespace caf_gossip
