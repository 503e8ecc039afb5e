// The code for libpq 13 and older, selected with whichever libpq the build has.
#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <libpq-fe.h>

#include "actors/stores/postgres/pool.hpp"
#include "actors/stores/postgres/statements/statements.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/postgres/servers.hpp"

namespace caf_gossip::test {

namespace {

struct older_pool {
  explicit older_pool(const std::string& target)
      : pool(value_or_throw(postgres::connection_string::parse(target)),
             {.timeout = std::chrono::seconds{60}}, postgres::libpq_api::before_14) {}

  auto execute(const postgres::statement& request, postgres::access mode) {
    auto deadline = postgres::deadline_clock::now() + pool.timeout();
    return pool.execute(request, mode, deadline);
  }

  auto write(const store_write& row) {
    const std::vector<postgres::typed_write> writes{{"user", &row}};
    return execute(postgres::write_statement(writes, pool.limits()), postgres::access::write);
  }

  std::string load(const std::string& key) {
    const std::vector<postgres::typed_key> keys{{"user", &key}};
    return std::string{
        execute(postgres::load_statement(keys, true), postgres::access::read).value().bytes(0, 2)};
  }

  postgres::pool pool;
};

} // namespace

BOOST_AUTO_TEST_SUITE(older_libpq)

BOOST_AUTO_TEST_CASE(commits_limits_and_rolls_back_behind_pgbouncer) {
  const postgres_server server;
  const pgbouncer pooler{server};
  older_pool client{pooler.connection_string()};
  BOOST_TEST_REQUIRE(client.pool.initialize().has_value());
  BOOST_TEST(client.write({"a", "1", no_row, 10}).has_value());
  BOOST_TEST(server.sql("SELECT tag FROM caf_gossip_states") == "10");

  const postgres::statement limits{"SELECT current_setting('lock_timeout') = '20s', "
                                   "current_setting('idle_in_transaction_session_timeout')::"
                                   "interval BETWEEN '1 ms' AND '60 s'"};
  const auto inside = client.execute(limits, postgres::access::write).value();
  BOOST_TEST((inside.number(0, 0) == 1 && inside.number(0, 1) == 1));
  for (int session = 0; session < 2; ++session)
    BOOST_TEST(pooler.sql("SELECT current_setting('lock_timeout') || "
                          "current_setting('idle_in_transaction_session_timeout')")
               == "00");

  const auto fails_as = [&](postgres::failure_kind kind) {
    const auto rows = client.write({"a", "2", 10, 11});
    return !rows && rows.error().kind == kind && client.load("a") == "1";
  };
  std::unique_ptr<PGconn, decltype(&PQfinish)> locker{
      PQconnectdb(server.connection_string().c_str()), PQfinish};
  PQclear(PQexec(locker.get(), "BEGIN; DELETE FROM caf_gossip_states"));
  BOOST_TEST(fails_as(postgres::failure_kind::locked));
  locker.reset();
  server.sql("CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'no'; "
             "END $$; CREATE CONSTRAINT TRIGGER refuse AFTER UPDATE ON caf_gossip_states "
             "INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION refuse()");
  BOOST_TEST(fails_as(postgres::failure_kind::data));
}

BOOST_AUTO_TEST_CASE(accepts_a_read_only_primary_but_no_standby) {
  postgres_server server;
  const auto open = [&] { return older_pool{server.connection_string()}.pool.initialize(); };
  BOOST_TEST(open().has_value());
  server.sql("ALTER ROLE postgres SET default_transaction_read_only = on");
  BOOST_TEST(open().has_value());
  server.restart_as_standby();
  const auto opened = open();
  BOOST_TEST((!opened && mentions(opened.error().message, "standby")));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
