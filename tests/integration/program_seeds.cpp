// Nodes whose seeds come from a function of the program.
#include <atomic>
#include <memory>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "tests/integration/host.hpp"
#include "tests/support/net/raw_socket.hpp"

namespace caf_gossip::test {

namespace {

using seed_result = expected<std::vector<std::string>>;

/// Returns a node that starts with its actor system.
std::unique_ptr<host> autostart(const seed_function& function, options settings = {}) {
  settings.emplace_back("autostart", caf::config_value{true});
  return std::make_unique<host>(
      settings, false, [&](caf::actor_system_config& cfg) { set_seed_function(cfg, function); });
}

seed_function returning(const std::string& address) {
  return [address] { return seed_result{std::vector{address}}; };
}

bool form_one_cluster(const host& first, const host& second) {
  return eventually([&] {
    return first.facade().members().size() == 2 && second.facade().members().size() == 2;
  });
}

struct running_seed {
  host seed;

  running_seed() {
    BOOST_REQUIRE(seed.facade().start().has_value());
    BOOST_REQUIRE(seed.facade().await_joined(patience).has_value());
  }
};

} // namespace

BOOST_AUTO_TEST_SUITE(program_seeds)

BOOST_FIXTURE_TEST_CASE(a_node_joins_through_the_function, running_seed) {
  const auto newcomer = autostart(returning(seed.address()));
  BOOST_TEST(form_one_cluster(seed, *newcomer));
}

BOOST_FIXTURE_TEST_CASE(a_failing_function_is_named_and_called_again, running_seed) {
  std::atomic<int> stage = 0;
  const auto newcomer = autostart([&stage, address = seed.address()]() -> seed_result {
    const int current = stage;
    if (current == 0)
      return fail(errc::network_error, "the API is down");
    if (current == 1)
      throw std::runtime_error{"no credentials"};
    return std::vector{current == 2 ? std::string{"no-port"} : address};
  });
  for (const auto* reason : {"the seed function failed: the API is down",
                             "the seed function threw an exception: no credentials",
                             "the seed function returned 'no-port'; expected HOST:PORT"}) {
    std::string text;
    const bool is_named = eventually([&] {
      const auto joined = newcomer->facade().await_joined(1ms);
      BOOST_REQUIRE_MESSAGE(!joined, "the node has formed a cluster of its own");
      text = joined.error().text;
      return text.find(reason) != std::string::npos;
    });
    BOOST_REQUIRE_MESSAGE(is_named, reason << " is not in: " << text);
    ++stage;
  }
  BOOST_TEST(form_one_cluster(seed, *newcomer));
}

BOOST_AUTO_TEST_CASE(the_first_node_finds_only_itself_and_forms_the_cluster) {
  const auto address = raw_socket::reserved_address();
  const auto function = returning(to_string(address));
  const auto first = autostart(function, {{"port", caf::config_value{address.port}}});
  BOOST_REQUIRE(first->facade().await_joined(patience).has_value());
  const auto second = autostart(function);
  BOOST_TEST(form_one_cluster(*first, *second));
}

BOOST_FIXTURE_TEST_CASE(a_failing_function_leaves_the_configured_seeds_in_use, running_seed) {
  const auto newcomer =
      autostart([]() -> seed_result { return fail(errc::network_error, "the API is down"); },
                {{"seeds", list({seed.address()})}});
  BOOST_TEST(form_one_cluster(seed, *newcomer));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
