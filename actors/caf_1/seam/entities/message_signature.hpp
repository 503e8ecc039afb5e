/// The types of a message of CAF 1.x. The header for 0.17 has the comments.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <string>
#include <string_view>

#include <caf/fwd.hpp>
#include <caf/message.hpp>
#include <caf/type_id.hpp>

#include "caf_gossip/caf_version.hpp"

namespace caf_gossip::compat {

struct message_signature {
  static constexpr std::size_t values_max = 4;

  std::array<caf::type_id_t, values_max> values{};
  std::size_t size = 0;
};

[[nodiscard]] inline message_signature signature_of(const detail::message_content& content) {
  message_signature result;
  result.size = content.size();
  for (std::size_t index = 0; index < std::min(result.size, result.values.size()); ++index)
    result.values[index] = content.type_at(index);
  return result;
}

[[nodiscard]] std::string to_text(const caf::actor_system& sys, const message_signature& signature);

[[nodiscard]] bool matches_signature(const caf::actor_system& sys, const caf::message& content,
                                     std::string_view signature);

} // namespace caf_gossip::compat
