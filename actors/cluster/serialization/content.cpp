// The parts of content.hpp that do not depend on the version of CAF.
#include "actors/cluster/serialization/content.hpp"

#include <algorithm>
#include <bit>

#include <caf/sec.hpp>

#include "actors/cluster/serialization/content_bytes.hpp"
#include "caf_gossip/caf_error.hpp"

namespace caf_gossip {

bool begins_with_node(std::string_view bytes, const node_bytes& own) {
  const std::string_view node{reinterpret_cast<const char*>(own.data()), own.size()};
  return bytes.size() >= node.size() && bytes.starts_with(node.substr(0, node_process_offset))
         && bytes.substr(node_host_offset).starts_with(node.substr(node_host_offset));
}

std::uint64_t number_at(std::span<const char> bytes, std::size_t offset) {
  number_bytes<std::uint64_t> number{};
  std::ranges::copy(bytes.subspan(offset, number.size()), number.begin());
  return std::bit_cast<std::uint64_t>(in_other_order(number));
}

void put_handle(std::span<char> bytes, std::size_t offset, std::uint64_t number,
                const node_bytes& node) {
  const auto digits = in_other_order(std::bit_cast<number_bytes<std::uint64_t>>(number));
  const auto handle = bytes.subspan(offset, digits.size() + node.size());
  std::ranges::copy(std::bit_cast<std::array<char, sizeof node>>(node),
                    std::ranges::copy(digits, handle.begin()).out);
}

caf::error content_errors::thrown(const std::string& text) {
  return caf::make_error(caf::sec::invalid_argument,
                         "serializing a value threw an exception: " + text);
}

caf::error content_errors::too_long(std::size_t bytes_max) {
  return to_caf({errc::limit_reached, "a message has more than " + std::to_string(bytes_max)
                                          + " bytes, which is gossip.actors-message-bytes-max"});
}

caf::error content_errors::too_deep() {
  return caf::make_error(caf::sec::invalid_argument, "it is nested too deeply");
}

caf::error content_errors::too_many_levels() {
  return caf::make_error(caf::sec::invalid_argument,
                         "it is nested too deeply; a message can have "
                             + std::to_string(content_input::depth_max)
                             + " levels of lists and messages, and any value must fit the stack");
}

caf::error content_errors::too_many_elements() {
  return caf::make_error(caf::sec::invalid_argument,
                         "its lists have more than 65536 zero-size elements");
}

caf::error content_errors::guessed_handle() {
  return caf::make_error(caf::sec::invalid_argument,
                         "it refers to an actor without a valid handle number");
}

} // namespace caf_gossip
