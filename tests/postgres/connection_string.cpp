#include "actors/stores/postgres/connection_string.hpp"

#include <initializer_list>
#include <string>

#include <boost/test/unit_test.hpp>

#include "tests/support/conditional_stores.hpp"

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(connection_string)

const auto parse = &postgres::connection_string::parse;

BOOST_AUTO_TEST_CASE(splits_host_lists_of_both_formats) {
  for (const auto* text : {"host=a,::1 port=1,2 dbname=shop password='hunter 2'",
                           "postgresql://app:hunter%202@a:1,[::1]:2/shop"}) {
    const auto parsed = value_or_throw(parse(text));
    BOOST_TEST(parsed.description() == "PostgreSQL database shop at a:1,::1:2");
    BOOST_TEST(parsed.redact("hunter 2, hunter 2") == "***, ***");
  }
  BOOST_TEST(value_or_throw(parse("host=a,b,c port=7")).servers.at(2).port == "7");
}

BOOST_AUTO_TEST_CASE(always_asks_for_a_writable_server) {
  const auto parsed = value_or_throw(parse("host=a target_session_attrs=standby"));
  BOOST_TEST(parsed.parameters.at("target_session_attrs") == "read-write");
}

BOOST_AUTO_TEST_CASE(rejects_malformed_strings_without_quoting_them) {
  for (const auto& text :
       std::initializer_list<std::string>{"hunter2",
                                          "host=a password=my hunter2",
                                          "host=a password=my hunter2=x",
                                          "host=a password='hunter2",
                                          "host=a user= password=hunter2",
                                          "host=a;password=hunter2",
                                          "user=app;Pwd=hunter2",
                                          "dbname=postgres://app:hunter2@a/shop",
                                          "host=a,b port=1,2,3 password=hunter2",
                                          "mysql://app:hunter2@a/shop",
                                          " postgres://app:hunter2@a/shop",
                                          "postgres://app:hunter2%zz@a/shop",
                                          "postgres://app:hunter2@[::1/shop",
                                          "postgres://app:my@hunter2@a/shop",
                                          "postgres://app:1/hunter2@a/shop",
                                          "postgres://app:hunter2/shop",
                                          "postgres://a?password=my@hunter2",
                                          "postgres://a/shop?password=my&hunter2",
                                          "postgres://a/shop&password=hunter2",
                                          "host=app:hunter2@a",
                                          std::string{"host=a\0 password=hunter2", 24}}) {
    const auto parsed = parse(text);
    BOOST_TEST_REQUIRE(!parsed, "accepted " << text);
    BOOST_CHECK(parsed.error().code == errc::invalid_argument);
    BOOST_TEST(!mentions(parsed.error().text, "hunter"), parsed.error().text);
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
