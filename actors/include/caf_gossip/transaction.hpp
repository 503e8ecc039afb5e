/// Serializable transactions over the states of several entities. Docs: guide/transactions.md.
#pragma once

#include <functional>
#include <string>
#include <type_traits>
#include <utility>

#include <caf/actor.hpp>
#include <caf/actor_cast.hpp>
#include <caf/actor_system.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/detail/transaction_support.hpp"
#include "caf_gossip/once.hpp"
#include "caf_gossip/participant.hpp"

namespace caf_gossip {

/// The typed handle of a transaction. `Values` are its parameters, with ids for participants.
template <class Result, class... Values>
using transaction_handle = detail::call_handle<Result, Values...>;

/// Returns the handle of a transaction that hosts register. Its requests behave as with `once`.
/// Errors: not_started, disabled, invalid_argument, wrong_interface.
template <class Handle = caf::actor>
[[nodiscard]] expected<Handle> transaction(const cluster& node, const std::string& name) {
  auto& sys = detail::system_access::of(node);
  return detail::find_transaction(sys, name, interface_of<Handle>(sys)).map([](const auto& handle) {
    return caf::actor_cast<Handle>(handle);
  });
}

/// Registers a transaction on a node that hosts all its entity types, and returns its handle.
///
/// `entities` has one handle for each parameter that is a `participant` or a `std::vector` of them.
/// The function may run repeatedly, must not block, and must change only its participants. An
/// exception, or an error in an `expected` result, discards its changes.
///
/// For a typed handle, name the same `transaction_handle` here and on the callers. If a factory
/// calls a transaction on its own entity, each activation repeats that call, so let the call depend
/// on the state, or give it a fixed key.
///
/// An overloaded transaction coordinator fails a call after 5 s, or after a shorter
/// `request_age_max`. A durable request is refused if its participants are in another database, or
/// if there are none or more than 1 024.
///
/// Errors: those above, already_started, and invalid_argument if the types do not fit.
template <class Handle = caf::actor, class Function, class... Entities>
[[nodiscard]] expected<Handle> transaction(const cluster& node, const std::string& name,
                                           Function function, const Entities&... entities) {
  constexpr bool has_signature = requires {
    std::function{function};
  };
  static_assert(has_signature, "no parameter of a transaction's function may be `auto`");
  if constexpr (has_signature) {
    using signature = decltype(detail::transaction_signature{std::function{function}});
    static_assert(signature::handles > 0 && signature::handles == sizeof...(Entities),
                  "a transaction needs at least one participant parameter, and the handle of an "
                  "entity type for each");
    static_assert(!signature::returns_promise,
                  "a transaction returns void, a value or an `expected`, but no caf::result");
    static_assert(
        std::is_same_v<Handle, caf::actor> || std::is_same_v<Handle, typename signature::handle>,
        "the handle of a transaction is caf::actor, or the transaction_handle of its "
        "result and its parameters, with ids for participants");
    auto& sys = detail::system_access::of(node);
    if constexpr (!signature::returns_promise)
      return detail::add_transaction(
                 sys, name, signature{std::move(function)}.define(interface_of<Handle>(sys)),
                 {caf::actor_cast<caf::strong_actor_ptr>(entities)...})
          .map([](const auto& handle) { return caf::actor_cast<Handle>(handle); });
  }
  return {};
}

} // namespace caf_gossip
