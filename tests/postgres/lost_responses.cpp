// A service's response commits asynchronously, so a failover can lose it.
#include <memory>
#include <mutex>
#include <string>
#include <tuple>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/durable_requests.hpp"
#include "caf_gossip/once.hpp"
#include "caf_gossip/postgres_store.hpp"
#include "caf_gossip/service.hpp"
#include "caf_gossip/test_kit.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/postgres/primary_server.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

namespace {

struct payment {
  int responses = 0;
  reply_token<int> payer;
};

auto inspect(auto& f, payment& x) {
  return compat::fields(f, x, "responses", x.responses, "payer", x.payer);
}

/// The standby is promoted during the first attempt, so it has the call, but not its response.
struct failing_primary : primary_server {
  using charge_handle = service_handle<int, int>;

  int charge(const std::string& key, int cents) {
    const std::lock_guard guard{mutex};
    keys.push_back(key);
    if (keys.size() == 1) {
      standby.await("SELECT pg_last_wal_replay_lsn() >= '"
                    + server.sql("SELECT pg_current_wal_lsn()") + "'");
      standby.promote();
      require_standby("absent"); // A synchronous response would never reach the caller.
    }
    return cents;
  }

  caf::behavior make_payment(caf::stateful_actor<payment>* self, const charge_handle& charges) {
    auto& state = compat::state_of(self);
    return {[=, &state](bool) -> caf::result<int> {
              (void)request_durable(self, charges, std::tuple{1}, 100);
              return state.payer.defer(self);
            },
            [this, self, &state](int, int cents) {
              if (++handled == 1)
                server.stop();
              (void)state.payer.reply(self, cents * ++state.responses);
            },
            [=, &state](int, const refused& reason) { (void)state.payer.reply(self, reason); }};
  }

  void host(cluster& node) {
    const auto provider = [this](const std::string& key, int cents) -> service_result<int> {
      return charge(key, cents);
    };
    const auto charges = value_or_throw(service<charge_handle>(node, "charge", provider, {store}));
    const auto factory = [this, charges](caf::stateful_actor<payment>* self, int) {
      return make_payment(self, charges);
    };
    BOOST_REQUIRE(node.entities<int>("payment", factory, {.store = store}));
  }

  postgres_server standby{&server};
  std::shared_ptr<entity_store> store = value_or_throw(
      postgres_store::open(standby.connection_string("host=127.0.0.1,127.0.0.1 port="
                                                     + server.port() + "," + standby.port()),
                           {patience}));
  std::mutex mutex;
  std::vector<std::string> keys;
  int handled = 0;
  test_cluster nodes{[this](cluster& node, const auto&) { host(node); }, {.hosts = 1}};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(lost_responses, failing_primary)

BOOST_AUTO_TEST_CASE(the_call_is_repeated_with_its_key_and_the_caller_commits_one_outcome) {
  BOOST_TEST(nodes.call<int>(once(nodes.entities<int>("payment")), 1, true) == 100);
  BOOST_TEST(handled == 2);
  BOOST_REQUIRE(keys.size() == 2U);
  BOOST_TEST(keys[0] == keys[1]);
  BOOST_TEST(standby.sql("SELECT count(*) FROM caf_gossip_inbox") == "0");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
