// The errors of this library as CAF 1.x prints them. No test here has an actor system.
#include <cstdint>
#include <string>

#include <boost/test/unit_test.hpp>
#include <caf/error.hpp>

#include "caf_gossip/caf_error.hpp"

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(error_printing)

// S5.1.2
BOOST_AUTO_TEST_CASE(names_the_code_and_the_text) {
  for (std::uint8_t number = 1; number < detail::protocol_errc_count; ++number) {
    const auto code = static_cast<errc>(number);
    BOOST_TEST(caf::to_string(to_caf({code, "reason"}))
               == std::string{to_string(code)} + "(\"reason\")");
  }
  BOOST_TEST(caf::to_string(caf::make_error(errc::disabled)) == "disabled");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
