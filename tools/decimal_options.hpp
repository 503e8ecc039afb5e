/// CLI11 reads integers as C does: 010 is 8, and 08 is an error.
#pragma once

#include <CLI/CLI.hpp>

#include "caf_gossip/base/text/literals.hpp"

namespace caf_gossip::tools {

/// Lets the integer options that `command` and its subcommands have so far ignore leading zeros.
inline void use_decimal_numbers(CLI::App& command) {
  for (auto* option : command.get_options())
    if (const auto type = option->get_type_name();
        type.starts_with("UINT") || type.starts_with("INT"))
      option->transform(caf_gossip::detail::without_leading_zeros);
  for (auto* subcommand : command.get_subcommands({}))
    use_decimal_numbers(*subcommand);
}

} // namespace caf_gossip::tools
