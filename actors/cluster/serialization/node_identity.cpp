#include "actors/cluster/serialization/node_identity.hpp"

#include <algorithm>
#include <bit>
#include <cstring>

#include "actors/cluster/compat/error_number.hpp"
#include "actors/cluster/serialization/content_bytes.hpp"
#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/net/secret_numbers.hpp"
#include "seam/node_ids.hpp"

namespace caf_gossip {

namespace {

/// CAF has a number of the process there. The rest says enough.
constexpr std::uint32_t process = 1;

static_assert(node_host_offset + sizeof(compat::node_parts::host) == sizeof(node_bytes));

template <class Number>
void put_number(node_bytes& bytes, std::size_t offset, Number number) {
  const auto digits = in_other_order(std::bit_cast<number_bytes<Number>>(number));
  std::memcpy(bytes.data() + offset, digits.data(), digits.size());
}

} // namespace

caf::node_id caf_node_of(const node_id& member) {
  return caf::make_node_id(process, net::short_hash(member));
}

void set_node_id(caf::actor_system& sys, const node_id& member, std::string_view scope) {
  constexpr std::uint32_t scoped = 1U << 30U;
  const auto hash = static_cast<std::uint32_t>(hash_bytes(scope.data(), scope.size()));
  compat::replace_node_id(sys, caf::make_node_id(scope.empty() ? process : scoped + hash % scoped,
                                                 net::short_hash(member)));
}

caf::node_id wire_node_of(const caf::node_id& own) {
  const auto parts = compat::parts_of(own);
  return parts && parts->process != 0 ? caf::make_node_id(process, parts->host) : own;
}

std::uint32_t process_of(const caf::node_id& node) {
  return compat::parts_of(node).value_or(compat::node_parts{}).process;
}

node_bytes bytes_of(const caf::node_id& node) {
  node_bytes result{};
  if (const auto parts = compat::parts_of(node)) {
    put_number(result, 0, atom_number("default"));
    put_number(result, node_process_offset, parts->process);
    std::ranges::copy(parts->host, result.begin() + node_host_offset);
  }
  return result;
}

caf::node_id node_from(std::span<const std::uint8_t> bytes) {
  if (bytes.size() != std::tuple_size_v<node_bytes>)
    return {};
  compat::node_parts parts{process};
  std::ranges::copy(bytes.subspan(node_host_offset), parts.host.begin());
  auto result = caf::make_node_id(parts.process, parts.host);
  return std::ranges::equal(bytes, bytes_of(result)) ? result : caf::node_id{};
}

} // namespace caf_gossip
