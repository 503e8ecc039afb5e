#include "caf_gossip/entities/turn/mailbox_rules.hpp"

#include <algorithm>
#include <string>

namespace caf_gossip::detail {

std::optional<error> mailbox_overflow(const entity_config& config, mailbox_load own,
                                      std::size_t type_memory) {
  constexpr std::size_t small_shares = 256;
  constexpr std::size_t messages_bound = std::size_t{1} << 40U; // Avoids an overflow.
  const auto full = [&](const std::string& limit) {
    return error{errc::limit_reached,
                 "the entity's mailbox is full: " + std::to_string(own.messages) + " messages with "
                     + std::to_string(own.bytes) + " counted bytes wait; " + limit};
  };
  if (own.messages >= config.mailbox_max)
    return full("mailbox_max is " + std::to_string(config.mailbox_max));
  if (own.bytes > config.mailbox_bytes_max)
    return full("the limit is a quarter of gossip.network-bytes-max, and a local message counts 1/"
                + std::to_string(local_limit_factor) + " of its bytes");
  const auto shared_max =
      mailbox_load{std::min(config.mailbox_max, messages_bound), config.mailbox_bytes_max}.memory()
      + config.mailbox_bytes_max;
  if (type_memory > shared_max
      && (own.memory() > config.mailbox_bytes_max / small_shares
          || type_memory > shared_max + config.mailbox_bytes_max))
    return full("all mailboxes of this type on this host have " + std::to_string(type_memory)
                + " bytes");
  return std::nullopt;
}

std::optional<error> arrival_expiry(const entity_config& config, mailbox_load own,
                                    duration waited) {
  if (config.request_age_max && waited > *config.request_age_max && own.messages > 0)
    return error{errc::timeout, "the entity has had no turn for longer than request_age_max",
                 failure_cause::expired};
  return std::nullopt;
}

} // namespace caf_gossip::detail
