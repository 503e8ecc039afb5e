/// What `entities` (actor_access.hpp) needs to know. Programs whose nodes run entities also include
/// entities.hpp.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include <caf/actor_control_block.hpp>
#include <caf/fwd.hpp>
#include <caf/replies_to.hpp>
#include <caf/type_erased_tuple.hpp>

#include "caf_gossip/actor_directory.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entity_store.hpp"
#include "caf_gossip/fields.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip {

struct entity_options {
  /// An entity without messages ends after this time. Its state stays, and the next message brings
  /// it back.
  std::chrono::milliseconds idle{std::chrono::minutes{2}};
  /// Messages wait at most this long at one node while their entity moves.
  std::chrono::milliseconds wait{5000};
  /// So many other members keep a copy of each state, which survives when so many die at once.
  std::size_t copies = 0;
  /// A request is answered when the copies have what it has changed. Otherwise at once, and the
  /// last changes may be lost although they were answered.
  bool wait_for_copies = true;
  /// As the setting `in-partition=majority`, for this kind alone.
  bool needs_majority = false;
  /// Entities that are actors on this node at a time. The one that was idle longest makes room.
  std::size_t running_max = 100'000;
  /// A node that has so many states of its own entities in its memory refuses new identities.
  std::size_t states_max = 10'000'000;
  /// Gets each state `save_after` its change, and has those of idle entities instead of the memory.
  std::shared_ptr<entity_store> store{};
  std::chrono::milliseconds save_after{1000};
};

/// The last message of an entity that moves or is idle, if it has a handler for it. Where the state
/// has no `inspect`, what that handler returns is the first message of its successor.
struct entity_ends {};

CAF_GOSSIP_FIELDS(entity_ends)

template <class Key, class Handle>
struct with_identity {
  using type = Handle;
};

template <class Key, class... In, class Out>
struct with_identity<Key, caf::typed_mpi<caf::detail::type_list<In...>, Out>> {
  using type = caf::typed_mpi<caf::detail::type_list<Key, In...>, Out>;
};

template <class Key, class... Messages>
struct with_identity<Key, caf::typed_actor<Messages...>> {
  using type = caf::typed_actor<typename with_identity<Key, Messages>::type...>;
};

/// The handle of all entities whose own handle would be `Handle`: each message begins with a `Key`.
template <class Key, class Handle = caf::actor>
using entities_handle = typename with_identity<Key, Handle>::type;

// -- for the templates of this library ------------------------------------------------------------

class entity_home;

/// What a node has to know of one kind of entities.
struct entity_kind_type {
  /// Returns the identity that a message begins with, as bytes.
  expected<byte_buffer> (*key_of)(const caf::type_erased_tuple&) = nullptr;
  actor_interface interface;
  /// Spawns an entity. Empty on nodes that only talk to entities.
  std::function<caf::strong_actor_ptr(caf::actor_system&, std::shared_ptr<entity_home>)> make;
  /// CAF can write and read its state.
  bool is_portable = false;
};

template <class Key>
[[nodiscard]] expected<byte_buffer> identity_in(const caf::type_erased_tuple& what) {
  if (what.size() < 2 || !what.match_element<Key>(0))
    return fail(errc::invalid_argument,
                "a message for an entity has to begin with its identity, of the type that "
                "`entities` was called with, and must have more than that");
  return to_bytes(what.get_as<Key>(0));
}

/// Include <caf_gossip/entities.hpp> to use it.
template <class Key, class Make>
struct entities_made_by;

} // namespace caf_gossip
