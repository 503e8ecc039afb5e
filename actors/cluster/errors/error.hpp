/// What those get who have asked: answers without a value, errors of this library as CAF has them,
/// and how CAF prints these.
#pragma once

#include <optional>
#include <string>
#include <type_traits>
#include <utility>

#include <caf/fwd.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/response_promise.hpp>
#include <caf/result.hpp>
#include <caf/typed_response_promise.hpp>
#include <caf/unit.hpp>

#include "actors/cluster/errors/error_context.hpp"
#include "caf_gossip/base/failure_cause.hpp"
#include "caf_gossip/caf_error.hpp"
#include "caf_gossip/refused.hpp"
#include "seam/errors.hpp"

namespace caf_gossip {

/// Returns our result as the answer of a handler.
template <class T>
[[nodiscard]] caf::result<T> to_result(expected<T> what) {
  if (!what)
    return to_caf(what.error());
  if constexpr (std::is_void_v<T>)
    return {};
  else
    return std::move(*what);
}

using void_promise = caf::typed_response_promise<void>;

using compat::fulfil;

/// Like `from_caf(failure).outcome`, but `not_run` if the request was not delivered.
[[nodiscard]] call_outcome outcome_of(const caf::error& failure);

/// Returns the refusal from which `to_caf` has made this error.
[[nodiscard]] std::optional<refused> refusal_in(const caf::error& failure);

/// For an error with which an actor responds, and which it may have received. That actor has run,
/// so the result reports neither a rollback nor a shed request. An unknown outcome stays.
[[nodiscard]] caf::error as_passed_on(const caf::error& failure);

/// For the error of a keyed request. If the host does not know the message, the result has the
/// cause `unknown_message`, and `from_caf` makes it wrong_interface. Other errors stay.
[[nodiscard]] caf::error with_rollout_hint(const caf::error& failure);

/// Returns the error such that `not_delivered` is true for it.
[[nodiscard]] caf::error as_not_delivered(const caf::error& why);

/// Returns the answer such that it is no error for which `not_delivered` is true.
[[nodiscard]] caf::message as_delivered(caf::message answer);

/// Tells whoever asked that no answer will come, and why. Nothing happens for messages that are no
/// requests.
void fail_request(const caf::strong_actor_ptr& asker, caf::message_id request,
                  const caf::error& why, detail::execution_unit* ctx = nullptr);

/// Like `sys.render`, but a renderer of the user may throw.
[[nodiscard]] std::string render_error(const caf::actor_system& sys, const caf::error& reason);

} // namespace caf_gossip
