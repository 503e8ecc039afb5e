/// CAF's ids of nodes.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include <caf/fwd.hpp>
#include <caf/node_id.hpp>

#include "caf_gossip/base/member_ref.hpp"

namespace caf_gossip {

/// Returns the id that the actors of a member have in CAF. It follows from the id of the member, so
/// nobody has to tell it.
[[nodiscard]] caf::node_id caf_node_of(const node_id& member);

/// Gives an actor system the id of its member. Only before any actor is spawned. With a `scope`,
/// the process id differs from that in `caf_node_of`, so that CAF's middleman can tell members with
/// one id apart. Handles still travel with `wire_node_of` that id.
void set_node_id(caf::actor_system& sys, const node_id& member, std::string_view scope = {});

/// Returns the id without a scope.
[[nodiscard]] caf::node_id wire_node_of(const caf::node_id& own);

/// 0 for an id of another kind.
[[nodiscard]] std::uint32_t process_of(const caf::node_id& node);

/// Such an id as CAF's binary serializer writes it.
using node_bytes = std::array<std::uint8_t, 32>;
/// The kind of the id comes first, then the process and the host, in network byte order.
inline constexpr std::size_t node_process_offset = 8;
inline constexpr std::size_t node_host_offset = 12;
[[nodiscard]] node_bytes bytes_of(const caf::node_id& node);
/// Returns no id for other bytes.
[[nodiscard]] caf::node_id node_from(std::span<const std::uint8_t> bytes);

/// The numbers under which the handles of local actors travel.
class handle_numbers {
public:
  /// Gives away an actor whose handle CAF has written. Any other id stays as it is.
  [[nodiscard]] virtual std::uint64_t number_for(caf::actor_id id) = 0;
  /// Returns the id under which CAF now finds the actor with this secret number, if there is one.
  [[nodiscard]] virtual std::optional<caf::actor_id> id_for(std::uint64_t number) = 0;
  /// The node id in the handles of local actors, as CAF writes it.
  [[nodiscard]] virtual const node_bytes& node() const = 0;
  /// The node id with which these handles travel.
  [[nodiscard]] virtual const caf::node_id& wire_node() const = 0;

protected:
  ~handle_numbers() = default;
};

} // namespace caf_gossip
