// Maps and read-only handlers make a turn cost what it changes.
#include "caf_gossip/read_only.hpp"
#include "caf_gossip/stored_map.hpp"
#include <optional>
#include <stdexcept>
#include <string>

#include <boost/test/unit_test.hpp>

#include "tests/actors/entities/keyed/bank_nodes.hpp"

namespace caf_gossip::test {

namespace {

struct counted_state {
  static inline int inspections = 0;
  int value = 0;
};
CAF_GOSSIP_TEST_FIELDS(counted_state, (++counted_state::inspections, x.value))

struct line_item {
  int count = 0;
  int price = 0;
};
CAF_GOSSIP_TEST_FIELDS(line_item, x.count)

struct bank_with_maps : bank_nodes {
  bank_with_maps() {
    on_command = [](ledger_actor* self, const std::string& command, int key) {
      const stored_map<int, int> squares{self, "squares"};
      if (command == "set" || command == "throw")
        squares.set(key, key * key);
      if (command == "erase")
        squares.erase(key);
      if (command == "clear" || command == "throw")
        squares.clear();
      if (command == "throw")
        throw std::runtime_error{"broken"};
      if (command == "quit")
        self->quit();
      int sum = 0;
      squares.for_each([&](int, int square) { sum += square; });
      return command == "get" ? squares.get(key).value_or(-1)
                              : 1000 * static_cast<int>(squares.size()) + sum;
    };
    options.restart_on_exception = false;
    local = add_host();
  }

  int run(const char* command, int key = 0) { return call(accounts, 1, command, key).value(); }

  caf::actor local;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(large_states, bank_with_maps)

BOOST_AUTO_TEST_CASE(a_map_commits_and_rolls_back_with_the_turn) {
  for (int key = 1; key <= 3; ++key)
    run("set", key);
  BOOST_TEST(call(accounts, 1, "throw", 4).code() == errc::entity_failed);
  BOOST_TEST(run("erase", 2) == 2010);
  restart(1);
  BOOST_TEST(run("get", 3) == 9);
  BOOST_TEST(run("get", 2) == -1);
  BOOST_TEST(run("sum") == 2010);
  BOOST_TEST(run("clear") == 0);
  BOOST_TEST(run("set", 5) == 1025);
  run("quit");
  BOOST_TEST(rows("items") == 0);
  BOOST_TEST(run("sum") == 0);
}

BOOST_AUTO_TEST_CASE(a_commit_writes_only_the_changed_entry) {
  run("set", 1);
  BOOST_TEST(sql("CREATE TRIGGER keep BEFORE UPDATE ON caf_gossip_items BEGIN SELECT RAISE(ABORT, "
                 "'rewritten'); END")
                 .empty());
  BOOST_TEST(run("set", 2) == 2005);
  BOOST_TEST(run("set", 1) == 2005);
}

BOOST_AUTO_TEST_CASE(a_map_outlasts_a_transaction) {
  run("set", 2);
  const auto credit = [](const participant<ledger, int>& account) { return ++account->balance; };
  BOOST_REQUIRE(transaction(facade(1), "credit", credit, local));
  BOOST_TEST(call(transaction(facade(0), "credit").value(), 1).value() == 1);
  BOOST_TEST(run("set", 3) == 2013);
  restart(1);
  BOOST_TEST(run("sum") == 2013);
  BOOST_TEST(balance(1) == 1);
}

BOOST_AUTO_TEST_CASE(a_changed_type_needs_an_upgrade) {
  run("set", 10);
  on_command = [](ledger_actor* self, const std::string& command, int key) {
    if (command == "key")
      return stored_map<std::string, int>{self, "squares"}.get("10").value_or(-1);
    if (command == "value")
      return stored_map<int, float>{self, "squares"}.get(key) ? 1 : -1;
    const auto to_text = upgrade(0, 1, [](int square) { return std::to_string(square); });
    const stored_map<int, std::string> texts{self, "squares", {1, {to_text}}};
    return std::stoi(texts.get(key).value() + "7");
  };
  CAF_GOSSIP_FAILS_WITH(call(accounts, 1, "key", 10), "its keys have the type");
  CAF_GOSSIP_FAILS_WITH(call(accounts, 1, "value", 10), "stored_map");
  BOOST_TEST(run("upgrade", 10) == 1007);
}

BOOST_AUTO_TEST_CASE(a_map_refuses_a_value_whose_inspect_omits_a_member) {
  on_command = [](ledger_actor* self, const std::string&, int key) {
    stored_map<int, line_item>{self, "items"}.set(key, {1, 2});
    return 0;
  };
  CAF_GOSSIP_FAILS_WITH(call(accounts, 1, "set", 1), "`inspect` omits member 2 of");
}

BOOST_AUTO_TEST_CASE(a_map_needs_a_transactional_store) {
  options = {};
  CAF_GOSSIP_FAILS_WITH(call(host(*nodes[0], "memory"), 1, "set", 1), "transactional_store");
}

BOOST_AUTO_TEST_CASE(a_read_only_handler_serializes_nothing) {
  const auto make = [](caf::stateful_actor<counted_state>* self, int) -> caf::behavior {
    const auto get = read_only(
        self,
        [](const counted_state& state, int factor, const std::string& offset, caf::get_atom) {
          return factor * state.value + std::stoi(offset);
        },
        10, std::string{"3"});
    return {get, [=](int amount) {
              compat::state_of(self).value += amount;
              return get(caf::get_atom{});
            }};
  };
  const auto counters = facade(0).entities<int>("counter", make, options).value();
  call(counters, 1, 1);
  const auto before = counted_state::inspections;
  BOOST_TEST(call(counters, 1, caf::get_atom{}).value() == 13);
  BOOST_TEST(counted_state::inspections == before);
  BOOST_TEST(call(counters, 1, 1).value() == 23);
  BOOST_TEST(counted_state::inspections > before);
}

BOOST_AUTO_TEST_CASE(a_map_refuses_changes_outside_its_handlers) {
  std::optional<stored_map<int, int>> leaked;
  on_activation = [&](ledger_actor* self) { leaked.emplace(self, "squares"); };
  run("set", 2);
  BOOST_TEST(mentions(error_text(leaked.value().set(3, 9)), "outside the factory"));
  BOOST_TEST(run("sum") == 1004);
  restart(1);
  BOOST_TEST(mentions(error_text(leaked.value().clear()), "outside the factory"));
  BOOST_TEST(run("sum") == 1004);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
