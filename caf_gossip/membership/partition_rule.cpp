#include "caf_gossip/membership/partition_rule.hpp"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <utility>
#include <vector>

#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/membership/members/bootstrap_stage.hpp"
#include "caf_gossip/membership/members/vote.hpp"
#include "caf_gossip/membership/readiness.hpp"

namespace caf_gossip {

namespace {

std::vector<vote> active_votes(const membership_snapshot& membership) {
  std::vector<vote> votes;
  for (const auto& member : membership.members)
    if (const auto cast = vote_of(member.rec); cast && is_active(member.rec.status))
      votes.push_back(*cast);
  return votes;
}

std::uint64_t active_members(const membership_snapshot& membership) {
  return static_cast<std::uint64_t>(std::ranges::count_if(
      membership.members, [](const auto& member) { return is_active(member.rec.status); }));
}

/// An isolated node cannot trust the votes of members that it does not hear. The last survivor
/// stays isolated, but its count is then its own.
bool is_majority_side(const membership_snapshot& membership, const std::vector<vote>& votes) {
  return has_majority(votes)
         && (!membership.is_isolated
             || (active_members(membership) == 1 && is_majority_current(votes, 1)));
}

std::string lost_voter_advice(const std::vector<member_ref>& lost) {
  std::string text;
  for (const auto& voter : lost)
    text.append(&voter == &lost.front() ? ", and has lost " : ", ")
        .append(in_quotes(voter.id) + " at " + to_string(voter.address));
  return text + "; restart or reconnect the lost voters, or run " + remove_voter_commands(lost)
         + " for a voter that is gone for good";
}

} // namespace

std::string remove_voter_commands(const std::vector<member_ref>& lost) {
  std::string text;
  for (const auto& voter : lost)
    text.append(text.empty() ? "`" : " or `")
        .append("gossipctl remove-voter " + detail::shell_word(to_string(voter.address)) + "`");
  return text.empty() ? "`gossipctl remove-voter HOST:PORT`" : text;
}

partition_policy policy_of(const config& cfg, bool needs_majority, bool tolerates_split) {
  if (needs_majority)
    return partition_policy::majority;
  if (cfg.in_partition == "auto")
    return tolerates_split ? partition_policy::everybody : partition_policy::majority;
  const auto* name = std::find(partition_names.begin(), partition_names.end(), cfg.in_partition);
  return static_cast<partition_policy>(name - partition_names.begin());
}

std::string why_stopped(partition_policy policy, const membership_snapshot& membership) {
  if (policy == partition_policy::oldest)
    return "this node is alone, or cannot reach the oldest member";
  const auto& lost = membership.lost_voters;
  if (membership.is_isolated && lost.empty())
    return "this node hears no other member; check its network, or wait for "
           "gossip.isolation-timeout, after which it counts the others as lost";
  auto text = "this node cannot reach a majority of the members" + lost_voter_advice(lost);
  if (std::ranges::any_of(active_votes(membership),
                          [](const vote& cast) { return cast.seats == 2; }))
    text += "; with a `gossipd` as third voter, either of two nodes can fail";
  return text;
}

bootstrap_wait bootstrap_wait_of(const membership_snapshot& membership) {
  namespace stage = detail::bootstrap_stage;
  auto result = bootstrap_wait::none;
  for (const auto& member : membership.members) {
    if (!is_active(member.rec.status))
      continue;
    if (member.rec.attrs.contains(vote_attribute))
      return bootstrap_wait::none;
    if (const auto own = stage::of(member.rec); !own.empty() && own != stage::done)
      result = std::max(result, own == stage::awaits_survivors || own == stage::resumes
                                    ? bootstrap_wait::timed
                                    : bootstrap_wait::open_ended);
  }
  return result;
}

std::string why_bootstrap_waits(const membership_snapshot& membership) {
  namespace stage = detail::bootstrap_stage;
  if (bootstrap_wait_of(membership) != bootstrap_wait::open_ended)
    return {};
  if (const auto reason = why_founder_waits(membership))
    return reason->what + "; " + reason->advice;
  for (const auto& member : membership.members)
    if (is_active(member.rec.status) && stage::of(member.rec) == stage::awaits_seeds)
      return "a seed of the member " + in_quotes(member.rec.id)
             + " does not respond, so an older cluster may still run there; run `gossipctl doctor` "
               "on that member";
  if (const auto reason = why_lone_founder_waits(membership))
    return reason->what + "; " + reason->advice;
  return "this new cluster has fewer members than gossip.bootstrap-expect; start or reconnect the "
         "others, or restart the members with a lower value";
}

std::string why_nothing_starts(const membership_snapshot& membership) {
  if (auto reason = why_bootstrap_waits(membership); !reason.empty())
    return reason;
  const auto votes = active_votes(membership);
  if (votes.empty() || is_majority_side(membership, votes))
    return {};
  return why_stopped(partition_policy::majority, membership);
}

bool partition_rule::may_go_on(const membership_snapshot& roster, time_point now,
                               bool do_others_go_on) {
  if (policy_ == partition_policy::everybody)
    return true;
  if (policy_ == partition_policy::oldest)
    return follow_roster(roster, now, do_others_go_on);
  const auto votes = active_votes(roster);
  if (votes.empty())
    return follow_roster(roster, now, false);
  agreed_.clear();
  return is_majority_side(roster, votes);
}

bool partition_rule::awaits_recount(const membership_snapshot& membership) const {
  if (policy_ != partition_policy::majority)
    return false;
  const auto votes = active_votes(membership);
  return has_majority(votes) && !is_majority_current(votes, active_members(membership));
}

bool partition_rule::awaits_bootstrap(const membership_snapshot& membership) const {
  namespace stage = detail::bootstrap_stage;
  const auto is_any_at = [&](std::string_view wanted) {
    return std::ranges::any_of(membership.members, [&](const member_view& member) {
      return is_active(member.rec.status) && stage::of(member.rec) == wanted;
    });
  };
  if (membership.mode != node_mode::member)
    return false;
  // The saved voters of this node may be newer than all other votes on this side.
  if (policy_ == partition_policy::majority)
    return std::ranges::none_of(membership.members, [&](const member_view& member) {
      return member.rec.id == membership.self.id && vote_of(member.rec);
    });
  return is_any_at(stage::awaits_members) && !is_any_at(stage::done)
         && active_votes(membership).empty();
}

bool partition_rule::follow_roster(const membership_snapshot& roster, time_point now,
                                   bool do_others_go_on) {
  const bool forgets = policy_ == partition_policy::oldest;
  if (forgets && now >= calm_since_ + agreed_after
      && (is_right_side() || (is_vouched_ && do_others_go_on)))
    agreed_ = members_;
  else if (!is_right_side() && !(is_vouched_ && do_others_go_on))
    calm_since_ = now;
  std::map<node_id, std::uint64_t> members;
  for (const auto& one : roster.members) {
    if (is_active(one.rec.status))
      members.emplace(one.rec.id, one.rec.incarnation);
    else if (one.rec.status == member_status::leaving)
      left(one.rec.id);
  }
  if (std::ranges::any_of(members_, [&](const auto& one) { return !members.contains(one.first); }))
    calm_since_ = now;
  const bool has_grown = !std::ranges::includes(members_, members);
  members_ = std::move(members);
  for (const auto& [id, incarnation] : members_) // A new run is not as old as the last one.
    if (const auto known = agreed_.find(id); known != agreed_.end())
      known->second = incarnation;
  // Whoever is taken in again by strangers, or meets members that go on, has missed who has gone.
  const bool is_back =
      roster.joined
      && std::exchange(joined_as_, roster.self.incarnation) != roster.self.incarnation;
  has_merged_ = (has_merged_ || is_back || has_grown) && !is_right_side();
  is_vouched_ = has_merged_ && do_others_go_on;
  if (roster.mode == node_mode::stopped || (forgets && is_back && 2 * here() <= members_.size()))
    agreed_.clear();
  if (!is_right_side())
    return false;
  // Whoever joins this side belongs to the cluster at once.
  agreed_.insert(members_.begin(), members_.end());
  return !roster.is_isolated;
}

/// With `oldest` a leave stops no side. As few lost members as possible are forgotten for that, so
/// that a side which has not noticed all its losses yet stops with the next one.
void partition_rule::left(const node_id& who) {
  const bool went_on = is_right_side();
  agreed_.erase(who);
  members_.erase(who);
  if (policy_ != partition_policy::oldest)
    return;
  for (auto one = agreed_.begin(); went_on && !is_right_side();)
    one = members_.contains(one->first) ? std::next(one) : agreed_.erase(one);
}

std::size_t partition_rule::here() const {
  return static_cast<std::size_t>(
      std::count_if(agreed_.begin(), agreed_.end(),
                    [this](const auto& one) { return members_.contains(one.first); }));
}

bool partition_rule::is_right_side() const {
  const auto count = here();
  const auto all = agreed_.size();
  if (count == all)
    return true;
  if (policy_ == partition_policy::majority)
    return 2 * count > all || (2 * count == all && members_.contains(agreed_.begin()->first));
  const auto oldest =
      std::min_element(agreed_.begin(), agreed_.end(),
                       [](const auto& x, const auto& y) { return x.second < y.second; });
  return members_.contains(oldest->first) ? count > 1 || all == 2 : count > 1 && count + 1 == all;
}

} // namespace caf_gossip
