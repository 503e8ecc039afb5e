#include "actors/entities/serialization/json_writer.hpp"

#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <caf/serializer.hpp>

#include "actors/entities/serialization/json_builder.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/detail/std_optional.hpp"
#include "caf_gossip/portable.hpp"
#include "caf_gossip/typed_state.hpp"
#include "test_seam/types.hpp"

namespace caf_gossip::test {

namespace {

using detail::json_builder;

/// Writes several values, which gives an array with both versions of CAF.
template <class... Values>
std::string json_of(Values... values) {
  const auto json = detail::write_json([&](caf::serializer& sink) {
    caf::error failure;
    (void)((failure = detail::apply(sink, values), !failure) && ...);
    return failure;
  });
  return json ? *json : json.error().text;
}

std::string by_version(const char* positional, const char* named) {
  return detail::json_has_names() ? named : positional;
}

struct order_line {
  std::optional<std::string> note;
  int count = 0;
};

CAF_GOSSIP_TEST_FIELDS(order_line, x.note, x.count)

struct point {
  int x = 0;
  std::string label;
};

auto inspect(auto& f, point& value) {
  return compat::fields(f, value, "x", value.x, "label", value.label);
}

template <class T>
struct holder {
  T held;
  int last = 9;
};

template <class T>
auto inspect(auto& f, holder<T>& value) {
  return compat::fields(f, value, "held", value.held, "last", value.last);
}

/// Saves its point as bytes.
struct packed_point {
  point unpacked{1, ""};
};

auto inspect(auto& f, packed_point& value) {
  auto bytes = to_bytes(value.unpacked).value();
  return compat::fields(f, value, "bytes", bytes);
}

template <class T>
std::string named_json_of(T value) {
  const auto json =
      detail::write_named_json([&](caf::serializer& sink) { return detail::apply(sink, value); });
  return json ? *json : json.error().text;
}

/// The JSON of `value` as a field.
template <class T>
std::string field_json_of(T value) {
  const auto json = named_json_of(holder<T>{std::move(value)});
  const std::string before = R"({"held":)";
  const std::string after = R"(,"last":9})";
  BOOST_REQUIRE_MESSAGE(json.starts_with(before) && json.ends_with(after), json);
  return json.substr(before.size(), json.size() - before.size() - after.size());
}

} // namespace

BOOST_AUTO_TEST_SUITE(json_writer)

BOOST_AUTO_TEST_CASE(keeps_numbers_exact) {
  using limits = std::numeric_limits<double>;
  BOOST_TEST(json_of(UINT64_MAX, std::int8_t{-1}, 0.1F, 1e300)
             == "[18446744073709551615,-1,0.1,1e+300]");
  BOOST_TEST(json_of(limits::quiet_NaN(), -limits::infinity()) == R"(["NaN","-Infinity"])");
}

BOOST_AUTO_TEST_CASE(escapes_what_a_database_rejects) {
  BOOST_TEST(json_of(std::string{"\0\xc3\xa4\xc3\"\n", 6}, std::u16string{0xD83D, 0xDE00, 0xD800})
             == R"(["\\x00ä\\xc3\"\n","😀\\xed\\xa0\\x80"])");
}

BOOST_AUTO_TEST_CASE(keeps_the_structure) {
  BOOST_TEST(json_of(std::vector<order_line>{{"a", 1}, {std::nullopt, 2}}, 3)
             == by_version(R"([[["a",1],[null,2]],3])",
                           R"([[{"value":"a","value#1":1},{"value":null,"value#1":2}],3])"));
  BOOST_TEST(json_of(std::map<std::pair<int, int>, int>{{{1, 2}, 3}}, std::map<int, int>{})
             == by_version("[[[1,2,3]],[]]", R"([{"[1,2]":3},{}])"));
  BOOST_TEST(json_of(std::vector<std::vector<std::uint8_t>>{{200}}, 1) == "[[[200]],1]");
  BOOST_TEST(json_of(std::vector<bool>{}, std::vector<bool>{true, false}, 7, std::vector<bool>{})
             == by_version("[[],[1,0],7,[]]", "[[],[true,false],7,[]]"));
}

BOOST_AUTO_TEST_CASE(finds_bit_vectors_within_containers) {
  using bits = std::vector<bool>;
  using rows = std::vector<bits>;
  const std::vector<int> empty;
  BOOST_TEST(json_of(rows(1), 7) == "[[[]],7]");
  BOOST_TEST(json_of(empty, rows{{true, false, true}, {}}, empty)
             == by_version("[[],[[1,0,1],[]],[]]", "[[],[[true,false,true],[]],[]]"));
  BOOST_TEST(json_of(std::map<int, bits>{{1, {}}, {2, {}}}, 7)
             == by_version("[[[1,[]],[2,[]]],7]", R"([{"1":[],"2":[]},7])"));
  BOOST_TEST(json_of(std::vector<std::vector<std::uint8_t>>{{1}}, bits{false}, rows(1))
             == by_version("[[[1]],[0],[[]]]", "[[[1]],[false],[[]]]"));
  BOOST_TEST(json_of(std::vector<std::vector<int>>(1), rows(1)) == "[[[]],[[]]]");
  BOOST_TEST(json_of(bits(3), empty) == by_version("[[0,0,0],[]]", "[[false,false,false],[]]"));
  BOOST_TEST(json_of(std::vector<rows>(1000, rows(2)), 7).ends_with("[[],[]],[[],[]]],7]"));
  BOOST_TEST(json_of(rows(1000, bits(9)), empty).ends_with(by_version("0]],[]]", "false]],[]]")));
}

BOOST_AUTO_TEST_CASE(refuses_ambiguous_bit_vectors) {
  using element = std::pair<std::vector<int>, std::vector<bool>>;
  const auto start = by_version("CAF 0.17 does not mark", "[[[[");
  for (const std::size_t size : {1U, 1000U})
    BOOST_TEST(json_of(std::vector(size, std::vector<element>(1)), 7).starts_with(start));
  // This list begins like a vector of two bits.
  using mixed = std::pair<std::vector<std::uint8_t>, std::vector<bool>>;
  const auto json = json_of(std::vector<mixed>{{{1}, {}}, {{2}, {}}}, 7);
  BOOST_TEST((json == "[[[[1],[]],[[2],[]]],7]" || json.starts_with("CAF 0.17 does not")), json);
}

BOOST_AUTO_TEST_CASE(names_fields_only_for_people) {
  BOOST_TEST(named_json_of(point{1, "a"}) == R"({"x":1,"label":"a"})");
  BOOST_TEST(json_of(point{1, "a"}) == by_version(R"([1,"a"])", R"({"x":1,"label":"a"})"));
  BOOST_TEST(named_json_of(order_line{"a", 1}) == json_of(order_line{"a", 1}));
  BOOST_TEST(named_json_of(packed_point{}) == R"({"bytes":[0,0,0,1,0]})");
}

BOOST_AUTO_TEST_CASE(names_the_fields_of_nested_structs) {
  const point first{1, "a"};
  const std::string one = R"({"x":1,"label":"a"})";
  BOOST_TEST(field_json_of(first) == one);
  BOOST_TEST(field_json_of(std::vector{first}) == '[' + one + ']');
  BOOST_TEST(field_json_of(std::vector{first, first}) == '[' + one + ',' + one + ']');
  BOOST_TEST(field_json_of(std::pair{first, first}) == '[' + one + ',' + one + ']');
  BOOST_TEST(field_json_of(std::vector<point>{}) == "[]");
  BOOST_TEST(field_json_of(std::optional{first}) == one);
  BOOST_TEST(field_json_of(std::optional<point>{}) == "null");
  BOOST_TEST(field_json_of(std::map<int, point>{{7, first}})
             == (detail::json_has_names() ? R"({"7":)" + one + '}' : "[[7," + one + "]]"));
  BOOST_TEST(field_json_of(std::vector<bool>{true, false}) == by_version("[1,0]", "[true,false]"));
  BOOST_TEST(field_json_of(std::vector<bool>{}) == "[]");
  BOOST_TEST(named_json_of(point{1, std::string(json_builder::bytes_max, 'x')})
                 .starts_with("its JSON has more than"));
}

BOOST_AUTO_TEST_CASE(limits_size_and_depth) {
  for (const std::size_t excess : {0U, 1U}) {
    json_builder large;
    large.add(std::string(json_builder::bytes_max - 2 + excess, 'x'));
    BOOST_TEST(large.finish().has_value() == (excess == 0));
    json_builder deep;
    for (std::size_t level = 0; level < json_builder::depth_max + excess; ++level)
      deep.begin();
    for (std::size_t level = 0; level < json_builder::depth_max + excess; ++level)
      deep.end_array();
    BOOST_TEST(deep.finish().has_value() == (excess == 0));
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
