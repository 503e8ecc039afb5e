/// Labels and roles in the attributes of a record.
#include <cstddef>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/membership/members/record.hpp"

namespace caf_gossip::test {

namespace {

struct labelled_record {
  void write(const label_map& all) {
    caf_gossip::detail::write_labels(member, caf_gossip::detail::format_labels(all).value());
  }

  record member{"a", {"host", 7000}, 1, 1, member_status::up, {}};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(record_labels, labelled_record)

BOOST_AUTO_TEST_CASE(are_lines_in_the_attributes_l0_to_l7) {
  write({{"b", "2"}, {"a", "1"}});
  BOOST_TEST(member.attrs == (attributes{{"l0", "a=1\nb=2\n"}}));
  write({{"k", std::string(1021, 'v')}});
  BOOST_TEST(member.attrs.size() == 8U);
  BOOST_TEST(member.attrs.at("l7") == std::string(127, 'v') + "\n");
}

BOOST_AUTO_TEST_CASE(of_every_size_are_read_back_from_a_valid_record) {
  for (std::size_t size = 0; size <= labels_bytes_max - 7; ++size) {
    const label_map all{{"a", std::string(size, 'v')}, {"b", "w"}};
    write(all);
    BOOST_REQUIRE(is_valid(member));
    BOOST_REQUIRE(labels_of(member) == all);
  }
}

BOOST_AUTO_TEST_CASE(may_be_cut_inside_a_character) {
  for (std::size_t before_cut = 1; before_cut <= 3; ++before_cut) {
    const label_map all{
        {"k", std::string(attribute_bytes_max - 2 - before_cut, 'v') + "\xf0\x9f\xa6\x80"}};
    write(all);
    BOOST_TEST(!is_utf8(member.attrs.at("l0")));
    BOOST_TEST(is_valid(member));
    BOOST_TEST(labels_of(member) == all);
  }
}

BOOST_AUTO_TEST_CASE(replace_all_earlier_labels_and_no_other_attribute) {
  const attributes others{{roles_attribute, "worker"}, {zone_attribute, "z"}};
  member.attrs = others;
  write({{"k", std::string(1000, 'v')}});
  write({{"short", "v"}});
  BOOST_TEST(labels_of(member) == (label_map{{"short", "v"}}));
  BOOST_TEST(member.attrs.size() == 3U);
  write({});
  BOOST_TEST(member.attrs == others);
}

BOOST_AUTO_TEST_CASE(skip_the_malformed_lines_of_another_member) {
  member.attrs = {{"l0", "\n\ngarbage\n=1\na=1\nb=\xff\nc=\x1b[2J\nd e=1\n"},
                  {"l1", ""},
                  {"l3", "last=no newline"},
                  {"l8", "\nbeyond=1\n"},
                  {"l00", "\nother=1\n"}};
  BOOST_TEST(labels_of(member) == (label_map{{"a", "1"}, {"last", "no newline"}}));
}

BOOST_AUTO_TEST_CASE(match_if_the_member_has_each_wanted_key_with_its_value) {
  BOOST_TEST(has_labels(member, {}));
  BOOST_TEST(!has_labels(member, {{"a", ""}}));
  write({{"a", "1"}, {"b", ""}, {"c", "3"}});
  BOOST_TEST(has_labels(member, {}));
  BOOST_TEST(has_labels(member, {{"b", ""}}));
  BOOST_TEST(has_labels(member, {{"a", "1"}, {"c", "3"}}));
  BOOST_TEST(!has_labels(member, {{"a", ""}}));
  BOOST_TEST(!has_labels(member, {{"a", "1"}, {"c", "4"}}));
  BOOST_TEST(!has_labels(member, {{"a", "1"}, {"d", "3"}}));
}

BOOST_AUTO_TEST_CASE(are_no_roles) {
  write({{"roles", "admin"}});
  BOOST_TEST(roles_of(member).empty());
  member.attrs[roles_attribute] = "worker,db";
  BOOST_TEST(roles_of(member) == (std::vector<std::string>{"worker", "db"}));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
