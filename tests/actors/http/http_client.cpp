// What no program passes to the HTTP client. tests/tracing/ and tests/terminal/ have the rest.
#include "actors/http/http_client.hpp"

#include <chrono>
#include <string>

#include <boost/test/unit_test.hpp>

#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(http_client)

BOOST_AUTO_TEST_CASE(a_field_cannot_inject_another) {
  using cause = detail::http_failure::cause;
  const temporary_folder folder;
  detail::http_client client{
      {"localhost"}, std::chrono::hours{1}, {.unix_socket = folder.file("missing")}};
  const auto failure_with = [&client](const std::string& name, const std::string& value) {
    return client.send({"GET", "/", "", {{name, value}}}).error().reason;
  };
  BOOST_CHECK(failure_with("a", "b") == cause::unreachable);
  BOOST_CHECK(failure_with("a", "b\nc: d") == cause::refused);
  BOOST_CHECK(failure_with("a: b\rc", "d") == cause::refused);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
