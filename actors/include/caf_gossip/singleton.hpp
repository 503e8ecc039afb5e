/// An actor that runs once in the whole cluster, for `singleton` (cluster.hpp).
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <type_traits>

#include <caf/actor.hpp>
#include <caf/fwd.hpp>

#include "caf_gossip/conditional_store.hpp"
#include "caf_gossip/entity_store.hpp"
#include "caf_gossip/routing.hpp"

namespace caf_gossip {

/// Spawns the actor. It is called on the node that runs it, in an actor of this library, and again
/// after the actor has ended.
using singleton_factory = std::function<caf::actor(caf::actor_system&)>;

/// The same for a singleton with a lease. Each later holder gets a higher token, so a resource that
/// rejects tokens below the highest one it has seen is safe from a former holder.
using fenced_singleton_factory = std::function<caf::actor(caf::actor_system&, fencing_token)>;

namespace detail {

template <class Handle>
inline constexpr bool is_typed_handle = false;
template <class... Signatures>
inline constexpr bool is_typed_handle<caf::typed_actor<Signatures...>> = true;

template <class Handle>
concept actor_handle = is_typed_handle<Handle> || std::is_same_v<Handle, caf::actor>;

template <class Make>
inline constexpr bool takes_token = !std::is_invocable_v<Make&, caf::actor_system&>;

/// What a factory returns.
template <class Make>
using singleton_handle = std::remove_cvref_t<typename std::conditional_t<
    takes_token<Make>, std::invoke_result<Make&, caf::actor_system&, fencing_token>,
    std::invoke_result<Make&, caf::actor_system&>>::type>;

template <class Make>
concept typed_singleton_factory = is_typed_handle<singleton_handle<Make>>;

} // namespace detail

struct singleton_options {
  /// The next member starts its actor when the last one has been gone for this long, and when the
  /// members that offer the actor have been the same for this long.
  std::chrono::milliseconds settle{500};
  /// As the setting `in-partition=majority`, for this actor alone. Without a lease, the default
  /// `in-partition=auto` has the same effect.
  bool needs_majority = false;
  /// What happens to messages while the actor runs nowhere.
  routing_limits waiting{};
  /// With a store, the actor runs only while its node holds the lease of the singleton's name in
  /// that database. It must be a `conditional_store`, and reach the same data on all nodes.
  std::shared_ptr<entity_store> store{};
  /// From 1 s to 24 h. After a crash the successor waits up to this long. The actor survives an
  /// outage of the database of about 40 % of this time.
  std::chrono::milliseconds lease_duration{10'000};
};

} // namespace caf_gossip
