/// Configuration files as people write them.
#include "caf_gossip/base/config/settings_file.hpp"

#include <map>
#include <string>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

using kind = file_value::kind;

std::string refusal_of(std::string_view text) {
  const auto read = read_settings(text, [](const auto& name) { return name == "gossip.block"; });
  return read.failure ? read.failure->text : "";
}

/// The value of the only setting.
file_value value_of(const std::string& written) {
  const auto read = read_settings("x=" + written);
  BOOST_REQUIRE_MESSAGE(!read.failure, written << ": " << read.failure->text);
  BOOST_REQUIRE(read.all.size() == 1U);
  return read.all.front().value;
}

} // namespace

BOOST_AUTO_TEST_SUITE(settings_file)

BOOST_AUTO_TEST_CASE(has_groups_with_settings) {
  const auto read =
      read_settings("a=1\n[global]\nb=2 ; two\n\n  [ gossip ] # ours\n\tport = 25001\t\n"
                    "[a.b]\nc=3\n[gossip]\nnode-id=\"a\"");
  BOOST_REQUIRE(!read.failure);
  std::map<std::string, std::string> all;
  for (const auto& one : read.all)
    all.emplace(one.name, std::to_string(one.line) + ":" + one.value.source);
  BOOST_TEST((all
              == std::map<std::string, std::string>{{"a", "1:1"},
                                                    {"b", "3:2"},
                                                    {"gossip.port", "6:25001"},
                                                    {"a.b.c", "8:3"},
                                                    {"gossip.node-id", "10:\"a\""}}));
}

BOOST_AUTO_TEST_CASE(has_values_of_all_kinds) {
  BOOST_TEST((value_of("500 ms ; x").is == kind::word));
  BOOST_TEST(value_of("500 ms ; x").text == "500 ms");
  BOOST_TEST(value_of(R"("a;#\"\\\t b" # c)").text == "a;#\"\\\t b");
  BOOST_TEST(value_of(R"('a"\'')").text == "a\"'");
  const auto list = value_of("[ \"a\" , # one\n  \"b\",\n]");
  BOOST_TEST((list.is == kind::texts));
  BOOST_TEST((list.items == std::vector<std::string>{"a", "b"}));
  BOOST_TEST(list.source == "[\"a\",\"b\"]");
  BOOST_TEST((value_of("[]").is == kind::texts));
  for (const auto* other : {"<tcp://a>", "[1,2]", "[[\"a\"]]", "{a=1,b=\"x\"}", "{}"}) {
    BOOST_TEST((value_of(other).is == kind::other), other);
    BOOST_TEST(value_of(other).source == other);
  }
}

BOOST_AUTO_TEST_CASE(says_what_is_wrong_in_which_line) {
  const std::map<std::string, std::string> wrong{
      {"seeds=[\"h:1\"",
       "line 2: the value of seeds, which begins in line 2, needs a ',' or a ']'"},
      {"seeds=[\"h:1\"\nport=1", "line 3: the value of seeds"},
      {"seeds=[\"a\" \"b\"]", "line 2: the value of seeds"},
      {"node-id=\"a", "line 2: the value of node-id has no closing quote"},
      {"node-id=\"a\nport=1", "line 2: the value of node-id"},
      {"autostart", "line 2: 'autostart' has no value"},
      {"port=", "line 2: port has no value"},
      {"port= ; none\nx=1", "line 2: port has no value"},
      {"port 25001", "line 2: 'port 25001' has no value; expected name=value"},
      {"// port", "line 2: unexpected '/'; a comment starts with '#'"},
      {"a b=1", "line 2: 'a b' is not a valid setting name"},
      {"block {\nport=1\n", "line 2: the group gossip.block has no closing '}'"},
      {"block { a=\"1\" b=2 }", "line 2: unexpected 'b=2 }' after the value of a"},
      {"block { a=1 } b", "line 2: unexpected 'b' after the value of gossip.block"},
      {"port=1\xc2\xa0", "line 2: invalid value of port; found a no-break space (U+00A0)"},
      {"id=\"a\"\xc2\xa0", "after the value of id; found a no-break space (U+00A0)"},
      {"port\xc2\xa0=1", "found a no-break space (U+00A0)"},
      {"id=\xe2\x80\x9cx\xe2\x80\x9d", "found a curly quote"},
      {"[gossipd", "line 2: the group name 'gossipd' has no closing ']'"},
      {"[a b]", "line 2: 'a b' is not a valid group name"},
      {"[b] x=1", "line 2: unexpected 'x=1' after the group 'b'"},
      {"seeds=\"a\", \"b\"", "after the value of seeds; a list needs brackets"},
      {"dir=\"C:\\data\"", R"(invalid escape sequence '\d' in dir)"},
      {"x='a", "line 2: the value of x has no closing quote"},
      {"x={a}", "line 2: 'a' has no value"},
      {"x=" + std::string(100, '['), "too many brackets"}};
  for (const auto& [text, why] : wrong) {
    BOOST_TEST(refusal_of("[gossip]\n" + text).find(why) != std::string::npos,
               text << ": " << refusal_of("[gossip]\n" + text));
  }
  BOOST_TEST(read_settings("[gossip]\nport=1\nseeds=[").all.size() == 1U, "what was read stays");
}

BOOST_AUTO_TEST_CASE(knows_the_earlier_line_of_a_repeated_setting) {
  for (const auto* text : {"g { a=1 }\ng.a=2", "g.a=1\nx=2\ng.a=1", "g.a=1\n[b]\n[g]\na=1"}) {
    const auto read = read_settings(text, [](const auto& name) { return name == "g"; });
    BOOST_TEST(detail::repetition_text(read.all.back()) == "g.a is already set in line 1", text);
  }
}

BOOST_AUTO_TEST_CASE(has_blocks_that_are_groups_or_maps) {
  const auto read =
      read_settings("g = { # first\n a=1, b=[\"x\",\n\"y\"]\n g { c=2 }\n}\nm { a=1\n n { b=2 } }",
                    [](const auto& name) { return name.ends_with('g'); });
  BOOST_REQUIRE(!read.failure);
  std::string all;
  for (const auto& each : read.all)
    all += std::to_string(each.line) + ":" + each.name + "=" + each.value.source + " ";
  BOOST_TEST(all == R"(2:g.a=1 2:g.b=["x","y"] 4:g.g.c=2 6:m={a=1,n={b=2}} )");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
