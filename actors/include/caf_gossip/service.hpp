/// Calls to an outside system, which entities make with `request_durable`. Docs: guide/services.md.
#pragma once

#include <chrono>
#include <concepts>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <variant>

#include <caf/actor.hpp>
#include <caf/actor_cast.hpp>
#include <caf/actor_system.hpp>
#include <caf/message.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/detail/transaction_support.hpp"
#include "caf_gossip/durable_requests.hpp"
#include "caf_gossip/refused.hpp"
#include "caf_gossip/retry_after.hpp"
#include "caf_gossip/withdrawal.hpp"

namespace caf_gossip {

struct service_options {
  /// The database of the calling entities.
  std::shared_ptr<entity_store> store{};
  /// Attempts at a time, in the whole cluster; 1 to 1024. A failover can exceed it.
  std::size_t concurrency = 8;
  /// An attempt without a response is retried after this time. Its late response still counts.
  std::chrono::milliseconds timeout{std::chrono::seconds{30}};
  /// The pause between the attempts of one call grows from 1 s up to this, less some jitter.
  std::chrono::milliseconds retry_max{std::chrono::minutes{5}};
  /// Attempts that begin in a second, in the whole cluster; 0.0001 to 1 000 000, or 0 for no limit.
  /// Attempts are spread out, at about 5 % below this rate, whatever the hosts' clocks show.
  double calls_per_second = 0;
};

/// The typed handle of a service. `Values` do not include the idempotency key.
template <class Result, class... Values>
using service_handle = detail::call_handle<Result, Values...>;

/// What the function of a service returns: a `Result`, a final `refused`, an error to retry, or
/// `retry_after`.
///
/// After a second `retry_after` within a minute, the host keeps for up to a minute to the rate that
/// the provider has just admitted. A pause takes about a second to reach the other side of a
/// partition, which can miss a short pause unless the service has `calls_per_second`.
template <class Result = void>
class service_result {
public:
  service_result() {
    static_assert(std::is_void_v<Result>, "a service_result needs a value, `refused` or an error");
  }
  template <std::convertible_to<Result> Value = Result>
  service_result(Value value)
      : message_(caf::make_message(static_cast<Result>(std::move(value)))) {}
  service_result(refused refusal) : message_(caf::make_message(std::move(refusal))) {}
  service_result(const retry_after& pause) : service_result(to_caf(pause)) {}
  service_result(const caf::error& failure) : message_(caf::make_message(failure)) {}
  service_result(const tl::unexpected<error>& failure) : service_result(to_caf(failure.value())) {}

  /// What an actor would respond with.
  [[nodiscard]] const caf::message& message() const { return message_; }

private:
  caf::message message_ = caf::make_message();
};

namespace detail {

/// Gets the key and the values. Returns nothing if they do not match its parameters, and may throw.
using service_function = std::function<std::optional<caf::message>(caf::message&)>;
using service_spawner = std::function<caf::strong_actor_ptr(caf::actor_system&)>;
using service_code = std::variant<service_function, service_spawner>;

expected<caf::strong_actor_ptr> find_service(caf::actor_system& sys, const std::string& name,
                                             actor_interface interface);
expected<caf::strong_actor_ptr> add_service(caf::actor_system& sys, const std::string& name,
                                            actor_interface interface, service_code code,
                                            const service_options& options);

template <class Result>
struct service_response : transaction_result<Result> {};

template <class Result>
struct service_response<service_result<Result>> {
  using value = Result;
  static caf::message of(const auto& call) { return call().message(); }
};

template <class Outcome>
concept service_verdict = std::same_as<Outcome, refused> || std::same_as<Outcome, retry_after>;

template <class... Outcomes>
struct service_response<std::variant<Outcomes...>> : transaction_result<std::variant<Outcomes...>> {
  static constexpr bool hides_refusal = (service_verdict<Outcomes> || ...);
};

template <class Result, service_verdict Verdict>
struct service_response<tl::expected<Result, Verdict>> {
  static constexpr bool hides_refusal = true;
};

/// Both give one error for a wrong use, and none that follow from it.
template <class Handle, class Function>
service_code erase_service_function(const Function&) {
  static_assert(std::is_void_v<Function>, "the first parameter of a service's function is the "
                                          "idempotency key, a const std::string&");
  return {};
}

template <class Handle, class Result, class Key, class... Values>
requires std::is_convertible_v<const std::string&, Key>
    service_code erase_service_function(const std::function<Result(Key, Values...)>& function) {
  using response = service_response<Result>;
  if constexpr (is_instance_of<Result, caf::result> || requires {
                  requires response::hides_refusal;
                }) {
    static_assert(std::is_void_v<Result>,
                  "a service's function returns void, a value, an "
                  "`expected`, or a service_result if it can refuse or pause");
    return {};
  } else {
    using own_handle = service_handle<typename response::value, std::remove_cvref_t<Values>...>;
    static_assert(std::is_same_v<Handle, caf::actor> || std::is_same_v<Handle, own_handle>,
                  "the handle of a service is caf::actor, or the service_handle of its function's "
                  "result and parameters, without the key");
    const auto run = [function]<std::size_t... Indexes>(caf::message & call,
                                                        std::index_sequence<Indexes...>) {
      return function(
          call.get_as<std::string>(0),
          static_cast<Values&&>(call.get_mutable_as<std::remove_cvref_t<Values>>(Indexes + 1))...);
    };
    if (!function)
      return {};
    return service_function{[run](caf::message& call) -> std::optional<caf::message> {
      if (!call.match_elements<std::string, std::remove_cvref_t<Values>...>())
        return std::nullopt;
      return response::of([&] { return run(call, std::index_sequence_for<Values...>{}); });
    }};
  }
}

template <class Handle, class Actor, class = typename Actor::signatures>
service_code erase_service_function(const std::function<Actor(caf::actor_system&)>& spawn) {
  if constexpr (!std::is_same_v<Handle, caf::actor> && !std::is_same_v<Actor, caf::actor>)
    static_assert(
        caf::detail::tl_subset_of<typename entities_handle<std::string, Handle>::signatures,
                                  typename Actor::signatures>::value,
        "the actor of a service takes each message of the service's handle, with the "
        "idempotency key in front as a std::string");
  if (!spawn)
    return {};
  return service_spawner{[spawn](caf::actor_system& sys) {
    return caf::actor_cast<caf::strong_actor_ptr>(spawn(sys));
  }};
}

template <class Handle, class Provider>
service_code erase_service(const Provider& provider) {
  if constexpr (requires { std::function{provider}; }) {
    return erase_service_function<Handle>(std::function{provider});
  } else {
    static_assert(std::is_void_v<Provider>,
                  "a service needs a function without `auto` parameters; for an actor, pass a "
                  "function that spawns one for each attempt");
    return {};
  }
}

} // namespace detail

/// Returns the handle of a service that other members host, or that this node hosts later. It is
/// only for `request_durable`. Errors: not_started, disabled, invalid_argument, wrong_interface.
template <class Handle = caf::actor>
[[nodiscard]] expected<Handle> service(const cluster& node, const std::string& name) {
  auto& sys = detail::system_access::of(node);
  return detail::find_service(sys, name, interface_of<Handle>(sys)).map([](const auto& handle) {
    return caf::actor_cast<Handle>(handle);
  });
}

/// Hosts a service, and returns its handle. One of its hosts at a time makes all calls.
///
/// `provider` is a function that gets an idempotency key and the values of a call. It may block,
/// and runs on up to `concurrency` threads at once. Only `refused` refuses a call: errors,
/// exceptions, timeouts and `retry_after` are retried without a limit, with the same key.
///
/// Or `provider` takes a `caf::actor_system&`, and spawns and returns the actor for one attempt,
/// without blocking. That actor gets the key and the values.
///
/// A function that hangs does not delay the exit. An actor's attempt that has timed out no longer
/// counts against `concurrency`, and the actor terminates once it is unreachable. CAF prints its
/// exceptions unescaped, unless it calls `set_exception_handler`.
///
/// When the service migrates, running attempts finish on the previous host. A stopping host waits
/// for them during the first half of its drain, and the next host repeats the unfinished ones. Open
/// calls count against `inbox_max`.
///
/// Errors: those above, and already_started.
template <class Handle = caf::actor, class Provider>
[[nodiscard]] expected<Handle> service(const cluster& node, const std::string& name,
                                       const Provider& provider,
                                       const service_options& options = {}) {
  auto& sys = detail::system_access::of(node);
  return detail::add_service(sys, name, interface_of<Handle>(sys),
                             detail::erase_service<Handle>(provider), options)
      .map([](const auto& handle) { return caf::actor_cast<Handle>(handle); });
}

} // namespace caf_gossip
