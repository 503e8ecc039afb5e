#include "caf_gossip/entities/placement/field_order.hpp"

#include <string>
#include <string_view>
#include <vector>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

/// Also checks that both programs agree on whether a field has moved.
std::string moved(std::string_view left, std::string_view right) {
  BOOST_TEST(moved_field(left, right).has_value() == moved_field(right, left).has_value());
  return moved_field(left, right).value_or("");
}

std::string joined(const std::vector<nested_name>& names) {
  return join_field_names(names);
}

} // namespace

BOOST_AUTO_TEST_SUITE(field_order)

BOOST_AUTO_TEST_CASE(finds_a_name_at_another_position) {
  BOOST_TEST(moved("a,b,c", "a,c,b") == "b");
  BOOST_TEST(moved("a,b", "b,renamed") == "b");
  BOOST_TEST(moved("a,b(c,d(e,f))", "a,b(c,d(f,e))") == "b.d.e");
  BOOST_TEST(moved("a,b(c,d)", "a,renamed(d,c)") == "b.c");
  BOOST_TEST(moved("a,b", "added,b,a") == "b");
  BOOST_TEST(moved("a,b(c,d)", "added,a,b(d,c)") == "b.c");
  BOOST_TEST(moved("map(id,a,id,b)", "map(id,a,b,id)") == "map.id");
  BOOST_TEST(moved("array(a,b,a,b)", "array(b,a,b,a)") == "array.a");
  BOOST_TEST(moved("array(a,b,a,b)", "array(b,a,added,b,a,added)") == "array.b");
  BOOST_TEST(moved("a,b", "group(b,a)") == "b");
  BOOST_TEST(moved("a,group(b,c)", "b,group(a,c)") == "b");
}

BOOST_AUTO_TEST_CASE(accepts_renamed_added_and_grouped_fields) {
  BOOST_TEST(moved("a,b", "renamed,b") == "");
  BOOST_TEST(moved("a,b", "added,a,more,b") == "");
  BOOST_TEST(moved("a,b,c", "group(a,b),c") == "");
  BOOST_TEST(moved("a,b,c", "group(a,b),c,added") == "");
  BOOST_TEST(moved("a,b(c,d)", "a,b") == "");
  BOOST_TEST(moved("map(id,a,id,b)", "map(key,a,id,b)") == "");
  BOOST_TEST(moved("array(a,b,a,b)", "array(a,added,b,a,added,b)") == "");
  BOOST_TEST(moved("array(a,b,c,a,b,c)", "array(group(a,b),c,added,group(a,b),c,added)") == "");
  BOOST_TEST(moved("a,b", "") == "");
}

BOOST_AUTO_TEST_CASE(accepts_any_string) {
  for (const std::string& text : {std::string{"("}, std::string{")(,"}, std::string{",,a("},
                                  std::string{"a)"}, std::string(100'000, '(')})
    BOOST_TEST(moved("a(b,c)", text) == "");
}

BOOST_AUTO_TEST_CASE(compares_only_equal_versions) {
  BOOST_TEST(!field_order_conflict({{1, "b,a"}}, {{0, "a,b"}}, "store"));
  const auto conflict = field_order_conflict({{0, "b,a"}, {1, "b,a"}}, {{0, "a,b"}}, "the file");
  BOOST_TEST(conflict.value_or("")
             == "this host gets no shards: the field 'b' has moved in version 0 of its state: "
                "`inspect` lists 'b,a', but the file has 'a,b'; restore that order, or raise "
                "`state_version` and add an upgrade from it");
}

BOOST_AUTO_TEST_CASE(joins_names_within_a_limit) {
  BOOST_TEST(joined({{0, "a"}, {1, "b"}, {2, "c"}, {0, "d"}, {1, "(e,\t)"}}) == "a(b(c)),d(_e___)");
  BOOST_TEST(joined({{0, "a"}, {1, "b"}}) == "");
  BOOST_TEST(joined({}) == "");
  const std::string too_long(field_names_bytes_max, 'x');
  BOOST_TEST(joined({{0, "a"}, {1, "b"}, {2, too_long}, {0, "c"}}) == "a(b),c");
  BOOST_TEST(joined({{0, "a"}, {0, too_long}}) == "");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
