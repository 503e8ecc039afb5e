/// Checks and encodes a durable message of an entity or a participant.
#pragma once

#include <string>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/durable_messages.hpp"
#include "caf_gossip/entities/commit_group.hpp"

namespace caf_gossip {

class shard_region;

/// `key` is the sender. Call it without a lock. Errors: those of `send_durable`.
[[nodiscard]] expected<outbox_message> make_outbox_message(shard_region& senders,
                                                           const std::string& key,
                                                           const detail::durable_send& message,
                                                           bool checks_backlog);

} // namespace caf_gossip
