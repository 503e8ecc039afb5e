/// An actor handle for one entity. Docs: guide/entities.md.
#pragma once

#include <tuple>
#include <utility>

#include <caf/actor.hpp>
#include <caf/actor_cast.hpp>
#include <caf/actor_control_block.hpp>
#include <caf/actor_system.hpp>
#include <caf/message.hpp>
#include <caf/typed_actor.hpp>

#include "caf_gossip/actor_directory.hpp"
#include "caf_gossip/caf_version.hpp"

namespace caf_gossip {

namespace detail {

/// Splits a signature into its first parameter and the rest.
template <class Signature>
struct split_signature;

#if CAF_GOSSIP_CAF_1
template <class Key, class... In, class Out>
struct split_signature<Out(Key, In...)> {
  using key = Key;
  using rest = Out(In...);
};
#else
template <class Key, class... In, class Out>
struct split_signature<caf::typed_mpi<caf::detail::type_list<Key, In...>, Out>> {
  using key = Key;
  using rest = caf::typed_mpi<caf::detail::type_list<In...>, Out>;
};
#endif

/// The inverse of `entities_handle`.
template <class Signatures>
struct split_interface {};

template <template <class...> class List, class... Signatures>
struct split_interface<List<Signatures...>> {
  using key = std::tuple_element_t<0, std::tuple<typename split_signature<Signatures>::key...>>;
  using handle = caf::typed_actor<typename split_signature<Signatures>::rest...>;
};

struct entity_binding {
  caf::strong_actor_ptr entities;
  caf::message id;
  /// CAF builds the names anew for each call, and few handles are ever asked for them.
  actor_interface (*make_interface)(const caf::actor_system&) = nullptr;
};

[[nodiscard]] caf::strong_actor_ptr make_entity_ref(entity_binding binding);

template <class Handle, class Entities>
[[nodiscard]] Handle bind_entity(const Entities& entities, caf::message id) {
  return caf::actor_cast<Handle>(
      make_entity_ref({caf::actor_cast<caf::strong_actor_ptr>(entities), std::move(id),
                       interface_of<Handle, caf::actor_system>}));
}

} // namespace detail

/// Returns a handle that puts `id` in front of each message, and forwards it to `entities`, which
/// comes from `cluster::entities` or `once`. It stays valid across passivation and migration, and
/// is null if `entities` is null. With an id of the wrong type, requests fail with
/// `invalid_argument`.
template <class Key>
[[nodiscard]] caf::actor entity_ref(const caf::actor& entities, Key id) {
  return detail::bind_entity<caf::actor>(entities, caf::make_message(std::move(id)));
}

/// The same for typed entities. The result has the interface of one entity.
template <class Entities, class Split = detail::split_interface<typename Entities::signatures>>
[[nodiscard]] typename Split::handle entity_ref(const Entities& entities, typename Split::key id) {
  return detail::bind_entity<typename Split::handle>(entities, caf::make_message(std::move(id)));
}

} // namespace caf_gossip
