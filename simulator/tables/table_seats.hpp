/// The voter sets of a `table_world`. Votes travel and are saved at once, and every node has a
/// state directory. The scenario `seats` has the real membership instead.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "caf_gossip/membership/voting/voter_set.hpp"

namespace caf_gossip::test {

/// The port of a member's address is its index.
class table_seats {
public:
  explicit table_seats(std::size_t size) : voters_(size) {}

  void start(const member_ref& self);
  void crash(std::size_t node) { voters_[node].set.reset(); }
  void forget(std::size_t node) { voters_[node].disk.reset(); }
  /// The node's membership has these other members from now on.
  void set_members(std::size_t node, const std::vector<member_ref>& others);
  /// Returns whether the wish is new.
  bool wish(std::size_t node, const std::string& table, std::optional<detail::table_wish> wish);
  /// As `gossipctl down` on that node.
  void dismiss(std::size_t node, const member_ref& absent) { voters_[node].set->dismiss(absent); }

  /// Exchanges votes between the members that reach each other, until none changes.
  void vote(const std::function<bool(std::size_t, std::size_t)>& reaches);
  [[nodiscard]] detail::table_members members_of(std::size_t node) const;

private:
  struct voter {
    member_ref self;
    std::optional<voter_set> set;
    std::optional<detail::saved_voters> disk;
    voter_set::view members;
    voter_set::member published;
    std::optional<detail::table_wish> wish;
    std::shared_ptr<const detail::seat_view> seats;
  };

  [[nodiscard]] bool may_vote(const voter& own) const;
  /// Returns whether the node has more to do, or has published something new.
  bool count(std::size_t node, const std::function<bool(std::size_t, std::size_t)>& reaches);

  std::vector<voter> voters_;
  time_point now_{};
};

} // namespace caf_gossip::test
