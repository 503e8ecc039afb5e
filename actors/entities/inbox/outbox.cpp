#include "actors/entities/inbox/outbox.hpp"

#include <chrono>
#include <cstddef>
#include <utility>

#include "actors/entities/feed/event_messages.hpp"
#include "actors/entities/ids/entity_ref.hpp"
#include "actors/entities/keyed/keyed_target.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/region/region_proxy.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/serialization/reminder_codec.hpp"
#include "actors/entities/serialization/stored_messages.hpp"
#include "actors/entities/spans/traced_handle.hpp"
#include "actors/entities/tracing/trace_data.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "caf_gossip/base/failure_cause.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/call_queue_key.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "caf_gossip/entities/feed/event_format.hpp"
#include "seam/messages.hpp"

namespace caf_gossip {

namespace {

expected<void> check_database(shard_region& senders, shard_region& receivers) {
  if (&receivers == &senders)
    return {};
  return receivers.storage().inbox_database().and_then(
      [&](const std::string& database) -> expected<void> {
        if (database != senders.store().identity())
          return fail(errc::invalid_argument, "the entity type " + in_quotes(receivers.name())
                                                  + " must use the sender's database");
        return {};
      });
}

expected<row_id> durable_receiver(shard_region& senders, const detail::durable_send& message) {
  const auto receivers = region_of(message.receivers);
  if (!receivers)
    return fail(
        errc::invalid_argument,
        "its handle must come from `entities` on this node, not from `once` or `entity_ref`");
  return check_database(senders, *receivers)
      .and_then([&] { return receivers->type().key_of(message.content); })
      .map([&](const byte_buffer& key) {
        return row_id{receivers->name(), {key.begin(), key.end()}};
      });
}

expected<void> check_backlog(shard_region& senders, const std::string& key,
                             const row_id& receiver) {
  expected<void> admitted;
  senders.decide(
      [&](const entity_core& core, time_point) { admitted = core.admit_durable(key, receiver); });
  return admitted;
}

/// Afterwards the content starts with an id.
expected<row_id> request_receiver(shard_region& senders, detail::durable_send& request) {
  if (const auto* binding = entity_binding_of(request.receivers))
    request = {binding->entities, compat::concat(binding->id, request.content)};
  const auto receivers = region_of(request.receivers);
  const auto transaction = transaction_behind(request.receivers);
  if (transaction || (receivers && receivers->type().is_service)) {
    request.content = compat::concat_copies(caf::make_message(true), request.content);
    auto& owners = transaction ? senders : *receivers;
    return check_database(senders, owners).map([&] {
      return row_id{owners.name(), detail::call_queue_key(transaction.value_or(""))};
    });
  }
  if (!receivers)
    return fail(errc::invalid_argument,
                "its handle must come from `entities`, `entity_ref`, "
                "`transaction` or `service` on this node, and not from `once`");
  return durable_receiver(senders, request);
}

/// A type without a host gets a code of its own, so that the handled message waits for a host.
error as_missing_host(error failure) {
  if (failure.code == errc::invalid_state)
    failure.code = errc::actor_not_found;
  return failure;
}

std::string request_label(const caf::actor_system& sys, const caf::message& content) {
  std::string label;
  for (std::size_t index = 1; index < content.size(); ++index)
    label.append(index > 1 ? "," : "")
        .append(compat::wire_name_at(sys, content, index).value_or("?"));
  return label;
}

} // namespace

expected<outbox_message> make_outbox_message(shard_region& senders, const std::string& key,
                                             const detail::durable_send& message,
                                             bool checks_backlog) {
  if (message.is_event)
    return (checks_backlog ? check_backlog(senders, key, detail::feed_receiver())
                           : expected<void>{})
        .and_then([&] { return detail::make_event_message(senders, key, message.content); })
        .map_error([](const error& failure) {
          return detail::with_prefix("cannot add an event: ", failure);
        });
  outbox_message result;
  return senders.config()
      .require_effects("it")
      .and_then([&] { return durable_receiver(senders, message); })
      .and_then([&](row_id receiver) {
        result.shard = shard_of(receiver.key, shard_count);
        result.receiver = std::move(receiver);
        return checks_backlog ? check_backlog(senders, key, result.receiver) : expected<void>{};
      })
      .and_then([&] { return encode_durable(senders.system(), message.content); })
      .map([&](std::string payload) {
        result.payload = std::move(payload);
        result.context = detail::encode_context(context_for(message.receivers));
        return std::move(result);
      })
      .map_error([](const error& failure) {
        return detail::with_prefix("cannot send a durable message: ", failure);
      });
}

expected<detail::outgoing_request>
make_outgoing_request(shard_region& senders, const std::string& key, detail::durable_send request,
                      const caf::message& context, bool checks_backlog) {
  auto& sys = senders.system();
  detail::outgoing_request result;
  return senders.config()
      .require_effects("it")
      .and_then([&] { return request_receiver(senders, request).map_error(as_missing_host); })
      .and_then([&](row_id receiver) {
        result.receiver = std::move(receiver);
        return checks_backlog ? check_backlog(senders, key, result.receiver) : expected<void>{};
      })
      .and_then([&] { return encode_durable(sys, request.content); })
      .and_then([&](const std::string& message) {
        result.values = message.substr(1); // A request has its own prefix.
        return encode_reminder_message(sys, context);
      })
      .map([&](std::string encoded_context) {
        result.context = std::move(encoded_context);
        result.trace = detail::encode_context(context_for(request.receivers));
        result.label = request_label(sys, request.content);
        result.now = senders.time_of_day() / std::chrono::milliseconds{1};
        return std::move(result);
      });
}

} // namespace caf_gossip
