/// The negative outcome of a durable request. Docs: guide/durable-requests.md.
#pragma once

#include <concepts>
#include <string>

#include <caf/error.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/detail/fields.hpp"

namespace caf_gossip {

/// It is final, and never stands for a timeout.
struct refused {
  std::string text;
  /// The code of the receiver's error, or `actor_not_found` if the receiver was deleted.
  errc code = errc::application_error;

  friend bool operator==(const refused&, const refused&) = default;
};

CAF_GOSSIP_FIELDS(refused, text, code)

namespace detail {
[[nodiscard]] caf::error refusal_to_error(const refused& refusal);
} // namespace detail

/// Lets a typed handler or a promise refuse. It is a template, so that `to_caf({...})` still takes
/// an `error`.
template <std::same_as<refused> Refused>
[[nodiscard]] caf::error to_caf(const Refused& refusal) {
  return detail::refusal_to_error(refusal);
}

} // namespace caf_gossip
