// What hosts do with a store in which an entity type was renamed, completely or not.
#include "actors/stores/renamed_types.hpp"

#include <set>
#include <string>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/once.hpp"
#include "caf_gossip/stored_map.hpp"
#include "tests/actors/entities/keyed/bank_nodes.hpp"

namespace caf_gossip::test {

BOOST_FIXTURE_TEST_SUITE(renamed_types, bank_nodes)

BOOST_AUTO_TEST_CASE(keep_their_idempotency_keys_on_each_host) {
  std::multiset<std::string> keys;
  on_command = [&](ledger_actor* self, const std::string&, int) {
    keys.insert(idempotency_key(self).value());
    return 0;
  };
  BOOST_REQUIRE(as_conditional(options.store)
                    ->record_key_type(detail::original_name_row("wallet"), "account"));
  add_host();
  host(*nodes[1], "wallet");
  host(add_node(), "wallet");
  const auto wallets = facade(0).entities<int>("wallet").value();
  for (int id = 0; id < 16; ++id)
    for (const auto& type : {accounts, wallets})
      BOOST_TEST(call(once(type, "key"), id, "remember", 0).value() == 0);
  for (const auto& key : keys)
    BOOST_TEST(keys.count(key) == 2U);
}

BOOST_AUTO_TEST_CASE(admit_no_host_under_the_old_name) {
  BOOST_REQUIRE(as_conditional(options.store)
                    ->record_key_type("account", std::string{detail::renamed_prefix} + "wallet"));
  add_host();
  BOOST_TEST(!region(1).is_admitted());
}

BOOST_AUTO_TEST_CASE(fail_the_load_of_a_state_without_its_maps) {
  on_command = [](ledger_actor* self, const std::string&, int amount) {
    const stored_map<int, int> map{self, "map"};
    map.set(1, amount);
    map.clear();
    return balance_of(self) += amount;
  };
  add_host();
  BOOST_TEST(call(accounts, 1, "fill", 5).value() == 5);
  (void)sql("CREATE TABLE saved AS SELECT * FROM caf_gossip_items");
  (void)sql("DELETE FROM caf_gossip_items");
  restart(1);
  CAF_GOSSIP_FAILS_WITH(call(accounts, 1, 0), "its maps are missing");
  (void)sql("INSERT INTO caf_gossip_items SELECT * FROM saved");
  BOOST_TEST(balance(1) == 5);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
