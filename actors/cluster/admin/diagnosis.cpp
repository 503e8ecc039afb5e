#include "actors/cluster/admin/diagnosis.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <functional>
#include <map>
#include <numeric>
#include <utility>

#include "actors/cluster/admin/lines/event_lines.hpp"
#include "actors/cluster/time/clocks.hpp"
#include "caf_gossip/base/seat_view.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/membership/partition_rule.hpp"
#include "caf_gossip/membership/readiness.hpp"
#include "caf_gossip/state/gossiper.hpp"

namespace caf_gossip {

namespace {

std::string down_command(const node_id& id) {
  return (id.starts_with('-') ? "down -- " : "down ") + detail::shell_word(id);
}

using findings = std::vector<finding>;

/// Lifeguard's multiplier, which goes up to 8.
constexpr std::uint64_t bad_health = 4;
/// A member that is suspected so often, but is there, may have a bad link to somebody.
constexpr int many_suspicions = 3;
/// Older events say nothing about how it is now.
constexpr std::chrono::minutes suspicions_count_for{10};
constexpr std::chrono::minutes refusals_count_for{1};
/// With fewer seeds, new nodes may find nobody while one of them is away.
constexpr std::ptrdiff_t enough_seeds = 2;

/// Returns the events of one type that are not older than `span`.
template <class Event>
std::vector<Event> recent(const event_log& events, std::chrono::milliseconds span) {
  auto result = events.all<Event>();
  std::erase_if(result, [since = time_of_day() - span](const Event& one) {
    return one.stamp.observed_at < since;
  });
  return result;
}

void check_members(const membership_snapshot& now, const event_log& events, findings& to) {
  std::map<node_id, std::pair<int, std::string>> suspicions;
  for (const auto& change : recent<member_status_changed>(events, suspicions_count_for))
    if (change.to == member_status::suspect) {
      auto& [count, by] = suspicions[change.member.id];
      ++count;
      by = change.why.informant.empty() ? now.self.id : change.why.informant;
    }
  for (const auto& member : now.members) {
    const auto& id = member.rec.id;
    if (member.rec.status == member_status::suspect)
      to.push_back({id + " is not responding",
                    "run `gossipctl member` to see which member suspects it, and why"});
    else if (const auto& [count, by] = suspicions[id]; count >= many_suspicions) {
      auto text = id + " was suspected " + std::to_string(count) + " times, most recently by ";
      to.push_back(
          {text.append(by), "check the network between the two nodes, and the load on both"});
    }
  }
}

void check_releases(const event_log& events, findings& to) {
  std::map<node_id, authority> outdated;
  for (const auto& refusal : recent<rejoin_refused>(events, refusals_count_for))
    if (refusal.code == errc::wrong_protocol)
      outdated[refusal.member.id] = refusal.member.address;
  for (const auto& [id, address] : outdated)
    to.push_back({id + " at " + to_string(address) + " cannot join, because its release is too old",
                  "upgrade that node; see docs/operate/upgrading.md"});
}

/// Whoever has the name of a member asks to come in again and again.
void check_names(const membership_snapshot& now, const event_log& events, findings& to) {
  std::map<node_id, authority> namesakes;
  for (const auto& refusal : recent<rejoin_refused>(events, refusals_count_for))
    namesakes[refusal.member.id] = refusal.member.address;
  for (const auto& member : now.members)
    if (const auto found = namesakes.find(member.rec.id);
        found != namesakes.end() && found->second != member.rec.address)
      to.push_back(
          {"the node at " + to_string(found->second) + " uses the node id of " + member.rec.id,
           "give each node a unique gossip.node-id; if its gossip.state-dir was copied, empty the "
           "copy"});
}

/// Seeds with names are left out, because members tell their addresses.
void check_seeds(const membership_snapshot& now, const config& cfg, findings& to) {
  if (now.mode == node_mode::stopped)
    return;
  if (now.joined && !now.seeds_missing.empty())
    to.push_back({"cannot resolve a seed: " + now.seeds_missing,
                  "check gossip.seeds and this host's DNS; new nodes may be unable to join"});
  std::vector<std::string> missing;
  std::ptrdiff_t found = 0;
  for (const auto& seed : cfg.seeds) {
    const auto where = parse_authority(seed);
    if (!where || where->host.find_first_not_of("0123456789.:") != std::string::npos)
      continue;
    if (std::any_of(now.members.begin(), now.members.end(),
                    [&](const auto& one) { return one.rec.address == *where; }))
      ++found;
    else
      missing.push_back(seed);
  }
  if (found < enough_seeds)
    for (const auto& seed : missing)
      to.push_back({"seed " + seed + " is not a member",
                    "start the seed, or remove it from gossip.seeds; with too few seeds, new nodes "
                    "may be unable to join"});
}

std::uint64_t unreadable(const net::transport_stats& counted) {
  return std::accumulate(counted.decode_errors.begin(), counted.decode_errors.end(),
                         std::uint64_t{0});
}

void check_increase(findings& to, std::uint64_t count, std::uint64_t old, const std::string& what,
                    const std::string& advice) {
  if (count > old)
    to.push_back({std::to_string(count - old) + " " + what + " since the last check", advice});
}

void check_network(const net::transport_stats& now, const net::transport_stats& before,
                   findings& to) {
  const auto check = std::bind_front(check_increase, std::ref(to));
  check(now.wrong_key, before.wrong_key, "messages used an unknown key",
        "a node has outdated keys, or an unauthenticated peer is connecting; see "
        "docs/operate/security.md");
  check(now.other_users_refused, before.other_users_refused,
        "connections or datagrams of other users were refused",
        "run all nodes as one user, or give them the same gossip.security-keyring-file");
  check(now.wrong_cluster, before.wrong_cluster, "messages were for another cluster",
        "check gossip.cluster-name and the seeds of the other cluster");
  check(unreadable(now), unreadable(before), "messages could not be decoded",
        "another program is sending to this port, or only some nodes have keys");
  check(now.inbound_dropped + now.sends_refused, before.inbound_dropped + before.sends_refused,
        "messages were dropped because a queue was full",
        "the process is overloaded, or gossip.network-bytes-max is too low");
  check(now.connections_refused, before.connections_refused,
        "connections were refused at the connection limit",
        "check what connects to this port; members need only a few connections");
}

std::string death_sentence(const death_record& entry) {
  return without_controls(lines::to_sentence(
      member_status_changed{{}, entry.member, std::nullopt, member_status::dead, entry.why}));
}

/// A member that was declared dead may run, and wait until it is let in again.
void check_deaths(const member_access& node, const std::vector<death_record>& deaths,
                  findings& to) {
  if (deaths.empty())
    return;
  const auto kept_out = node.quarantined().value_or(std::vector<quarantine_view>{});
  for (const auto& entry : deaths) {
    const auto text = death_sentence(entry);
    if (std::any_of(kept_out.begin(), kept_out.end(), [&](const auto& one) {
          return one.id == entry.member.id || one.address == entry.member.address;
        }))
      to.push_back(
          {text, "the member is quarantined and, if it is running, rejoins afterwards; `gossipctl "
                 "quarantined` shows the expiry, and `gossipctl release` lifts the quarantine"});
    else
      to.push_back(
          {text,
           "check whether the process is running; if not, restart or replace it, or run `gossipctl "
               + down_command(entry.member.id)
               + "` to mark it permanently down. `gossipctl member` shows its history"});
  }
}

/// Whom an operator keeps out. Others come back by themselves.
void check_exclusions(const member_access& node, findings& to) {
  for (const auto& one : node.blocks())
    if (one.reason == block_reason::requested)
      to.push_back({"state exchange is blocked with " + one.id,
                    "an operator blocked the member; run `gossipctl unblock` to resume"});
}

void check_limits(const member_access& node, const config& cfg, findings& to) {
  const auto state = node.state_metrics();
  if (state.bytes > std::size_t{cfg.state_bytes_max} * 8 / 10)
    to.push_back({"the shared state uses " + std::to_string(state.bytes) + " of "
                      + std::to_string(cfg.state_bytes_max) + " bytes",
                  "raise gossip.state-bytes-max on all nodes, or publish less"});
  if (const auto membership = node.metrics(); membership && membership->local_health >= bad_health)
    to.push_back(
        {"this node is overloaded or has poor connectivity",
         "check the load on this host; until it recovers, this node detects failures more slowly"});
}

} // namespace

std::vector<finding> told_by_events(const membership_snapshot& now, const event_log& events) {
  findings result;
  check_members(now, events, result);
  check_names(now, events, result);
  check_releases(events, result);
  return result;
}

std::vector<finding> bootstrap_findings(const membership_snapshot& now) {
  if (now.mode != node_mode::member)
    return {};
  if (const auto reason = why_founder_waits(now))
    return {{reason->what, reason->advice}};
  if (now.joined && partition_rule{partition_policy::everybody}.awaits_bootstrap(now))
    return {{"no entities or singletons run yet: this new cluster has "
                 + std::to_string(now.members.size())
                 + " members, fewer than gossip.bootstrap-expect",
             "start the other members; if they run, check the network and gossip.seeds"}};
  if (const auto reason = why_lone_founder_waits(now))
    return {{reason->what, reason->advice}};
  return {};
}

std::vector<finding> seat_findings(const membership_snapshot& now) {
  if (!now.seats)
    return {};
  const auto& seats = *now.seats;
  findings result;
  if (seats.is_stopped)
    result.push_back(
        {"this side has no majority of the " + std::to_string(seats.seats)
             + " seats, so it runs no entity or singleton without a store",
         seats.absent.empty()
             ? "start or reconnect the earlier members; if all of them are gone for good, stop the "
               "present members together, and start them again"
             : "start or reconnect the absent members; remove only seats whose members are "
               "gone for good"});
  for (const auto& seat : seats.absent) {
    const auto address = to_string(seat.address);
    const auto command =
        seats.is_stopped ? "remove-voter " + detail::shell_word(address) : down_command(seat.id);
    result.push_back({"the seat of " + in_quotes(seat.id) + " at " + address + " is absent",
                      "start or reconnect that member; if it is gone for good, run `gossipctl "
                          + command + "`"});
  }
  return result;
}

std::optional<finding> state_keys_finding(std::size_t used, std::size_t limit) {
  if (used <= limit * 9 / 10)
    return std::nullopt;
  return finding{"this node uses " + std::to_string(used) + " of " + std::to_string(limit)
                     + " state keys",
                 "raise gossip.state-keys-max on all nodes; at the limit, new actor names, topics, "
                 "singletons and entity types cannot be published"};
}

std::vector<finding> refusal_findings(const gossiper& core) {
  const auto and_more = [](std::size_t count) {
    return count > 1 ? " (and " + std::to_string(count - 1) + " more)" : "";
  };
  findings result;
  if (const auto& refusals = core.refusals(); !refusals.empty())
    result.push_back({"this node lacks shared state of " + printable(refusals.begin()->first)
                          + and_more(refusals.size()) + ": " + refusals.begin()->second.reason,
                      "raise that limit on all nodes, or publish less"});
  if (const auto peers = core.refusing_peers(); !peers.empty())
    result.push_back({"this node's shared state exceeds the limits of " + printable(peers.front())
                          + and_more(peers.size()),
                      "run `gossipctl doctor` on that member to see the setting, or publish less"});
  return result;
}

std::vector<finding> limit_findings(const limit_counters& now, const limit_counters& before) {
  findings result;
  check_increase(result, now.subscriptions_refused, before.subscriptions_refused,
                 "state subscriptions were refused at their limit",
                 "subscribe to a prefix instead of many keys, or end unused subscriptions");
  check_increase(result, now.descriptor_shortages, before.descriptor_shortages,
                 "attempts to open a connection found no free file descriptor",
                 "raise the limit of open files (ulimit -n, LimitNOFILE=), or look for a leak");
  return result;
}

std::optional<finding> datagram_finding(const std::vector<node_id>& members) {
  if (members.empty())
    return std::nullopt;
  const auto others = members.size() - 1;
  return finding{"UDP datagrams between this node and " + printable(members.front())
                     + (others > 0 ? " (and " + std::to_string(others) + " more)" : "")
                     + " are lost, while TCP works",
                 "allow UDP on the gossip port in both directions; until then gossip is slower "
                 "and causes more traffic"};
}

finding replacement_finding(const death_record& replaced) {
  return {death_sentence(replaced) + "; a new member has joined since",
          "if that was a scale-up and no replacement, restart or replace the dead member; doctor "
          "does not report this death again"};
}

finding stuck_workers_finding() {
  return {"all CAF workers of this node have been stuck for 10 s or more",
          "find the handlers with `gossipctl top` or a debugger, and restart the process"};
}

std::vector<finding> wrong_clocks(const membership_snapshot& now) {
  const std::string advice = "synchronize the clocks of the hosts (NTP)";
  const auto text = [](const std::string& whose, std::chrono::milliseconds ahead,
                       const std::string& than) {
    const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(ahead).count();
    return "the clock of " + whose + " is " + std::to_string(std::abs(seconds)) + " s "
           + (seconds < 0 ? "behind " : "ahead of ") + than;
  };
  std::vector<std::chrono::milliseconds> differences;
  differences.reserve(now.clocks_off.size());
  for (const auto& [id, ahead] : now.clocks_off)
    differences.push_back(ahead);
  std::sort(differences.begin(), differences.end());
  // When most of the others are wrong in the same way, they are right.
  const bool is_own = differences.size() > 1 && 2 * differences.size() >= now.members.size()
                      && (differences.front().count() < 0) == (differences.back().count() < 0);
  if (is_own)
    return {{text("this host", -differences[differences.size() / 2], "most members"), advice}};
  findings result;
  for (const auto& [id, ahead] : now.clocks_off)
    result.push_back({text(id, ahead, "this host"), advice});
  return result;
}

std::vector<finding> diagnose(const member_access& node, const config& cfg, const event_log& events,
                              const std::vector<death_record>& deaths,
                              doctor_window<net::transport_stats>& window, bool is_poll) {
  findings result;
  const auto now = node.snapshot();
  if (auto reason = node.why_not_ready())
    result.push_back({std::move(reason->what), std::move(reason->advice)});
  for (const auto& some : {seat_findings(*now), told_by_events(*now, events), wrong_clocks(*now),
                           bootstrap_findings(*now)})
    result.insert(result.end(), some.begin(), some.end());
  check_seeds(*now, cfg, result);
  check_deaths(node, deaths, result);
  check_exclusions(node, result);
  if (const auto counted = node.network())
    check_network(*counted, window.baseline_for(*counted, is_poll), result);
  check_limits(node, cfg, result);
  return result;
}

} // namespace caf_gossip
