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

std::string shown_bytes(const std::string& bytes) {
  return lines::readable_bytes({bytes.begin(), bytes.end()});
}

} // namespace

BOOST_AUTO_TEST_SUITE(readable_value)

BOOST_AUTO_TEST_CASE(shows_a_string_without_its_length) {
  for (const std::size_t size : {2U, 8U, 11U, 31U, 127U, 128U, 300U, 4096U})
    BOOST_TEST(shown(std::string(size, 'W')) == std::string(size, 'W'));
  std::string russian = "конец";
  while (russian.size() < 164)
    russian += " слова";
  BOOST_TEST(shown(russian) == russian);
  BOOST_TEST(shown(std::string{"größer"}) == "größer");
}

BOOST_AUTO_TEST_CASE(shows_a_bare_text_as_it_is) {
  for (const std::string text : {"!a text whose first byte is no length", "של€😀", "one"})
    BOOST_TEST(shown_bytes(text) == text);
}

BOOST_AUTO_TEST_CASE(shows_both_texts_if_the_length_is_a_character) {
  for (const std::size_t size : {32U, 36U, 126U}) {
    const std::string text(size, 'W');
    const auto both = "57575757575757... (as string \"" + text + "\", as text \""
                      + static_cast<char>(size) + text + "\")";
    BOOST_TEST(shown(text).substr(4) == both);
  }
  BOOST_TEST(shown_bytes("10.20.30.40:9000,10.20.30.41:9000,10.20.30.42:9000")
             == R"(0x31302e32302e3330... (as string "0.20.30.40:9000,10.20.30.41:9000,)"
                R"(10.20.30.42:9000", as text "10.20.30.40:9000,10.20.30.41:9000,)"
                R"(10.20.30.42:9000"))");
}

BOOST_AUTO_TEST_CASE(drops_no_leading_tab_or_line_break_as_a_length) {
  BOOST_TEST(
      shown_bytes("\tindented!").ends_with(R"((as string "indented!", as text "\tindented!"))"));
  BOOST_TEST(shown_bytes("\nabcdefghij").ends_with(R"(, as text "\nabcdefghij"))"));
  BOOST_TEST(shown_bytes("\r\nHello, world").ends_with(R"(, as text "\r\nHello, world"))"));
  BOOST_TEST(shown_bytes("\ta longer text") == R"("\ta longer text")");
}

BOOST_AUTO_TEST_CASE(takes_no_struct_of_long_strings_for_a_text) {
  const std::string first(36, 'V');
  const std::string second(36, 'W');
  BOOST_TEST(shown(std::pair{first, second})
             == "0x2456565656565656... (as strings [\"" + first + "\",\"" + second
                    + "\"], as text \"$" + first + '$' + second + "\")");
}

BOOST_AUTO_TEST_CASE(shows_the_bytes_and_all_readings_of_what_can_be_a_number) {
  BOOST_TEST(shown(7) == "0x00000007 (as int32 7)");
  BOOST_TEST(shown(std::int64_t{-12})
             == "0xfffffffffffffff4 (as int64 -12, as uint64 18446744073709551604)");
  BOOST_TEST(shown(true) == "0x01 (as int8 1, as bool true)");
  BOOST_TEST(shown(0.1234567891).ends_with(", as double 0.1234567891)"));
  BOOST_TEST(shown(0.75F) == "0x3f400000 (as int32 1061158912, as float 0.75)");
  BOOST_TEST(shown(std::string{}) == R"(0x00 (as string "", as int8 0, as bool false))");
}

BOOST_AUTO_TEST_CASE(takes_no_number_for_a_text) {
  BOOST_TEST(shown(std::int8_t{55}) == R"(0x37 (as text "7", as int8 55))");
  BOOST_TEST(shown(std::int16_t{28523}) == R"(0x6f6b (as text "ok", as int16 28523))");
  BOOST_TEST(shown(56713827).starts_with(R"(0x03616263 (as string "abc", as int32 56713827, )"));
  BOOST_TEST(shown(std::int64_t{0x3132333435363738})
                 .starts_with(R"(0x3132333435363738 (as text "12345678", as int64 )"));
}

BOOST_AUTO_TEST_CASE(quotes_a_text_that_could_be_misread) {
  BOOST_TEST(shown_bytes("") == R"("")");
  BOOST_TEST(shown_bytes("0xffe") == R"("0xffe")");
  BOOST_TEST(shown_bytes("\"ab\" 0x00") == R"("\"ab\" 0x00")");
  BOOST_TEST(shown(std::string{"word "}) == R"("word ")");
  BOOST_TEST(shown(std::string{"three\nlines"}) == R"("three\nlines")");
  BOOST_TEST(shown_bytes(std::string{"abc\xe2\x80"} + '\xae') == R"("abc\u202e")");
}

BOOST_AUTO_TEST_CASE(shows_other_values_as_bytes_with_their_texts) {
  BOOST_TEST(shown(std::pair{7, std::string{"blue"}}) == "0x0000000704 \"blue\"");
  BOOST_TEST(shown(std::pair{7, std::string{"синий"}}) == "0x000000070a \"синий\"");
  BOOST_TEST(shown(std::pair{true, 0}) == "0x0100000000"); // also an encoded empty map
  BOOST_TEST(shown_bytes("ab\x01xyz\xff\x7fuv") == "0x616201 \"xyz\" 0xff7f7576");
  BOOST_TEST(shown_bytes("\x05hell") == "0x05 \"hell\"");
}

BOOST_AUTO_TEST_CASE(shortens_a_large_value_between_characters) {
  const std::string start(lines::listed_value_bytes_max - 1, 'W');
  const auto text = start + "ä" + std::string(60'000 - start.size() - 2, 'W');
  BOOST_TEST(shown(text) == '"' + start + "\" ... (60000 bytes in all)");
  BOOST_TEST(lines::readable_bytes(to_bytes(text).value(), SIZE_MAX) == text);
  BOOST_TEST(lines::readable_bytes(byte_buffer(9), 2) == "0x0000 ... (9 bytes in all)");
}

BOOST_AUTO_TEST_CASE(shows_bytes_that_are_no_text_as_digits) {
  const auto digits = [](const std::string& value) {
    return lines::value_to_json({value.begin(), value.end()}).get<std::string>();
  };
  BOOST_TEST(digits("\xc3\xa4") == "\xc3\xa4");
  BOOST_TEST(digits("\xe4") == "0xe4");
  BOOST_TEST(digits("a\n") == "0x610a");
  BOOST_TEST(!lines::is_text({0xd7}));
  BOOST_TEST(!lines::is_text({0xa9, 'a'}));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
