#include "actors/entities/services/call_status.hpp"

#include <algorithm>
#include <bit>
#include <chrono>
#include <cstdint>
#include <string>

#include "actors/entities/ids/id_text.hpp"
#include "actors/entities/monitoring/delay_limits.hpp"
#include "caf_gossip/base/error_tags.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/call_queue_key.hpp"
#include "caf_gossip/entities/entity_core.hpp"

namespace caf_gossip::detail {

namespace {

/// Findings are gossiped, so the figure changes rarely.
std::string slot_wait_text(duration wait) {
  const auto seconds = static_cast<std::uint64_t>(wait / std::chrono::seconds{1});
  return seconds == 0 ? std::to_string(saturation_meter::wait_min.count()) + " ms or more"
                      : std::to_string(std::bit_floor(seconds)) + " s or more";
}

} // namespace

queue_status name_queue(const std::string& type, const std::string& key) {
  queue_status queue{type, format_entity_id({}, key), "transaction",
                     std::string{transaction_of_queue(key)}};
  if (queue.name.empty()) {
    const bool is_service = type.starts_with(service_type_prefix);
    queue.kind = is_service ? "service" : "keyed";
    queue.name = is_service ? type.substr(service_type_prefix.size()) : "";
  }
  return queue;
}

std::vector<queue_status> queue_statuses(const entity_core& core, duration time_of_day) {
  auto reports = core.calls();
  if (reports.empty() && core.settings().service)
    reports.push_back({call_queue_key()});
  std::vector<queue_status> queues;
  queues.reserve(reports.size());
  for (auto& report : reports) {
    auto& queue = queues.emplace_back(name_queue(core.settings().type, report.key));
    const auto& parked = core.backlog().parked;
    if (const auto found = parked.find(report.key); found != parked.end())
      queue.parked = found->second;
    if (report.oldest_sent_at > 0)
      queue.oldest_seconds =
          std::max<std::int64_t>((time_of_day - std::chrono::milliseconds{report.oldest_sent_at})
                                     / std::chrono::seconds{1},
                                 0);
    queue.calls = std::move(report);
  }
  return queues;
}

std::optional<finding> queue_finding(const queue_status& queue, const service_delay& delay) {
  const auto& calls = queue.calls;
  const std::chrono::seconds age{queue.oldest_seconds};
  const auto oldest = "; the oldest is call " + std::to_string(calls.oldest_position);
  const auto target = queue.kind + " " + in_quotes(queue.name);
  finding found{queue.name.empty() ? "interrupted keyed calls" : "calls to " + target, {}, target};
  found.topic = finding_topic::calls;
  // A provider's errors do not come from the store.
  found.is_symptom = queue.kind != "service" || (calls.oldest_error.empty() && calls.overdue == 0);
  const bool is_delayed = calls.open > 0 && (age >= long_delay || calls.oldest_sent_at == 0);
  if (delay.is_paused && is_delayed) {
    found.is_symptom = false;
    found.what += " are paused by the provider's `retry_after`" + oldest;
    if (!calls.oldest_error.empty())
      found.what += ", and its last error: " + untagged(calls.oldest_error);
    found.advice = "wait, or end the pause with `gossipctl calls retry " + queue.name + " --all`";
  } else if (!calls.oldest_error.empty() && is_delayed) {
    found.what +=
        " keep failing" + oldest + ", and its last error: " + untagged(calls.oldest_error);
    found.advice = "fix the cause, or refuse the calls; they are retried without a limit";
  } else if (delay.slot_wait > duration{}) {
    found.what += " keep waiting for a free slot, for " + slot_wait_text(delay.slot_wait);
    found.advice = "raise the service's `concurrency` if the provider can take more calls at once, "
                   "or find out why the calls are slow";
  } else if (age >= old_message && calls.open > calls.running - calls.overdue) {
    found.what += " have waited for " + std::to_string(old_message.count()) + " s or more" + oldest;
    found.advice = queue.kind == "service"
                       ? "find out why the calls are slow, or raise a `calls_per_second` that "
                         "limits them"
                       : "find out why the calls are slow";
  } else if (calls.overdue > 0) {
    found.what += " have timed out";
    found.advice = "give the function a timeout of its own, or restart the host";
  } else {
    return std::nullopt;
  }
  if (calls.overdue > 0)
    found.what += "; a function that has not returned since its timeout keeps its slot";
  if (queue.name.empty())
    found.advice += "; see `gossipctl messages list " + queue.type + " " + queue.id + "`";
  else
    found.advice += "; see `gossipctl calls list " + queue.name
                    + (queue.kind == "service" ? "" : " --from " + queue.type) + "`";
  return found;
}

} // namespace caf_gossip::detail
