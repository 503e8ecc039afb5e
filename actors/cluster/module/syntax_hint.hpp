/// Explains why CAF's parser rejects a configuration file. `CAF_MAIN` prints only a position and
/// returns, and a module can neither replace that parser nor see its error.
#pragma once

#include <optional>
#include <string>

namespace caf_gossip {

/// Returns the cause and its remedy, or nothing if CAF accepts the syntax or the file is not
/// regular.
[[nodiscard]] std::optional<std::string> caf_syntax_hint(const std::string& path);

/// Prints the hint for the process's configuration file at exit, unless `cancel_syntax_hint` is
/// called at any time. Both are thread-safe and may be repeated.
void print_syntax_hint_at_exit();

/// To be called when CAF's parser has succeeded, or is not used.
void cancel_syntax_hint();

} // namespace caf_gossip
