/// Explains why a connection string is malformed. No explanation contains a part of a password.
#pragma once

#include <string>
#include <string_view>

namespace caf_gossip::postgres {

/// Recognizes the notations of other programs. Returns null for libpq's notations.
[[nodiscard]] const char* find_foreign_notation(std::string_view text);

/// `libpq_message` is the error of `PQconninfoParse`, which can quote any part of `text`.
[[nodiscard]] std::string explain_syntax_error(std::string_view text,
                                               std::string_view libpq_message);

} // namespace caf_gossip::postgres
