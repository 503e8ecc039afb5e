#include "actors/entities/monitoring/request_counters.hpp"

#include "caf_gossip/entities/keyed/retry_schedule.hpp"

namespace caf_gossip {

namespace {

/// Has no turn counted the request?
bool is_shed(request_failure kind) {
  switch (kind) {
    case request_failure::mailbox_full:
    case request_failure::expired:
    case request_failure::overloaded:
    case request_failure::parked:
    case request_failure::unavailable:
      return true;
    case request_failure::store_unavailable:
    case request_failure::write_conflict:
    case request_failure::handler_failed:
    case request_failure::application_error:
    case request_failure::unhandled:
    case request_failure::retried:
      break;
  }
  return false;
}

} // namespace

request_failure failure_kind_of(const error& failure) {
  switch (failure.cause) {
    case failure_cause::store:
      return request_failure::store_unavailable;
    case failure_cause::conflict:
      return request_failure::write_conflict;
    case failure_cause::handler:
    case failure_cause::unreadable:
    case failure_cause::unknown_message:
      return request_failure::handler_failed;
    case failure_cause::application:
      return request_failure::application_error;
    case failure_cause::parked:
      return request_failure::parked;
    case failure_cause::expired:
      return request_failure::expired;
    case failure_cause::none:
    case failure_cause::receiver_exit:
    case failure_cause::key_mismatch:
    case failure_cause::deferred:
    case failure_cause::in_progress:
      break;
  }
  return failure.code == errc::limit_reached ? request_failure::overloaded
                                             : request_failure::unavailable;
}

request_failure attempt_failure_kind_of(const error& failure, bool is_durable) {
  using enum detail::attempt_failure;
  const auto kind = failure_kind_of(failure);
  const auto attempt = detail::classify_failure(failure);
  const bool is_repeated = attempt != permanent && (attempt != overload || is_durable);
  return is_repeated && is_shed(kind) ? request_failure::retried : kind;
}

void request_counters::count(request_failure kind) {
  ++failures[static_cast<std::size_t>(kind)];
  requests += is_shed(kind) ? 1U : 0U;
}

void request_counters::add(const request_counters& other) {
  requests += other.requests;
  for (std::size_t kind = 0; kind < failures.size(); ++kind) {
    failures[kind] += other.failures[kind];
    durable_failures[kind] += other.durable_failures[kind];
  }
  mailbox_time.merge(other.mailbox_time);
  handler_time.merge(other.handler_time);
  commit_time.merge(other.commit_time);
}

void request_counters::clear() {
  requests = 0;
  failures.fill(0);
  durable_failures.fill(0);
  mailbox_time.clear();
  handler_time.clear();
  commit_time.clear();
}

} // namespace caf_gossip
