#include "actors/entities/region/request_counters.hpp"

#include "caf_gossip/entities/failure_cause.hpp"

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
      break;
  }
  return false;
}

} // namespace

request_failure failure_kind_of(const error& failure) {
  const auto cause = cause_in(failure.text).value_or(failure.code);
  if (cause == errc::store_unavailable)
    return request_failure::store_unavailable;
  if (cause == errc::write_conflict)
    return request_failure::write_conflict;
  if (cause == errc::entity_failed)
    return request_failure::handler_failed;
  if (cause == errc::application_error)
    return request_failure::application_error;
  return cause == errc::limit_reached ? request_failure::overloaded : request_failure::unavailable;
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
