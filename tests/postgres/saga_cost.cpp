// What one saga of three service calls costs the database, while no other saga runs.
#include <cstdint>
#include <memory>
#include <string>
#include <tuple>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/durable_requests.hpp"
#include "caf_gossip/once.hpp"
#include "caf_gossip/postgres_store.hpp"
#include "caf_gossip/service.hpp"
#include "caf_gossip/test_kit.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/postgres/servers.hpp"
#include "tests/support/postgres/tcp_relay.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

namespace {

struct booking {
  int price = 0;
  reply_token<int> guest;
};

auto inspect(auto& f, booking& x) {
  return compat::fields(f, x, "price", x.price, "guest", x.guest);
}

struct saga_on_postgres {
  using quote_handle = service_handle<int, int>;
  static constexpr int steps = 3;

  struct cost {
    std::int64_t commits = 0;
    std::int64_t round_trips = 0;
    std::int64_t wal_bytes = 0;
  };

  saga_on_postgres() {
    // Otherwise a vacuum, or the first write of a page after a checkpoint, would count too.
    for (const std::string setting : {"autovacuum", "full_page_writes"})
      server.sql("ALTER SYSTEM SET " + setting + " = off");
    server.sql("SELECT pg_reload_conf()");
  }

  caf::behavior make_booking(caf::stateful_actor<booking>* self, const quote_handle& quotes) const {
    auto& state = compat::state_of(self);
    const auto ask = [this, self, quotes](int step) {
      (void)request_durable(self, quotes, std::tuple{step}, 100);
      if (keeps_calls)
        (void)last_service_call(self);
    };
    return {[=, &state](bool) -> caf::result<int> {
              ask(1);
              return state.guest.defer(self);
            },
            [=, &state](int step, int cents) {
              state.price += cents;
              if (step < steps)
                ask(step + 1);
              else
                (void)state.guest.reply(self, state.price);
            },
            [=, &state](int, const refused& reason) { (void)state.guest.reply(self, reason); }};
  }

  void host(cluster& node) {
    const auto quote = [](const std::string&, int cents) -> service_result<int> { return cents; };
    const auto quotes = value_or_throw(service<quote_handle>(node, "quote", quote, {store}));
    const auto factory = [this, quotes](caf::stateful_actor<booking>* self, int) {
      return make_booking(self, quotes);
    };
    BOOST_REQUIRE(node.entities<int>("booking", factory, {.store = store}));
  }

  /// Each commit with a write takes one transaction id.
  [[nodiscard]] cost totals() const {
    return {std::stoll(server.sql("SELECT pg_snapshot_xmax(pg_current_snapshot())")),
            relay.round_trips(),
            std::stoll(server.sql("SELECT pg_current_wal_insert_lsn() - '0/0'"))};
  }

  cost cost_of(int sagas) {
    const auto before = totals();
    for (int saga = 0; saga < sagas; ++saga)
      BOOST_TEST(nodes.call<int>(once(nodes.entities<int>("booking")), ++last_id, true) == 300);
    const auto after = totals();
    const cost sum{after.commits - before.commits, after.round_trips - before.round_trips,
                   after.wal_bytes - before.wal_bytes};
    BOOST_TEST_MESSAGE(sagas << " sagas: " << sum.commits << " commits, " << sum.round_trips
                             << " round trips, " << sum.wal_bytes << " bytes of WAL");
    return sum;
  }

  postgres_server server;
  tcp_relay relay{server.port()};
  std::shared_ptr<entity_store> store = value_or_throw(
      postgres_store::open(server.connection_string("port=" + relay.port()), {patience}));
  bool keeps_calls = false;
  int last_id = 0;
  test_cluster nodes{[this](cluster& node, const auto&) { host(node); }, {.hosts = 1}};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(saga_cost, saga_on_postgres)

BOOST_AUTO_TEST_CASE(a_saga_takes_7_commits_14_round_trips_and_6_kb_of_wal) {
  constexpr int sagas = 20;
  cost_of(3); // It adopts the queue, and prepares the statements.
  server.sql("CREATE FUNCTION veto() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'the "
             "general statement has run'; END $$; CREATE TRIGGER veto BEFORE INSERT ON "
             "caf_gossip_items FOR EACH STATEMENT EXECUTE FUNCTION veto()");
  const auto sum = cost_of(sagas);
  BOOST_TEST(sum.commits == 7 * sagas);
  BOOST_TEST(sum.round_trips == 14 * sagas);
  BOOST_TEST(sum.wal_bytes <= 6000 * sagas);
}

BOOST_AUTO_TEST_CASE(a_withdrawable_call_adds_one_commit_and_two_round_trips) {
  keeps_calls = true;
  cost_of(3);
  const auto sum = cost_of(1);
  BOOST_TEST(sum.commits == 7 + steps);
  BOOST_TEST(sum.round_trips == 14 + 2 * steps);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
