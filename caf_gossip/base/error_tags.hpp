/// The form of an error whose fields are tags in its text. Receipts have it, because 0.8.0 cannot
/// load a stored atom with CAF 1.x. A node of 0.8.0 also sends it, for example through a relay.
///
/// No other code reads or writes the tags, and their wording never changes.
#pragma once

#include <string>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip::detail {

// For both directions, the code `none` stands for an error category of CAF or of the application.

/// Only the code and the text of the result count. A part of the text that merely looks like a tag
/// gets an additional space. If no tag can express an unknown outcome for this code, the result has
/// the code `invalid_state`.
[[nodiscard]] error to_tagged(const error& failure);

/// Removes the tags in brackets from the text. The other tags are plain English, and stay.
[[nodiscard]] error from_tagged(errc code, std::string text);

/// For people: a stored text, which 0.7.0 may have written, without a tag in brackets.
[[nodiscard]] std::string untagged(std::string text);

} // namespace caf_gossip::detail
