// Singletons with a lease, in virtual time. SQLite reads the real clock, so the leases are kept
// here; tests/integration/sqlite_singleton.cpp uses the real store.
#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "seam/sending.hpp"
#include "tests/actors/started_nodes.hpp"
#include "tests/support/captured_stderr.hpp"

namespace caf_gossip::test {

namespace {

struct lease_row {
  std::string holder;
  fencing_token token = 0;
  time_point expires{};
};

/// The connection of one node to the shared row.
struct virtual_lease_store : conditional_store {
  virtual_lease_store(std::shared_ptr<lease_row> shared, caf::actor_clock& node_clock)
      : row(std::move(shared)), clock(node_clock) {}

  [[nodiscard]] std::string identity() const override { return database; }
  [[nodiscard]] std::string description() const override { return "virtual store"; }
  expected<std::vector<stored_state>> load_rows(const std::string&,
                                                std::span<const std::string>) override {
    return fail(errc::disabled, "only leases");
  }
  std::vector<write_result> write_rows(const std::string&, std::span<const store_write>) override {
    return {};
  }
  expected<std::vector<wakeup>> load_wakeups(const std::string&, const wakeup_query&) override {
    return fail(errc::disabled, "only leases");
  }
  expected<std::vector<std::string>>
  list_keys(const std::string&, const std::optional<std::string>&, std::size_t) override {
    return fail(errc::disabled, "only leases");
  }
  expected<std::optional<std::string>> load_key_type(const std::string&) override {
    return fail(errc::disabled, "only leases");
  }
  expected<std::string> record_key_type(const std::string&, const std::string&) override {
    return fail(errc::disabled, "only leases");
  }

  expected<std::optional<fencing_token>> acquire_lease(const std::string&,
                                                       const std::string& holder,
                                                       std::chrono::milliseconds length) override {
    if (is_down)
      throw std::runtime_error{"no route to the database"};
    if (clock.now() >= row->expires)
      *row = {holder, row->token + 1};
    else if (row->holder != holder)
      return std::optional<fencing_token>{};
    row->expires = clock.now() + length;
    return std::optional{row->token};
  }

  expected<void> release_lease(const std::string&, const std::string& holder) override {
    if (row->holder == holder && !is_down)
      row->expires = {};
    return {};
  }

  std::shared_ptr<lease_row> row;
  caf::actor_clock& clock;
  bool is_down = false;
  std::string database = "virtual";
};

struct unconditional_store : entity_store {
  expected<std::string> load(const std::string&, const std::string&) override { return ""; }
  expected<void> save(const std::string&, const std::string&, const std::string&) override {
    return {};
  }
  expected<void> remove(const std::string&, const std::string&) override { return {}; }
};

struct leasing_nodes : reaching_nodes {
  /// The actors terminate after this fixture.
  struct history {
    std::map<std::size_t, fencing_token> running;
    std::size_t most = 0;
  };

  /// The actors take `exit_delay` to obey an exit signal.
  void offer(std::chrono::seconds exit_delay = 0s, bool needs_majority = false) {
    for (std::size_t node = 0; node < 3; ++node) {
      stores.at(node) = std::make_shared<virtual_lease_store>(row, nodes[node]->sys().clock());
      const auto make = [seen = seen, node, exit_delay](auto& sys, auto token) {
        return spawn_holder(sys, seen, node, token, exit_delay);
      };
      const singleton_options options{.needs_majority = needs_majority, .store = stores.at(node)};
      proxies.push_back(facade(node).singleton("leader", make, options).value());
    }
    world.advance(needs_majority ? 6s : 2s); // A founder waits for survivors.
    BOOST_TEST(holder() == "0:1");
  }

  static caf::actor spawn_holder(caf::actor_system& sys, const std::shared_ptr<history>& seen,
                                 std::size_t node, fencing_token token,
                                 std::chrono::seconds exit_delay) {
    auto actor = spawn_role(sys, [exit_delay](caf::event_based_actor* self) {
      compat::set_exit_handler(*self, [self, exit_delay](caf::scheduled_actor*, caf::exit_msg&) {
        compat::send_after(self, self, exit_delay, caf::ok_atom{});
      });
      return caf::behavior{[self](caf::ok_atom) { self->quit(); }};
    });
    seen->running[node] = token;
    seen->most = std::max(seen->most, seen->running.size());
    actor->attach_functor([seen, node](const caf::error&) { seen->running.erase(node); });
    return actor;
  }

  /// Returns "node:token", or "" while the actor runs nowhere.
  std::string holder() {
    BOOST_TEST(seen->most <= 1U);
    if (seen->running.empty())
      return "";
    const auto [node, token] = *seen->running.begin();
    return std::to_string(node) + ':' + std::to_string(token);
  }

  std::shared_ptr<history> seen = std::make_shared<history>();
  std::shared_ptr<lease_row> row = std::make_shared<lease_row>();
  std::array<std::shared_ptr<virtual_lease_store>, 3> stores;
  std::vector<caf::actor> proxies;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(leased_singleton, leasing_nodes)

BOOST_AUTO_TEST_CASE(refuses_options_without_a_usable_lease) {
  const auto plain = [](auto&&...) { return caf::actor{}; };
  const auto fenced = [](caf::actor_system&, fencing_token) { return caf::actor{}; };
  const auto store = std::make_shared<virtual_lease_store>(row, nodes[0]->sys().clock());
  for (const auto& result :
       {facade(0).singleton("x", plain, {.store = std::make_shared<unconditional_store>()}),
        facade(0).singleton("x", nullptr, {.store = store, .lease_duration = 999ms}),
        facade(0).singleton("x", fenced, {})})
    BOOST_TEST((!result && result.error().code == errc::invalid_argument));
}

BOOST_AUTO_TEST_CASE(runs_once_in_a_partition_and_stays_after_the_heal) {
  offer();
  cut_off(0);
  world.advance(40s);
  BOOST_TEST(holder() == "0:1");
  reconnect(0);
  world.advance(40s);
  BOOST_TEST(holder() == "0:1");
}

BOOST_AUTO_TEST_CASE(moves_to_the_majority_if_it_needs_that) {
  offer(0s, true);
  cut_off(0);
  world.advance(20s);
  BOOST_TEST(holder() == "1:2");
}

BOOST_AUTO_TEST_CASE(is_released_at_a_leave_when_the_actor_has_terminated) {
  offer(2s);
  (void)nodes[0]->stop();
  world.advance(1900ms);
  BOOST_TEST((holder() == "0:1" && row->expires != time_point{}));
  world.advance(300ms);
  BOOST_TEST(holder() == "1:2");
}

BOOST_AUTO_TEST_CASE(survives_a_short_outage_of_the_database) {
  offer();
  stores[0]->is_down = true;
  world.advance(3s);
  stores[0]->is_down = false;
  world.advance(20s);
  BOOST_TEST(holder() == "0:1");
}

BOOST_AUTO_TEST_CASE(is_killed_in_time_and_moves_when_its_node_loses_the_database) {
  std::vector<gossip_input_refused> reports;
  auto listener = spawn_role(nodes[0]->sys(), [&reports](caf::event_based_actor*) {
    return caf::behavior{
        [&reports](const gossip_input_refused& event) { reports.push_back(event); }};
  });
  facade(0).subscribe<gossip_input_refused>(listener);
  offer(1000s);
  stores[0]->is_down = true;
  BOOST_REQUIRE(world.advance_until([&] { return holder().empty(); }, 10s));
  BOOST_TEST((stores[0]->clock.now() + 1s < row->expires));
  world.advance(12s);
  const auto successor = holder();
  BOOST_TEST((successor == "1:2" || successor == "2:2"));
  stores[0]->is_down = false;
  world.advance(30s);
  BOOST_TEST(holder() == successor);
  BOOST_TEST(std::count_if(reports.begin(), reports.end(),
                           [](const auto& report) {
                             return report.reason.find("no route to the database")
                                    != std::string::npos;
                           })
             == 1);
  kill(world, listener);
}

BOOST_AUTO_TEST_CASE(does_not_run_under_a_lease_in_a_second_database) {
  const captured_stderr output;
  const auto own_row = std::make_shared<lease_row>();
  for (std::size_t node = 0; node < 2; ++node) {
    const auto store = std::make_shared<virtual_lease_store>(node == 0 ? row : own_row,
                                                             nodes[node]->sys().clock());
    store->database = std::to_string(node);
    const auto make = [seen = seen, node](auto& sys, auto token) {
      return spawn_holder(sys, seen, node, token, 0s);
    };
    proxies.push_back(facade(node).singleton("leader", make, {.store = store}).value());
  }
  world.advance(2s);
  BOOST_TEST(mentions(output.text(), "'a' keeps the lease in another store"), output.text());
  cut_off(0);
  world.advance(60s);
  BOOST_TEST(holder() == "0:1");
  reconnect(0);
  world.advance(60s);
  BOOST_TEST(holder() == "0:1");
  BOOST_TEST(own_row->token == 0U);
}

BOOST_AUTO_TEST_CASE(is_restarted_with_a_new_token) {
  offer();
  row->expires = {};
  world.advance(5s);
  BOOST_TEST(seen->running.size() == 1U);
  BOOST_TEST(seen->running.begin()->second == row->token);
  BOOST_TEST(row->token > 1U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
