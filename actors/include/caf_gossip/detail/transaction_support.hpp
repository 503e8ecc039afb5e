/// Erases the types of a transaction's function. It is no interface for programs.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include <caf/actor_control_block.hpp>
#include <caf/expected.hpp>
#include <caf/message.hpp>
#include <caf/typed_actor.hpp>

#include "caf_gossip/actor_directory.hpp"
#include "caf_gossip/caf_error.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/detail/state_class.hpp"
#include "caf_gossip/entity_options.hpp"
#include "caf_gossip/participant.hpp"
#include "caf_gossip/state_access.hpp"

namespace caf_gossip::detail {

struct participant_type {
  const state_class* state = nullptr;
  std::string key_type;
};

/// The ids of a call, for each parameter that takes participants.
using participant_ids = std::vector<std::vector<expected<byte_buffer>>>;
/// Moves through one copy for each of these ids.
using copy_cursor = std::vector<participant_copy*>::const_iterator;

struct transaction_definition {
  std::vector<participant_type> types;
  /// Returns nothing if the values do not match the parameters.
  std::optional<participant_ids> (*ids_in)(const caf::message&) = nullptr;
  /// Returns the response. It may throw.
  std::function<caf::message(const caf::message&, copy_cursor)> run;
  actor_interface interface;
};

/// It has no instances. It derives from the facade to name a protected member.
struct system_access : state_access {
  static caf::actor_system& of(const state_access& node) {
    return (node.*&system_access::system)();
  }
};

expected<caf::strong_actor_ptr> add_transaction(caf::actor_system& sys, const std::string& name,
                                                transaction_definition definition,
                                                const std::vector<caf::strong_actor_ptr>& handles);
expected<caf::strong_actor_ptr> find_transaction(caf::actor_system& sys, const std::string& name,
                                                 const actor_interface& interface);

/// `value` is what the caller sends for a parameter.
template <class Parameter>
struct transaction_parameter {
  using value = Parameter;
  static constexpr std::size_t handles = 0;
  static void add_type(std::vector<participant_type>&) {}
  static void add_ids(const value&, participant_ids&) {}
  static Parameter bind(const value& argument, copy_cursor&) { return argument; }
};

template <class State, class Key>
struct transaction_parameter<participant<State, Key>> {
  using value = Key;
  static constexpr std::size_t handles = 1;
  static void add_type(std::vector<participant_type>& types) {
    static_assert(std::is_default_constructible_v<State>,
                  "the state of a participant needs a default constructor");
    types.push_back({&class_of_state<std::remove_const_t<State>>, key_type_of<Key>()});
  }
  static void add_ids(const Key& id, participant_ids& ids) { ids.push_back({to_bytes(id)}); }
  static participant<State, Key> bind(const Key& id, copy_cursor& next) { return {**next++, id}; }
};

template <class State, class Key>
struct transaction_parameter<std::vector<participant<State, Key>>> {
  using value = std::vector<Key>;
  static constexpr std::size_t handles = 1;
  static constexpr auto add_type = transaction_parameter<participant<State, Key>>::add_type;
  static void add_ids(const value& list, participant_ids& ids) {
    ids.emplace_back();
    for (const auto& id : list)
      ids.back().push_back(to_bytes(id));
  }
  static std::vector<participant<State, Key>> bind(const value& list, copy_cursor& next) {
    std::vector<participant<State, Key>> bound;
    bound.reserve(list.size());
    for (const auto& id : list)
      bound.emplace_back(**next++, id);
    return bound;
  }
};

/// `value` is what the caller gets unless it gets an error.
template <class Result>
struct transaction_result {
  using value = Result;
  template <class Call>
  static caf::message of(const Call& call) {
    if constexpr (std::is_void_v<Result>) {
      call();
      return caf::make_message();
    } else {
      return caf::make_message(call());
    }
  }
};

template <class Value>
struct fallible_result {
  using value = Value;
  static caf::message failed(const error& reason) { return caf::make_message(to_caf(reason)); }
  static caf::message failed(const caf::error& reason) { return caf::make_message(reason); }
  template <class Call>
  static caf::message of(const Call& call) {
    const auto result = call();
    if constexpr (std::is_same_v<decltype(call()), caf::error>)
      return result ? failed(result) : caf::make_message();
    else if constexpr (std::is_void_v<Value>)
      return result ? caf::make_message() : failed(result.error());
    else
      return result ? caf::make_message(*result) : failed(result.error());
  }
};

template <class Value>
struct transaction_result<expected<Value>> : fallible_result<Value> {};
template <class Value>
struct transaction_result<caf::expected<Value>> : fallible_result<Value> {};
template <>
struct transaction_result<caf::error> : fallible_result<void> {};

#if CAF_GOSSIP_CAF_1
template <class Result, class... Values>
using call_handle = caf::typed_actor<caf::result<Result>(Values...)>;
#else
template <class Result, class... Values>
using call_handle = caf::typed_actor<typename caf::replies_to<Values...>::template with<Result>>;
#endif

template <class Result, class... Parameters>
struct transaction_signature {
  template <class Parameter>
  using traits = transaction_parameter<std::remove_cvref_t<Parameter>>;
  template <class Parameter>
  using value = typename traits<Parameter>::value;
  using handle = call_handle<typename transaction_result<Result>::value, value<Parameters>...>;

  static constexpr std::size_t handles = (0 + ... + traits<Parameters>::handles);
  static constexpr bool returns_promise = is_instance_of<Result, caf::result>;

  explicit transaction_signature(std::function<Result(Parameters...)> called)
      : function(std::move(called)) {}

  static std::optional<participant_ids> ids_in(const caf::message& call) {
    if (!call.match_elements<value<Parameters>...>())
      return std::nullopt;
    participant_ids ids;
    std::size_t index = 0;
    (traits<Parameters>::add_ids(call.get_as<value<Parameters>>(index++), ids), ...);
    return ids;
  }

  caf::message operator()(const caf::message& call, copy_cursor next) const {
    return run(call, next, std::index_sequence_for<Parameters...>{});
  }

  template <std::size_t... Indexes>
  caf::message run(const caf::message& call, copy_cursor next,
                   std::index_sequence<Indexes...>) const {
    // Braces evaluate from left to right.
    std::tuple<std::remove_cvref_t<Parameters>...> bound{
        traits<Parameters>::bind(call.get_as<value<Parameters>>(Indexes), next)...};
    return transaction_result<Result>::of(
        [&] { return function(static_cast<Parameters&&>(std::get<Indexes>(bound))...); });
  }

  [[nodiscard]] transaction_definition define(actor_interface interface) const {
    transaction_definition definition{{}, ids_in, *this, std::move(interface)};
    (traits<Parameters>::add_type(definition.types), ...);
    return definition;
  }

  std::function<Result(Parameters...)> function;
};

} // namespace caf_gossip::detail
