// A node inside a program that starts child processes or sets a locale.
#include <fcntl.h>

#include <array>
#include <filesystem>
#include <locale>
#include <set>
#include <sstream>
#include <string>
#include <system_error>

#include <boost/test/unit_test.hpp>

#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>
#include <nlohmann/json.hpp>

#include "actors/cluster/admin/family_writer.hpp"
#include "actors/cluster/admin/lines/readable_value.hpp"
#include "actors/cluster/serialization/long_double_text.hpp"
#include "actors/cluster/time/duration_histogram.hpp"
#include "actors/entities/admin/entity_json.hpp"
#include "actors/entities/admin/entity_metrics.hpp"
#include "caf_gossip/typed_state.hpp"
#include "seam/sending.hpp"
#include "tests/integration/host.hpp"
#include "tests/support/german_locale.hpp"
#include "tests/support/net/raw_socket.hpp"

namespace caf_gossip::test {

namespace {

/// Names the descriptors that a child process would inherit.
std::set<std::string> inheritable_descriptors() {
  std::set<std::string> result;
  for (const auto& entry : std::filesystem::directory_iterator{descriptors}) {
    const int flags = ::fcntl(std::stoi(entry.path().filename().string()), F_GETFD);
    std::error_code closed;
    if (const auto target = std::filesystem::read_symlink(entry.path(), closed);
        !closed && flags >= 0 && (flags & FD_CLOEXEC) == 0)
      result.insert(target.string());
  }
  return result;
}

} // namespace

BOOST_AUTO_TEST_SUITE(host_program)

BOOST_AUTO_TEST_CASE(passes_no_descriptor_of_the_node_to_its_children) {
  const auto admin_address = raw_socket::reserved_address();
  const auto before = inheritable_descriptors();
  host server{{{"admin-address", caf::config_value{to_string(admin_address)}}}, true};
  BOOST_REQUIRE(server.facade().start().has_value());
  host client{{{"seeds", list({server.address()})}}, true};
  BOOST_REQUIRE(client.facade().start().has_value());
  const auto echo = [](caf::event_based_actor*, int) {
    return caf::behavior{[](int number) { return number; }};
  };
  BOOST_REQUIRE(server.facade().publish("echo", server.sys().spawn<caf::hidden>(echo, 0)));
  const caf::scoped_actor self{client.sys()};
  compat::request(self, client.facade().await("echo", patience).value(), patience, 1)
      .receive([](int) {}, [](const caf::error&) { BOOST_FAIL("no response"); });
  raw_socket http{SOCK_STREAM | SOCK_CLOEXEC};
  BOOST_REQUIRE(http.try_connect(admin_address.port));
  const std::string request = "GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n";
  BOOST_REQUIRE(http.send(wire::bytes{request.begin(), request.end()}));
  BOOST_REQUIRE(!http.receive().empty());
  BOOST_TEST(inheritable_descriptors() == before);
}

BOOST_AUTO_TEST_CASE(does_not_change_the_numbers_of_the_node_with_its_locale) {
  const german_locale locale;
  BOOST_REQUIRE(std::to_string(0.5) == "0,500000");
  static constexpr std::array bounds{0.25};
  duration_histogram histogram{bounds};
  for (int i = 0; i < 1001; ++i)
    histogram.add(1.5);
  std::string text;
  family_writer out{text};
  out.begin("h", "time", "histogram");
  out.add("", histogram);
  BOOST_TEST(text
             == "# HELP caf_gossip_h time\n# TYPE caf_gossip_h histogram\n"
                "caf_gossip_h_bucket{le=\"0.25\"} 0\ncaf_gossip_h_bucket{le=\"+Inf\"} 1001\n"
                "caf_gossip_h_sum 1501.5\ncaf_gossip_h_count 1001\n");

  store_metrics store;
  store.blocked_for = 1500ms;
  const auto metrics = entity_metrics_text({}, {{"t", store, {.deadlines = 1001}}});
  BOOST_TEST(metrics.find("store_evictions_total{type=\"t\",table=\"deadlines\"} 1001\n")
             != std::string::npos);
  BOOST_TEST(metrics.find("store_blocked_seconds{type=\"t\"} 1.5\n") != std::string::npos);

  entity_info info;
  info.fingerprint = 0x1234'5678;
  BOOST_TEST(entity_info_json({}, info).dump().find("0000000012345678") != std::string::npos);
  BOOST_TEST(lines::readable_bytes(to_bytes(0.5).value()).ends_with("as double 0.5)"));
}

BOOST_AUTO_TEST_CASE(exchanges_long_doubles_with_a_program_in_another_locale) {
  const auto read = [](const byte_buffer& bytes) { return from_bytes<long double>(bytes).value(); };
  for (const auto number : {1.5L, -1234.0L, 1.125L, 0.1L, 1.25e-300L}) {
    const auto from_c = to_bytes(number).value();
    byte_buffer from_german;
    {
      const german_locale locale;
      from_german = to_bytes(number).value();
      BOOST_TEST((read(from_c) == number));
      // Older nodes read and write with CAF's stream.
      long double by_older_node = 0;
      std::istringstream{from_bytes<std::string>(from_german).value()} >> by_older_node;
      BOOST_TEST((by_older_node == number));
      BOOST_TEST((read(to_bytes(std::string{"1.234"}).value()) == 1234));
    }
    BOOST_TEST((read(from_german) == number));
  }
}

BOOST_AUTO_TEST_CASE(leaves_an_ambiguous_long_double_in_a_message_to_the_locale) {
  const auto from_c = long_double_text(1.125L, content_use::message);
  const german_locale locale;
  BOOST_TEST((parse_long_double(from_c, content_use::message) == 1.125L));
  BOOST_TEST((parse_long_double("1.125", content_use::message) == 1125));
  BOOST_TEST((parse_long_double("1.125", content_use::entity_state) == 1125));
  BOOST_TEST((parse_long_double("1.000", content_use::value) == 1000));
  BOOST_TEST(long_double_text(1.234L, content_use::entity_state) == "1234e-3");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
