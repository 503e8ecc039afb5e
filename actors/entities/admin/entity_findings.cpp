#include "actors/entities/admin/entity_findings.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "actors/entities/admin/finding_merger.hpp"
#include "actors/entities/feed/feed_commands.hpp"
#include "actors/entities/hosts/old_errors.hpp"
#include "actors/entities/hosts/published_stats.hpp"
#include "actors/entities/inbox/delivery_monitor.hpp"
#include "actors/entities/inbox/delivery_summary.hpp"
#include "actors/entities/inbox/unhosted_watch.hpp"
#include "actors/entities/messages/entity_messages.hpp"
#include "actors/entities/shares/share_commands.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/text/type_label.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip {

namespace {

using findings = std::vector<finding>;

/// A number of `entity_census` that should be 0.
struct count_check {
  std::uint64_t entity_census::*count;
  /// Otherwise the number is a present condition.
  bool is_counter;
  bool is_symptom;
  const char* text;
  const char* advice;
};

constexpr std::array<count_check, 6> count_checks{{
    {&entity_census::lost_shards, false, false,
     "shards refuse requests, because the hosts that had their states are gone",
     "wait until a host with a copy returns, as after a partition, or give up the states with "},
    {&entity_census::store_conflicts, true, false, "write conflicts since the last check",
     "two hosts activated the same entity (after a pause or partition), a running durable "
     "message was discarded, or another program writes to the store"},
    {&entity_census::unreadable, false, false, "states cannot be read",
     "that host's log names ids and versions; add an upgrade function, finish the upgrade, or run "
     "`gossipctl entities delete`"},
    {&entity_census::overdue_reminders, false, true, "reminders are overdue",
     "check the store, the load of that host, and its log for entities that fail"},
    {&entity_census::stalled_shards, false, true, "shards are stalled",
     "look for a member that does not respond, a handler that does not return, or a shard that is "
     "too large to migrate"},
    {&entity_census::dropped, true, false, "messages were dropped since the last check",
     "see that host's log for the cause; use requests if the sender must detect a loss"},
}};

class counter_baseline {
public:
  explicit counter_baseline(const entity_reports& reports) {
    for (const auto* hosts : {&reports.before, &reports.old_errors})
      for (const auto& host : *hosts)
        hosts_.try_emplace({host.kind, host.member}, &host);
  }

  [[nodiscard]] std::uint64_t growth(const entity_census& host,
                                     std::uint64_t entity_census::*counter) const {
    const auto found = hosts_.find({host.kind, host.member});
    const auto before = found == hosts_.end() ? 0 : found->second->*counter;
    // A counter that has fallen belongs to a new process.
    return host.*counter - (host.*counter >= before ? before : 0);
  }

private:
  std::map<std::pair<std::string, node_id>, const entity_census*> hosts_;
};

void check_unhosted_types(const cluster& node, findings& to) {
  for (const auto& backlog : detail::published_unhosted_types(node))
    to.push_back({.what = printable(detail::type_label(backlog.kind))
                          + " has no host, but at least these durable messages: "
                          + detail::backlog_figures(backlog),
                  .advice = "start a host of the type, or discard the messages; see "
                            + detail::listing_command(printable(backlog.kind)),
                  .types = {backlog.kind}});
}

void check_follower(const detail::follower_report& follower, std::int64_t head, findings& to) {
  const auto age = std::to_string(follower.lag_seconds) + " s";
  const auto text = "follower " + in_quotes(follower.name)
                    + (head == follower.position && follower.waiting > 0
                           ? " has " + std::to_string(follower.waiting)
                                 + " messages waiting in its inbox, the oldest for " + age
                           : " lags by " + std::to_string(head - follower.position) + " events and "
                                 + age + ", which holds back expiry and erasure");
  const std::string drop =
      "; if it is retired, run `gossipctl feed drop " + printable(follower.name) + '`';
  if (follower.target_type.empty())
    return to.push_back({text, "check that its SQL consumer runs" + drop});
  const bool has_backlog = follower.waiting + follower.parked > 0;
  bool is_explained = false;
  for (auto& found : to) // Each host's text may be the one that `merge_findings` keeps.
    if (has_backlog && !found.delivery_cause.empty()
        && found.types.contains(follower.target_type)) {
      found.what += "; " + text;
      is_explained = true;
    }
  const auto target = printable(follower.target_type);
  const auto check = has_backlog
                         ? "unless it is catching up, see `gossipctl messages list " + target + "`"
                         : "check that the hosts of " + target + " call follow, and see their logs";
  if (!is_explained)
    to.push_back({text, check + drop, "", "", true, {follower.target_type}});
}

void check_feed(const detail::feed_report& feed, const std::string& store, findings& to) {
  if (feed.unnumbered_seconds >= detail::feed_report::late_seconds)
    to.push_back(
        {.what = "the event feed in " + store + " has not numbered an event for "
                 + std::to_string(feed.unnumbered_seconds) + " s, so no reader gets it",
         .advice = "see the hosts' logs, and check the locks and privileges of the feed's tables",
         .is_symptom = true,
         .types = {feed.type}});
  for (const auto& follower : feed.followers)
    if (follower.lag_seconds >= detail::feed_report::late_seconds)
      check_follower(follower, feed.head, to);
}

/// Adds up the hosts of each type.
void check_count(const count_check& check, const entity_reports& reports,
                 const counter_baseline& baseline, findings& to) {
  const auto has_published = [&](const entity_census& host, finding_topic topic) {
    return std::ranges::any_of(reports.published, [&](const finding& found) {
      return found.topic == topic && found.types.contains(host.kind)
             && found.hosts.contains(host.member);
    });
  };
  const bool counts_reminders = check.count == &entity_census::overdue_reminders;
  struct type_total {
    std::uint64_t count = 0;
    std::set<node_id> hosts;
    bool has_parked = false;
  };
  std::map<std::string, type_total> totals;
  for (const auto& host : reports.hosts) {
    const auto count = check.is_counter ? baseline.growth(host, check.count) : host.*check.count;
    if (count == 0 || (counts_reminders && has_published(host, finding_topic::paused_wakeups)))
      continue;
    auto& total = totals[host.kind];
    total.count += count;
    total.hosts.insert(host.member);
    total.has_parked |= counts_reminders && has_published(host, finding_topic::parked_entity);
  }
  for (const auto& [type, total] : totals) {
    auto& found = to.emplace_back(finding{std::to_string(total.count) + " " + check.text,
                                          check.advice,
                                          "",
                                          check.text,
                                          check.is_symptom,
                                          {type},
                                          total.hosts});
    if (check.count == &entity_census::lost_shards)
      found.advice += "`gossipctl entities accept-loss " + detail::shell_word(type) + "`";
    if (total.has_parked) { // The count does not say which entities are late.
      found.what += ", and entities are parked";
      found.advice.insert(
          0, "see `gossipctl entities parked`; if reminders stay overdue after the resume, ");
    }
  }
}

detail::type_profiles published_profiles(const cluster& node) {
  detail::type_profiles profiles;
  for (const auto key : {host_profile_key, candidate_profile_key})
    for (const auto& [type, hosts] : node.get_merged_map_state(key).value_or(merged_map{}))
      for (auto host = hosts.begin(); host != hosts.end() && !profiles.contains(type); ++host)
        if (auto profile = from_bytes<host_profile>(host->second);
            profile && profile->store != store_kind::none)
          profiles.emplace(type, std::move(*profile));
  return profiles;
}

} // namespace

std::vector<finding> entity_findings(const entity_reports& reports) {
  const counter_baseline baseline{reports};
  detail::store_findings stores{reports.profiles};
  findings result;
  for (const auto& host : reports.hosts) {
    const auto problem = problem_source_of(host);
    stores.add_host(host, problem == problem_source::store,
                    baseline.growth(host, &entity_census::store_failures));
    if (problem == problem_source::other)
      result.push_back(
          {.what =
               without_controls(host.problem)
               + (host.unsaved > 0 ? "; " + std::to_string(host.unsaved) + " states are not saved"
                                   : ""),
           .advice = "see that host's log, and compare the hosts with `gossipctl entities`",
           .types = {host.kind},
           .hosts = {host.member},
           .entities = entities_in_text(host.problem)});
  }
  for (const auto& check : count_checks)
    check_count(check, reports, baseline, result);
  result.insert(result.end(), reports.published.begin(), reports.published.end());
  for (const auto& feed : reports.feeds)
    check_feed(feed, stores.name_of_store(feed.type), result);
  stores.apply_to(result);
  return detail::merge_findings(result, reports.hosts);
}

void diagnose_entities(caf::actor_system& sys, doctor_window<std::vector<entity_census>>& window,
                       bool is_poll, findings& result) {
  const auto node = cluster::of(sys);
  check_unhosted_types(node, result);
  entity_reports reports{node.entities_of().value_or(std::vector<entity_census>{})};
  reports.before = window.baseline_or({}, reports.hosts, is_poll);
  reports.old_errors = detail::published_old_errors(node);
  reports.published = published_entity_findings(node);
  for (auto& [host, feed] : detail::published_feeds(node))
    reports.feeds.push_back(std::move(feed));
  reports.profiles = published_profiles(node);
  for (const auto& part : {entity_findings(reports), detail::share_findings(sys)})
    result.insert(result.end(), part.begin(), part.end());
}

} // namespace caf_gossip
