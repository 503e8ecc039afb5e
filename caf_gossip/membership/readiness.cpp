#include "caf_gossip/membership/readiness.hpp"

#include <algorithm>
#include <optional>
#include <variant>

#include "caf_gossip/membership/members/bootstrap_stage.hpp"

namespace caf_gossip {

namespace {

/// Returns nothing for a node that others have declared dead.
std::optional<member_status> own_status(const membership_snapshot& now) {
  const auto own = std::find_if(now.members.begin(), now.members.end(),
                                [&](const auto& one) { return one.rec.id == now.self.id; });
  return own == now.members.end() ? std::nullopt : std::optional{own->rec.status};
}

std::string missing_state(const readiness_facts& what) {
  if (what.entries_expected == 0)
    return "but no member has sent its state";
  return "and has received " + std::to_string(what.entries) + " of "
         + std::to_string(what.entries_expected) + " shared state entries";
}

} // namespace

void join_failures::learn(const membership_event& what, bool has_joined) {
  const auto* refused = std::get_if<join_refused>(&what);
  if (refused != nullptr && refused->code != errc::network_error) // That is no answer of a seed.
    refusal_ = "could not join through " + to_string(refused->seed) + ": " + refused->reason;
  const auto* unsent = std::get_if<gossip_send_failed>(&what);
  if (unsent != nullptr && !has_joined)
    failure_ = unsent->reason;
}

std::string join_failures::last() const {
  return refusal_.empty() && !failure_.empty() ? "no seed responded; " + failure_ : refusal_;
}

std::string why_not_joined(const membership_snapshot& now, const std::string& refusal) {
  if (now.seeds_missing.empty())
    return refusal.empty() ? "no seed responded" : refusal;
  return now.seeds_missing + (refusal.empty() ? "" : "; " + refusal);
}

std::optional<not_ready_reason> why_founder_waits(const membership_snapshot& now) {
  if (now.silent_seeds.empty())
    return std::nullopt;
  const auto seed = to_string(now.silent_seeds.front());
  const auto more = now.silent_seeds.size() - 1;
  return not_ready_reason{
      "the seed " + seed + (more == 0 ? "" : " (and " + std::to_string(more) + " more)")
          + " does not respond, so an older cluster may still run there",
      "check the network; if that machine is down, run `gossipctl remove-voter " + seed
          + "` on this member, or start the members with gossip.bootstrap-expect=1"};
}

std::optional<not_ready_reason> why_lone_founder_waits(const membership_snapshot& now) {
  namespace stage = detail::bootstrap_stage;
  if (std::ranges::none_of(now.members, [](const member_view& member) {
        return is_active(member.rec.status) && stage::of(member.rec) == stage::awaits_partner;
      }))
    return std::nullopt;
  return not_ready_reason{
      "this node is alone, so its cluster may still exist elsewhere",
      "start a second member, or restart this node with gossip.bootstrap-expect=1 if it is the "
      "only one"};
}

std::optional<not_ready_reason> why_not_ready(const readiness_facts& what) {
  if (what.now.mode == node_mode::stopped)
    return not_ready_reason{"this node is stopped", "start the node, or restart its process"};
  const auto own = own_status(what.now);
  if (what.is_stopping || own == member_status::leaving)
    return not_ready_reason{"this node is leaving the cluster",
                            "restart the process after it exits"};
  if (what.now.mode == node_mode::member && !own)
    return not_ready_reason{"this node was declared dead by other members and has not rejoined yet",
                            "wait; if this persists, check the network and the load on this host"};
  if (!what.now.joined)
    return not_ready_reason{
        "this node has not joined a cluster: " + why_not_joined(what.now, what.refusal),
        what.now.seeds_missing.empty()
            ? "check that a node in gossip.seeds is running, is reachable, and has the same keys"
            : "check gossip.seeds and this host's DNS"};
  if (what.now.is_cut_off)
    return not_ready_reason{
        "this node cannot reach any other member",
        "check this host's network, and its firewall for UDP and TCP; if the other "
        "members are permanently down, set gossip.ready-when-cut-off"};
  if (!what.has_state && what.has_refused_state)
    return not_ready_reason{"this node has joined, but the shared state exceeds its limits",
                            "run `gossipctl doctor` to see the setting, and raise it on all nodes"};
  if (!what.has_state)
    return not_ready_reason{"this node has joined, " + missing_state(what),
                            "wait; if this persists, check the load on the other members"};
  return std::nullopt;
}

} // namespace caf_gossip
