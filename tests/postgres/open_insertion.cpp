// Durable messages are delivered while another transaction holds an uncommitted row of the inbox.
#include <algorithm>
#include <chrono>
#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/durable_messages.hpp"
#include "caf_gossip/postgres_store.hpp"
#include "caf_gossip/test_kit.hpp"
#include "caf_gossip/transactional_store.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/postgres/primary_server.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

namespace {

/// Each sender sends its own id to the receiver 0.
struct senders_on_postgres : primary_server {
  using int_actor = caf::stateful_actor<int>;

  /// Keeps a copy of each message in the table `samples`, because the host deletes the original.
  senders_on_postgres() {
    BOOST_REQUIRE(dynamic_cast<transactional_store&>(*store).prepare_groups());
    server.sql("CREATE TABLE samples (LIKE caf_gossip_inbox); CREATE FUNCTION keep() RETURNS "
               "trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO samples SELECT NEW.*; RETURN NULL; "
               "END'; CREATE TRIGGER keep AFTER INSERT ON caf_gossip_inbox FOR EACH ROW EXECUTE "
               "FUNCTION keep()");
    send(1);
    send(2);
    BOOST_REQUIRE(await_messages(2));
    server.sql("DROP TRIGGER keep ON caf_gossip_inbox");
    received.clear();
  }

  void host(cluster& node) {
    const auto make_receiver = [this](int_actor* self, int) {
      return caf::behavior{[this, self](int sender) {
        ++compat::state_of(self);
        received.push_back(sender);
      }};
    };
    const auto receivers =
        value_or_throw(node.entities<int>("receiver", make_receiver, {.store = store}));
    const auto make_sender = [receivers](int_actor* self, int id) {
      return caf::behavior{[=](bool) { return send_durable(self, receivers, 0, id).has_value(); }};
    };
    BOOST_REQUIRE(node.entities<int>("sender", make_sender, {.store = store}));
  }

  void send(int sender) {
    BOOST_TEST(nodes.call<bool>(nodes.entities<int>("sender"), sender, true));
  }

  /// Inserts further messages of the sender 1 or 2, as another host would, but without a hint.
  [[nodiscard]] static std::string insert_sql(int sender, std::size_t count) {
    const std::string columns =
        "type, key_hash, key, shard, sender_type, sender_key, sender_tag, payload";
    return "INSERT INTO caf_gossip_inbox (" + columns + ") SELECT " + columns
           + " FROM samples, generate_series(1, " + std::to_string(count)
           + ") WHERE position = " + std::to_string(sender);
  }

  [[nodiscard]] bool await_messages(std::size_t count) {
    return nodes.advance_until([this, count] { return received.size() >= count; },
                               std::chrono::seconds{10}); // A scan pauses for at most 8 s.
  }

  std::shared_ptr<entity_store> store =
      value_or_throw(postgres_store::open(server.connection_string(), {patience}));
  std::vector<int> received;
  test_cluster nodes{[this](cluster& node, const auto&) { host(node); }, {.hosts = 1}};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(open_insertion, senders_on_postgres)

BOOST_AUTO_TEST_CASE(a_new_sender_passes_a_backlog_and_the_held_message_follows_its_commit) {
  constexpr std::size_t backlog = 20'000; // More than an ordinary read examines.
  const auto writer = begin(insert_sql(1, 1));
  server.sql(insert_sql(2, backlog));
  send(3);
  BOOST_REQUIRE(await_messages(backlog + 1));
  const auto ahead = static_cast<std::size_t>(std::ranges::find(received, 3) - received.begin());
  BOOST_TEST(ahead < backlog / 10);
  nodes.advance(std::chrono::seconds{20}); // Scans find the inbox empty.
  BOOST_TEST(received.size() == backlog + 1);
  BOOST_TEST(std::ranges::count(received, 1) == 0);

  PQclear(PQexec(writer.get(), "COMMIT"));
  BOOST_REQUIRE(await_messages(backlog + 2));
  nodes.advance(std::chrono::seconds{20});
  BOOST_TEST(received.size() == backlog + 2);
  BOOST_TEST(received.back() == 1);
  BOOST_TEST(server.sql("SELECT count(*) FROM caf_gossip_inbox") == "0");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
