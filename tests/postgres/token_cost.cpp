// What a turn writes to PostgreSQL's write-ahead log does not grow with the open reply tokens.
#include <array>
#include <cstddef>
#include <cstdint>
#include <ctime>
#include <functional>
#include <string>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/postgres_store.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/postgres/servers.hpp"
#include "tests/support/timing.hpp"
#include "tests/support/token_desk.hpp"

namespace caf_gossip::test {

namespace {

struct desk_on_postgres {
  static constexpr int rounds = 20;

  desk_on_postgres() {
    // Otherwise a vacuum, or the first write of a page after a checkpoint, would count too.
    for (const std::string setting : {"autovacuum", "full_page_writes"})
      server.sql("ALTER SYSTEM SET " + setting + " = off");
    server.sql("SELECT pg_reload_conf()");
  }

  [[nodiscard]] std::int64_t wal_position() const {
    return std::stoll(server.sql("SELECT pg_current_wal_insert_lsn() - '0/0'"));
  }

  [[nodiscard]] std::int64_t wal_bytes_of(const std::string& name,
                                          const std::function<void()>& step) const {
    const auto position = wal_position();
    const auto cpu_time = std::clock();
    for (int round = 0; round < rounds; ++round)
      step();
    const auto microseconds = (std::clock() - cpu_time) * 1'000'000 / CLOCKS_PER_SEC / rounds;
    const auto bytes = (wal_position() - position) / rounds;
    BOOST_TEST_MESSAGE(name << ": " << bytes << " bytes of WAL, " << microseconds << " CPU us");
    return bytes;
  }

  /// Leaves the number of tokens as it was.
  std::array<std::int64_t, 3> measure() {
    return {wal_bytes_of("change", [this] { desk.change_note(); }),
            wal_bytes_of("open", [this] { desk.open(1); }), wal_bytes_of("close", [this] {
              ++replies;
              desk.reply(replies, replies);
            })};
  }

  postgres_server server;
  token_desk desk{value_or_throw(postgres_store::open(server.connection_string(), {patience}))};
  int replies = 0;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(token_cost, desk_on_postgres)

BOOST_AUTO_TEST_CASE(a_turn_beside_5000_tokens_writes_at_most_three_times_that_beside_50) {
  desk.open(50);
  const auto beside_few = measure();
  desk.open(4950);
  BOOST_REQUIRE(desk.nodes.advance_until(
      [this] { return server.sql("SELECT count(*) FROM caf_gossip_inbox") == "0"; }));
  const auto beside_many = measure();
  for (std::size_t index = 0; index < beside_few.size(); ++index)
    BOOST_TEST(beside_many.at(index) <= 3 * beside_few.at(index));
  desk.nodes.restart_all();
  desk.reply(replies + 1, desk.last_ticket);
  const int sum = desk.last_ticket * (desk.last_ticket + 1) / 2;
  BOOST_TEST(desk.nodes.advance_until([&] { return desk.received() == sum; }));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
