/// What a `tracer` needs from its node.
#pragma once

#include <chrono>
#include <functional>
#include <string>

#include "actors/entities/tracing/otel_settings.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/span_record.hpp"

namespace caf_gossip::detail {

struct tracer_setup {
  std::string node{};
  otel_settings settings{};
  /// Called on any thread.
  std::function<void(const std::string&)> warn = [](const std::string&) {};
  /// For each of the two queues. Together they stay below `exit_watchdog::grace`.
  duration flush_limit = std::chrono::milliseconds{750};
  /// Set in virtual time, where the sink runs inside `finish`. It is not called after `stop`.
  std::function<time_point()> virtual_clock{};
  /// The time of day at which that clock shows 0.
  duration virtual_epoch{};
  /// The test kit's sink, which runs beside the program's.
  span_sink test_sink{};
};

} // namespace caf_gossip::detail
