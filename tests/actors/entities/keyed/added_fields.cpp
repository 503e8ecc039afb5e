// A field of `added_in` in a rolling upgrade, in transactions and in the values of a map.
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entity_context.hpp"
#include "caf_gossip/stored_map.hpp"
#include "test_seam/inspection.hpp"
#include "tests/actors/entities/keyed/bank_nodes.hpp"

namespace caf_gossip::test {

namespace {

struct credit_ledger {
  int balance = 0;
  int credit = 100;
};

template <class Inspector>
detail::inspect_result<Inspector> inspect(Inspector& f, credit_ledger& x) {
  return inspect_with_added(f, x.balance, added_in<1>("credit", x.credit, 100));
}

caf::behavior make_credit_account(caf::stateful_actor<credit_ledger>* self, int) {
  auto& state = compat::state_of(self);
  return {[&state](int amount) { return (state.balance += amount) + state.credit; },
          [self, &state](const std::string& command, int credit) {
            if (command == "abort")
              context_of(self).abort("no credit");
            if (command != "map")
              return state.credit = credit;
            const stored_map<int, credit_ledger> map{self, "map"};
            const auto before = map.get(1).value();
            map.set(1, {before.balance, credit});
            return before.balance + before.credit;
          }};
}

template <class Entry>
caf::behavior make_journal(caf::stateful_actor<std::vector<Entry>>*, int) {
  return {[](int amount) { return amount; }};
}

struct upgraded_bank : bank_nodes {
  caf::actor add_new_host() {
    auto handle =
        add_node().facade().entities<int>("account", make_credit_account, options).value();
    world.advance(1s);
    return handle;
  }
  void stop(std::size_t node) { BOOST_REQUIRE(await(nodes[node]->stop()).code() == errc::none); }

  void upgrade_and_roll_back() {
    add_host();
    BOOST_TEST(call(accounts, 1, 5).value() == 5);
    add_new_host();
    stop(1);
    BOOST_TEST(call(accounts, 1, 1).value() == 106);
    BOOST_TEST(call(accounts, 2, "set", 30).value() == 30);
    add_host();
    stop(2);
    BOOST_TEST(call(accounts, 1, 1).value() == 7);
    CAF_GOSSIP_FAILS_WITH(call(accounts, 2, 1), "a newer program wrote it");
    add_new_host();
    stop(3);
    BOOST_TEST(balance(2) == 30);
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(added_fields, upgraded_bank)

BOOST_AUTO_TEST_CASE(survive_an_older_host_in_a_store) {
  upgrade_and_roll_back();
}

BOOST_AUTO_TEST_CASE(survive_a_migration_through_an_older_host) {
  options = {};
  upgrade_and_roll_back();
}

BOOST_AUTO_TEST_CASE(commit_and_roll_back_with_turns_and_transactions) {
  const auto local = add_new_host();
  const auto set_credit = [](participant<credit_ledger, int> account, int credit) {
    return account->credit = credit;
  };
  const auto grant = transaction(facade(1), "grant", set_credit, local).value();
  BOOST_TEST(call(accounts, 1, 5).value() == 105);
  for (const int credit : {30, 100, 40}) {
    BOOST_TEST(await(nodes[1]->ask<int>(grant, 1, credit)).value() == credit);
    CAF_GOSSIP_FAILS_WITH(call(accounts, 1, "abort", 7), "no credit");
    BOOST_TEST(balance(1) == 5 + credit);
  }
  restart(1);
  BOOST_TEST(balance(1) == 45);
}

BOOST_AUTO_TEST_CASE(extend_the_values_of_a_map) {
  on_command = [](ledger_actor* self, const std::string&, int amount) {
    const stored_map<int, ledger> map{self, "map"};
    map.set(1, {map.get(1).value_or(ledger{}).balance + amount});
    return 0;
  };
  add_host();
  BOOST_TEST(call(accounts, 1, "map", 5).value() == 0);
  add_new_host();
  stop(1);
  BOOST_TEST(call(accounts, 1, "map", 30).value() == 105);
  BOOST_TEST(call(accounts, 1, "map", 30).value() == 35);
  add_host();
  stop(2);
  CAF_GOSSIP_FAILS_WITH(call(accounts, 1, "map", 5), "a newer program wrote it");
}

BOOST_AUTO_TEST_CASE(reach_the_json_of_entities_that_stay_passivated) {
  options.store_json = true;
  add_host();
  call(accounts, 1, 5);
  BOOST_TEST(!mentions(sql("SELECT state FROM caf_gossip_json"), "100"));
  add_new_host();
  BOOST_TEST(mentions(sql("SELECT state FROM caf_gossip_json"), "100"));
}

BOOST_AUTO_TEST_CASE(reach_the_json_from_within_a_container) {
  options.store_json = true;
  BOOST_REQUIRE(options.store->save_all(
      "journal", {{{0, 0, 0, 1}, std::string(1, '\0')}, {{0, 0, 0, 2}, {1, 0, 0, 0, 5}}}));
  const auto json_with = [&](auto make) {
    BOOST_REQUIRE(add_node().facade().template entities<int>("journal", make, options));
    world.advance(1s);
    return sql("SELECT state FROM caf_gossip_json WHERE id = '2'");
  };
  BOOST_TEST(mentions(json_with(make_journal<ledger>), "5"));
  BOOST_TEST(mentions(json_with(make_journal<credit_ledger>), "100"));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
