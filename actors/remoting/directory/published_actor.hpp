/// What a member publishes of its actors, as values of the cluster's state (state/store/key.hpp).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include <caf/error.hpp>

#include "caf_gossip/actor_directory.hpp"
#include "caf_gossip/detail/fields.hpp"
#include "seam/errors.hpp"

namespace caf_gossip {

/// The revision of the messages between actors that this node announces in the entry of its gate.
inline constexpr std::uint8_t remoting_revision = 6;
/// That of 0.8.0. A member with a lower revision is refused.
inline constexpr std::uint8_t remoting_revision_min = 6;

/// What a transaction's entry says about its coordinator; see `coordinator_candidate`.
struct transaction_marks {
  std::uint8_t generation = 0;
  std::uint64_t database_number = 0;
};

/// One actor under one name.
struct published_actor {
  std::string name;
  /// The number that it was given away with (exposed_actors.hpp).
  std::uint64_t id = 0;
  actor_interface interface;
  /// The actor has ended, for this reason. The entry is removed a moment later.
  bool has_ended = false;
  std::uint8_t reason = 0;
  /// With `reason`, an `error_number`.
  std::uint64_t category = 0;

  /// The entry of a running `caf.gate` has no exit reason, and carries its node's revision there.
  /// The node's other entries can reach a peer first.
  [[nodiscard]] std::uint8_t revision() const { return has_ended ? 0 : reason; }
  /// A running transaction likewise uses `category`.
  [[nodiscard]] std::uint64_t database_number() const { return has_ended ? 0 : category; }

  /// Nothing for an actor that ended normally.
  [[nodiscard]] caf::error end() const { return compat::error_of({reason, category}); }
};

CAF_GOSSIP_FIELDS(published_actor, name, id, interface, has_ended, reason, category)

// -- the names of actors of this library ----------------------------------------------------------

/// The actors that answer for their members, and spawn actors for others.
inline constexpr const char* gate_name = "caf.gate";

/// Behind it stands the name of a topic or of a singleton.
inline constexpr std::string_view topic_prefix = "caf.topic/";
inline constexpr std::string_view singleton_prefix = "caf.singleton/";
/// Behind it stands the kind of entities that a member runs.
inline constexpr std::string_view entity_prefix = "caf.entities/";

[[nodiscard]] inline std::string region_name(const std::string& type) {
  return std::string{entity_prefix} + type;
}

[[nodiscard]] inline std::string transaction_name(const std::string& name) {
  return "caf.transaction/" + name;
}

/// Nobody sends requests to the actors behind these names. They stay until their node has gone.
[[nodiscard]] constexpr bool is_kept_while_leaving(std::string_view name) {
  return name.starts_with(topic_prefix) || name.starts_with(singleton_prefix)
         || name.starts_with(entity_prefix);
}

/// Does an actor of this library have this name?
[[nodiscard]] constexpr bool is_own_name(std::string_view name) {
  return name == gate_name || is_kept_while_leaving(name);
}

} // namespace caf_gossip
