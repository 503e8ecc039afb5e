// Hosts keep their states as JSON, and print them for operators.
#include <stdexcept>
#include <string>

#include <boost/test/unit_test.hpp>

#include "actors/entities/messages/entity_messages.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/serialization/json_writer.hpp"
#include "caf_gossip/portable.hpp"
#include "tests/actors/entities/keyed/bank_nodes.hpp"

namespace caf_gossip::test {

namespace {

/// It has no default constructor, and its constructor wakes its actor.
struct self_made {
  explicit self_made(caf::event_based_actor* self) { compat::send(self, self, caf::tick_atom{}); }

  int total = 0;
};

CAF_GOSSIP_TEST_FIELDS(self_made, x.total)

struct named_total {
  int total = 0;
  std::string note = "new";
};

auto inspect(auto& f, named_total& x) {
  return compat::fields(f, x, "total", x.total, "note", x.note);
}

struct json_bank : bank_nodes {
  json_bank() { options.store_json = true; }

  static std::string json_for(int number) {
    const auto text = std::to_string(number);
    return detail::json_has_names() ? "{\"value\":" + text + "}" : "[" + text + "]";
  }

  [[nodiscard]] std::string stored(const std::string& id) const {
    return sql("SELECT coalesce(state, problem, '') FROM caf_gossip_json WHERE id = '" + id + "'");
  }

  std::string shown(const std::string& id, const std::string& type = "account") {
    const auto manager = entity_services::of(nodes[1]->sys())->entities().hosting_manager(type);
    const auto json = await(nodes[1]->ask<json_response>(manager, json_request{type, id})).value();
    return json.state + json.problem;
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(json_projection, json_bank)

BOOST_AUTO_TEST_CASE(covers_each_kind_of_write) {
  using side = participant<ledger, int>;
  using merge_handle = transaction_handle<int, int, int>;
  const auto local = add_host();
  const auto merge = [](const side& from, const side& to) -> expected<int> {
    return to->balance += from->balance--;
  };
  const auto merger = transaction<merge_handle>(facade(1), "merge", merge, local, local).value();
  on_command = [](ledger_actor* self, const std::string&, int amount) -> caf::result<int> {
    send_durable(self, entities_handle_of(self), 3, amount);
    self->quit();
    return 0;
  };
  world.advance(1s);
  call(accounts, 1, 5);
  BOOST_TEST(stored("1") == json_for(5));
  call(once(accounts, "key"), 2, 6);
  BOOST_TEST(stored("2") == json_for(6));
  await(nodes[1]->ask<int>(merger, 1, 2));
  BOOST_TEST(stored("1") + stored("2") == json_for(4) + json_for(11));
  call(accounts, 1, std::string{"close"}, 7);
  world.advance(2s);
  BOOST_TEST(stored("3") == json_for(7));
  BOOST_TEST(rows("json_rows") == 2);
}

BOOST_AUTO_TEST_CASE(covers_write_behind) {
  options.save_after = 1h;
  add_host();
  call(accounts, 1, 5);
  BOOST_TEST(shown("1") == json_for(5));
  BOOST_TEST(rows("json") == 0);
  await(nodes[1]->stop());
  BOOST_TEST(stored("1") == json_for(5));
}

BOOST_AUTO_TEST_CASE(upgrades_old_rows_without_activating_them) {
  const auto save = [&](char id, char balance) {
    BOOST_REQUIRE(
        options.store->save("account", std::string{0, 0, 0, id}, std::string{0, 0, 0, balance})
            .has_value());
  };
  for (char id = 0; id < 6; ++id)
    save(id, id);
  options.state_version = 1;
  options.upgrades = {upgrade(0, 1, [](ledger old) {
    return old.balance == 0 ? throw std::runtime_error{"bad \xff"} : ledger{100 * old.balance};
  })};
  on_activation = [](ledger_actor*) { BOOST_ERROR("an entity was activated"); };
  add_host();
  add_host();
  BOOST_TEST(mentions(stored("0"), "has thrown: bad \\xff"));
  BOOST_TEST(mentions(shown("0"), "has thrown: bad"));
  for (int id = 1; id < 6; ++id) {
    BOOST_TEST(stored(std::to_string(id)) == json_for(100 * id));
    BOOST_TEST(shown(std::to_string(id)) == json_for(100 * id));
  }
  BOOST_TEST(shown("9") == "");
  save(1, 9);
  BOOST_TEST(stored("1") == "");
  world.advance(11s);
  BOOST_TEST(stored("1") == json_for(900));
}

BOOST_AUTO_TEST_CASE(shows_field_names_and_keeps_the_stored_positions) {
  const auto make = [](caf::stateful_actor<named_total>* self, const std::string&) {
    return caf::behavior{[self](int amount) { return compat::state_of(self).total += amount; }};
  };
  const auto carts = add_node().facade().entities<std::string>("cart", make, options).value();
  await(nodes[1]->ask<int>(carts, std::string{"anna"}, 5));
  const std::string named = R"({"total":5,"note":"new"})";
  BOOST_TEST(shown("anna", "cart") == named);
  BOOST_TEST(stored("anna") == (detail::json_has_names() ? named : R"([5,"new"])"));
  restart(1);
  BOOST_TEST(shown("anna", "cart") == named);
}

BOOST_AUTO_TEST_CASE(needs_no_default_constructor) {
  int activations = 0;
  const auto make = [&](caf::stateful_actor<self_made>* self, const std::string&) -> caf::behavior {
    ++activations;
    return {[self](int amount) { return compat::state_of(self).total += amount; },
            [](caf::tick_atom) {}};
  };
  const auto carts = add_node().facade().entities<std::string>("cart", make, options).value();
  await(nodes[1]->ask<int>(carts, std::string{"anna"}, 5));
  await(nodes[1]->ask<int>(carts, std::string{"\0", 1}, 6));
  BOOST_TEST(stored("anna") + stored("hex:0100") == json_for(5) + json_for(6));
  restart(1);
  BOOST_TEST(shown("anna", "cart") == json_for(5));
  BOOST_TEST(activations == 2);
  BOOST_TEST(
      mentions(error_text(facade(1).entities<std::string>("other", make, {.store_json = true})),
               "`store_json` needs a sqlite_store or a postgres_store"));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
