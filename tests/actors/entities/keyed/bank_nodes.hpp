/// A caller and hosts of accounts on one SQLite file, in virtual time.
#pragma once

#include <functional>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "caf_gossip/transaction.hpp"
#include "seam/sending.hpp"
#include "test_seam/types.hpp"
#include "tests/actors/started_nodes.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/sqlite_client.hpp"
#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

struct ledger {
  int balance = 0;
};
CAF_GOSSIP_TEST_FIELDS(ledger, x.balance)

struct item_id {
  int number = 0;
};
CAF_GOSSIP_TEST_FIELDS(item_id, x.number)
CAF_GOSSIP_TEST_TYPE("item_id", item_id)
CAF_GOSSIP_TEST_TYPE("item_ids", std::vector<item_id>)

using ledger_actor = caf::stateful_actor<ledger>;

struct bank_file {
  temporary_folder folder;
  std::string path = folder.file("bank.db");
};

/// An account adds a number, and passes a command with a number to `on_command`.
struct bank_nodes : bank_file, started_nodes {
  using command_handler = std::function<caf::result<int>(ledger_actor*, const std::string&, int)>;

  bank_nodes() : started_nodes(0) {
    world.configure = add_type<item_id, std::vector<item_id>>;
    accounts = add_node().facade().entities<int>("account").value();
  }

  virtual_node& add_node() {
    auto& node = add({{"actors-enabled", caf::config_value{true}}});
    world.advance(1s);
    return node;
  }

  template <class Key = int>
  caf::actor host(virtual_node& node, const std::string& type = "account") {
    const auto make = [this](ledger_actor* self, const Key&) -> caf::behavior {
      if (on_activation)
        on_activation(self);
      return {[self](int amount) { return balance_of(self) += amount; },
              [self](caf::put_atom, int amount) { balance_of(self) += amount; },
              [this, self](const std::string& command, int number) {
                return on_command(self, command, number);
              },
              [this, self](returned, int receiver, const std::string&, int number) {
                return on_command(self, "returned by " + std::to_string(receiver), number);
              }};
    };
    auto handle = node.facade().entities<Key>(type, make, options).value();
    world.advance(1s);
    return handle;
  }
  caf::actor add_host() { return host(add_node()); }

  static int& balance_of(ledger_actor* self) { return compat::state_of(self).balance; }

  template <class Result = int, class Handle, class... Values>
  answer<Result> call(const Handle& handle, Values... values) {
    return await(nodes[0]->ask<Result>(handle, values...));
  }
  template <class Result>
  answer<Result> await(answer<Result> response) {
    BOOST_REQUIRE(world.advance_until([&] { return response.arrived(); }));
    return response;
  }
  int balance(int id) { return call(accounts, id, 0).value(); }

  /// The host's entities lose their memory.
  void restart(std::size_t node) {
    BOOST_REQUIRE(await(nodes[node]->stop()).code() == errc::none);
    nodes[node]->start();
    world.advance(2s);
  }

  [[nodiscard]] std::string sql(const std::string& statement) const {
    return sqlite_client{path}.run(statement);
  }
  [[nodiscard]] int rows(const std::string& table) const {
    return std::stoi(sql("SELECT count(*) FROM caf_gossip_" + table));
  }
  shard_region& region(std::size_t node) {
    return *entity_services::of(nodes[node]->sys())->entities().find("account");
  }

  entity_options options{.store = sqlite_store::open(path).value()};
  command_handler on_command;
  std::function<void(ledger_actor*)> on_activation;
  /// On the caller.
  caf::actor accounts;
};

#define CAF_GOSSIP_FAILS_WITH(response, part)                                                      \
  do {                                                                                             \
    const auto failure_text = (response).text();                                                   \
    BOOST_TEST(mentions(failure_text, part), "the error is: " << failure_text);                    \
  } while (false)

} // namespace caf_gossip::test
