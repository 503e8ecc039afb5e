// Nodes whose host names take longer to look up than an attempt to join lasts.
#include <memory>
#include <string>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/net/asio_transport.hpp"
#include "tests/integration/host.hpp"
#include "tests/support/net/name_server.hpp"
#include "tests/support/net/raw_socket.hpp"

using namespace caf_gossip;
using namespace caf_gossip::test;

namespace {

/// Two nodes that ask the same name server.
struct fixture {
  name_server names;

  [[nodiscard]] std::unique_ptr<host> start(const std::string& id, options with) const {
    with.emplace_back("node-id", caf::config_value{id});
    // The lookup timeout derives from the probe timeout.
    with.emplace_back("probe-timeout", span(200ms));
    with.emplace_back("suspicion-timeout", span(1h));
    auto result = std::make_unique<host>(with, false, nullptr, [this](const config& cfg) {
      auto network = network_settings(cfg);
      network.look_up = names.look_up();
      return std::make_shared<net::asio_transport>(network);
    });
    BOOST_REQUIRE(result->facade().start().has_value());
    return result;
  }

  /// The answer comes when the first attempt has failed, and is the only one.
  void answer_late(const std::string& name, const host& asker) {
    BOOST_REQUIRE(eventually([&] { return asker.facade().network()->deliveries_failed > 0; }));
    names.answer(name, {"127.0.0.1"});
  }

  void expect_one_cluster(const host& first, const host& second, const std::string& name) const {
    BOOST_TEST(eventually([&] {
      return first.facade().members().size() == 2 && second.facade().members().size() == 2;
    }));
    BOOST_TEST(names.asked(name) == 1);
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(slow_names, fixture)

BOOST_AUTO_TEST_CASE(a_node_joins_through_a_seed_with_a_slow_name) {
  const auto seed = start("a", {});
  const auto port = std::to_string(seed->facade().self().address.port);
  const auto newcomer = start("b", {{"seeds", list({"seed.test:" + port})}});
  BOOST_TEST(eventually([&] {
    return newcomer->facade().await_joined(1ms).error().text.find(
               "'seed.test' is still being resolved")
           != std::string::npos;
  }));
  answer_late("seed.test", *newcomer);
  expect_one_cluster(*seed, *newcomer, "seed.test");
}

BOOST_AUTO_TEST_CASE(a_newcomer_with_a_slow_name_is_admitted) {
  const auto seed = start("a", {});
  const auto port = raw_socket::reserved_address().port;
  const auto newcomer =
      start("b", {{"seeds", list({seed->address()})},
                  {"port", caf::config_value{port}},
                  {"advertise", caf::config_value{"newcomer.test:" + std::to_string(port)}}});
  answer_late("newcomer.test", *seed);
  expect_one_cluster(*seed, *newcomer, "newcomer.test");
}

BOOST_AUTO_TEST_SUITE_END()
