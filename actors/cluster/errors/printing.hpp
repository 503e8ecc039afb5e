/// Prints an error, which calls the user's `inspect` functions and error renderers.
#pragma once

#include <string>

#include "caf_gossip/base/text/thrown.hpp"

namespace caf_gossip {

/// Returns the result of `print`, or a description of its exception.
template <class Print>
std::string printed_by(Print print) {
  std::string text;
  if (const auto thrown = thrown_by([&] { text = print(); }))
    return "an error whose printing has thrown: " + *thrown;
  return text;
}

} // namespace caf_gossip
