// Hosts whose `inspect` lists the fields of a state in another order than other hosts or the store.
#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <memory>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/stores/renamed_types.hpp"
#include "caf_gossip/conditional_store.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/portable.hpp"
#include "caf_gossip/test_kit.hpp"
#include "test_seam/inspection.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

enum class listing : std::uint8_t { first, swapped, renamed, renamed_and_swapped, unnamed };

template <listing Listing>
struct sums {
  int balance = 0;
  int debt = 0;
};

template <class Inspector, listing Listing>
auto inspect(Inspector& f, sums<Listing>& x) {
  if constexpr (Listing == listing::first)
    return compat::fields(f, x, "balance", x.balance, "debt", x.debt);
  else if constexpr (Listing == listing::swapped)
    return compat::fields(f, x, "debt", x.debt, "balance", x.balance);
  else if constexpr (Listing == listing::renamed)
    return compat::fields(f, x, "credit", x.balance, "loan", x.debt);
  else if constexpr (Listing == listing::renamed_and_swapped)
    return compat::fields(f, x, "loan", x.debt, "credit", x.balance);
  else
    return inspect_values(f, x.balance, x.debt);
}

/// The state is a container, so that its default shows no names.
template <listing Listing>
using years = std::vector<sums<Listing>>;

template <listing Listing>
caf::behavior make_account(caf::stateful_actor<years<Listing>>* self, int /*id*/) {
  return {[&state = compat::state_of(self)](int amount) {
    state.resize(1);
    return state[0].balance += amount;
  }};
}

template <listing Listing>
host_setup release(const entity_options& options = {}, bool has_store = true,
                   const std::string& type = "account") {
  return [=](cluster& node, const std::shared_ptr<entity_store>& store) {
    auto completed = options;
    completed.store = has_store ? store : nullptr;
    BOOST_REQUIRE(node.entities<int>(type, make_account<Listing>, completed));
  };
}

template <listing Earlier>
entity_options swapping_upgrade() {
  return {.state_version = 1, .upgrades = {upgrade(0, 1, [](const years<Earlier>& old) {
                                return years<listing::swapped>{{old.at(0).balance, old.at(0).debt}};
                              })}};
}

struct reordering_fixture {
  void start(const host_setup& setup, std::size_t hosts = 1) {
    nodes = std::make_unique<test_cluster>(setup, test_options{.hosts = hosts});
    BOOST_TEST(nodes->call<int>(accounts(), 1, 100) == 100);
  }

  /// Returns why the host gets no shards.
  std::string deploy(const host_setup& setup, const node_id& host = "host-1") {
    nodes->restart(host, setup);
    nodes->advance(3s);
    const auto hosts = nodes->node(host).entities_of().value();
    const auto own = std::ranges::find(hosts, host, &entity_census::member);
    BOOST_REQUIRE(own != hosts.end());
    BOOST_TEST(nodes->node(host).is_ready() == own->problem.empty());
    BOOST_TEST((own->slots > 0) == own->problem.empty());
    return own->problem;
  }

  caf::actor accounts() { return nodes->entities<int>("account"); }
  int balance() { return nodes->call<int>(accounts(), 1, 0); }

  std::unique_ptr<test_cluster> nodes;
};

void check_moved(const std::string& problem, const std::string& field) {
  BOOST_TEST(problem.find("'" + field + "' has moved in version 0") != std::string::npos, problem);
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(reordered_fields, reordering_fixture)

BOOST_AUTO_TEST_CASE(are_refused_by_the_store_until_a_rollback) {
  start(release<listing::first>());
  check_moved(deploy(release<listing::swapped>()), "debt");
  BOOST_CHECK_THROW(balance(), std::exception);
  const auto joined = nodes->node("host-1").await_joined(0s);
  BOOST_REQUIRE(!joined);
  check_moved(joined.error().text, "debt");
  BOOST_TEST(deploy(release<listing::first>()) == "");
  BOOST_TEST(balance() == 100);
}

BOOST_AUTO_TEST_CASE(are_refused_by_hosts_without_a_store) {
  start(release<listing::first>({}, false), 2);
  const auto problem = deploy(release<listing::swapped>({}, false), "host-2");
  check_moved(problem, "debt");
  BOOST_TEST(problem.find("the host 'host-1' has") != std::string::npos, problem);
  BOOST_TEST(balance() == 100);
  BOOST_TEST(deploy(release<listing::renamed>({}, false), "host-2") == "");
  BOOST_TEST(balance() == 100);
}

BOOST_AUTO_TEST_CASE(are_refused_after_a_rolling_upgrade_that_renames_them) {
  start(release<listing::first>(), 2);
  for (const auto* host : {"host-1", "host-2"})
    BOOST_TEST(deploy(release<listing::renamed>(), host) == "");
  BOOST_TEST(balance() == 100);
  nodes->stop("host-2");
  check_moved(deploy(release<listing::renamed_and_swapped>()), "loan");
  check_moved(deploy(release<listing::swapped>()), "debt");
}

BOOST_AUTO_TEST_CASE(are_recorded_beside_a_host_without_names) {
  start(release<listing::unnamed>(), 2);
  BOOST_TEST(deploy(release<listing::first>()) == "");
  BOOST_TEST(balance() == 100);
  nodes->stop("host-2");
  check_moved(deploy(release<listing::swapped>()), "debt");
  BOOST_TEST(deploy(release<listing::unnamed>()) == "");
  BOOST_TEST(balance() == 100);
}

BOOST_AUTO_TEST_CASE(work_with_a_version_whose_upgrade_reads_the_earlier_order) {
  start(release<listing::first>());
  check_moved(deploy(release<listing::swapped>(swapping_upgrade<listing::swapped>())), "debt");
  BOOST_TEST(deploy(release<listing::swapped>(swapping_upgrade<listing::first>())) == "");
  BOOST_TEST(balance() == 100);
}

BOOST_AUTO_TEST_CASE(are_refused_after_the_type_was_renamed) {
  start(release<listing::first>());
  BOOST_REQUIRE(dynamic_cast<conditional_store&>(*nodes->store())
                    .record_key_type(detail::original_name_row("wallet"), "account"));
  check_moved(deploy(release<listing::swapped>({}, true, "wallet")), "debt");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
