/// How much room a frame takes, without building it: at least on the wire, and about in memory.
#include <optional>
#include <string>
#include <type_traits>
#include <variant>

#include "caf_gossip/wire/body.hpp"

namespace caf_gossip::wire {

namespace {

struct room {
  /// At least.
  std::size_t wire = 0;
  /// About.
  std::size_t memory = 0;

  room& operator+=(const room& other) {
    wire += other.wire;
    memory += other.memory;
    return *this;
  }
};

/// Every table costs more than this: an offset to it and one to its list of fields.
constexpr std::size_t table_bytes = 8;

/// Incarnation, version, address, status, number of attributes.
constexpr std::size_t core_bytes = 24;

/// What a map keeps for each element besides it, and what the allocator adds.
constexpr std::size_t node_bytes = 48;

room room_of(const record& what) {
  room result{core_bytes + what.id.size(),
              sizeof(record) + node_bytes + what.id.size() + what.address.host.size()};
  for (const auto& [key, value] : what.attrs) {
    const auto bytes = key.size() + value.size();
    result += {bytes, node_bytes + 2 * sizeof(std::string) + bytes};
  }
  return result;
}

room room_of(const shared_records& all) {
  room result;
  for (const auto& one : all)
    result += room_of(*one);
  return result;
}

room room_of(const gossip_state& what) {
  room result;
  for (const auto& [id, member] : what.members) {
    result +=
        {table_bytes + id.size(), node_bytes + sizeof(std::string) + sizeof(member) + id.size()};
    for (const auto& [key, entry] : member.entries) {
      const auto bytes = key.size() + entry.value.size();
      result += {table_bytes + bytes + entry.signature.bytes().size(),
                 node_bytes + sizeof(std::string) + sizeof(entry) + bytes};
    }
  }
  return result;
}

room room_of(const state_summary& summary) {
  room result;
  for (const auto& held : summary.held) {
    const auto bytes = held.ranges.size() * sizeof(sequence_range);
    result += {table_bytes + bytes, sizeof(held) + bytes};
  }
  return result;
}

room room_of(const caf_gossip::detail::voter_configuration& set) {
  room result{set.voters.size() * table_bytes,
              set.voters.size() * (node_bytes + sizeof(*set.voters.begin()))};
  for (const auto* entries : {&set.data().tables, &set.data().types})
    for (const auto& [name, entry] : *entries) {
      const auto holders = entry.holders.size() + entry.former.size();
      result += {table_bytes + holders, node_bytes + holders * sizeof(caf_gossip::detail::holder)};
    }
  return result;
}

template <class T>
room room_of(const std::optional<T>& what) {
  return what ? room_of(*what) : room{};
}

/// Lists of numbers are the same on the wire.
template <class T>
requires std::is_trivially_copyable_v<T> room room_of(const std::vector<T>& all) {
  return {all.size() * sizeof(T), all.size() * sizeof(T)};
}

/// Counts what can be long. Whatever is left out here is built before it is refused.
template <class Message>
room room_of_parts(const Message& what) {
  room result;
  if constexpr (requires { what.updates; })
    result += room_of(what.updates);
  if constexpr (requires { what.records; })
    result += room_of(what.records);
  if constexpr (requires { what.page.records; })
    result += room_of(what.page.records);
  if constexpr (requires { what.state; })
    result += room_of(what.state);
  if constexpr (requires { what.summary; })
    result += room_of(what.summary);
  if constexpr (requires { what.ranges; })
    result += room_of(what.ranges);
  if constexpr (requires { what.digest; })
    result += room_of(what.digest);
  if constexpr (requires { what.scope; })
    result += room_of(what.scope);
  if constexpr (requires { what.wanted; })
    result += room_of(what.wanted);
  if constexpr (requires { what.content; })
    result += room_of(what.content);
  if constexpr (requires { what.voters; })
    result += room_of(what.voters);
  return result;
}

template <class... Messages>
room room_of_parts(const std::variant<Messages...>& plane) {
  return std::visit([](const auto& what) { return room_of_parts(what); }, plane);
}

} // namespace

std::size_t least_bytes(const frame& what) {
  return what.head.cluster.size() + what.head.sender.id.size() + room_of_parts(what.body).wire;
}

std::size_t memory_of(const frame& what) {
  return room_of_parts(what.body).memory;
}

} // namespace caf_gossip::wire
