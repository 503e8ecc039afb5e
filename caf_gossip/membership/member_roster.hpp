/// The members as a sequence of changes has left them, for readers outside the membership core.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "caf_gossip/membership/snapshot.hpp"

namespace caf_gossip::detail {

/// The role of the test kit's caller, a member that runs nothing of the program.
inline constexpr std::string_view test_caller_role = "caf-test-caller";

/// Can this member be the oldest one, or own a key? It is up or suspect, and not the test kit's
/// caller. A suspect member keeps its work, so that a short pause moves nothing.
[[nodiscard]] bool may_take_work(const record& member);

/// Invariants: no present member has a final status, and each departed member has one. `order_` has
/// each key of `departed_` once.
class member_roster {
public:
  /// The member that departed first is forgotten first.
  explicit member_roster(std::size_t departed_max = 0) : departed_max_(departed_max) {}

  /// Returns whether the member has arrived with labels, or has changed them.
  bool apply(member_view member);
  /// This node has stopped: all members depart.
  void clear();

  /// The joining, up, suspect and leaving members.
  [[nodiscard]] const std::map<node_id, member_view>& present() const { return present_; }
  /// Also finds a departed member. The incarnation 0 selects the newest one. Returns null if there
  /// is none.
  [[nodiscard]] const member_view* find(const node_id& id, std::uint64_t incarnation) const;
  /// Returns for each role, and for all members under "", the member that was admitted first, of
  /// those that `may_take_work`. Singletons use the same order.
  [[nodiscard]] std::map<std::string, member_ref> oldest_by_role() const;

private:
  using run = std::pair<node_id, std::uint64_t>;

  void depart(member_view member, member_status status);

  std::size_t departed_max_;
  std::map<node_id, member_view> present_;
  std::map<run, member_view> departed_;
  std::deque<run> order_;
};

} // namespace caf_gossip::detail
