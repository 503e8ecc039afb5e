#include "actors/entities/region/delivery_monitor.hpp"

#include <algorithm>
#include <bit>
#include <cstddef>

#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip::detail {

namespace {

std::string message_count_text(std::uint64_t count) {
  return std::to_string(std::bit_floor(count)) + " or more durable messages";
}

std::string delay_advice(delay_reason reason) {
  switch (reason) {
    case delay_reason::handler_failed:
      return "fix the handler before the messages are parked";
    case delay_reason::no_response:
      return "check the service or actor that the handler waits for";
    case delay_reason::unknown_message:
      return "finish the rollout, deploy a release that handles the messages, or discard them";
    case delay_reason::receiver_unavailable:
      return "see that host's log for why the entity cannot start";
    case delay_reason::inbox_full:
      return "find the full inbox to which the handler sends, or raise inbox_max";
    case delay_reason::host_crashed:
      return "find out why a host has crashed, and restart it";
    case delay_reason::behind_poison:
      break;
  }
  return "retry or discard the parked message before them";
}

std::string listing_advice(const std::string& type) {
  return "; see `gossipctl messages list " + type + "`";
}

} // namespace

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

void delivery_monitor::add_delays(const delivery_report& report, const std::string& type,
                                  time_point now, std::vector<finding>& findings) {
  for (std::size_t index = 0; index < report.delayed.size(); ++index) {
    const auto& delayed = report.delayed[index];
    const auto reason = static_cast<delay_reason>(index);
    if (delayed.count == 0 || delayed.since > now - long_delay)
      continue;
    auto& [example, until] = examples_[index];
    if (now >= until) {
      until = now + period;
      example = "from type " + printable(delayed.sender_type) + " to entity "
                + print_id_(delayed.key)
                + (delayed.last_error.empty() ? "" : ": " + delayed.last_error);
    }
    findings.push_back({message_count_text(delayed.count) + " are delayed ("
                            + std::string{to_string(reason)} + "), for example " + example,
                        delay_advice(reason) + listing_advice(type)});
  }
  if (report.suspects > 0)
    findings.push_back(
        {message_count_text(report.suspects)
             + " are suspected after a crash, and are being repeated",
         "this ends by itself; if hosts keep crashing, the message that causes it will be parked"
             + listing_advice(type)});
}

std::vector<finding> delivery_monitor::update(const delivery_sample& sample, entity_stats& stats,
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
                        "meanwhile messages can be late, and their counts are outdated"});
  add_delays(sample.delivery, stats.kind, now, findings);
  if (age >= old_message) {
    const auto steps = std::bit_floor(static_cast<std::uint64_t>(age / old_message));
    findings.push_back(
        {"a durable message to entity " + print_id_(sample.oldest_key) + " has waited for "
             + std::to_string(static_cast<std::int64_t>(steps) * old_message.count())
             + " s or more",
         "compare rate and backlog with `gossipctl top`, and look for a slow or failing handler"
             + listing_advice(stats.kind)});
  }
  if (stats.parked_messages > 0)
    findings.push_back(
        {message_count_text(stats.parked_messages) + " are parked",
         "fix the cause and run `gossipctl messages retry`, or run `gossipctl messages discard`"
             + listing_advice(stats.kind + " --state parked")});
  const std::string memory_advice =
      "raise entity_options::running_bytes_max, or split large entities";
  if (sample.evictions.oversized_bytes > 0)
    findings.push_back(
        {"entity " + print_id_(sample.evictions.oversized_key) + " alone exceeds running_bytes_max",
         memory_advice});
  if (recent.premature_evictions >= thrashing_min)
    findings.push_back({"entities are evicted right after their last use, so they keep reloading",
                        memory_advice + ", or add hosts"});
  return findings;
}

} // namespace caf_gossip::detail
