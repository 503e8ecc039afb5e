/// Says that a host has numbered events. A poll replaces a lost notice, so the loss is not logged.
#pragma once

#include <string>

#include <caf/message.hpp>

#include "caf_gossip/caf_version.hpp"

namespace caf_gossip::detail {

/// It travels as a string, which members of all releases can forward to their clients.
inline constexpr const char* feed_notice = "caf.feed/numbered";

/// A `topic_publication` may precede the notice.
[[nodiscard]] inline bool is_feed_notice(const detail::message_content& content) {
  return !content.empty() && content.match_element<std::string>(content.size() - 1)
         && content.get_as<std::string>(content.size() - 1) == feed_notice;
}

} // namespace caf_gossip::detail
