#include "caf_gossip/net/queues/queue_accounting.hpp"

#include <utility>

namespace caf_gossip::net {

namespace {

error delivery_error(const authority& target, errc code, const std::string& reason) {
  return {code, "delivery to " + to_string(target) + ": " + reason};
}

void fail_receipt(const queued_frame& frame, errc code, const std::string& reason) {
  if (frame.receipt)
    frame.receipt->complete(tl::unexpected<error>{delivery_error(frame.target, code, reason)});
}

} // namespace

void queue_accounting::accept(queued_frame& what, time_point now) {
  if (what.expects_reply)
    what.request = requests_.add(what.target, what.correlation, now + request_timeout_,
                                 what.via == channel::new_stream, what.reply_to);
}

// Places are released last, so that whoever waited for them finds everything counted.
void queue_accounting::written(const queued_frame& what, std::uint64_t connection) {
  ++counters_[&transport_stats::frames_sent];
  counters_[&transport_stats::bytes_sent] += what.data.size();
  if (what.request != 0)
    requests_.written_to(what.request, connection);
  outbox_.release(what);
  if (what.receipt)
    what.receipt->complete({});
}

void queue_accounting::failed(const queued_frame& what, const std::string& reason, errc code) {
  const bool expired = what.request != 0 && !requests_.remove(what.request);
  if (what.request != 0 && !expired)
    outbox_.release_request();
  if (what.receipt && !what.expects_reply)
    ++counters_[discarding_ ? &transport_stats::discarded_at_stop
                            : &transport_stats::deliveries_failed];
  else if (!expired)
    report(what.target, what.correlation, what.reply_to, code, reason);
  outbox_.release(what);
  fail_receipt(what, code, reason);
}

void queue_accounting::dropped(const queued_frame& what) {
  ++counters_[&transport_stats::deliveries_failed];
  outbox_.release(what);
  fail_receipt(what, errc::send_failed, "no connection is open that has brought its request");
}

void queue_accounting::lost(std::uint64_t connection, const std::string& reason) {
  for (const auto& request : requests_.remove_written_to(connection)) {
    outbox_.release_request();
    report(request.target, request.correlation, request.reply_to, errc::send_failed, reason);
  }
}

void queue_accounting::ended(const authority& target) {
  if (!discarding_)
    batch_.push_back({stream_ended{target}, 0, inbox::membership});
}

reception queue_accounting::classify(const wire::frame& what, const std::string& cluster_name,
                                     const authority* stream_to) {
  using action = reception::action;
  const bool is_ours = what.head.cluster == cluster_name;
  counters_[&transport_stats::wrong_cluster] += is_ours ? 0 : 1;
  if (!is_ours && !std::holds_alternative<wire::reject>(what.body))
    return {action::refuse};
  // An old seed sends this request before it admits a node, and an old client in order to start.
  // Only a reject makes either of them show a reason.
  if (const auto* payload = std::get_if<membership_payload>(&what.body);
      what.head.is_outdated && payload != nullptr
      && std::holds_alternative<roster_request>(*payload))
    return {action::refuse};
  if (const auto waiting = answered_by(what.head, stream_to)) {
    outbox_.release_request();
    return {action::deliver_answer, *waiting};
  }
  auto whose = inbox::membership;
  if (std::holds_alternative<state_payload>(what.body))
    whose = inbox::state;
  else if (std::holds_alternative<wire::link_hello>(what.body))
    whose = inbox::links;
  else if (std::holds_alternative<wire::table_message>(what.body))
    whose = inbox::tables;
  return {is_ours ? action::deliver : action::ignore, whose};
}

std::optional<inbox> queue_accounting::answered_by(const envelope& what,
                                                   const authority* stream_to) {
  if (what.correlation == 0)
    return std::nullopt;
  const auto found = requests_.answer(what.correlation, what.sender.address);
  return found || stream_to == nullptr ? found : requests_.answer(what.correlation, *stream_to);
}

void queue_accounting::deliver(wire::frame what, std::size_t bytes, const reception& how) {
  ++counters_[&transport_stats::frames_received];
  batch_.push_back(
      {std::move(what), bytes, how.whose, how.what == reception::action::deliver_answer});
}

void queue_accounting::expire(time_point now) {
  for (const auto& request : requests_.expire(now)) {
    outbox_.release_request();
    report(request.target, request.correlation, request.reply_to, errc::timeout,
           "no response within " + std::to_string(request_timeout_.count()) + " ms");
  }
}

void queue_accounting::publish() {
  if (!batch_.empty())
    counters_[&transport_stats::inbound_dropped] += inbound_.push(batch_);
}

void queue_accounting::discard() {
  discarding_ = true;
  counters_[&transport_stats::discarded_at_stop] += requests_.expire(never).size() + batch_.size();
  batch_.clear();
}

void queue_accounting::report(const authority& target, std::uint64_t correlation, inbox whose,
                              errc code, const std::string& reason) {
  if (discarding_) {
    ++counters_[&transport_stats::discarded_at_stop];
    return;
  }
  ++counters_[&transport_stats::deliveries_failed];
  auto why = delivery_error(target, code, reason);
  batch_.push_back({delivery_failed{target, correlation, std::move(why)}, 0, whose});
}

} // namespace caf_gossip::net
