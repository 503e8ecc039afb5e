#include "caf_gossip/base/labels.hpp"

#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/base/config/config.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::string_literals;
using caf_gossip::detail::format_labels;
using caf_gossip::detail::is_label;
using caf_gossip::detail::parse_labels;
using texts = std::vector<std::string>;

} // namespace

BOOST_AUTO_TEST_SUITE(labels)

BOOST_AUTO_TEST_CASE(have_a_short_ascii_key_and_any_printable_value) {
  for (const auto& text : texts{"k=v", "k=", "k==", "k=a=b, c", "example.org/Rack_7-b=1",
                                "k=k\xc3\xb6ln \xf0\x9f\xa6\x80", std::string(63, 'k') + "=v"})
    BOOST_TEST(is_label(text), text);
  for (const auto& text : texts{"", "k", "=", "=v", " k=v", "k =v", "k,l=v", "\xc3\xb6=v",
                                std::string(64, 'k') + "=v"})
    BOOST_TEST(!is_label(text), text);
}

BOOST_AUTO_TEST_CASE(have_no_control_characters_and_no_invalid_utf8) {
  for (const auto& value :
       texts{"a\nb", "\t", "\r", "a\0b"s, "\x7f", "\xc2\x9b", "\xff", "\xc3", "\xed\xa0\x80"})
    BOOST_TEST(!is_label("k=" + value), value);
}

BOOST_AUTO_TEST_CASE(are_split_at_the_first_equals_sign_and_the_last_value_counts) {
  BOOST_TEST(parse_labels({"b=1", "a=x=y", "no label", "=1", "b=2", "b=\n", "c="})
             == (label_map{{"a", "x=y"}, {"b", "2"}, {"c", ""}}));
}

BOOST_AUTO_TEST_CASE(are_formatted_in_the_order_of_their_keys) {
  const label_map all{{"b", ""}, {"a", "x=y"}};
  BOOST_TEST(format_labels(all).value() == (texts{"a=x=y", "b="}));
  BOOST_TEST(parse_labels(format_labels(all).value()) == all);
  BOOST_TEST(format_labels({}).value().empty());
}

BOOST_AUTO_TEST_CASE(that_would_not_parse_back_are_not_formatted) {
  for (const auto& [key, value] : label_map{{"", "v"}, {"a=b", "v"}, {"k", "v\nother=w"}}) {
    const auto result = format_labels({{"good", "v"}, {key, value}});
    BOOST_REQUIRE(!result);
    BOOST_TEST(result.error().code == errc::invalid_argument);
    BOOST_TEST(result.error().text.starts_with("the key '" + key + "'"), result.error().text);
    BOOST_TEST(result.error().text.find('\n') == std::string::npos);
  }
}

BOOST_AUTO_TEST_CASE(take_at_most_1024_bytes_with_two_for_each_label) {
  BOOST_TEST(format_labels({{"k", std::string(1021, 'v')}}).has_value());
  label_map all{{"a", std::string(509, 'v')}, {"b", std::string(509, 'v')}};
  BOOST_TEST(format_labels(all).has_value());
  all["b"] += 'v';
  const auto result = format_labels(all);
  BOOST_REQUIRE(!result);
  BOOST_TEST(
      result.error()
      == (error{errc::limit_reached, "the labels would take 1025 bytes; the limit is 1024"}));
}

BOOST_AUTO_TEST_CASE(in_the_settings_have_the_same_limit_and_each_key_once) {
  config cfg;
  cfg.labels = {"k=" + std::string(1021, 'v')};
  BOOST_TEST(validate(cfg).has_value());
  cfg.labels.front() += 'v';
  const auto too_long = validate(cfg);
  BOOST_REQUIRE(!too_long);
  BOOST_TEST(too_long.error()
             == (error{errc::invalid_config,
                       "gossip.labels: the labels would take 1025 bytes; the limit is 1024"}));
  cfg.labels = {"k=1", "k=2"};
  const auto repeated = validate(cfg);
  BOOST_REQUIRE(!repeated);
  BOOST_TEST(repeated.error().text.ends_with("each key only once"), repeated.error().text);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
