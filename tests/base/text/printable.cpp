/// Texts from outside: characters of one to four bytes, bytes that are none, and error messages.
#include "caf_gossip/base/text/printable.hpp"

#include <string>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(printable)

BOOST_AUTO_TEST_CASE(keeps_what_can_be_printed) {
  BOOST_TEST(caf_gossip::printable("").empty());
  BOOST_TEST(caf_gossip::printable("a b~\xc3\xa4") == "a b~\xc3\xa4");
}

BOOST_AUTO_TEST_CASE(has_no_control_characters) {
  BOOST_TEST(caf_gossip::printable(std::string_view{"a\0b\x1f\x7f\n", 6}) == "a?b???");
  BOOST_TEST(caf_gossip::printable("a\xc2\x9b"
                                   "31m\xc2\x80\xc2\xa0")
             == "a?31m?\xc2\xa0");
  BOOST_TEST(caf_gossip::printable("\x9b\xff") == "\x9b\xff", "they are no characters");
}

BOOST_AUTO_TEST_CASE(has_no_bidirectional_controls) {
  const std::string text = "\u202e\u05d0\u202c\u2067\u2069\xc2\x9b\n";
  BOOST_TEST(caf_gossip::printable(text) == "?\u05d0" + std::string(5, '?'));
  BOOST_TEST(escape_unicode_controls(text) == "\\u202e\u05d0\\u202c\\u2067\\u2069\\u009b\n");
}

BOOST_AUTO_TEST_CASE(is_cut_behind_its_bound) {
  const std::string longest(repeated_bytes_max, 'x');
  BOOST_TEST(caf_gossip::printable(longest) == longest);
  BOOST_TEST(caf_gossip::printable(longest + "y") == longest + "...");
  const std::string in_a_letter = std::string(repeated_bytes_max - 1, 'x') + "\xc3\xa4";
  BOOST_TEST(caf_gossip::printable(in_a_letter)
             == std::string(repeated_bytes_max - 1, 'x') + "...");
}

BOOST_AUTO_TEST_SUITE(utf8)

BOOST_AUTO_TEST_CASE(reads_characters_of_every_length) {
  std::string_view text{"a\xc3\xa4\xe2\x82\xac\xf0\x9f\x90\x8c"};
  for (const char32_t expected : {U'a', U'\u00e4', U'\u20ac', U'\U0001f40c'})
    BOOST_TEST((take_character(text) == expected));
  BOOST_TEST(text.empty());
  BOOST_TEST(!take_character(text));
}

// The examples are those of RFC 3629, section 10, and the ends of the ranges.
BOOST_AUTO_TEST_CASE(knows_what_is_no_character) {
  for (const std::string_view good : {"", "\x7f", "\xc2\x80", "\xdf\xbf", "\xe0\xa0\x80",
                                      "\xed\x9f\xbf", "\xee\x80\x80", "\xf4\x8f\xbf\xbf"})
    BOOST_TEST(is_utf8(good));
  for (const std::string_view bad :
       {"\x80", "a\xff", "\xc3", "\xc3(", "\xc0\x80", "\xc1\xbf", "\xe0\x9f\xbf", "\xe2\x82",
        "\xed\xa0\x80", "\xed\xbf\xbf", "\xf0\x8f\xbf\xbf", "\xf4\x90\x80\x80",
        "\xf8\x88\x80\x80\x80", "\xfe"})
    BOOST_TEST(!is_utf8(bad));
  BOOST_TEST(is_utf8(std::string_view{"a\0b", 3}));
}

BOOST_AUTO_TEST_CASE(quotes_a_shell_word_only_if_necessary) {
  BOOST_TEST(detail::shell_word("node-1.example:7000") == "node-1.example:7000");
  BOOST_TEST(detail::shell_word("") == "''");
  BOOST_TEST(detail::shell_word("$(a) b\n") == "'$(a) b?'");
  BOOST_TEST(detail::shell_word("it's") == R"('it'\''s')");
}

BOOST_AUTO_TEST_CASE(cuts_between_characters) {
  constexpr std::string_view text{"a\xe2\x82\xac"
                                  "b"};
  BOOST_TEST(beginning_of(text, 5) == text);
  BOOST_TEST(beginning_of(text, 4) == "a\xe2\x82\xac");
  BOOST_TEST(beginning_of(text, 3) == "a");
  BOOST_TEST(beginning_of(text, 2) == "a");
  BOOST_TEST(beginning_of(text, 0).empty());
  BOOST_TEST(beginning_of("a\xf0\x9f\x98\x80", 4) == "a");
  BOOST_TEST(beginning_of(std::string(9, '\xa9'), 8).size() == 8U, "Latin-1 is not dropped");
}

BOOST_AUTO_TEST_SUITE_END()

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
