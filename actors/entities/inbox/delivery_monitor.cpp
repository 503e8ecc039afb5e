#include "actors/entities/inbox/delivery_monitor.hpp"

#include <algorithm>
#include <cstddef>

#include "actors/entities/monitoring/delay_limits.hpp"
#include "actors/entities/services/call_status.hpp"
#include "caf_gossip/base/error_tags.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/call_queue_key.hpp"
#include "caf_gossip/entities/entity_core.hpp"

namespace caf_gossip::detail {

namespace {

/// The text follows "durable messages are".
finding delay_finding(delay_reason reason) {
  switch (reason) {
    case delay_reason::handler_failed:
      return {"delayed because their handler fails",
              "fix the handler before the messages are parked"};
    case delay_reason::no_response:
      return {.what = "delayed because their handler gets no response",
              .advice = "check the service or actor that the handler waits for",
              .is_symptom = true};
    case delay_reason::unknown_message:
      return {"delayed because this release cannot handle them",
              "finish the rollout, deploy a release that handles the messages, or discard them"};
    case delay_reason::receiver_unavailable:
      return {.what = "delayed because their entity cannot start",
              .advice = "see that host's log for why the entity cannot start",
              .is_symptom = true};
    case delay_reason::inbox_full:
      return {"delayed because their handler sends to a full inbox",
              "find the full inbox to which the handler sends, or raise inbox_max"};
    case delay_reason::host_crashed:
      return {"delayed because a host has crashed",
              "restart the crashed host; if hosts keep crashing, the message that causes it will "
              "be parked"};
    case delay_reason::behind_poison:
      break;
  }
  return {"parked and block their senders",
          "fix the cause and run `gossipctl messages retry`, or run `gossipctl messages discard`"};
}

std::string listing_advice(const std::string& type, bool is_parked = false) {
  return "; see " + listing_command(type, is_parked);
}

std::string error_suffix(const std::string& error_text) {
  return error_text.empty() ? "" : ": " + untagged(error_text);
}

/// Returns the finding about the delay that holds the inbox up, or null.
finding* cause_of(const sampled_inbox& inbox, const delivery_report& report,
                  std::vector<finding>& findings) {
  for (std::size_t index = 0; index < report.delayed.size(); ++index) {
    const auto& delayed = report.delayed[index];
    const auto reason = static_cast<delay_reason>(index);
    const auto found =
        std::ranges::find(findings, std::string{to_string(reason)}, &finding::delivery_cause);
    if (found == findings.end() || delayed.count == 0)
      continue;
    // A delay with more messages than examples may include the inbox.
    if (reason == delay_reason::behind_poison
            ? inbox.has_parked
            : delayed.count > delayed.examples.size()
                  || std::ranges::any_of(delayed.examples, [&](const auto& example) {
                       return example.second.key == inbox.key;
                     }))
      return &*found;
  }
  return nullptr;
}

} // namespace

std::string listing_command(const std::string& type, bool is_parked) {
  const auto service = service_name(type);
  return "`gossipctl " + (service ? "calls list " + *service : "messages list " + type)
         + (is_parked && !service ? " --state parked`" : "`");
}

delivery_sample sample_deliveries(const entity_core& core, std::size_t inbox_max,
                                  duration time_of_day, time_point now) {
  const auto& backlog = core.backlog();
  delivery_sample sample{core.delivery(), core.evictions()};
  sample.scan_failure = backlog.failure;
  if (backlog.oldest_sent_at > 0)
    sample.oldest_age = time_of_day - std::chrono::milliseconds{backlog.oldest_sent_at};
  if (core.is_delivering_to(backlog.oldest_key))
    sample.oldest = {backlog.oldest_key, backlog.parked.contains(backlog.oldest_key)};
  if (backlog.longest > inbox_max / 10 && !is_call_queue(backlog.longest_key))
    sample.longest = {backlog.longest_key, backlog.parked.contains(backlog.longest_key)};
  if (!backlog.parked.empty())
    sample.parked_key = backlog.parked.begin()->first;
  sample.interrupted = backlog.total.interrupted;
  sample.interrupted_key = backlog.interrupted_key;
  sample.queues = queue_statuses(core, time_of_day);
  sample.service = core.delay_of_service(now);
  sample.is_oldest_call = is_call_queue(backlog.oldest_key);
  return sample;
}

delivery_monitor::counts delivery_monitor::recent_counts(const delivery_sample& sample,
                                                         time_point now) {
  const auto before =
      std::exchange(totals_, {sample.delivery.delivered, sample.evictions.premature});
  auto& current = window_.at(now);
  counts recent;
  for (const auto field : {&counts::delivered, &counts::premature_evictions}) {
    current.*field += totals_.*field - std::min(totals_.*field, before.*field);
    recent.*field = current.*field + window_.previous().*field;
  }
  return recent;
}

std::string delivery_monitor::name_entity(const std::string& key, finding& found) const {
  found.entities.insert(format_id_(key));
  return "entity " + print_id_(key);
}

std::string delivery_monitor::example_text(const delayed_messages& delayed, finding& found) const {
  if (delayed.examples.empty())
    return {};
  const auto& example = delayed.examples.begin()->second;
  return ", for example from " + printable(type_label(example.sender_type)) + " to "
         + name_entity(example.key, found) + error_suffix(example.last_error);
}

void delivery_monitor::add_delays(const delivery_sample& sample, const entity_census& stats,
                                  time_point now, std::vector<finding>& findings) const {
  for (std::size_t index = 0; index < sample.delivery.delayed.size(); ++index) {
    const auto& delayed = sample.delivery.delayed[index];
    const auto reason = static_cast<delay_reason>(index);
    const bool is_poison = reason == delay_reason::behind_poison;
    auto found = delay_finding(reason);
    if (delayed.count > 0 && delayed.since <= now - long_delay)
      found.what += example_text(delayed, found);
    else if (is_poison && stats.parked_messages > sample.interrupted)
      found.what = (!sample.parked_key ? "parked"
                    : is_call_queue(*sample.parked_key)
                        ? "parked, among them calls that `gossipctl calls` shows"
                        : "parked, for example to " + name_entity(*sample.parked_key, found))
                   + error_suffix(sample.parked_error);
    else if (reason == delay_reason::host_crashed && sample.delivery.suspects > 0)
      found.what = "suspected after a crash, and are being repeated";
    else
      continue;
    found.what.insert(0, "durable messages are ");
    found.advice += listing_advice(stats.kind, is_poison);
    found.delivery_cause = to_string(reason);
    findings.push_back(std::move(found));
  }
}

void delivery_monitor::add_backlog(const delivery_sample& sample, const entity_census& stats,
                                   std::vector<finding>& findings) const {
  finding late{"",
               "look for a slow handler or store with `gossipctl top`, add hosts, or spread the "
               "messages over more entities"
                   + listing_advice(stats.kind),
               "late", "", true};
  if (stats.inbox_messages > 0 && sample.oldest_age >= old_message && !sample.is_oldest_call
      && (!sample.oldest || cause_of(*sample.oldest, sample.delivery, findings) == nullptr))
    late.what = "a durable message "
                + (sample.oldest ? "to " + name_entity(sample.oldest->key, late) + " " : "")
                + "has waited for " + std::to_string(old_message.count()) + " s or more";
  if (sample.longest) {
    auto* const cause = cause_of(*sample.longest, sample.delivery, findings);
    auto& found = cause != nullptr ? *cause : late;
    found.what += (found.what.empty() ? "" : "; ") + name_entity(sample.longest->key, found)
                  + " has a backlog of durable messages beyond a tenth of inbox_max";
  }
  if (!late.what.empty())
    findings.push_back(std::move(late));
  for (const auto& queue : sample.queues)
    if (auto found = queue_finding(queue, sample.service))
      findings.push_back(std::move(*found));
}

std::vector<finding> delivery_monitor::update(const delivery_sample& sample, entity_census& stats,
                                              time_point now) {
  constexpr std::chrono::seconds second{1};
  const auto recent = recent_counts(sample, now);
  const auto span = std::max<duration>(window_span(period, start_, now), second);
  const auto age = stats.inbox_messages > 0 ? std::max(sample.oldest_age, duration{}) : duration{};
  stats.delivered_per_minute =
      recent.delivered * 60'000 / static_cast<std::uint64_t>(span / std::chrono::milliseconds{1});
  stats.inbox_age_seconds = static_cast<std::uint64_t>(age / second);
  stats.suspected_messages = sample.delivery.suspects;
  stats.scan_failing = sample.scan_failure.empty() ? 0 : 1;
  stats.delayed_messages = 0;
  for (const auto& delayed : sample.delivery.delayed)
    stats.delayed_messages += delayed.count;
  is_changing_ =
      recent.delivered + recent.premature_evictions + stats.inbox_messages + stats.delayed_messages
      > 0;

  std::vector<finding> findings;
  if (stats.scan_failing > 0 && stats.store_failing == 0)
    findings.push_back({"the scan for durable messages fails: " + sample.scan_failure,
                        "check the privileges, locks and load of the table caf_gossip_inbox; "
                        "meanwhile messages can be late, and their counts are outdated",
                        scan_cause, "", true});
  add_delays(sample, stats, now, findings);
  if (sample.interrupted_key) {
    auto& found = findings.emplace_back();
    found.what = "interrupted work is reported, for example of "
                 + name_entity(*sample.interrupted_key, found)
                 + error_suffix(sample.interrupted_error);
    found.advice = "finish or undo the work, dismiss its report with `gossipctl messages discard`, "
                   "and replace any continuation by request_durable"
                   + listing_advice(stats.kind, true);
    found.delivery_cause = "interrupted";
  }
  // Each of these causes has its own finding.
  if (stats.scan_failing == 0 && stats.store_failing == 0 && !sample.is_paused)
    add_backlog(sample, stats, findings);
  const std::string memory_advice =
      "raise entity_options::running_bytes_max, or split large entities";
  if (sample.evictions.oversized_bytes > 0) {
    auto& found = findings.emplace_back();
    found.what =
        name_entity(sample.evictions.oversized_key, found) + " alone exceeds running_bytes_max";
    found.advice = memory_advice;
  } else if (recent.premature_evictions >= thrashing_min) {
    findings.push_back({"entities are evicted right after their last use, so they keep reloading",
                        memory_advice + ", or add hosts"});
  }
  return findings;
}

} // namespace caf_gossip::detail
