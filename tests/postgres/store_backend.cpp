// Each type of a shared call gets its own results, and every failure reaches its monitor.
#include "actors/stores/store_backend.hpp"

#include <array>
#include <cstddef>
#include <string>
#include <variant>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/postgres_store.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/postgres/servers.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(store_backend)

BOOST_AUTO_TEST_CASE(results_reach_their_types_and_failures_their_monitors) {
  using lane = detail::store_lane;
  const postgres_server server;
  const auto backend = caf_gossip::store_backend::of(
      value_or_throw(postgres_store::open(server.connection_string(), {patience})));
  const std::array<std::string, 2> types{"user", "order"};
  std::array<store_monitor, 2> monitors;
  const auto execute = [&](lane target, detail::store_request first, detail::store_request second) {
    return backend->execute(target, std::array{typed_request{types[0], monitors[0], first},
                                               typed_request{types[1], monitors[1], second}});
  };
  const auto failures = [&](store_call kind) {
    return monitors[1].metrics({}).by_call[static_cast<std::size_t>(kind)].failures;
  };
  const store_write fresh{"a", "1", no_row, first_write_tag};
  const store_write stale{"b", "1", first_write_tag, first_write_tag + 1};
  const auto written =
      execute(lane::write, detail::write_request{{fresh}, {{entity_change{"user", stale}}}},
              detail::write_request{{stale}, {{entity_change{"order", fresh}}}});
  const write_result done{write_status::done};
  const write_result conflict{write_status::conflict};
  BOOST_TEST((std::get<detail::write_reply>(written[0]).results == std::vector{done, conflict}));
  BOOST_TEST((std::get<detail::write_reply>(written[1]).results == std::vector{conflict, done}));

  server.sql(
      "CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'no'; END $$; "
      "CREATE TRIGGER refuse BEFORE DELETE ON caf_gossip_receipts EXECUTE FUNCTION refuse()");
  const detail::effect_query expiry{.deletes_expired_receipts = true};
  BOOST_TEST(
      std::get<detail::effect_reply>(execute(lane::scan, expiry, expiry)[0]).rows.has_value());
  BOOST_TEST(failures(store_call::scan) == 1U);
  server.sql("DROP TABLE caf_gossip_leases");
  execute(lane::probe, detail::probe_request{"blue", ""}, detail::probe_request{"blue", ""});
  BOOST_TEST(failures(store_call::other) == 1U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
