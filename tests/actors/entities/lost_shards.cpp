// The default replica, and what callers and operators see when all copies of a shard are gone.
#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/entities/admin/entity_findings.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "caf_gossip/test_kit.hpp"
#include "tests/actors/test_kit/failure_text.hpp"
#include "tests/support/captured_stderr.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

struct scratch : transient_state {};

caf::behavior make_sum(caf::stateful_actor<int>* self, int /*id*/) {
  return {[self](int more) { return compat::state_of(self) += more; }};
}

caf::behavior make_scratch(caf::stateful_actor<scratch>*, int /*id*/) {
  return {[](int value) { return value; }};
}

/// The caller hosts nothing, and never crashes.
struct summing_hosts {
  static constexpr int entities = 12;

  explicit summing_hosts(std::size_t hosts, const entity_options& options = {})
      : nodes([options](cluster& node) { return node.entities<int>("sum", make_sum, options); },
              {.hosts = hosts}) {
    for (int id = 0; id < entities; ++id)
      BOOST_TEST(nodes.call<int>(sums, id, 7) == 7);
  }

  /// Returns how many entities respond with `value`.
  int count(int value) {
    int result = 0;
    for (int id = 0; id < entities; ++id)
      result += nodes.call<int>(sums, id, 0) == value ? 1 : 0;
    return result;
  }

  std::uint64_t lost_shards() {
    nodes.advance(2s);
    std::uint64_t result = 0;
    const auto hosts = nodes.node().entities_of("sum");
    for (const auto& host : hosts.value())
      result += host.lost_shards;
    return result;
  }

  test_cluster nodes;
  caf::actor sums = nodes.entities<int>("sum");
};

/// Returns standard error, to which the test framework must not write meanwhile.
template <class Action>
std::string errors_of(const Action& action) {
  const captured_stderr output;
  action();
  return output.text();
}

} // namespace

BOOST_AUTO_TEST_SUITE(lost_shards)

BOOST_AUTO_TEST_CASE(do_not_follow_from_one_crash) {
  summing_hosts kit{2};
  kit.nodes.restart("host-2");
  kit.nodes.restart("host-1");
  BOOST_TEST(kit.count(7) == kit.entities);
}

BOOST_AUTO_TEST_CASE(do_not_follow_from_a_rollout_of_the_replica_or_its_rollback) {
  summing_hosts kit{2, {.copies = 0}};
  const auto replace = [&](const node_id& host, const entity_options& options) {
    kit.nodes.stop(host);
    kit.nodes.restart(
        host, [options](cluster& node) { return node.entities<int>("sum", make_sum, options); });
    BOOST_TEST(kit.count(7) == kit.entities, host);
  };
  replace("host-1", {});
  replace("host-2", {});
  kit.nodes.restart("host-2");
  replace("host-1", {.copies = 0});
  replace("host-2", {.copies = 0});
}

BOOST_AUTO_TEST_CASE(refuse_requests_and_name_the_command_that_starts_them) {
  summing_hosts kit{1};
  auto& nodes = kit.nodes;
  const std::string command = "`gossipctl entities accept-loss ";
  check_contains(errors_of([&] { nodes.restart("host-1"); }), command + "sum`");
  nodes.add_host();
  nodes.stop("host-1");
  auto response = nodes.request<int>(kit.sums, 0, 1);
  BOOST_TEST(not_delivered(response.error()));
  check_throws(command + "sum`", [&] { response.value(); });

  const auto lost = kit.lost_shards();
  BOOST_TEST((lost > 0 && lost <= kit.entities));
  doctor_window<std::vector<entity_census>> window;
  std::vector<finding> findings;
  diagnose_entities(nodes.system(), window, false, findings);
  BOOST_TEST(std::ranges::any_of(findings, [&](const finding& found) {
    return found.advice.find(command) != std::string::npos;
  }));

  BOOST_TEST((nodes.node().accept_loss("other").error().code == errc::actor_not_found));
  BOOST_TEST((nodes.node().accept_loss("").error().code == errc::invalid_argument));
  BOOST_TEST(nodes.node().accept_loss("sum").value() == lost);
  BOOST_TEST(kit.count(0) == kit.entities);
  BOOST_TEST(kit.lost_shards() == 0U);
}

BOOST_AUTO_TEST_CASE(start_empty_and_are_printed_if_the_options_say_so) {
  for (const auto& options : std::vector<entity_options>{{.copies = 0}, {.accept_loss = true}}) {
    summing_hosts kit{1, options};
    check_contains(errors_of([&] { kit.nodes.restart("host-1"); }), "states are lost");
    BOOST_TEST(kit.count(0) == kit.entities);
  }
}

BOOST_AUTO_TEST_CASE(have_a_default_replica_only_where_it_is_the_sole_protection) {
  test_cluster nodes{test_options{.hosts = 1}};
  auto node = nodes.node("host-1");
  const auto replicas = [&](const std::string& type, auto make, const entity_options& options) {
    BOOST_REQUIRE(node.entities<int>(type, make, options));
    return entity_services::of(nodes.system("host-1"))->entities().find(type)->config().replicas;
  };
  BOOST_TEST(replicas("plain", make_sum, {}) == 1U);
  BOOST_TEST(replicas("volatile", make_sum, {.copies = 0}) == 0U);
  BOOST_TEST(replicas("transient", make_scratch, {}) == 0U);
  BOOST_TEST(replicas("unchecked", make_sum, {.checked_bytes_max = 1024}) == 1U);
  BOOST_TEST(replicas("stored", make_sum, {.store = nodes.store()}) == 0U);
  BOOST_TEST(replicas("behind", make_sum, {.store = nodes.store(), .save_after = 1s}) == 0U);
  BOOST_TEST(replicas("both", make_sum, {.copies = 2, .store = nodes.store(), .save_after = 1s})
             == 2U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
