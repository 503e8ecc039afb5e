/// Text files as editors save them.
#include "caf_gossip/base/text/lines.hpp"

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(lines)

BOOST_AUTO_TEST_CASE(are_the_same_whatever_the_editor_writes) {
  for (const auto* saved : {"a\nb\n", "a\nb", "a\r\nb\r\n", "a\rb\r", "a\rb", "\uFEFFa\r\nb"})
    BOOST_TEST(text_of_file(saved).value() == "a\nb\n");
  BOOST_TEST(text_of_file("").value().empty());
  BOOST_TEST(text_of_file("\xef\xbb\xbf").value().empty());
}

BOOST_AUTO_TEST_CASE(of_other_encodings_are_refused) {
  using namespace std::string_literals;
  for (const auto& saved : {"\xff\xfe"
                            "a\0"s,
                            "\xfe\xff\0a"s, "a\0b\0"s})
    BOOST_TEST(text_of_file(saved).error().text.find("UTF-16; save it as UTF-8")
               != std::string::npos);
}

BOOST_AUTO_TEST_CASE(say_something) {
  const auto all = lines_of("# x\n\n \t a b \n;y\n  # z\nc # d");
  BOOST_REQUIRE(all.size() == 2U);
  BOOST_TEST(all[0].text == "a b");
  BOOST_TEST(all[0].number == 3U);
  BOOST_TEST(all[1].text == "c # d");
  BOOST_TEST(without_comment(all[1].text) == "c");
  BOOST_TEST(without_comment("c;d") == "c");
}

BOOST_AUTO_TEST_CASE(begin_with_the_word_of_a_secret_file) {
  for (const auto* saved : {"w", "w\n", " w \nx\n", "\n\nw\n", "# token\nw\n"})
    BOOST_TEST(first_line(saved) == "w", saved);
  BOOST_TEST(first_line("\n #w \n") == "#w", "a word may begin so");
  BOOST_TEST(first_line("").empty());
  BOOST_TEST(first_line("\n\n").empty());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
