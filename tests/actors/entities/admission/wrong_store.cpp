// A host whose database differs from that of the cluster, as with one SQLite file on each machine.
#include <cstddef>
#include <string>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/transaction.hpp"
#include "tests/actors/entities/keyed/bank_nodes.hpp"

namespace caf_gossip::test {

namespace {

int pay_in(const participant<ledger, int>& account, int amount) {
  return account->balance += amount;
}

/// Node `a` only calls, and `b` hosts the accounts in bank.db.
struct two_files : bank_nodes {
  two_files() {
    add_host();
    BOOST_REQUIRE(call(accounts, 1, 100).value() == 100);
  }

  /// A new process.
  caf::actor add_host_on(const std::string& file) {
    options.store = sqlite_store::open(folder.file(file)).value();
    return add_host();
  }
  void stop_hosts() {
    for (; stopped < nodes.size(); ++stopped)
      BOOST_REQUIRE(await(nodes[stopped]->stop()).code() == errc::none);
    world.advance(1s);
  }
  std::string join_error() { return error_text(nodes.back()->facade().await_joined(0s)); }
  template <class Handle>
  answer<int> own_call(const Handle& handle, int amount) {
    return await(nodes.back()->ask<int>(handle, 1, amount));
  }
  void check_refusal(const std::string& text) const {
    for (const auto* file : {"bank.db", "other.db"})
      BOOST_TEST(mentions(text, file), text);
  }
  [[nodiscard]] std::string on_other_file(const std::string& statement) const {
    return sqlite_client{folder.file("other.db")}.run(statement);
  }

  std::size_t stopped = 1;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(wrong_store, two_files)

BOOST_AUTO_TEST_CASE(fails_await_joined_and_each_kind_of_call_at_once) {
  BOOST_TEST(join_error() == "");
  const auto own = add_host_on("other.db");
  const auto paying = transaction(facade(2), "pay-in", pay_in, own).value();
  check_refusal(join_error());
  BOOST_TEST(facade(2).await_joined(0s).error().code == errc::invalid_config);
  for (const auto& handle :
       {own, once(own), once(own, "key"), caf::actor_cast<caf::actor>(paying)}) {
    const auto response = nodes[2]->ask<int>(handle, 1, 5);
    world.settle();
    BOOST_REQUIRE(response.arrived());
    check_refusal(response.text());
  }
  BOOST_TEST(balance(1) == 100);
}

BOOST_AUTO_TEST_CASE(fails_a_call_from_before_the_join) {
  auto& node = world.add(
      "late", {{"actors-enabled", caf::config_value{true}}, deterministic_actors::through_first()});
  options.store = sqlite_store::open(folder.file("other.db")).value();
  const auto early = node.ask<int>(host(node), 1, 5);
  node.start();
  check_refusal(await(early).text());
  BOOST_TEST(balance(1) == 100);
}

BOOST_AUTO_TEST_CASE(is_still_refused_when_it_starts_first) {
  add_host_on("other.db");
  stop_hosts();
  const auto own = add_host_on("other.db");
  check_refusal(join_error());
  check_refusal(own_call(own, 0).text());
  check_refusal(facade(3).why_not_ready().value().advice);
  const auto right = add_host_on("bank.db");
  BOOST_TEST(join_error() == "");
  BOOST_TEST(own_call(right, 0).value() == 100);
}

BOOST_AUTO_TEST_CASE(is_accepted_after_the_statement_that_the_error_names) {
  add_host_on("other.db");
  stop_hosts();
  const auto own = add_host_on("other.db");
  const auto refusal = join_error();
  BOOST_TEST(on_other_file(refusal.substr(refusal.find("DELETE"))) == "");
  world.advance(3s);
  BOOST_TEST(join_error() == "");
  BOOST_TEST(own_call(own, 5).value() == 5);
}

BOOST_AUTO_TEST_CASE(stays_usable_if_it_has_entities_of_any_type) {
  options.store = sqlite_store::open(folder.file("other.db")).value();
  const auto audits = host(add_node(), "audit");
  BOOST_TEST(own_call(audits, 1).value() == 1);
  add_host_on("other.db");
  check_refusal(join_error());
  BOOST_TEST(
      on_other_file("SELECT count(*) FROM caf_gossip_key_types WHERE instr(key_type, 'rejected')")
      == "0");
  stop_hosts();
  BOOST_TEST(own_call(add_host_on("other.db"), 5).value() == 5);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
