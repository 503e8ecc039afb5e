#include "actors/entities/admin/entity_findings.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "actors/entities/admin/delivery_summary.hpp"
#include "actors/entities/inspection/feed_commands.hpp"
#include "actors/entities/inspection/unhosted_watch.hpp"
#include "actors/entities/region/published_stats.hpp"
#include "actors/entities/shares/share_commands.hpp"
#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip {

namespace {

using findings = std::vector<finding>;

void check_unhosted_types(const cluster& node, findings& to) {
  for (const auto& backlog : detail::published_unhosted_types(node)) {
    const auto type = printable(backlog.kind);
    to.push_back({"entity type " + type + " has no host, but at least these durable messages"
                      + detail::backlog_figures(backlog),
                  "start a host of the type, or discard the messages; see `gossipctl messages list "
                      + type + "`"});
  }
}

void check_feed(const detail::feed_report& feed, findings& to) {
  if (feed.unnumbered_seconds >= detail::feed_report::late_seconds)
    to.push_back({"the feed in the database of " + printable(feed.type)
                      + " has not numbered an event for " + std::to_string(feed.unnumbered_seconds)
                      + " s, so no reader gets it",
                  "see the hosts' logs, and check the locks and privileges of the feed's tables"});
  for (const auto& follower : feed.followers) {
    if (follower.lag_seconds < detail::feed_report::late_seconds)
      continue;
    const auto target = printable(follower.target_type);
    const auto check =
        target.empty() ? "check that its SQL consumer runs"
        : follower.waiting + follower.parked > 0
            ? "unless it is catching up, see `gossipctl messages list " + target + "`"
            : "check that the hosts of " + target + " call follow, and see their logs";
    to.push_back({"follower " + in_quotes(follower.name) + " lags by "
                      + std::to_string(feed.head - follower.position) + " events and "
                      + std::to_string(follower.lag_seconds)
                      + " s, which holds back expiry and erasure",
                  check + "; if it is retired, run `gossipctl feed drop`"});
  }
}

/// The count does not say which entities are late, so parked entities are only a possible cause.
finding overdue_finding(const entity_stats& host, const findings& published) {
  const auto label = host_label(host.kind, host.member);
  const auto has_published = [&](const char* advice) {
    return std::ranges::any_of(published, [&](const finding& candidate) {
      return candidate.advice == advice && candidate.what.starts_with(label);
    });
  };
  const auto text = label + std::to_string(host.overdue_reminders) + " reminders are overdue";
  if (has_published(paused_wakeups_advice))
    return {text + ", because wakeups are paused", paused_wakeups_advice};
  const std::string advice =
      "check the store, the load of that host, and its log for entities that fail";
  if (has_published(parked_entity_advice))
    return {text + ", and entities are parked",
            "see `gossipctl entities parked`; if reminders stay overdue after the resume, "
                + advice};
  return {text, advice};
}

/// `before` is what the host had counted at the last look.
void check_entity_host(const entity_stats& host, const entity_stats& before,
                       const findings& published, findings& to) {
  const auto report = [&](const std::string& text, const std::string& advice) {
    to.push_back({host_label(host.kind, host.member) + without_controls(text), advice});
  };
  const auto report_count = [&](std::uint64_t count, const char* text, const char* advice) {
    if (count > 0)
      report(std::to_string(count) + " " + text, advice);
  };
  const auto growth = [&](std::uint64_t entity_stats::*counter) {
    // A counter that has fallen belongs to a new process.
    return host.*counter - (host.*counter >= before.*counter ? before.*counter : 0);
  };
  const auto unsaved =
      host.unsaved > 0 ? "; " + std::to_string(host.unsaved) + " states are not saved" : "";
  if (!host.problem.empty())
    report(host.problem + unsaved,
           "see that host's log, and compare the hosts with `gossipctl entities`");
  else
    report_count(growth(&entity_stats::store_failures),
                 "store calls or rows failed since the last check",
                 "see that host's log, and the log of the database");
  if (host.store_failing > 0)
    report("this host cannot use the store",
           "if other hosts can, check this host's connection string and network; otherwise check "
           "the database");
  if (host.store_delay_ms > 0)
    report("a call to the store takes " + std::to_string(host.store_delay_ms / 1000) + " s or more"
               + unsaved,
           "check the load and the locks of the database, and the network to it");
  report_count(
      growth(&entity_stats::store_conflicts), "write conflicts since the last check",
      "two hosts activated the same entity (after a pause or partition), a running durable "
      "message was discarded, or another program writes to the store");
  report_count(host.unreadable, "states cannot be read",
               "that host's log names ids and versions; add an upgrade function, finish the "
               "upgrade, or run `gossipctl entities delete`");
  if (host.overdue_reminders > 0)
    to.push_back(overdue_finding(host, published));
  report_count(host.stalled_shards, "shards are stalled",
               "look for a member that does not respond, a handler that does not return, or a "
               "shard that is too large to migrate");
  report_count(growth(&entity_stats::dropped), "messages were dropped since the last check",
               "see that host's log for the cause; use requests if the sender must detect a loss");
}

} // namespace

std::vector<finding> entity_findings(const std::vector<entity_stats>& hosts,
                                     const std::vector<entity_stats>& before,
                                     const std::vector<finding>& published) {
  std::map<std::pair<std::string, node_id>, entity_stats> earlier;
  for (const auto& host : before)
    earlier[{host.kind, host.member}] = host;
  findings result;
  for (const auto& host : hosts)
    check_entity_host(host, earlier[{host.kind, host.member}], published, result);
  return result;
}

void diagnose_entities(caf::actor_system& sys, doctor_window<std::vector<entity_stats>>& window,
                       bool is_poll, findings& result) {
  const auto node = cluster::of(sys);
  check_unhosted_types(node, result);
  for (const auto& [host, feed] : detail::published_feeds(node))
    check_feed(feed, result);
  const auto hosts = node.entities_of().value_or(std::vector<entity_stats>{});
  const auto published = published_entity_findings(node);
  for (const auto& part :
       {entity_findings(hosts, window.baseline_for(hosts, is_poll), published),
        detail::summarize_deliveries(published, hosts), detail::share_findings(sys)})
    result.insert(result.end(), part.begin(), part.end());
}

} // namespace caf_gossip
