#include "actors/entities/hosts/control_channel.hpp"

#include <caf/message.hpp>

#include "actors/entities/messages/type_ids.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip::detail {

namespace {

void send_to_gate(const listed_actor& gate, caf::message content, detail::execution_unit* ctx) {
  compat::enqueue(gate.handle(), nullptr, caf::make_message_id(), std::move(content), ctx);
}

caf::message bundled(const control_bundle& bundle) {
  return caf::make_message(control_channel::bundle_format, encode_bundle(bundle));
}

} // namespace

bool control_channel::send(const listed_actor_ptr& gate, const std::string& type,
                           entity_action::send_control action, detail::execution_unit* ctx) {
  if (!is_holding_ && control_outbox::is_urgent(action.message)) {
    control_bundle bundle{std::move(action.from), {}};
    bundle.entries.push_back({type, std::move(action.message)});
    send_to_gate(*gate, bundled(bundle), ctx);
    return false;
  }
  const std::lock_guard guard{mutex_};
  if (is_closed_)
    return false;
  gates_.insert_or_assign(action.to, gate);
  transmit(outbox_.add(type, std::move(action)), ctx);
  return !outbox_.is_empty() && !std::exchange(is_flush_due_, true);
}

void control_channel::flush(detail::execution_unit* ctx) {
  const std::lock_guard guard{mutex_};
  is_flush_postponed_ = open_batches_ > 0;
  if (is_flush_postponed_)
    return;
  is_flush_due_ = false;
  transmit(outbox_.flush(), ctx);
}

void control_channel::begin_batch() {
  const std::lock_guard guard{mutex_};
  ++open_batches_;
}

void control_channel::end_batch(detail::execution_unit* ctx) {
  const std::lock_guard guard{mutex_};
  --open_batches_;
  if (is_flush_postponed_)
    flush(ctx);
}

void control_channel::close() {
  const std::lock_guard guard{mutex_};
  is_closed_ = true;
  outbox_ = {};
  gates_.clear();
}

void control_channel::transmit(std::vector<control_outbox::outgoing> bundles,
                               detail::execution_unit* ctx) {
  for (auto& [member, bundle] : bundles)
    due_.emplace_back(gates_.at(member), std::move(bundle));
  while (!due_.empty()) {
    const auto [gate, bundle] = std::move(due_.front());
    due_.pop_front();
    send_to_gate(*gate, bundled(bundle), ctx);
  }
  if (outbox_.is_empty())
    gates_.clear();
  is_holding_ = !outbox_.is_empty();
}

} // namespace caf_gossip::detail
