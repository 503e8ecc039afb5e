// The errors of this library as an actor system of CAF 0.17 prints them.
#include <cstdint>
#include <set>
#include <string>

#include <boost/test/unit_test.hpp>

#include "tests/support/actors/deterministic_actors.hpp"

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(error_rendering)

// S5.1.2
BOOST_AUTO_TEST_CASE(names_the_code_and_the_text) {
  deterministic_actors world;
  auto& node = world.add("a");
  std::set<std::string> texts;
  for (std::uint8_t number = 1; number < detail::protocol_errc_count; ++number) {
    const auto code = static_cast<errc>(number);
    const auto text = node.sys().render(to_caf({code, "why"}));
    BOOST_TEST(text == "gossip: " + std::string{to_string(code)} + ": why");
    texts.insert(text);
  }
  BOOST_TEST(texts.size() == detail::protocol_errc_count - 1U);
  BOOST_TEST(node.sys().render(caf::make_error(errc::disabled)) == "gossip: disabled");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
