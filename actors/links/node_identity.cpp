#include "actors/links/node_identity.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/detail/network_order.hpp>

#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/net/secret_numbers.hpp"

namespace caf_gossip {

namespace {

using default_id = caf::node_id::default_data;

/// CAF has a number of the process there. The rest says enough.
constexpr std::uint32_t process = 1;

static_assert(node_host_offset + default_id::host_id_size == std::tuple_size_v<node_bytes>);

/// CAF 0.17 offers no way to choose the id. An explicit instantiation may name private members, and
/// hands on the pointer to this one.
struct node_member {
  friend auto pointer_to(node_member);
};

template <auto Pointer>
struct private_member {
  friend auto pointer_to(node_member) { return Pointer; }
};

template struct private_member<&caf::actor_system::node_>;

} // namespace

caf::node_id caf_node_of(const node_id& member) {
  return caf::make_node_id(process, net::short_hash(member));
}

void set_node_id(caf::actor_system& sys, const node_id& member, std::string_view scope) {
  constexpr std::uint32_t scoped = 1U << 30U;
  const auto hash = static_cast<std::uint32_t>(hash_bytes(scope.data(), scope.size()));
  replace_node_id(sys, caf::make_node_id(scope.empty() ? process : scoped + hash % scoped,
                                         net::short_hash(member)));
}

void replace_node_id(caf::actor_system& sys, caf::node_id node) {
  sys.*pointer_to(node_member{}) = std::move(node);
}

caf::node_id wire_node_of(const caf::node_id& own) {
  if (process_of(own) == 0)
    return own;
  return caf::make_node_id(process, static_cast<const default_id&>(*own).host_id());
}

std::uint32_t process_of(const caf::node_id& node) {
  const bool is_default = node && node->implementation_id() == default_id::class_id;
  return is_default ? static_cast<const default_id&>(*node).process_id() : 0;
}

node_bytes bytes_of(const caf::node_id& node) {
  node_bytes result{};
  if (!node || node->implementation_id() != default_id::class_id)
    return result;
  const auto& data = static_cast<const default_id&>(*node);
  const auto kind = caf::detail::to_network_order(static_cast<std::uint64_t>(default_id::class_id));
  const auto number = caf::detail::to_network_order(data.process_id());
  std::memcpy(result.data(), &kind, sizeof kind);
  std::memcpy(result.data() + node_process_offset, &number, sizeof number);
  const auto host = data.host_id();
  std::copy(host.begin(), host.end(), result.begin() + node_host_offset);
  return result;
}

caf::node_id node_from(std::span<const std::uint8_t> bytes) {
  if (bytes.size() != std::tuple_size_v<node_bytes>)
    return {};
  default_id::host_id_type host{};
  std::copy_n(bytes.begin() + node_host_offset, host.size(), host.begin());
  auto result = caf::make_node_id(process, host);
  const auto again = bytes_of(result);
  return std::equal(bytes.begin(), bytes.end(), again.begin()) ? result : caf::node_id{};
}

} // namespace caf_gossip
