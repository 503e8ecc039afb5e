/// Errors and response promises of CAF 0.17.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/atom.hpp>
#include <caf/error.hpp>
#include <caf/message.hpp>
#include <caf/response_promise.hpp>
#include <caf/typed_response_promise.hpp>

#include "actors/cluster/compat/error_number.hpp"

namespace caf_gossip::compat {

/// An atom in the context of an error. A `std::uint64_t` can be cast to it.
using wire_atom = caf::atom_value;

[[nodiscard]] inline error_number number_of(const caf::error& failure) {
  return failure ? error_number{failure.code(), static_cast<std::uint64_t>(failure.category())}
                 : error_number{};
}

[[nodiscard]] inline caf::error error_of(error_number number, caf::message context = {}) {
  if (number.code == 0)
    return {};
  return {number.code, static_cast<caf::atom_value>(number.category), std::move(context)};
}

/// Returns the same error with another context.
[[nodiscard]] inline caf::error with_context(const caf::error& failure, caf::message context) {
  return error_of(number_of(failure), std::move(context));
}

/// Has the receiver of a request dropped its promise? CAF 0.17 sends nothing then.
[[nodiscard]] inline bool is_broken_promise(const caf::error&) {
  return false;
}

/// The first one knows only the categories of CAF itself.
[[nodiscard]] inline std::string render(const caf::error& failure) {
  return caf::actor_system_config::render(failure);
}
[[nodiscard]] inline std::string render(const caf::actor_system& sys, const caf::error& failure) {
  return sys.render(failure);
}

/// Both respond with an empty message.
inline void fulfil(caf::response_promise& promise) {
  promise.deliver(caf::unit);
}
inline void fulfil(caf::typed_response_promise<void>& promise) {
  fulfil(static_cast<caf::response_promise&>(promise));
}

} // namespace caf_gossip::compat
