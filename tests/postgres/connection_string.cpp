#include "actors/stores/postgres/connection/connection_string.hpp"

#include <initializer_list>
#include <map>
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

BOOST_AUTO_TEST_CASE(lets_libpq_choose_a_server_only_among_the_hosts_of_a_service) {
  const auto wanted = [](const std::string& text) {
    return value_or_throw(parse(text + " target_session_attrs=standby"))
        .parameters.at("target_session_attrs");
  };
  BOOST_TEST(wanted("host=a") == "any");
  BOOST_TEST(wanted("service=shop host=a,b") == "any");
  BOOST_TEST(wanted("service=shop") == "read-write");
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
                                          "host=a password=my hunter=x",
                                          "postgres://a/shop?password=my&hunter=x",
                                          "hunterAB==",
                                          "hunter://app@a/shop",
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

BOOST_AUTO_TEST_CASE(ignores_whitespace_and_a_byte_order_mark_around_the_string) {
  for (const std::string text :
       {"postgres://a/shop", "postgres://a/shop?password=x", "host=a dbname=shop"})
    for (const auto& padded : {text + "\n", text + "\r\n", " " + text, "\ufeff" + text})
      BOOST_CHECK(value_or_throw(parse(padded)).parameters
                  == value_or_throw(parse(text)).parameters);
}

BOOST_AUTO_TEST_CASE(names_the_cause_of_a_refusal) {
  const std::string uri = "postgresql://app:hunter2@a/shop";
  const std::map<std::string, std::string> causes{{"'" + uri + "'", "quotes"},
                                                  {"jdbc:" + uri, "jdbc:"},
                                                  {"postgresql+asyncpg://a/shop", "scheme"},
                                                  {"${DATABASE_URL}", "not expanded"},
                                                  {"DATABASE_URL=" + uri, "'DATABASE_URL'"},
                                                  {uri + "?sslmod=require", "'sslmod'"},
                                                  {uri + "?schema=shop", "search_path"},
                                                  {uri + "%", "%25"},
                                                  {"password=hunter2 database=shop", "use dbname"},
                                                  {"password='hunter2", "closing quote"}};
  for (const auto& [text, cause] : causes) {
    const auto reason = error_text(parse(text));
    BOOST_TEST((mentions(reason, cause) && !mentions(reason, "hunter")), reason);
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
