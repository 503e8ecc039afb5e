// Shards that migrate while an entity's handler blocks, or while it has no worker.
#include <atomic>
#include <chrono>
#include <future>
#include <optional>
#include <string>
#include <utility>

#include <boost/test/unit_test.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>

#include "caf_gossip/entities.hpp"
#include "seam/errors.hpp"
#include "seam/sending.hpp"
#include "tests/integration/host.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

namespace {

/// An entity appends strings to its state. A `tick_atom` appends "!" and blocks its worker.
struct migrating_journals {
  migrating_journals() {
    // The shards that a node id gets are the same each time.
    journals = start(first, "first", nullptr);
    (void)start(second, "second", &*first);
    BOOST_REQUIRE(eventually([&] {
      id = (id + 1) % 100;
      return first->facade().owner("journal", id) == "second";
    }));
    second.reset();
    BOOST_REQUIRE(append(journals, "a") == "a");
  }
  ~migrating_journals() { unblock(); }

  caf::actor start(std::optional<host>& node, const std::string& name, const host* seed) {
    node.emplace(options{{"node-id", caf::config_value{name}},
                         {"seeds", seed == nullptr ? list({}) : list({seed->address()})},
                         {"leave-timeout", span(patience)}},
                 true);
    const auto factory = [this](caf::stateful_actor<std::string>* self, int) -> caf::behavior {
      return {[self](const std::string& text) { return compat::state_of(self) += text; },
              [self](char letter) { compat::state_of(self) += letter; },
              [this, self](caf::tick_atom) {
                compat::state_of(self) += '!';
                block();
              }};
    };
    // The handoff takes a tenth of `wait`.
    const entity_options settings{.wait = backstop(10s), .handoff_timeout = 200ms};
    auto handle = node->facade().entities<int>("journal", factory, settings).value();
    BOOST_REQUIRE(node->facade().start().has_value());
    BOOST_REQUIRE(node->facade().await_joined(patience).has_value());
    return handle;
  }

  /// Returns the state, or the text of the error.
  [[nodiscard]] std::string append(const caf::actor& handle, const std::string& text) const {
    const caf::scoped_actor self{handle.home_system()};
    std::string result;
    compat::request(self, handle, patience, id, text)
        .receive(
            [&](std::string& state) { result = std::move(state); },
            [&](const caf::error& reason) { result = compat::render(self->system(), reason); });
    return result;
  }

  void block() {
    ++blocked;
    released.wait();
  }
  void unblock() {
    if (!std::exchange(is_released, true))
      release.set_value();
  }

  /// Sends three messages, and lets their shard migrate while the first host cannot run them.
  void check_migration() {
    const caf::scoped_actor self{first->sys()};
    compat::tell(journals, id, 'b');
    auto response = compat::request(self, journals, patience, id, std::string{"c"});
    compat::tell(journals, id, 'd');
    const auto successor = start(second, "second", &*first);
    std::move(response).receive(
        [](const std::string& state) { BOOST_TEST(state == "abc"); },
        [&](const caf::error& reason) { BOOST_ERROR(compat::render(self->system(), reason)); });
    BOOST_TEST(append(successor, "e") == "abcde");
    unblock();
    second.reset();
    BOOST_TEST(append(journals, "f") == "abcdef");
  }

  std::promise<void> release;
  std::shared_future<void> released = release.get_future();
  bool is_released = false;
  std::atomic<int> blocked = 0;
  int id = 0;
  std::optional<host> first;
  std::optional<host> second;
  caf::actor journals;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(abandoned_entities, migrating_journals)

BOOST_AUTO_TEST_CASE(the_messages_behind_a_blocked_handler_migrate_in_order) {
  compat::tell(journals, id, caf::tick_atom{});
  BOOST_REQUIRE(eventually([&] { return blocked == 1; }));
  check_migration();
}

BOOST_AUTO_TEST_CASE(the_messages_of_an_entity_without_a_worker_migrate_in_order) {
  for (int worker = 0; worker < 2; ++worker)
    first->sys().spawn([](caf::event_based_actor*, migrating_journals* test) { test->block(); },
                       static_cast<migrating_journals*>(this));
  BOOST_REQUIRE(eventually([&] { return blocked == 2; }));
  check_migration();
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
