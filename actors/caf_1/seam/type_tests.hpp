/// Tests the types of a message's values. The header for 0.17 has the comments.
#pragma once

#include <cstddef>

#include <caf/message.hpp>

namespace caf_gossip::compat {

template <class... Types>
[[nodiscard]] bool holds_at(const caf::message& values, std::size_t index) {
  return (values.match_element<Types>(index) || ...);
}

template <class T>
[[nodiscard]] bool holds_only(const caf::message& values) {
  return values.match_elements<T>();
}

} // namespace caf_gossip::compat
