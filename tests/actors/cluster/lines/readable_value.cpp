#include "actors/cluster/admin/lines/readable_value.hpp"

#include <cstdint>
#include <string>
#include <utility>

#include <boost/test/unit_test.hpp>
#include <nlohmann/json.hpp>

#include "caf_gossip/typed_state.hpp"

namespace caf_gossip::test {

namespace {

template <class T>
std::string shown(const T& value) {
  return lines::readable_bytes(to_bytes(value).value());
}

} // namespace

BOOST_AUTO_TEST_SUITE(readable_value)

BOOST_AUTO_TEST_CASE(shows_what_programs_have_written_with_a_type) {
  BOOST_TEST(shown(7) == "7");
  BOOST_TEST(shown(std::int64_t{-12}) == "-12");
  BOOST_TEST(shown(true) == "1");
  BOOST_TEST(shown(0.5) == "0.5");
  BOOST_TEST(shown(std::string{"blue"}) == "blue");
  BOOST_TEST(shown(std::pair{7, std::string{"blue"}}) == "0x0000000704 \"blue\"");
}

BOOST_AUTO_TEST_CASE(shows_a_text_as_it_is) {
  const std::string text = "!a text whose first byte could be its length";
  BOOST_TEST(lines::readable_bytes({text.begin(), text.end()}) == text);
  BOOST_TEST(lines::readable_bytes({}) == "");
  const std::string foreign = "\xd7\xa9\xd7\x9c\xe2\x82\xac\xf0\x9f\x98\x80";
  BOOST_TEST(lines::readable_bytes({foreign.begin(), foreign.end()}) == foreign);
  BOOST_TEST(!lines::is_text({0xd7}));
  BOOST_TEST(!lines::is_text({0xa9, 'a'}));
}

BOOST_AUTO_TEST_CASE(shows_bytes_that_are_no_text_as_digits) {
  const auto digits = [](const std::string& value) {
    return lines::value_to_json({value.begin(), value.end()}).get<std::string>();
  };
  BOOST_TEST(digits("\xc3\xa4") == "\xc3\xa4");
  BOOST_TEST(digits("\xe4") == "0xe4");
  BOOST_TEST(digits("a\n") == "0x610a");
}

BOOST_AUTO_TEST_CASE(shows_three_printable_bytes_as_a_text_and_fewer_as_digits) {
  const auto readable = [](const std::string& value) {
    return lines::readable_bytes({value.begin(), value.end()});
  };
  BOOST_TEST(readable("ab\nxyz\n\nuv") == "0x61620a \"xyz\" 0x0a0a7576");
  BOOST_TEST(readable("name\nother") == "\"name\" 0x0a \"other\"");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
