/// Which members are dead, and have not returned, been replaced or been dismissed?
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "caf_gossip/membership/death_record.hpp"
#include "caf_gossip/membership/event.hpp"
#include "caf_gossip/membership/members/record.hpp"

namespace caf_gossip {

/// Each node derives deaths from its membership events, and merges those of other nodes. An open
/// death never expires. An ended one stays for `retention`, so that no node brings it back.
///
/// A new member replaces a death only if it makes the cluster larger than the survivors were, so a
/// rolling restart that stops each node first replaces none, even under new ids and addresses. It
/// may also come up while the dead member is still suspected.
///
/// Invariant: there are at most `deaths_max` open and `deaths_max` ended deaths.
class death_list {
public:
  /// The oldest make room. The same limit holds for the remembered departures.
  static constexpr std::size_t deaths_max = 1024;
  /// A process that takes the id or address of a member within this time is its restart. After
  /// that it is a new member, because container platforms reuse addresses.
  static constexpr std::chrono::minutes restart_time_max{10};

  /// A client cannot tell a death from a leave, so it only merges what the members report.
  death_list(node_id self, bool is_client, std::chrono::milliseconds retention)
      : self_(std::move(self)), is_client_(is_client), retention_(retention) {}

  /// `last_record` has the zone, roles and labels of a member that has died.
  void learn(const member_status_changed& change, const record& last_record = {});
  /// This node has stopped. It keeps the deaths for its next start.
  void forget_members() { members_.clear(); }
  /// Ignores the death of an incarnation that is a member here, so repeat the call when that ends.
  void merge(const death_record& reported, unix_time now);
  /// Does nothing unless an open or replaced death has this incarnation or an earlier one.
  void dismiss(const node_id& id, std::uint64_t incarnation, unix_time now);
  /// A client drops the deaths that no member reports any longer, such as those of a minority.
  void drop_unreported(const std::function<bool(const node_id&)>& is_reported);
  /// Forgets the deaths that ended more than `retention` ago.
  void expire(unix_time now);

  /// Open and ended deaths, by node id.
  [[nodiscard]] const std::map<node_id, death_record>& all() const { return deaths_; }
  /// By incarnation, so in the same order on each node.
  [[nodiscard]] std::vector<death_record> open() const;
  /// The joining, up and suspect members, the oldest first.
  [[nodiscard]] std::vector<node_id> oldest_members(std::size_t count_max) const;
  [[nodiscard]] bool is_member() const { return members_.contains(self_); }

  /// Counts the deaths that were open on this node, and then replaced.
  [[nodiscard]] std::uint64_t replacements() const { return replacements_; }
  /// Returns those after the first `count` that still have that state.
  [[nodiscard]] std::vector<death_record> replaced_after(std::uint64_t count, unix_time now) const;
  /// Returns the members whose deaths were dismissed since the last call.
  [[nodiscard]] std::vector<node_id> take_dismissed() { return std::exchange(dismissed_, {}); }

private:
  struct active_member {
    member_ref ref;
    /// It is no restart of an earlier member.
    bool is_new = false;
    bool was_up = false;
    /// When it came up, if it is new and has replaced no death.
    std::optional<unix_time> spare_since{};
    std::optional<unix_time> suspected_at{};
  };

  void on_active(const member_ref& member, member_status status, unix_time now);
  void on_death(const member_status_changed& change, const record& last_record);
  /// Returns whether there was a death of an earlier incarnation with this id or address.
  bool resolve_predecessors(const member_ref& member, unix_time now);
  /// Returns whether a death was replaced.
  bool replace_one(unix_time now);
  /// Lets a member that has come up since `suspected_at` replace the death of `dead`.
  void replace_by_spare(const node_id& dead, unix_time suspected_at, unix_time now);
  void end(death_record& entry, death_state state, unix_time now);
  void enforce_limits();

  [[nodiscard]] bool is_resolved(const member_ref& dead) const;
  /// Counts the members, the open deaths, and the deaths dismissed after `since`. A dismissal thus
  /// does not change how many new members the other deaths need.
  [[nodiscard]] std::uint64_t cluster_size(unix_time since) const;

  const node_id self_;
  const bool is_client_;
  const std::chrono::milliseconds retention_;
  std::map<node_id, active_member> members_;
  /// The members that have left or were removed, and when.
  std::deque<std::pair<member_ref, unix_time>> departures_;
  std::map<node_id, death_record> deaths_;
  /// From the news of this node's own death until it rejoins.
  bool is_declared_dead_ = false;
  std::uint64_t replacements_ = 0;
  /// The value of `replacements_` after each replacement. Its keys are keys of `deaths_`.
  std::map<node_id, std::uint64_t> replacement_numbers_;
  std::vector<node_id> dismissed_;
};

} // namespace caf_gossip
