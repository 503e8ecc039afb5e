/// Requests to entities that take effect exactly once. Docs: guide/keyed-requests.md.
#pragma once

#include <chrono>
#include <concepts>
#include <optional>
#include <string>
#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/actor_control_block.hpp>
#include <caf/fwd.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/durations.hpp"

namespace caf_gossip {

namespace detail {

/// Tells an omitted `retry_for` from one that is set to the default.
class retry_duration : public any_duration {
public:
  constexpr retry_duration() : any_duration(std::chrono::seconds{30}) {}
  constexpr retry_duration(const std::convertible_to<any_duration> auto& span)
      : any_duration(span), is_assigned_(true) {}

  /// Operators such as `+=` change only the count.
  [[nodiscard]] constexpr bool is_set() const {
    return is_assigned_ || count() != retry_duration{}.count();
  }

private:
  bool is_assigned_ = false;
};

} // namespace detail

/// For a handle that `once` has returned, an omitted option keeps that handle's value.
struct once_options {
  /// A request is retried for this long: by default 30 seconds, and up to 5 minutes while a store
  /// with several servers fails over. Give the request a longer timeout. A failover extends the
  /// time to at most half of `key_lifetime`. The retries end after three lost connections.
  detail::retry_duration retry_for{};
  /// How long the store remembers a key. It must exceed `retry_for`. By default a chosen key lasts
  /// until its entity is purged. A generated key, or one that contains `idempotency_key(self)`,
  /// lasts 24 hours in an entity, and 10 minutes elsewhere. The keys that a handler generates last
  /// at least as long as the key of its request.
  std::optional<detail::any_duration> key_lifetime{};
};

namespace detail {

[[nodiscard]] caf::strong_actor_ptr make_keyed_handle(const caf::strong_actor_ptr& target,
                                                      std::optional<std::string> key,
                                                      const once_options& options);

template <class Handle>
[[nodiscard]] Handle with_key(const Handle& target, std::optional<std::string> key,
                              const once_options& options) {
  constexpr bool is_handle = requires {
    typename Handle::signatures;
  };
  static_assert(is_handle, "once takes the handle of an entity type or of a transaction");
  if constexpr (is_handle)
    return caf::actor_cast<Handle>(
        make_keyed_handle(caf::actor_cast<caf::strong_actor_ptr>(target), std::move(key), options));
  else
    return target;
}

} // namespace detail

/// Returns a handle that gives each request a new idempotency key, and retries it after failures of
/// the network, the hosts and the store. `target` comes from this node's `entities`, `entity_ref`
/// or `transaction`. After a wrong use each request fails with `invalid_argument`.
template <class Handle>
[[nodiscard]] Handle once(const Handle& target, const once_options& options = {}) {
  return detail::with_key(target, std::nullopt, options);
}

/// The same with a key of 1 to 1024 bytes. A later request with this key to the same entity, from
/// any process, gets the stored response. Each key costs a row until `key_lifetime` ends.
template <class Handle>
[[nodiscard]] Handle once(const Handle& target, std::string key, const once_options& options = {}) {
  return detail::with_key(target, std::move(key), options);
}

/// For calls to outside services: 32 hexadecimal digits that are the same each time an entity
/// handles this keyed request or durable message. Errors: invalid_state, in any other handler.
[[nodiscard]] expected<std::string> idempotency_key(caf::scheduled_actor* self);

} // namespace caf_gossip
