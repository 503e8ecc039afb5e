/// What the public headers need to work with both CAF 0.17 and CAF 1.x. Docs:
/// start/caf-versions.md.
#pragma once

#include <type_traits>

#include <caf/config.hpp>
#include <caf/error.hpp>
#include <caf/fwd.hpp>
#include <caf/message.hpp>
#include <caf/sec.hpp>

/// 1 with CAF 1.x, 0 with CAF 0.17.
#ifdef CAF_VERSION_MAJOR
#  define CAF_GOSSIP_CAF_1 1
#else
#  define CAF_GOSSIP_CAF_1 0
#endif

// The CMake package and pkg-config define it.
#if defined(CAF_GOSSIP_BUILT_FOR_CAF_1) && CAF_GOSSIP_BUILT_FOR_CAF_1 != CAF_GOSSIP_CAF_1
#  error "caf_gossip was built for another major version of CAF than the one on the include path"
#endif

#if !CAF_GOSSIP_CAF_1
#  include <caf/make_message.hpp>
#  include <caf/replies_to.hpp>
#  include <caf/type_erased_tuple.hpp>
#endif

namespace caf_gossip::detail {

#if CAF_GOSSIP_CAF_1

/// Runs the actors that a sender makes ready.
using execution_unit = caf::scheduler;
/// The values of a message.
using message_content = caf::message;
/// What `inspect` returns.
template <class Inspector>
using inspect_result = bool;

/// Serializes or deserializes one value.
template <class Inspector, class T>
[[nodiscard]] caf::error apply(Inspector& inspector, T& value) {
  if (inspector.apply(value))
    return {};
  return inspector.get_error() ? inspector.get_error() : caf::error{caf::sec::invalid_argument};
}

#else

using execution_unit = caf::execution_unit;
using message_content = caf::type_erased_tuple;
template <class Inspector>
using inspect_result = typename Inspector::result_type;

template <class Inspector, class T>
[[nodiscard]] caf::error apply(Inspector& inspector, T& value) {
  return inspector(value);
}

#endif

} // namespace caf_gossip::detail

namespace caf_gossip::compat {

#if CAF_GOSSIP_CAF_1

/// One signature of a typed actor.
template <class Request, class Response = void>
using signature = caf::result<Response>(Request);
/// The same for a request of several values.
template <class Response, class... Request>
using signature_for = caf::result<Response>(Request...);

/// The state of a `caf::stateful_actor`.
template <class Actor>
[[nodiscard]] auto state_of(Actor* self) -> decltype(self->state()) {
  return self->state();
}

#else

template <class Request, class Response = void>
using signature = typename caf::replies_to<Request>::template with<Response>;
template <class Response, class... Request>
using signature_for = typename caf::replies_to<Request...>::template with<Response>;

template <class Actor>
[[nodiscard]] auto state_of(Actor* self) -> decltype((self->state)) {
  return self->state;
}

#endif

} // namespace caf_gossip::compat
