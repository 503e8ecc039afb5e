/// Checks of what the test kit throws.
#pragma once

#include <functional>
#include <string>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/test_response.hpp"

namespace caf_gossip::test {

inline std::string failure_text(const std::function<void()>& call) {
  try {
    call();
  } catch (const test_failure& failure) {
    return failure.what();
  }
  return "nothing";
}

inline void check_contains(const std::string& text, const std::string& part) {
  BOOST_TEST(text.find(part) != std::string::npos, "expected '" << part << "', got " << text);
}

inline void check_throws(const std::string& part, const std::function<void()>& call) {
  check_contains(failure_text(call), part);
}

} // namespace caf_gossip::test
