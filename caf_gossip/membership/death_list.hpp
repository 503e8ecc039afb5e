/// Which members are dead, and have not returned, been replaced or been dismissed?
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "caf_gossip/membership/death_record.hpp"
#include "caf_gossip/membership/event.hpp"
#include "caf_gossip/membership/members/record.hpp"

namespace caf_gossip {

/// Each node derives deaths from its membership events, and merges those of other nodes. An open
/// death never expires. An ended one stays for `retention`, so that no node brings it back.
///
/// A new member replaces a death with the same roles, and only if it makes their group larger than
/// the survivors were. So a rolling restart that stops each node first replaces none, even under
/// new ids and addresses. It may also come up while the dead member is still suspected.
///
/// Invariant: there are at most `deaths_max` open and `deaths_max` ended deaths.
class death_list {
public:
  /// The oldest make room. The same limit holds for the remembered departures and vacancies.
  static constexpr std::size_t deaths_max = 1024;
  /// For this time, the next member with the same roles is the restart of one that has left.
  static constexpr std::chrono::minutes restart_time_max{10};

  /// A client cannot tell a death from a leave, so it only merges what the members report.
  death_list(node_id self, bool is_client, std::chrono::milliseconds retention)
      : self_(std::move(self)), is_client_(is_client), retention_(retention) {}

  /// `last_record` has the member's zone, roles and labels.
  void learn(const member_status_changed& change, const record& last_record = {});
  /// This node has stopped. It keeps the deaths for its next start.
  void forget_members();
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
  using role_list = std::vector<std::string>;

  struct active_member {
    member_ref ref;
    role_list roles{};
    /// It is no later incarnation of a dead member.
    bool is_new = false;
    bool was_up = false;
    /// When it came up, if it is new and has replaced no death.
    std::optional<unix_time> spare_since{};
    std::optional<unix_time> suspected_at{};
  };

  /// The place of a member that has left, until another member takes it.
  struct vacancy {
    role_list roles;
    unix_time since;
  };

  void on_active(const member_status_changed& change, const record& last_record);
  void on_death(const member_status_changed& change, const record& last_record);
  /// Returns whether there was a death of an earlier incarnation with this id or address.
  bool resolve_predecessors(const member_ref& member, unix_time now);
  /// Returns whether there was a vacancy for these roles.
  bool fill_vacancy(const role_list& roles);
  /// Prefers a death in `zone`. Returns whether a death was replaced.
  bool replace_one(const role_list& roles, std::string_view zone, unix_time now);
  /// Lets a member that has come up since `suspected_at` replace the death of `dead`.
  void replace_by_spare(const node_id& dead, unix_time suspected_at, unix_time now);
  void end(death_record& entry, death_state state, unix_time now);
  void enforce_limits();

  [[nodiscard]] bool is_resolved(const member_ref& dead) const;
  /// Counts the members, open deaths and deaths dismissed after `since` that have these roles. A
  /// dismissal thus does not change how many new members the other deaths need.
  [[nodiscard]] std::uint64_t group_size(const role_list& roles, unix_time since) const;

  const node_id self_;
  const bool is_client_;
  const std::chrono::milliseconds retention_;
  std::map<node_id, active_member> members_;
  /// The members that have left or were removed.
  std::deque<member_ref> departures_;
  /// The oldest first. `learn` drops those older than `restart_time_max`.
  std::deque<vacancy> vacancies_;
  std::map<node_id, death_record> deaths_;
  /// From the news of this node's own death until it rejoins.
  bool is_declared_dead_ = false;
  std::uint64_t replacements_ = 0;
  /// The value of `replacements_` after each replacement. Its keys are keys of `deaths_`.
  std::map<node_id, std::uint64_t> replacement_numbers_;
  std::vector<node_id> dismissed_;
};

} // namespace caf_gossip
