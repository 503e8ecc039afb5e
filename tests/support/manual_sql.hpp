/// Takes SQL from the manual, so that tests run what users copy.
#pragma once

#include <fstream>
#include <iterator>
#include <stdexcept>
#include <string>

#include "tests/support/paths.hpp"

namespace caf_gossip::test {

/// Returns the first statement of a page in docs/ that starts with `beginning`, without its
/// semicolon.
[[nodiscard]] inline std::string manual_statement(const std::string& page,
                                                  const std::string& beginning) {
  std::ifstream file{source_path("docs/" + page)};
  const std::string text{std::istreambuf_iterator<char>{file}, {}};
  const auto start = text.find('\n' + beginning);
  if (start == std::string::npos)
    throw std::runtime_error{page + " has no statement that starts with " + beginning};
  return text.substr(start + 1, text.find(';', start + beginning.size()) - start - 1);
}

} // namespace caf_gossip::test
