/// Checks and encodes a durable message, request or event of an entity or a participant.
#pragma once

#include <string>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/durable_messages.hpp"
#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/turn/durable_calls.hpp"

namespace caf_gossip {

class shard_region;

/// `key` is the sender. Call it without a lock. Errors: those of `send_durable`.
[[nodiscard]] expected<outbox_message> make_outbox_message(shard_region& senders,
                                                           const std::string& key,
                                                           const detail::durable_send& message,
                                                           bool checks_backlog);

/// The same for `request_durable`.
[[nodiscard]] expected<detail::outgoing_request>
make_outgoing_request(shard_region& senders, const std::string& key, detail::durable_send request,
                      const caf::message& context, bool checks_backlog);

} // namespace caf_gossip
