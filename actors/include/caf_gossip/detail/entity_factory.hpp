/// Checks the factory that a program passes to `entities`, and erases its types.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/actor_system.hpp>
#include <caf/detail/type_traits.hpp>
#include <caf/infer_handle.hpp>
#include <caf/message_builder.hpp>
#include <caf/stateful_actor.hpp>
#include <caf/typed_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/detail/entity_actor.hpp"
#include "caf_gossip/entity_options.hpp"
#include "caf_gossip/state_declaration.hpp"
#include "caf_gossip/typed_state.hpp"

#if CAF_GOSSIP_CAF_1
#  include <caf/actor_from_state.hpp>
#endif

namespace caf_gossip {

/// Names the actors that such a function makes. It is never called.
template <class Behavior, class Actor, class Key>
std::type_identity<Actor> actor_made_by(const std::function<Behavior(Actor*, Key)>&);

template <class Make>
using factory_actor = typename decltype(actor_made_by(std::function{std::declval<Make>()}))::type;

template <class Actor>
using state_of_actor = std::remove_reference_t<decltype(compat::state_of(std::declval<Actor*>()))>;

/// The first rule that the arguments of `entities` break.
enum class factory_fault : std::uint8_t { none, signature, state, key, key_parameter, result };

template <class Key, class Make>
constexpr factory_fault fault_of_factory() {
  if constexpr (!requires { typename factory_actor<Make>; })
    return factory_fault::signature;
  else if constexpr (!requires { typename state_of_actor<factory_actor<Make>>; })
    return factory_fault::state;
  else if constexpr (!is_entity_id<Key> || !std::is_default_constructible_v<Key>)
    return factory_fault::key;
  else if constexpr (!std::is_invocable_v<Make&, factory_actor<Make>*, Key&>)
    return factory_fault::key_parameter;
  else if constexpr (!std::is_invocable_r_v<typename factory_actor<Make>::behavior_type, Make&,
                                            factory_actor<Make>*, Key&>)
    return factory_fault::result;
  else
    return factory_fault::none;
}

/// Gives one error for a wrong use, and none that follow from it.
template <class Key, class Make, factory_fault Fault = fault_of_factory<Key, Make>()>
struct checked_factory {
  using handle = caf::actor;

  static expected<entity_kind_type> type(caf::actor_system&, const std::string&, Make,
                                         const entity_options&) {
    static_assert(Fault != factory_fault::signature,
                  "an entity's factory has the two parameters (caf::stateful_actor<State>* self, "
                  "const Key& id), and neither may be `auto`");
    static_assert(Fault != factory_fault::state,
                  "`self` of an entity's factory points to a caf::stateful_actor<State>, or is a "
                  "Handle::stateful_pointer<State>");
    static_assert(
        Fault != factory_fault::key,
        "an entity id needs a default constructor, and an `inspect` if it is a type of your own");
    static_assert(
        Fault != factory_fault::key_parameter,
        "the second parameter of an entity's factory takes the id type Key of entities<Key>");
    static_assert(Fault != factory_fault::result,
                  "an entity's factory returns the entity's behavior: caf::behavior, or "
                  "Handle::behavior_type");
    return {};
  }
};

template <class Key, class Make>
struct checked_factory<Key, Make, factory_fault::none> {
  using actor = factory_actor<Make>;
  using handle = entities_handle<Key, caf::infer_handle_from_class_t<actor>>;

  static expected<entity_kind_type> type(caf::actor_system& in, const std::string& name, Make make,
                                         const entity_options& options) {
    const auto spawn = [make = std::move(make)](caf::actor_system& sys,
                                                const std::shared_ptr<entity_home>& home) {
      const auto spawn_with = [&](const auto&... arguments) {
        if constexpr (requires { requires Make::passes_key; })
          return spawn_entity(sys, make, home, from_bytes<Key>(home->identity()).value_or(Key{}),
                              arguments...);
        else
          return spawn_entity(sys, make, home, arguments...);
      };
      if constexpr (requires { make.constructor_arguments; })
        return std::apply(spawn_with, *make.constructor_arguments);
      else
        return spawn_with();
    };
    using state = state_of_actor<actor>;
    static_assert(support_of_state<state>() != state_support::missing,
                  "the state has no `inspect`, so it would be lost at each passivation and "
                  "migration; add one, or derive the state from caf_gossip::transient_state");
    constexpr bool has_arguments = requires(const Make& bound) {
      bound.constructor_arguments;
    };
    constexpr bool gets_key = requires {
      requires Make::passes_key;
    };
    constexpr bool gets_self =
        !std::is_aggregate_v<
            state> && std::is_constructible_v<state, actor*> && !std::is_constructible_v<state, detail::with_self*>;
    return declare_state<state>({.key_of = identity_in<Key>,
                                 .interface = interface_of<handle>(in),
                                 .make = spawn,
                                 .key_type = key_type_of<Key>(),
                                 .print_key = print_key<Key>,
                                 .is_key = is_key_of<Key>,
                                 .has_constructor_arguments = has_arguments,
                                 .state_needs_actor = has_arguments || gets_key || gets_self,
                                 .key_message = key_message},
                                name, options);
  }

private:
  static caf::message key_message(const std::string& bytes) {
    auto key = from_bytes<Key>({bytes.begin(), bytes.end()}).value_or(Key{});
    return caf::message_builder{}.append(std::move(key)).move_to_message();
  }

  template <class... Arguments>
  static caf::strong_actor_ptr spawn_entity(caf::actor_system& sys, const Make& make,
                                            const std::shared_ptr<entity_home>& home,
                                            Arguments&&... arguments) {
    using spawned = entity<actor, Key, Make>;
    constexpr auto lazily = caf::hidden + caf::lazy_init;
    if constexpr (detail::needs_self<state_of_actor<actor>, actor, Arguments...>)
      return caf::actor_cast<caf::strong_actor_ptr>(sys.spawn<spawned, lazily>(
          detail::with_self{}, make, home, std::forward<Arguments>(arguments)...));
    else
      return caf::actor_cast<caf::strong_actor_ptr>(
          sys.spawn<spawned, lazily>(make, home, std::forward<Arguments>(arguments)...));
  }
};

template <class Key, class Make>
struct entities_made_by<Key, Make, void> : checked_factory<Key, Make> {};

#if CAF_GOSSIP_CAF_1

/// The factory of the entities of `caf::actor_from_state<State>`. It calls `make_behavior` after
/// the last state has been loaded.
template <class Key, class State>
struct state_factory {
  using actor = caf::stateful_actor<State, typename caf::actor_from_state_t<State>::base_type>;

  /// An aggregate would take the key for its first member.
  static constexpr bool passes_key =
      !std::is_aggregate_v<
          State> && (std::is_constructible_v<State, Key> || std::is_constructible_v<State, actor*, Key>);

  typename actor::behavior_type operator()(actor* self, const Key&) const {
    return self->state().make_behavior();
  }
};

template <class Key, class State>
struct entities_made_by<Key, caf::actor_from_state_t<State>, void>
    : checked_factory<Key, state_factory<Key, State>> {
  static expected<entity_kind_type> type(caf::actor_system& in, const std::string& name,
                                         caf::actor_from_state_t<State>,
                                         const entity_options& options) {
    return checked_factory<Key, state_factory<Key, State>>::type(in, name, {}, options);
  }
};

namespace detail {

template <class Key, class State, class... Arguments>
struct bound_state_factory : state_factory<Key, State> {
  using actor = typename state_factory<Key, State>::actor;

  template <class... Leading>
  static constexpr bool accepts = std::is_constructible_v<State, Leading..., const Arguments&...>;
  static constexpr bool passes_key =
      !std::is_aggregate_v<State> && (accepts<Key> || accepts<actor*, Key>);

  static_assert(passes_key || accepts<actor*> || accepts<>,
                "the state needs a constructor that takes `self` and the id, each optionally, and "
                "then the further arguments of `entities`, by value or by const reference; "
                "entity_options come before these arguments");

  /// Shared, because each activation has a copy of its factory.
  std::shared_ptr<const std::tuple<Arguments...>> constructor_arguments;
};

template <class Key, class State>
struct argument_binder<Key, caf::actor_from_state_t<State>> {
  template <class... Arguments>
  static bound_state_factory<Key, State, Arguments...> bind(Arguments... arguments) {
    return {{}, std::make_shared<const std::tuple<Arguments...>>(std::move(arguments)...)};
  }
};

} // namespace detail

#endif

} // namespace caf_gossip
