/// What `entities` (cluster.hpp) needs to know. Programs whose nodes run entities also include
/// entities.hpp.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <vector>

#include <caf/actor_control_block.hpp>
#include <caf/deep_to_string.hpp>
#include <caf/fwd.hpp>

#include "caf_gossip/actor_directory.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/detail/fields.hpp"
#include "caf_gossip/durations.hpp"
#include "caf_gossip/entity_store.hpp"
#include "caf_gossip/refused.hpp"
#include "caf_gossip/state/event.hpp"
#include "caf_gossip/state_conversion.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip {

/// What happens to the later durable messages of a sender whose message is parked.
enum class poison_policy : std::uint8_t {
  /// They proceed, out of order.
  overtake,
  /// They wait until an operator has retried or discarded the parked message.
  block_sender,
};

struct entity_options {
  /// The default of `save_after`. It equals no duration.
  static constexpr std::optional<detail::any_duration> write_through{};

  /// An entity without messages is passivated after this time. Its next message reactivates it.
  std::chrono::milliseconds idle{std::chrono::minutes{2}};
  /// At one node, a message waits at most this long for its entity, and a response for the store or
  /// the replicas.
  std::chrono::milliseconds wait{5000};
  /// The number of replicas: a state survives when this many hosts crash at once. The default is 1,
  /// but 0 with a store or a transient state. Without a store, 0 makes the state volatile: it
  /// starts empty after a crash. Write-through needs none, and ignores it.
  std::optional<std::size_t> copies{};
  /// A response waits until the replicas have what the request has changed. Otherwise a crash can
  /// lose acknowledged changes.
  bool wait_for_copies = true;
  /// As the setting `in-partition=majority`, for this type alone.
  bool needs_majority = false;
  /// Activations on this node. The least recently used one is passivated to make room.
  std::size_t running_max = 100'000;
  /// A node with this many states of its own entities in memory rejects new entity ids.
  std::size_t states_max = 10'000'000;
  /// Keeps the states beyond the end of the cluster, and those of passivated entities instead of
  /// the memory. All hosts must use the same store.
  std::shared_ptr<entity_store> store{};
  /// By default a response waits for the commit of a `conditional_store`. A duration selects
  /// write-behind: a change is saved this much later, and a crash can lose it. Other stores offer
  /// only write-behind, so they need a duration.
  std::optional<detail::any_duration> save_after = write_through;
  /// A response that follows no change is sent without asking the store or the replicas whether
  /// this node still owns the entity. That is faster, but may be stale after a partition or pause.
  bool stale_reads = false;
  /// An entity that is active when it migrates, or when its host crashes, is reactivated on its new
  /// owner. One that was passivated for being idle is not.
  bool remember = false;
  /// A rebalance, or a message after a transaction, waits at most this long for an entity that
  /// awaits responses.
  std::chrono::milliseconds handoff_timeout{std::chrono::minutes{1}};
  /// With `copies = 0` and no store, a larger state is not serialized after each message, but only
  /// for its passivation. That is faster, but a failure then rolls back more than one message.
  std::size_t checked_bytes_max = std::numeric_limits<std::size_t>::max();
  /// The version of the state type. It is saved with each state. Raise it with each change of the
  /// type, and add an upgrade.
  std::uint32_t state_version = 0;
  /// How to read the states of earlier versions: `upgrade(from, to, function)`.
  std::vector<state_conversion> upgrades{};
  /// Saves states in an earlier version where that loses nothing, so that hosts of that version can
  /// still read them: `downgrade(from, to, function)`.
  std::optional<state_conversion> downgrade{};
  /// A handler's exception rolls its turn back, and terminates the activation as it would any
  /// actor. Without this the activation continues, with its timers and continuations.
  bool restart_on_exception = true;
  /// Messages of one entity from all senders, including the running one. Further ones are rejected.
  std::size_t mailbox_max = 1'000'000;
  /// A request that has waited this long at its entity's host fails as `not_delivered` instead of
  /// running. Set it a little below the callers' timeout, which CAF does not reveal. 0 = no limit.
  std::chrono::milliseconds request_age_max{0};
  /// The serialized states of this node's activations. With a store and without `remember`, the
  /// least recently used entities are passivated to stay below it. One entity with over half of it
  /// does not count.
  std::size_t running_bytes_max = std::size_t{128} << 20U;
  /// `send_durable` from this type fails while about this many messages wait for the receiver.
  std::size_t inbox_max = 100'000;
  /// The store also keeps each id as text and each state as JSON, for SQL queries on the view
  /// `caf_gossip_json`. Needs a `sqlite_store` or a `postgres_store`. Docs:
  /// guide/readable-state.md.
  bool store_json = false;
  /// A durable message to this type is parked when its handler has failed so often. A missing
  /// response, or a release that does not know the message, does not count.
  std::uint32_t message_attempts = 10;
  poison_policy on_poison = poison_policy::block_sender;
  /// Its entities can call `add_event`, and each deletion adds `entity_deleted` to the feed. Needs
  /// a `sqlite_store` or a `postgres_store`, and write-through. Docs: guide/feed.md.
  bool events = false;
  /// A transaction that changes an active entity passivates it, so the factory sees the new state.
  /// If false, a transaction runs no factory: an active entity keeps its behavior, captured
  /// variables, timers and promises, and a new participant has its default-constructed state.
  bool restart_after_transaction = true;
  /// A shard whose owner and replicas are all gone starts empty at once. Otherwise it refuses
  /// requests until a host with a copy returns, or until `cluster::accept_loss`.
  bool accept_loss = false;
};

/// The last message of an entity that moves or is idle, if it has a handler for it. Where the state
/// is transient, what that handler returns is the first message of its successor.
struct entity_ends {};

CAF_GOSSIP_FIELDS(entity_ends)

/// Precedes the receiver's id and the values of a durable message that the receiver has refused.
struct returned_message {};

CAF_GOSSIP_FIELDS(returned_message)

template <class Key, class Handle>
struct with_identity {
  using type = Handle;
};

#if CAF_GOSSIP_CAF_1

template <class Key, class... In, class Out>
struct with_identity<Key, Out(In...)> {
  using type = Out(Key, In...);
};

template <class Key, class... Signatures>
struct with_identity<Key, caf::type_list<Signatures...>> {
  using type = caf::typed_actor<typename with_identity<Key, Signatures>::type...>;
};

template <class Key, class... TraitOrSignatures>
struct with_identity<Key, caf::typed_actor<TraitOrSignatures...>>
    : with_identity<Key, typename caf::typed_actor<TraitOrSignatures...>::signatures> {};

#else

template <class Key, class... In, class Out>
struct with_identity<Key, caf::typed_mpi<caf::detail::type_list<In...>, Out>> {
  using type = caf::typed_mpi<caf::detail::type_list<Key, In...>, Out>;
};

template <class Key, class... Messages>
struct with_identity<Key, caf::typed_actor<Messages...>> {
  using type = caf::typed_actor<typename with_identity<Key, Messages>::type...>;
};

#endif

/// The handle of all entities whose own handle would be `Handle`: each message begins with a `Key`.
template <class Key, class Handle = caf::actor>
using entities_handle = typename with_identity<Key, Handle>::type;

// -- for the templates of this library ------------------------------------------------------------

class entity_home;
class state_schema;

namespace detail {
class service_provider;
} // namespace detail

/// What a node has to know of one kind of entities.
struct entity_kind_type {
  /// Returns the identity that a message begins with, as bytes.
  expected<byte_buffer> (*key_of)(const detail::message_content&) = nullptr;
  actor_interface interface;
  /// Spawns an entity. Empty on nodes that only talk to entities.
  std::function<caf::strong_actor_ptr(caf::actor_system&, std::shared_ptr<entity_home>)> make;
  /// CAF can write and read its state.
  bool is_portable = false;
  /// The serialized structure of the identities. Hosts must agree on it.
  std::string key_type{};
  /// Prints an identity that is given as bytes.
  std::string (*print_key)(const std::string&) = nullptr;
  /// The state is portable, but what the handler of `entity_ends` returns takes its place.
  bool may_use_last_message = false;
  /// For reports of states that cannot be read.
  std::uint32_t state_version = 0;
  /// Saves and loads a portable state.
  std::shared_ptr<const state_schema> schema{};
  /// Are these bytes the serialized form of an identity?
  bool (*is_key)(const std::string&) = nullptr;
  /// The state's constructor gets further arguments of `entities`.
  bool has_constructor_arguments = false;
  /// It gets those, `self` or the id, so a default-constructed state is no substitute.
  bool state_needs_actor = false;
  /// The type stands for a service, and has no entities. Only its hosts have a provider.
  bool is_service = false;
  std::shared_ptr<detail::service_provider> provider{};
  /// Returns a message with the identity that these bytes stand for, or else with a default one.
  caf::message (*key_message)(const std::string&) = nullptr;
  /// The names of the state's fields by version. Hosts and the store must agree on their order.
  std::map<std::uint32_t, std::string> field_names{};
};

[[nodiscard]] std::string
describe_key_type(const std::function<caf::error(caf::serializer&)>& write,
                  const std::function<caf::error(caf::deserializer&)>& read);

template <class Key>
[[nodiscard]] std::string key_type_of() {
  return describe_key_type(
      [](caf::serializer& sink) {
        Key key{};
        return detail::apply(sink, key);
      },
      [](caf::deserializer& source) {
        Key key{};
        return detail::apply(source, key);
      });
}

template <class Key>
[[nodiscard]] std::string print_key(const std::string& bytes) {
  const auto key = from_bytes<Key>({bytes.begin(), bytes.end()});
  return key ? caf::deep_to_string(*key) : caf::deep_to_string(bytes);
}

template <class Key>
[[nodiscard]] bool is_key_of(const std::string& bytes) {
  return from_bytes<Key>({bytes.begin(), bytes.end()}).has_value();
}

[[nodiscard]] bool is_key_affected(const entity_states_lost& event, const byte_buffer& key);

template <class Key>
[[nodiscard]] expected<byte_buffer> identity_in(const detail::message_content& what) {
  if (what.size() < 2 || !what.match_element<Key>(0))
    return fail(errc::invalid_argument,
                "a message for an entity must start with the entity id, of the type passed to "
                "`entities`, followed by at least one value");
  return to_bytes(what.get_as<Key>(0));
}

/// Tells the two forms of `entities` apart, whose second template argument is a factory or a
/// handle.
template <class Make>
concept entity_factory = !std::is_same_v<Make, entity_options> && !requires {
  typename Make::signatures;
};

/// entities.hpp specializes it.
template <class Key, class Make, class = void>
struct entities_made_by {
  using handle = caf::actor;

  static expected<entity_kind_type> type(caf::actor_system&, const std::string&, Make,
                                         const entity_options&) {
    static_assert(std::is_void_v<Make>,
                  "a node that hosts entities needs #include <caf_gossip/entities.hpp>");
    return {};
  }
};

namespace detail {

template <class T>
concept constructor_argument = !std::is_convertible_v<T&, const entity_options&>;

/// entities.hpp specializes it.
template <class Key, class Make>
struct argument_binder {
  static_assert(std::is_void_v<Make>,
                "further arguments of `entities` need caf::actor_from_state and #include "
                "<caf_gossip/entities.hpp>; a function captures its arguments");
};

} // namespace detail

// -- for subscribers of events --------------------------------------------------------------------

/// Is this entity in a shard that the event names? If not, this event does not concern it. `Key`
/// must be the key type of the event's entity type.
template <class Key>
[[nodiscard]] bool is_affected(const entity_states_lost& event, const Key& identity) {
  const auto key = to_bytes(identity);
  return key && is_key_affected(event, *key);
}

} // namespace caf_gossip
