#include "caf_gossip/entities/turn/durable_reply.hpp"

#include "caf_gossip/entities/feed/event_format.hpp"
#include "caf_gossip/entities/request_format.hpp"
#include "caf_gossip/entities/shard.hpp"

namespace caf_gossip::detail {

expected<void> reply_to(entity_turn& turn, const inbox_message& message,
                        const handler_result& result) {
  if (!result.reply.empty())
    return turn.send(
        {message.sender, shard_of(message.sender.key, shard_count), result.reply, message.context});
  if (result.is_error() && is_event(message.payload))
    return fail(errc::entity_failed, "its handler has failed for an event: " + result.text);
  if (result.is_error())
    return fail(errc::entity_failed,
                std::string{"a durable message failed: "}
                    + (is_response(message.payload) ? "a response cannot be refused: "
                                                    : "it cannot be returned twice: ")
                    + result.text);
  return {};
}

} // namespace caf_gossip::detail
