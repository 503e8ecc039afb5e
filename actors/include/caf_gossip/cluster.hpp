/// The one header for the normal case: loading the module, the facade `cluster`, and all events.
///
/// More is in headers of its own: typed messages for actors in messages.hpp, errors as `caf::error`
/// in caf_error.hpp.
#pragma once

#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include <caf/actor.hpp>
#include <caf/actor_cast.hpp>
#include <caf/actor_control_block.hpp>
#include <caf/message.hpp>

#include "caf_gossip/actor_directory.hpp"
#include "caf_gossip/actor_handles.hpp"
#include "caf_gossip/any_actor.hpp"
#include "caf_gossip/ask_all.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/dead_letters.hpp"
#include "caf_gossip/durations.hpp"
#include "caf_gossip/entities/census.hpp"
#include "caf_gossip/entity_inspection.hpp"
#include "caf_gossip/entity_options.hpp"
#include "caf_gossip/host_status.hpp"
#include "caf_gossip/member_access.hpp"
#include "caf_gossip/routing.hpp"
#include "caf_gossip/singleton.hpp"
#include "caf_gossip/topic.hpp"

namespace caf_gossip {

namespace detail {
struct tracing_access;
} // namespace detail

#if CAF_GOSSIP_CAF_1
/// The module, for `CAF_MAIN(caf_gossip::node_module)` and `cfg.load<caf_gossip::node_module>()`.
/// Both do what `load` does. CAF calls these functions.
struct node_module : member_module {
  static void init_global_meta_objects();
  static void add_module_options(caf::actor_system_config& cfg);
};
#endif

/// Adds the module with remote actors and entities, its options and its message types to a
/// configuration. Call it before `cfg.parse`, so that file and command line are understood.
/// Harmless when repeated.
void load(caf::actor_system_config& cfg);

/// A light handle; copies speak of the same node. It must not outlive the actor system.
///
/// Its base classes have the calls for state (state_access.hpp) and membership (member_access.hpp).
/// All calls are thread-safe. Of those for actors, only `await`, `await_actors`, `ask_all` and
/// `spawn_on` block. `entities_of` can wait for a second, and `entities` for its database.
class cluster final : public member_access {
public:
  static cluster of(caf::actor_system& sys) { return {sys, module_of(sys)}; }

  /// As in `member_access`, for a condition that takes this class.
  [[nodiscard]] expected<void> await_state(const std::function<bool(const cluster&)>& holds,
                                           detail::any_duration limit) const {
    return member_access::await_state([&](const member_access&) { return holds(*this); }, limit);
  }

  // -- actors on all nodes ------------------------------------------------------------------------
  // Besides the errors that are named, the calls of this and the next section return `disabled`
  // with `gossip.actors-enabled=false`, and after `load_cluster` alone.
  //
  // A handle of an actor on another node connects when it is used first. When the other node is
  // gone, monitors, links and open requests learn of it at once. A handle never reaches a
  // successor.

  /// Lets all nodes find an actor of this system under a name of 1 to 255 printable bytes, until it
  /// ends. Several actors may share a name, here and elsewhere. Before the node has started, only
  /// this node finds it. Errors: invalid_argument, limit_reached.
  template <class Handle>
  [[nodiscard]] expected<void> publish(const std::string& name, const Handle& who) {
    return publish_actor(name, caf::actor_cast<caf::strong_actor_ptr>(who),
                         interface_of<Handle>(system()));
  }

  /// Errors: actor_not_found, when this node has not published that actor under that name.
  template <class Handle>
  [[nodiscard]] expected<void> withdraw(std::string_view name, const Handle& who) {
    return withdraw_actor(name, caf::actor_cast<caf::strong_actor_ptr>(who));
  }

  /// Returns an actor with this name: one of this node if there is one, otherwise one in its zone.
  /// Errors: actor_not_found; wrong_interface, when none of them takes the messages of `Handle`.
  template <class Handle = caf::actor>
  [[nodiscard]] expected<Handle> find(std::string_view name) const {
    return find_actor(name, wanted<Handle>()).map([](const caf::strong_actor_ptr& who) {
      return caf::actor_cast<Handle>(who);
    });
  }

  /// Returns all actors with this name and interface; those of this node come first, then those in
  /// its zone. Errors: not_started, until this node has joined.
  template <class Handle = caf::actor>
  [[nodiscard]] expected<std::vector<Handle>> find_all(std::string_view name) const {
    return find_actors(name, wanted<Handle>())
        .map([](const std::vector<caf::strong_actor_ptr>& all) {
          std::vector<Handle> result;
          result.reserve(all.size());
          for (const auto& who : all)
            result.push_back(caf::actor_cast<Handle>(who));
          return result;
        });
  }

  /// Waits until there is such an actor. Not for the handlers of actors: these send `await_actor`
  /// to `directory()`. Errors: timeout, wrong_interface.
  template <class Handle = caf::actor>
  [[nodiscard]] expected<Handle> await(std::string_view name, detail::any_duration limit) const {
    return wait_for_actor(name, wanted<Handle>(), limit).map([](const caf::strong_actor_ptr& who) {
      return caf::actor_cast<Handle>(who);
    });
  }

  /// Waits until so many actors have this name. Errors: timeout, saying how many there are.
  [[nodiscard]] expected<void> await_actors(std::string_view name, std::size_t count,
                                            detail::any_duration limit) const;

  /// Sends an actor an `actor_up` for each actor of that name, those that are there first, and an
  /// `actor_down` when one is gone. It ends with the subscriber or by `unwatch`. Errors:
  /// invalid_argument, limit_reached.
  [[nodiscard]] expected<void> watch(const std::string& name, const any_actor& who) const;
  void unwatch(const any_actor& who) const;

  /// Sends an actor one `node_down` when a member is gone; at once if there is no such member.
  /// Errors: limit_reached (4096 monitors).
  [[nodiscard]] expected<void> monitor_node(const any_actor& who, const node_id& member) const;

  // -- many actors, or one ------------------------------------------------------------------------

  /// Returns a handle to publish and subscribe with. A topic needs no setup; its name has up to 245
  /// printable bytes. Errors: invalid_argument.
  [[nodiscard]] expected<topic_handle> topic(const std::string& name) const;

  /// Returns an actor that forwards messages to the actors with this name, wherever they are.
  /// Sender and request stay as they are, so the answer comes from who has got the message. While
  /// there is no such actor, messages wait. Errors: invalid_argument; for `route::idle`, which is
  /// the sender itself, also those of `watch`.
  [[nodiscard]] expected<caf::actor> router(const std::string& name, routing_policy how = {},
                                            const routing_limits& limits = {}) const;

  /// The same with a preference for the own zone: `router("worker", prefer_zone{route::random{}})`.
  /// It is a template so that `router(name, {})` selects the overload above.
  template <std::same_as<prefer_zone> Preference>
  [[nodiscard]] expected<caf::actor> router(const std::string& name, Preference preference,
                                            const routing_limits& limits = {}) const {
    return make_router(name, {{}, std::move(preference.policy), true}, limits);
  }

  /// Both with a typed handle. The router uses only the actors that are published with the messages
  /// of `Handle`. Errors: also wrong_interface, if actors have the name and none of them fits.
  template <detail::actor_handle Handle>
  [[nodiscard]] expected<Handle> router(const std::string& name, routing_policy policy = {},
                                        const routing_limits& limits = {}) const {
    return typed_router<Handle>(name, {{}, std::move(policy)}, limits);
  }
  template <detail::actor_handle Handle, std::same_as<prefer_zone> Preference>
  [[nodiscard]] expected<Handle> router(const std::string& name, Preference preference,
                                        const routing_limits& limits = {}) const {
    return typed_router<Handle>(name, {{}, std::move(preference.policy), true}, limits);
  }
  /// The same for some members: `router("worker", with_labels{{{"gpu", "a100"}}})`.
  template <detail::actor_handle Handle = caf::actor, std::same_as<with_labels> Selection>
  [[nodiscard]] expected<Handle> router(const std::string& name, Selection selection,
                                        const routing_limits& limits = {}) const {
    return typed_router<Handle>(name, std::move(selection), limits);
  }

  /// Sends a request to each selected actor, and returns when all have responded or `timeout` has
  /// passed. Delivery is at-most-once, and no actor is no error. Not for the handlers of actors:
  /// these send their request to a `collector`. Errors: invalid_argument; not_started, if this node
  /// is not running or does not join within `timeout`.
  template <class Result, class... Values>
  [[nodiscard]] expected<std::vector<member_response<Result>>>
  ask_all(const actor_selection& actors, detail::any_duration timeout, Values&&... values) const {
    return collect(actors, timeout, caf::make_message(std::forward<Values>(values)...))
        .map([](const collected_responses& all) { return all.as<Result>(); });
  }
  /// Returns an actor that does the same with each request, and responds with
  /// `collected_responses`. Give that request a longer timeout than `timeout`. It fails with
  /// not_started until this node has joined.
  [[nodiscard]] expected<caf::actor> collector(const actor_selection& actors,
                                               detail::any_duration timeout) const;

  /// Offers to run the one actor of this name, and returns an actor that forwards to it, wherever
  /// it runs. All nodes that may run it make this call, once. The one that was admitted first
  /// runs it; the next one when that is gone (singleton.hpp). Errors: invalid_argument,
  /// limit_reached.
  [[nodiscard]] expected<caf::actor> singleton(const std::string& name, singleton_factory make,
                                               const singleton_options& how = {});

  /// The same with a `fenced_singleton_factory`, which gets the fencing token of the lease. It
  /// needs `options.store`. A factory that can be called without a token selects the overload
  /// above.
  template <class Make>
  requires(!std::is_convertible_v<
               Make, singleton_factory> && std::is_convertible_v<Make, fenced_singleton_factory>)
      [[nodiscard]] expected<caf::actor> singleton(const std::string& name, Make make,
                                                   const singleton_options& options) {
    return add_singleton(name, std::move(make), options, true);
  }

  /// Both for a factory that returns a typed handle. The actor is published with that interface.
  /// The result is an `expected` of that handle, or of `Handle` if one is named.
  template <class Handle = void, detail::typed_singleton_factory Make>
  [[nodiscard]] auto singleton(const std::string& name, Make make,
                               const singleton_options& options = {}) {
    using spawned = detail::singleton_handle<Make>;
    using result = std::conditional_t<std::is_void_v<Handle>, spawned, Handle>;
    static_assert(
        std::is_convertible_v<spawned, result>,
        "the factory of singleton<Handle> must return an actor with the messages of Handle");
    auto untyped = [make = std::move(make)](caf::actor_system& sys,
                                            [[maybe_unused]] fencing_token token) mutable {
      if constexpr (detail::takes_token<Make>)
        return caf::actor_cast<caf::actor>(make(sys, token));
      else
        return caf::actor_cast<caf::actor>(make(sys));
    };
    return add_singleton(name, std::move(untyped), options, detail::takes_token<Make>,
                         wanted<spawned>(), wanted<result>())
        .map([](const caf::actor& proxy) { return caf::actor_cast<result>(proxy); });
  }

  /// Runs its share of the actors that exist once for each identity: `make(self, identity)` returns
  /// the behavior of one, and `self` is a `caf::stateful_actor` whose state moves with it. Returns
  /// an `entities_handle`, which takes messages for all of them that begin with the identity. It is
  /// typed if `self` is. Errors: invalid_argument, also if the store's database is a copy of
  /// another type's; already_started, if this node hosts the type; wrong_interface, if an earlier
  /// handle has another key type or further messages.
  template <class Key, entity_factory Make>
  [[nodiscard]] auto entities(const std::string& kind, Make make, const entity_options& how = {}) {
    return host_entities<Key>(kind, std::move(make), how);
  }
  /// The same for `caf::actor_from_state`, with further arguments for the state's constructor. They
  /// are stored once, and all activations get them as const references, on any thread.
  template <class Key, entity_factory Make, class Argument, class... Arguments>
  [[nodiscard]] auto entities(const std::string& type, Make, const entity_options& options,
                              Argument first, Arguments... rest) {
    return host_entities<Key>(
        type, detail::argument_binder<Key, Make>::bind(std::move(first), std::move(rest)...),
        options);
  }
  template <class Key, entity_factory Make, detail::constructor_argument Argument,
            class... Arguments>
  [[nodiscard]] auto entities(const std::string& type, Make make, Argument first,
                              Arguments... rest) {
    return entities<Key>(type, std::move(make), entity_options{}, std::move(first),
                         std::move(rest)...);
  }
  /// Returns the handle without hosting the type, which this node may still do later. `Handle` is
  /// that of one entity. Errors: invalid_argument; wrong_interface, if hosts are known already.
  template <class Key, class Handle = caf::actor>
  [[nodiscard]] expected<entities_handle<Key, Handle>> entities(const std::string& kind,
                                                                const entity_options& how = {}) {
    using all = entities_handle<Key, Handle>;
    return add_entities(kind, {identity_in<Key>, wanted<all>(), {}, false, key_type_of<Key>()}, how)
        .map([](const auto& door) { return caf::actor_cast<all>(door); });
  }
  /// Returns the member that runs the entity, or will. Call `entities` before. Errors:
  /// actor_not_found; invalid_argument for an identity of another type.
  template <class Key>
  [[nodiscard]] expected<node_id> owner(const std::string& kind, const Key& identity) const {
    return entity_owner(kind, caf::make_message(identity, entity_ends{}));
  }
  /// Returns what each host of this kind has, or of all kinds, as it was up to a second ago.
  /// Sorted by kind and member. With more than six members it asks the hosts, and waits up to a
  /// second for them; without `gossip.actors-enabled` it then returns older values.
  /// Errors: not_started, until this node has joined.
  [[nodiscard]] expected<std::vector<entity_census>> entities_of(std::string_view kind = {}) const;

  /// Chooses a member with actors enabled. Calls are independent, so `round_robin` is random here.
  [[nodiscard]] expected<node_id> choose_member(routing_policy how = route::random{}) const;

  /// Spawns an actor of a type that the other node has registered (`add_actor_type`), with a name
  /// in the directory if one is given. Waits for it, so it is not for the handlers of actors: these
  /// send `spawn_on_member` to `directory()`. Errors: unknown_authority, wrong_interface, timeout,
  /// and invalid_argument for a type or arguments that the node does not know.
  template <class Handle = caf::actor>
  [[nodiscard]] expected<Handle>
  spawn_on(const node_id& member, const std::string& type, const caf::message& arguments,
           const std::string& name = {}, detail::any_duration limit = std::chrono::seconds{5}) {
    return spawn_remotely(member, type, arguments, name, limit, wanted<Handle>())
        .map([](const caf::strong_actor_ptr& who) { return caf::actor_cast<Handle>(who); });
  }

  [[nodiscard]] caf_gossip::actor_metrics actor_metrics() const;

  /// The same calls as messages, for actors.
  [[nodiscard]] actor_directory_handle directory() const;

  // -- weight and drain ---------------------------------------------------------------------------
  // They cover all entity types of this node, never wait, and also work before `start`. A change
  // lasts until the process exits. Errors of all: invalid_state on a client; limit_reached if this
  // node's shared state is full.

  /// Replaces `gossip.host-weight`. Errors: invalid_argument unless it is 1 to 10 000.
  [[nodiscard]] expected<void> set_host_weight(std::uint32_t weight);
  /// Starts to move all shards and replicas to other hosts. This node stays a member, and can still
  /// call entities. Errors: invalid_state if no other host can take one of its types.
  [[nodiscard]] expected<void> drain();
  [[nodiscard]] expected<void> undrain();
  [[nodiscard]] expected<host_status> hosting() const;

  // -- looking inside entities --------------------------------------------------------------------
  // They ask the hosts and wait; actors send entity_inspection.hpp to `entity_inspector()`. Any
  // member or client may call them, also without a call of `entities`. Errors of all: disabled,
  // actor_not_found (the type has no host), wrong_interface (another key type), wrong_protocol (a
  // refused host), timeout, and the errors of the entity's owner or its store.

  /// Returns a page of ids, in memory or in the store, in no useful order. Pass the page's `next`
  /// until it is empty. An id that exists throughout appears, and twice if it is first saved
  /// meanwhile. After an error the same cursor can be tried again. Errors: disabled, also for a
  /// store that cannot list; invalid_argument for the cursor or the page size.
  template <class Key>
  [[nodiscard]] expected<entity_page<Key>>
  list_entities(std::string type, std::string cursor = {},
                std::uint32_t page_size = caf_gossip::list_entities::default_page_size) const {
    return list_entities({std::move(type), key_type_of<Key>(), std::move(cursor), page_size})
        .map([](const entity_key_page& page) { return page.decode<Key>(); });
  }
  /// Runs no code of the entity, and works for unreadable states.
  template <class Key>
  [[nodiscard]] expected<entity_info> describe_entity(std::string type,
                                                      const std::type_identity_t<Key>& id) const {
    return describe_entity({select_entity<Key>(std::move(type), id)});
  }
  /// Deletes the state, reminders and subscriptions, also if the state is unreadable. Returns when
  /// that is durable. An unknown id is no error. After an error it may or may not be deleted.
  /// With a built-in store, the durable messages in its inbox return to their senders.
  template <class Key>
  [[nodiscard]] expected<void> delete_entity(std::string type,
                                             const std::type_identity_t<Key>& id) {
    return delete_entity({select_entity<Key>(std::move(type), id)});
  }

  /// The same with the messages, for another timeout or for ids as text.
  [[nodiscard]] expected<entity_key_page> list_entities(caf_gossip::list_entities request) const;
  [[nodiscard]] expected<entity_info> describe_entity(caf_gossip::describe_entity request) const;
  [[nodiscard]] expected<void> delete_entity(caf_gossip::delete_entity request);

  /// Lets the lost shards of a type start without their states: those that refuse requests, because
  /// their owner and replicas are gone. Returns how many there were. It does not cover later
  /// losses. After an error some shards may have started; repeat the call.
  [[nodiscard]] expected<std::size_t> accept_loss(const std::string& type);

  // -- stored messages (operate/dead-letters.md) --------------------------------------------------

  /// These work like the calls above, on one page at a time. Further errors: disabled (the store is
  /// not built in). After an error a change may have happened.
  [[nodiscard]] expected<message_page> list_messages(const message_query& query) const;
  /// Counts all stored messages and reminders, and without `id` the contexts of the type's open
  /// requests. It reads only `type`, `id`, `cursor` and `timeout`.
  [[nodiscard]] expected<message_type_page> list_message_types(const message_query& query) const;
  /// Gives the messages new attempts, without a delay.
  [[nodiscard]] expected<message_changes> retry_messages(const message_query& query);
  /// Deletes the messages. Only the callers of durable requests are notified, by a refusal.
  [[nodiscard]] expected<message_changes> discard_messages(const message_query& query);
  /// Like `delete_entity`, but chooses and counts what happens to the inbox.
  [[nodiscard]] expected<message_changes>
  delete_with_inbox(const caf_gossip::delete_entity& request, inbox_disposal inbox);

  // -- actors -------------------------------------------------------------------------------------

  [[nodiscard]] entity_inspector_handle entity_inspector() const;

private:
  friend struct detail::tracing_access;
  using state_access::owner;

  cluster(caf::actor_system& sys, cluster_module* owner) : member_access(sys, owner) {}

  [[nodiscard]] expected<collected_responses> collect(const actor_selection& actors,
                                                      std::chrono::milliseconds timeout,
                                                      caf::message request) const;
  [[nodiscard]] expected<caf::actor> make_router(const std::string& name, with_labels selection,
                                                 const routing_limits& limits,
                                                 const actor_interface& interface = {}) const;
  template <class Handle>
  expected<Handle> typed_router(const std::string& name, with_labels selection,
                                const routing_limits& limits) const {
    if (auto found = find<Handle>(name);
        detail::is_typed_handle<Handle> && !found && found.error().code == errc::wrong_interface)
      return found;
    return make_router(name, std::move(selection), limits, wanted<Handle>())
        .map([](const caf::actor& proxy) { return caf::actor_cast<Handle>(proxy); });
  }
  [[nodiscard]] expected<caf::actor>
  add_singleton(const std::string& name, fenced_singleton_factory make,
                const singleton_options& options, bool needs_token,
                const actor_interface& published = {}, const actor_interface& required = {});
  template <class Key, class Make>
  auto host_entities(const std::string& name, Make make, const entity_options& options) {
    using made = entities_made_by<Key, Make>;
    return made::type(system(), name, std::move(make), options)
        .and_then(
            [&](entity_kind_type&& type) { return add_entities(name, std::move(type), options); })
        .map([](const auto& proxy) { return caf::actor_cast<typename made::handle>(proxy); });
  }
  expected<caf::strong_actor_ptr> add_entities(const std::string& kind, entity_kind_type type,
                                               const entity_options& how);
  [[nodiscard]] expected<node_id> entity_owner(const std::string& kind,
                                               const caf::message& letter) const;
  expected<void> publish_actor(const std::string& name, const caf::strong_actor_ptr& who,
                               const actor_interface& interface);
  expected<void> withdraw_actor(std::string_view name, const caf::strong_actor_ptr& who);
  [[nodiscard]] expected<caf::strong_actor_ptr> find_actor(std::string_view name,
                                                           const actor_interface& interface) const;
  [[nodiscard]] expected<std::vector<caf::strong_actor_ptr>>
  find_actors(std::string_view name, const actor_interface& interface) const;
  [[nodiscard]] expected<caf::strong_actor_ptr>
  wait_for_actor(std::string_view name, const actor_interface& interface,
                 std::chrono::milliseconds limit) const;
  expected<caf::strong_actor_ptr> spawn_remotely(const node_id& member, const std::string& type,
                                                 caf::message arguments, const std::string& name,
                                                 std::chrono::milliseconds limit,
                                                 const actor_interface& interface) const;

  /// CAF makes the names of the messages anew with each call.
  template <class Handle>
  const actor_interface& wanted() const {
    static const auto result = interface_of<Handle>(system());
    return result;
  }
};

} // namespace caf_gossip
