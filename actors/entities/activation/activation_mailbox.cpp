#include "actors/entities/activation/activation_mailbox.hpp"

#include <cassert>
#include <iterator>
#include <utility>

#include "actors/cluster/threads/ending.hpp"
#include "actors/entities/activation/entity_activation.hpp"
#include "actors/entities/activation/prefetch.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/region/traced_envelope.hpp"
#include "actors/entities/tracing/trace_scope.hpp"
#include "seam/entities/entity_envelope.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

duration activation_mailbox::note_arrival(time_point now) {
  auto first = never;
  return first_arrival_.compare_exchange_strong(first, now) ? duration{} : now - first;
}

void activation_mailbox::deliver(const caf::strong_actor_ptr& actor, entity_message&& message,
                                 detail::execution_unit* ctx) {
  prefetch(activation_);
  auto& envelope = static_cast<entity_envelope&>(*message.payload);
  const auto waiting = load();
  if (envelope.bytes() == 0 && waiting.messages > 0)
    envelope.measure();
  const auto& config = region_.config();
  auto rejection = detail::mailbox_overflow(config, waiting, region_.mailbox_memory());
  const auto kind = rejection ? request_failure::mailbox_full : request_failure::expired;
  if (!rejection && config.request_age_max && envelope.is_request() && !envelope.is_command())
    rejection = detail::arrival_expiry(config, waiting, note_arrival(region_.now()));
  if (rejection && !envelope.is_command()) {
    const detail::trace_scope scope{envelope.trace}; // For the log.
    trace_rejection(region_, message, *rejection);
    const auto element =
        entity_envelope::address(entity_envelope::addressee::activation, std::move(message));
    return region_.shed(activation_.key(), entity_envelope::in(*element)->element(), kind,
                        *rejection);
  }
  const auto guard = activation_.lock();
  if (!is_open())
    return unread_.messages.push_back(std::move(message));
  envelope.stop_counting();
  const auto bytes = envelope.bytes();
  ++messages_;
  bytes_ += bytes;
  region_.mailbox_memory() += detail::mailbox_load{1, bytes}.memory();
  enqueued_.push_back(envelope);
  actor->enqueue(
      entity_envelope::address(entity_envelope::addressee::activation, std::move(message)), ctx);
}

bool activation_mailbox::shed_if_expired(entity_envelope& envelope, duration waited) {
  const auto& request = envelope.element();
  const auto has_caller_ended = [&] {
    return has_ended(*compat::requester_of(request.sender)->get());
  };
  const auto expiry = envelope.is_request()
                          ? detail::request_expiry(region_.config(), waited, has_caller_ended)
                          : std::nullopt;
  if (!expiry)
    return false;
  machine_.passivation().note_delivery();
  activation_.trace().fail(*expiry);
  region_.shed(activation_.key(), request, request_failure::expired, *expiry);
  return true;
}

void activation_mailbox::note_consumed(entity_envelope& message) {
  const auto bytes = message.bytes();
  --messages_;
  bytes_ -= bytes;
  region_.mailbox_memory() -= detail::mailbox_load{1, bytes}.memory();
}

void activation_mailbox::note_skipped(entity_envelope& message) {
  const auto guard = activation_.lock();
  if (is_open())
    enqueued_.put_back(message);
}

void activation_mailbox::release_copies() {
  enqueued_.release([this](const detail::unread_link& message) {
    unread_.messages.push_back(static_cast<const entity_envelope&>(message).duplicate());
  });
}

void activation_mailbox::close(unread_messages left) {
  region_.mailbox_memory() -=
      detail::mailbox_load{messages_.exchange(0), bytes_.exchange(0)}.memory();
  const auto guard = activation_.lock();
  unread_.messages.insert(unread_.messages.begin(), std::make_move_iterator(left.messages.begin()),
                          std::make_move_iterator(left.messages.end()));
  unread_.rejection = std::move(left.rejection);
}

activation_mailbox::unread_messages activation_mailbox::take_unread() {
  const auto guard = activation_.lock();
  assert(!is_open());
  return std::exchange(unread_, {});
}

} // namespace caf_gossip
