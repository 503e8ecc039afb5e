/// Tells actor handles in serialized bytes from data that looks the same.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include <caf/actor_control_block.hpp>
#include <caf/fwd.hpp>
#include <caf/proxy_registry.hpp>
#include <caf/scoped_execution_unit.hpp>

namespace caf_gossip {

/// CAF 0.17 serializes a handle as a `uint64_t` and a node id, and a serializer cannot tell that
/// from two such fields. A trial load can: the reader replaces the node id behind each *candidate*
/// number by a foreign one, and CAF asks for a proxy only if it is loading a handle.
///
/// One thread uses it, for one message.
class handle_probe final : caf::proxy_registry::backend {
public:
  /// Further handles share the last proxy.
  static constexpr std::size_t trial_proxies_max = 65'536;

  explicit handle_probe(caf::actor_system& sys);

  /// The context for the trial load. Each remote handle becomes a proxy that drops all messages.
  [[nodiscard]] caf::execution_unit& unit() { return unit_; }

  /// Offsets must rise. Returns the process id for the candidate's node id.
  [[nodiscard]] std::uint32_t add_candidate(std::size_t offset);

  /// Candidates before this offset have been tried.
  [[nodiscard]] std::size_t tried_until() const { return tried_until_; }
  /// The offsets of the candidates that are handles.
  [[nodiscard]] std::span<const std::size_t> handles() const { return handles_; }

private:
  caf::strong_actor_ptr make_proxy(caf::node_id node, caf::actor_id number) override;
  void set_last_hop(caf::node_id*) override {}

  std::size_t trial_proxies_ = 0;
  caf::strong_actor_ptr last_proxy_;
  caf::proxy_registry proxies_;
  caf::scoped_execution_unit unit_;
  /// No operating system has such process ids. CAF asks only once for each node and number.
  std::uint32_t process_ = 1U << 31U;
  std::size_t tried_until_ = 0;
  std::vector<std::size_t> handles_;
};

} // namespace caf_gossip
