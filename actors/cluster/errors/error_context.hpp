/// How a `caf::error` carries the fields of an `error`: in this process, to peers, and in receipts.
///
/// The context is the text, then the atom 'not sent' if the request was not delivered, and then an
/// atom like 'cause 320' unless the error's code implies the cause, the outcome and no failover.
#pragma once

#include <string>

#include <caf/error.hpp>
#include <caf/message.hpp>

#include "caf_gossip/caf_error.hpp"

namespace caf_gossip {

/// Returns an error with the category and the code of `kind`, and the other fields of `failure`.
[[nodiscard]] caf::error to_caf(const caf::error& kind, const error& failure,
                                bool is_undelivered = false);

/// Returns the text that the context of an error begins with, or else prints the context.
[[nodiscard]] std::string text_of_context(const caf::message& context);

/// Like `from_caf`, but the text is only that of the context.
[[nodiscard]] error fields_of(const caf::error& failure);

/// For a receipt: see error_tags.hpp. `not_delivered` must be false for `failure`.
[[nodiscard]] caf::error to_tagged(const caf::error& failure);
/// For a peer. The result has the last atom in any case, so that its text is not parsed.
[[nodiscard]] caf::error with_explicit_fields(const caf::error& failure);
/// Reverses either of the two.
[[nodiscard]] caf::error from_external(const caf::error& failure);

} // namespace caf_gossip
