/// Requests of entities, and responses by later turns, that survive every crash. Docs:
/// guide/durable-requests.md.
#pragma once

#include <concepts>
#include <cstdint>
#include <tuple>
#include <type_traits>

#include <caf/actor_cast.hpp>
#include <caf/actor_control_block.hpp>
#include <caf/delegated.hpp>
#include <caf/detail/implicit_conversions.hpp>
#include <caf/fwd.hpp>
#include <caf/message.hpp>
#include <caf/response_type.hpp>
#include <caf/result.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/detail/fields.hpp"
#include "caf_gossip/detail/pointer_view.hpp"
#include "caf_gossip/detail/type_ids.hpp"
#include "caf_gossip/durable_messages.hpp"
#include "caf_gossip/refused.hpp"

namespace caf_gossip {

namespace detail {

expected<void> request_from_entity(caf::scheduled_actor* self, const durable_send& request,
                                   const caf::message& context);
void defer_response(caf::scheduled_actor* self, std::uint64_t& token);
expected<void> send_reply(caf::scheduled_actor* self, std::uint64_t& token,
                          const caf::message& response);

template <class Value>
using sent_type = caf::detail::strip_and_convert_t<const Value&>;

template <class Signatures, class... Values>
concept accepts_values = requires {
  typename caf::response_type<Signatures, sent_type<Values>...>::type;
};

/// The signatures of a `self`.
template <class Self>
struct caller_interface {
  using type = caf::none_t;
};

template <class Actor>
requires requires {
  typename Actor::signatures;
}
struct caller_interface<Actor*> {
  using type = typename Actor::signatures;
};

template <pointer_view View>
struct caller_interface<View> {
  using type = typename self_traits<View>::handle::signatures;
};

/// Describes the type list of a response. An untyped handle has `caf::message` instead.
template <class Response>
struct response_values {
  using type = caf::message;
  template <class Signatures, class... Context>
  static constexpr bool is_handled = true;
};

template <template <class...> class List, class... Results>
struct response_values<List<Results...>> {
  using type = std::conditional_t<sizeof...(Results) <= 1,
                                  std::tuple_element_t<0, std::tuple<Results..., void>>,
                                  std::tuple<Results...>>;
  template <class Signatures, class... Context>
  static constexpr bool is_handled = accepts_values<Signatures, Context..., Results...>;
};

template <template <class...> class List>
struct response_values<List<void>> : response_values<List<>> {};
template <template <class...> class List>
struct response_values<List<caf::unit_t>> : response_values<List<>> {};

template <class Target, class... Values>
using response_values_of =
    response_values<caf::response_type_t<typename Target::signatures, sent_type<Values>...>>;

template <class Context>
inline constexpr bool is_request_context = false;
template <class First, class... Rest>
inline constexpr bool is_request_context<std::tuple<First, Rest...>> = true;

/// Converts the arguments of `reply_token::reply`.
template <class... Results>
struct reply_values {
  static caf::message make(const Results&... results) { return caf::make_message(results...); }
};

template <>
struct reply_values<void> : reply_values<> {};

} // namespace detail

/// The response of `Target` to `Values`: `void`, one value, or a `std::tuple` of several. It is
/// `caf::message` for an untyped handle.
template <class Target, class... Values>
using durable_result_t = typename detail::response_values_of<Target, Values...>::type;

/// Sends a request that takes effect exactly once, if the present turn commits. `target` is the
/// handle of an entity type, of one entity, of a transaction or of a service. For an entity type,
/// the first value is the receiver's id.
///
/// A later turn gets exactly one message: the values of the tuple `context`, followed by the
/// response or by `refused`. There is no timeout.
///
/// An error also rolls the turn back: those of `send_durable`, and actor_not_found while the
/// target has no host.
template <class Self, class Target, class Context, class... Values>
expected<void> request_durable([[maybe_unused]] Self self, [[maybe_unused]] const Target& target,
                               [[maybe_unused]] const Context& context,
                               [[maybe_unused]] const Values&... values) {
  constexpr bool has_actor = std::is_convertible_v<Self&, caf::scheduled_actor*>;
  constexpr bool has_context = detail::is_request_context<Context>;
  constexpr bool is_accepted = requires {
    requires detail::accepts_values<typename Target::signatures, Values...>;
  };
  static_assert(has_actor, "request_durable needs the `self` of an entity; a transaction can call "
                           "send_durable, and other callers use once");
  static_assert(has_context, "the third argument of request_durable is the context: a std::tuple "
                             "of at least one value, which selects the handler of the response");
  static_assert(is_accepted || !has_context,
                "request_durable takes a handle, a context, and a message that this handle "
                "accepts, which starts with the receiver's id for an entity type");
  if constexpr (has_actor && has_context && is_accepted) {
    const auto make_context = []<class... Parts>(const Parts&... parts) {
      using caller = typename detail::caller_interface<Self>::type;
      using response = detail::response_values_of<Target, Values...>;
      static_assert(response::template is_handled<caller, Parts...>,
                    "a typed caller of request_durable needs a handler for the context followed "
                    "by the response");
      static_assert(detail::accepts_values<caller, Parts..., refused>,
                    "a typed caller of request_durable needs a handler for the context followed "
                    "by caf_gossip::refused");
      return caf::make_message(parts...);
    };
    return detail::request_from_entity(
        self, {caf::actor_cast<caf::strong_actor_ptr>(target), caf::make_message(values...)},
        std::apply(make_context, context));
  } else {
    return {};
  }
}

/// Lets a later turn respond to a request, also after a crash. Keep it in the entity's state or in
/// a `stored_map`. It belongs to that entity, whose deletion refuses the request.
template <class Result = void, class... More>
class reply_token {
public:
  /// Takes over the request of the running handler, which returns the result. Rolls the turn back
  /// if this token is open, or if no handler of a request is running.
  [[nodiscard]] caf::result<Result, More...> defer(caf::scheduled_actor* self) {
    detail::defer_response(self, number_);
    return caf::delegated<Result, More...>{};
  }

  /// Responds with the results or with `refused` when the present turn commits, and closes the
  /// token. If the token is not open, the call fails with `invalid_state` and the turn continues.
  /// Any other error rolls the turn back.
  template <class... Values>
  expected<void> reply([[maybe_unused]] caf::scheduled_actor* self,
                       [[maybe_unused]] const Values&... values) {
    using results = detail::reply_values<Result, More...>;
    constexpr bool is_refusal = std::same_as<std::tuple<Values...>, std::tuple<refused>>;
    constexpr bool is_result = requires {
      results::make(values...);
    };
    static_assert(is_refusal || is_result,
                  "reply takes the result types of its reply_token, or caf_gossip::refused");
    if constexpr (is_refusal)
      return detail::send_reply(self, number_, caf::make_message(values...));
    else if constexpr (is_result)
      return detail::send_reply(self, number_, results::make(values...));
    else
      return {};
  }

  /// Between `defer` and `reply`. A copy does not notice the reply through another copy.
  [[nodiscard]] bool is_open() const { return number_ != 0; }

  friend bool operator==(const reply_token&, const reply_token&) = default;

  template <class Inspector>
  friend detail::inspect_result<Inspector> inspect(Inspector& f, reply_token& token) {
    return inspect_fields(f, "reply_token", "number", token.number_);
  }

private:
  std::uint64_t number_ = 0;
};

} // namespace caf_gossip
