#include "actors/entities/calls/outbox.hpp"

#include <utility>

#include "actors/entities/entity_types.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/serialization/stored_messages.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/entity_core.hpp"

namespace caf_gossip {

namespace {

expected<row_id> durable_receiver(shard_region& senders, const detail::durable_send& message) {
  const auto receivers = entity_types::region_of(message.receivers);
  if (!receivers)
    return fail(
        errc::invalid_argument,
        "its handle must come from `entities` on this node, not from `once` or `entity_ref`");
  if (receivers.get() != &senders) {
    const auto database = receivers->storage().inbox_database();
    if (!database)
      return tl::unexpected<error>{database.error()};
    if (*database != senders.store().identity())
      return fail(errc::invalid_argument, "the entity type " + in_quotes(receivers->name())
                                              + " must use the sender's database");
  }
  return receivers->type().key_of(message.content).map([&](const byte_buffer& key) {
    return row_id{receivers->name(), {key.begin(), key.end()}};
  });
}

} // namespace

expected<outbox_message> make_outbox_message(shard_region& senders, const std::string& key,
                                             const detail::durable_send& message,
                                             bool checks_backlog) {
  outbox_message result;
  return senders.config()
      .require_effects("it")
      .and_then([&] { return durable_receiver(senders, message); })
      .and_then([&](row_id receiver) {
        result.shard = shard_of(receiver.key, shard_count);
        result.receiver = std::move(receiver);
        expected<void> admitted;
        if (checks_backlog)
          senders.decide([&](const entity_core& core, time_point) {
            admitted = core.admit_durable(key, result.receiver);
          });
        return admitted;
      })
      .and_then([&] { return encode_durable(senders.system(), message.content); })
      .map([&](std::string payload) {
        result.payload = std::move(payload);
        return std::move(result);
      })
      .map_error([](const error& failure) {
        return error{failure.code, "cannot send a durable message: " + failure.text};
      });
}

} // namespace caf_gossip
