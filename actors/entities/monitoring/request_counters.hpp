/// Counts and times the requests of one entity type, and classifies their failures.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "actors/cluster/time/duration_histogram.hpp"
#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

enum class request_failure : std::uint8_t {
  /// The entity's own limit, in messages or bytes.
  mailbox_full,
  /// `request_age_max`, or its caller has terminated.
  expired,
  /// Another limit of the host, or the store's backlog.
  overloaded,
  store_unavailable,
  write_conflict,
  /// An exception, or a state that cannot be serialized or read.
  handler_failed,
  /// The handler has responded with an error.
  application_error,
  /// No handler matches.
  unhandled,
  parked,
  /// No host, a migration or partition, or a timeout of the replicas.
  unavailable,
  /// An attempt that the library repeats. It counts neither as a request nor as a failed request.
  retried,
};

/// By `request_failure`. They are metric labels, and travel.
inline constexpr std::array<std::string_view, 11> request_failure_names{
    "mailbox_full",      "expired",        "overloaded",
    "store_unavailable", "write_conflict", "handler_failed",
    "application_error", "unhandled",      "parked",
    "unavailable",       "retried"};
/// The causes of failed requests come before it.
inline constexpr auto retried_index = static_cast<std::size_t>(request_failure::retried);
static_assert(request_failure_names.size() == retried_index + 1);

/// Classifies the error of a rejection or of a withheld response, by its code and its cause.
[[nodiscard]] request_failure failure_kind_of(const error& failure);
/// The same for an attempt of a keyed request or a transaction. `is_durable`: a call queue repeats
/// it even after overload. Faults of the store and of handlers keep their cause.
[[nodiscard]] request_failure attempt_failure_kind_of(const error& failure, bool is_durable);

struct request_counters {
  /// In seconds. Hosts exchange the counts of these buckets, so they must not change.
  static constexpr std::array<double, 16> time_bounds{0.00001, 0.0001, 0.0005, 0.001, 0.0025, 0.005,
                                                      0.01,    0.025,  0.05,   0.1,   0.25,   0.5,
                                                      1,       2.5,    5,      10};

  /// Requests and one-way messages that an entity has consumed, or that were shed before.
  std::uint64_t requests = 0;
  /// By `request_failure`.
  std::array<std::uint64_t, request_failure_names.size()> failures{};
  /// The part of `failures` that were attempts to deliver a durable message.
  std::array<std::uint64_t, request_failure_names.size()> durable_failures{};
  duration_histogram mailbox_time{time_bounds};
  duration_histogram handler_time{time_bounds};
  duration_histogram commit_time{time_bounds};

  void count(request_failure kind);
  void add(const request_counters& other);
  void clear();
};

} // namespace caf_gossip
