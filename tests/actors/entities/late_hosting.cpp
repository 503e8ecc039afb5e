// A node hosts an entity type whose handle it has taken before.
#include <map>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/durable_messages.hpp"
#include "caf_gossip/once.hpp"
#include "test_seam/inspection.hpp"
#include "tests/actors/entities/keyed/bank_nodes.hpp"

namespace caf_gossip::test {

namespace {

using adder = caf::typed_actor<signature_of<int, int>>;
using reader = caf::typed_actor<signature_of<int, caf::get_atom>>;
using meter = caf::typed_actor<signature_of<int, int>, signature_of<int, caf::get_atom>>;

meter::behavior_type make_meter(meter::stateful_pointer<int> self, int) {
  return {[self](int amount) { return compat::state_of(self) += amount; },
          [self](caf::get_atom) { return compat::state_of(self); }};
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(late_hosting, bank_nodes)

BOOST_AUTO_TEST_CASE(lets_types_call_each_other_in_any_order_with_the_start) {
  for (int start_step = 0; start_step < 4; ++start_step) {
    auto& node = world.add("alone-" + std::to_string(start_step),
                           {{"actors-enabled", caf::config_value{true}}});
    options.store = nullptr;
    const auto start_at = [&](int step) {
      if (step == start_step)
        node.start();
      world.advance(1s);
    };
    start_at(0);
    const auto drivers = node.facade().entities<int>("driver").value();
    start_at(1);
    const auto orders = host(node, "order");
    start_at(2);
    BOOST_TEST((host(node, "driver") == drivers));
    start_at(3);
    on_command = [&](ledger_actor* self, const std::string& command, int hops) {
      auto promise = self->make_response_promise<int>();
      if (hops == 0)
        promise.deliver(7);
      else
        compat::request(self, hops % 2 == 0 ? drivers : orders, caf::infinite, hops, command,
                        hops - 1)
            .then([promise](int result) mutable { promise.deliver(result); });
      return promise;
    };
    BOOST_TEST(await(node.ask<int>(orders, 0, std::string{"pass"}, 4)).value() == 7);
  }
}

BOOST_AUTO_TEST_CASE(delivers_the_messages_that_wait_for_a_host) {
  const auto first = nodes[0]->ask<int>(accounts, 1, 1);
  const auto second = nodes[0]->ask<int>(accounts, 1, 10);
  const auto keyed = nodes[0]->ask<int>(once(accounts), 2, 5);
  host(*nodes[0]);
  BOOST_TEST(await(first).value() == 1);
  BOOST_TEST(await(second).value() == 11);
  BOOST_TEST(await(keyed).value() == 5);
}

BOOST_AUTO_TEST_CASE(keeps_the_order_of_messages_that_wait_at_another_host) {
  options.store = nullptr;
  options.running_max = 1;
  add_host();
  std::map<int, std::vector<int>> received;
  std::vector<caf::response_promise> pending;
  const auto slow = spawn_role(nodes[1]->sys(), [&](caf::event_based_actor* self) {
    return caf::behavior{
        [&, self](int) { return pending.emplace_back(self->make_response_promise()); }};
  });
  on_command = [&](ledger_actor* self, const std::string& command, int id) {
    if (command == "block")
      compat::request(self, slow, caf::infinite, 0).then([](int) {});
    else
      received[id].push_back(std::stoi(command));
    return 0;
  };
  call(accounts, 0, std::string{"block"}, 0); // No other entity can run there now.
  const auto send_to_all = [&](const std::string& number) {
    for (int id = 1; id <= 20; ++id)
      nodes[0]->ask<int>(accounts, id, number, id);
  };
  send_to_all("1");
  BOOST_TEST(received.empty());
  host(*nodes[0]);
  send_to_all("2");
  pending.at(0).deliver(0);
  world.advance(2s);
  for (int id = 1; id <= 20; ++id)
    BOOST_TEST((received[id] == std::vector{1, 2}), "entity " << id);
}

BOOST_AUTO_TEST_CASE(keeps_earlier_handles_of_all_kinds) {
  const auto keyed = once(accounts, "deposit");
  const auto single = entity_ref(accounts, 1);
  const auto carts = host(*nodes[0], "cart");
  host(*nodes[0]);
  BOOST_TEST(call(keyed, 1, 1).value() == 1);
  BOOST_TEST(call(keyed, 1, 1).value() == 1);
  BOOST_TEST(call(single, 10).value() == 11);
  on_command = [this](ledger_actor* self, const std::string&, int amount) {
    send_durable(self, accounts, 1, caf::put_atom{}, amount);
    return 0;
  };
  BOOST_TEST(call(carts, 1, std::string{"pay"}, 100).text() == "");
  world.advance(2s);
  const auto audit = [](const participant<ledger, int>& account) { return account->balance; };
  BOOST_TEST(call(transaction(facade(0), "audit", audit, accounts).value(), 1).value() == 111);
}

BOOST_AUTO_TEST_CASE(keeps_typed_handles_for_parts_of_the_interface) {
  const auto adders = facade(0).entities<int, adder>("meter").value();
  const auto readers = facade(0).entities<int, reader>("meter").value();
  BOOST_REQUIRE(facade(0).entities<int>("meter", make_meter));
  BOOST_TEST(call(adders, 1, 3).value() == 3);
  BOOST_TEST(call(readers, 1, caf::get_atom{}).value() == 3);
  BOOST_TEST((add_node().facade().entities<int, meter>("meter").has_value()));
}

BOOST_AUTO_TEST_CASE(happens_once_and_must_fit_the_handles) {
  const auto host_meters = [this](const std::string& type) {
    const auto hosted = facade(0).entities<int>(type, make_meter);
    return hosted ? errc::none : hosted.error().code;
  };
  BOOST_REQUIRE((facade(0).entities<int, adder>("meter")));
  BOOST_TEST(host_meters("meter") == errc::none);
  BOOST_TEST(host_meters("meter") == errc::already_started);
  // An untyped handle and a typed factory conflict in either order.
  BOOST_TEST(!facade(0).entities<int>("meter").has_value());
  BOOST_TEST(host_meters("account") == errc::wrong_interface);
  BOOST_REQUIRE((facade(0).entities<std::string>("named")));
  const auto make_untyped = [](ledger_actor*, int) { return caf::behavior{}; };
  BOOST_TEST(mentions(error_text(facade(0).entities<int>("named", make_untyped)), "key type"));
  BOOST_REQUIRE((facade(0).entities<int, adder>("wider")));
  BOOST_REQUIRE((facade(0).entities<int, caf::typed_actor<signature_of<int, double>>>("wider")));
  BOOST_TEST(host_meters("wider") == errc::wrong_interface);
}

BOOST_AUTO_TEST_CASE(reports_the_states_that_were_lost_with_the_only_host) {
  options.store = nullptr;
  options.copies = 0;
  add_host();
  BOOST_TEST(call(accounts, 1, 5).value() == 5);
  const auto events = nodes[0]->subscribed();
  cut_off(1);
  host(*nodes[0]);
  BOOST_REQUIRE(
      world.advance_until([&] { return !events.told<entity_states_lost>().empty(); }, 60s));
  BOOST_TEST(is_affected(events.told<entity_states_lost>().front(), 1));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
