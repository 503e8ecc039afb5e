// Two clusters that use one entity type in one database.
#include <algorithm>
#include <atomic>
#include <chrono>
#include <memory>
#include <string>
#include <utility>

#include <boost/test/unit_test.hpp>

#include "actors/entities/hosts/published_stats.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/entity_context.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "seam/sending.hpp"
#include "tests/integration/host.hpp"
#include "tests/support/temporary_folder.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

namespace {

/// A cluster of one node. A `tick_atom` starts a periodic reminder, whose calls it counts.
struct reminding_cluster {
  reminding_cluster(const std::string& name, const std::string& file)
      : node({{"cluster-name", caf::config_value{name}}, {"leave-timeout", span(patience)}}, true) {
    const auto factory = [this](caf::stateful_actor<int>* self, int) -> caf::behavior {
      return {[self](caf::tick_atom) { context_of(self).set_reminder("next", 100ms, 1); },
              [this, self](int) {
                ++fired;
                context_of(self).set_reminder("next", 100ms, 1);
              }};
    };
    const entity_options options{.wait = patience, .store = sqlite_store::open(file).value()};
    clocks = node.facade().entities<int>("clock", factory, options).value();
    BOOST_REQUIRE(node.facade().start().has_value());
    BOOST_REQUIRE(node.facade().await_joined(patience).has_value());
  }

  /// Has `doctor` a finding with this text?
  bool reports(const std::string& text) {
    return std::ranges::any_of(published_entity_findings(node.facade()), [&](const finding& found) {
      return found.what.find(text) != std::string::npos;
    });
  }
  bool is_passive() { return reports("that cluster fires"); }

  std::atomic<int> fired = 0;
  host node;
  caf::actor clocks;
};

} // namespace

BOOST_AUTO_TEST_SUITE(entity_rivals)

BOOST_AUTO_TEST_CASE(the_second_cluster_fires_no_reminders) {
  const temporary_folder directory;
  const auto file = directory.file("states.db");
  const reminding_cluster first{"blue", file};
  compat::tell(first.clocks, 1, caf::tick_atom{});
  BOOST_REQUIRE(eventually([&] { return first.fired > 0; }));
  const reminding_cluster second{"green", file};
  compat::tell(second.clocks, 2, caf::tick_atom{});
  // Each of the two entities has ten reminders per second, and a cluster polls once per second.
  const auto target = first.fired + 60;
  BOOST_TEST(eventually([&] { return first.fired >= target; }, 2 * patience));
  BOOST_TEST(second.fired == 0);
}

BOOST_AUTO_TEST_CASE(of_two_clusters_with_the_same_name_only_one_keeps_firing_reminders) {
  const temporary_folder directory;
  const auto file = directory.file("states.db");
  auto first = std::make_unique<reminding_cluster>("blue", file);
  auto second = std::make_unique<reminding_cluster>("blue", file);
  BOOST_REQUIRE(
      eventually([&] { return first->is_passive() || second->is_passive(); }, 2 * patience));
  if (first->is_passive())
    std::swap(first, second);
  BOOST_TEST(second->reports("oldest member " + first->node.facade().self().id));
  BOOST_TEST(eventually([&] { return first->reports("this cluster fires"); }, 2 * patience));
  compat::tell(first->clocks, 1, caf::tick_atom{});
  compat::tell(second->clocks, 2, caf::tick_atom{});
  BOOST_TEST(eventually([&] { return first->fired >= 30; }, 2 * patience));
  BOOST_TEST(second->fired == 0);
  first.reset();
  BOOST_TEST(eventually([&] { return second->fired > 0; }, 2 * patience));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
