// The place of stored messages among the reminders and the requests of their entity.
#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <stdexcept>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/durable_requests.hpp"
#include "caf_gossip/feed.hpp"
#include "caf_gossip/reminders.hpp"
#include "caf_gossip/test_kit.hpp"
#include "seam/sending.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

using journal_actor = caf::stateful_actor<std::string>;

/// Orders call desks. The state of each entity is the journal of its committed turns.
struct journal_hosts {
  explicit journal_hosts(bool is_strict = false)
      : nodes{
          [this](cluster& node, const std::shared_ptr<entity_store>& store) { host(node, store); },
          {.strict = is_strict}} {}

  void host(cluster& node, const std::shared_ptr<entity_store>& store) {
    const auto make = [this](journal_actor* self, int id) { return behavior_of(self, id); };
    const auto order_type = node.entities<int>("order", make, {.store = store}).value();
    const auto desk_type = node.entities<int>("desk", make,
                                              {.store = store,
                                               .message_attempts = 2,
                                               .on_poison = poison_policy::block_sender,
                                               .events = true})
                               .value();
    BOOST_REQUIRE(follow(node, "orders", desk_type, order_type, follower));
    const auto read = [](const participant<std::string, int>& order) { return *order; };
    BOOST_REQUIRE(transaction(node, "read", read, order_type));
  }

  caf::behavior behavior_of(journal_actor* self, int id) {
    const auto write = [this, self, id](const std::string& entry) {
      compat::state_of(self) += entry;
      if (entry == "!" && is_broken)
        throw std::runtime_error{"out of order"};
      if (on_entry)
        on_entry(self, id, entry);
      return entry;
    };
    return {[this, self](bool) { script(self); },
            [self](caf::get_atom) { return compat::state_of(self); },
            [write](const std::string& entry) { return write(entry); },
            [write](float, const std::string& response) { write(response); },
            [write](int /*source*/, const std::string& event) { write(event); },
            [self](caf::tick_atom) { // Its durable message stays open for 30 s.
              const auto silent = spawn_silent(self);
              compat::mail(self, 0)
                  .request(silent, 30s)
                  .then([](int) {}, [silent](const caf::error&) {});
            },
            [this, self, id](double) { query(self, id, 1); }};
  }

  /// Each query is followed by another one, as from a client that waits for its response.
  void query(journal_actor* self, int id, int count) {
    for (; count > 0 && queries < queries_max; --count, ++queries)
      compat::send(self, entities_handle_of(self), id, 0.5);
  }

  static caf::actor type_of(journal_actor* self, const std::string& name) {
    return cluster::of(self->system()).entities<int>(name).value();
  }
  static void ask(journal_actor* self, int desk, const std::string& entry) {
    request_durable(self, type_of(self, "desk"), std::tuple{0.5F}, desk, entry);
  }

  void run_in(const caf::actor& type, int id, std::function<void(journal_actor*)> code) {
    script = std::move(code);
    nodes.call<void>(type, id, true);
  }
  std::string journal(const caf::actor& type, int id) {
    return nodes.call<std::string>(type, id, caf::get_atom{});
  }

  /// Returns the first ids from 1 whose owner is this host.
  std::vector<int> ids_on(const node_id& host, const caf::actor& type, std::size_t count) {
    std::vector<int> ids;
    for (int id = 1; ids.size() < count; ++id)
      if (nodes.owner(type, id) == host)
        ids.push_back(id);
    return ids;
  }

  /// Each order, on host-1, gets the deadline "D" in 8 s. Its desk, on host-2, responds "R" to
  /// each of its requests after `delay`.
  std::vector<int> place_orders(std::size_t count, int requests, duration delay) {
    const auto ids = ids_on("host-1", orders, count);
    const auto desk_ids = ids_on("host-2", desks, count);
    on_entry = [delay](journal_actor* self, int, const std::string& entry) {
      if (entry == "W")
        hold_for(self, delay);
    };
    for (std::size_t index = 0; index < count; ++index)
      run_in(orders, ids[index], [&](journal_actor* self) {
        send_durable(self, type_of(self, "desk"), desk_ids[index], std::string{"W"});
        for (int left = requests; left > 0; --left)
          ask(self, desk_ids[index], "R");
        set_reminder(self, "deadline", 8s, std::string{"D"});
      });
    return ids;
  }

  static caf::actor spawn_silent(journal_actor* self) {
    return self->system().spawn(
        [](int) -> caf::behavior { return {[](int) { return caf::delegated<int>{}; }}; }, 0);
  }

  /// The entity handles nothing else meanwhile.
  static void hold_for(journal_actor* self, duration delay) {
    const auto silent = spawn_silent(self);
    compat::mail(self, 0).request(silent, delay).await([](int) {}, [silent](const caf::error&) {});
  }

  void expect_journals(const std::vector<int>& ids, const std::string& wanted) {
    nodes.advance(1min);
    for (const auto id : ids)
      BOOST_TEST(journal(orders, id) == wanted);
  }

  /// The first of 100 stored messages "m" puts 50 queries into the mailbox of the follower. Returns
  /// how many queries have run before the last message.
  int queries_beside(const caf::actor& type, int id,
                     const std::function<void(journal_actor*)>& send) {
    int handled = 0;
    int seen = queries_max;
    on_entry = [&](journal_actor* self, int receiver, const std::string& entry) {
      if (receiver != follower || entry != "m")
        return;
      if (++handled == 1)
        query(self, follower, 50);
      if (handled == 100)
        seen = queries - 50;
      if (interruption)
        interruption(self, handled);
    };
    nodes.advance(10s);
    run_in(type, id, [&](journal_actor* self) {
      for (int count = 0; count < 100; ++count)
        send(self);
    });
    nodes.advance(10s);
    on_entry = nullptr;
    BOOST_TEST(journal(orders, follower) == std::string(100, 'm'));
    BOOST_TEST(queries == queries_max);
    return seen;
  }
  static void send_to_follower(journal_actor* self) {
    send_durable(self, type_of(self, "order"), follower, std::string{"m"});
  }

  static constexpr int follower = -1;
  static constexpr int queries_max = 1000;
  int queries = 0;
  bool is_broken = true;
  std::function<void(journal_actor*)> script;
  std::function<void(journal_actor*, int id, const std::string&)> on_entry;
  std::function<void(journal_actor*, int handled)> interruption;
  test_cluster nodes;
  caf::actor orders = nodes.entities<int>("order");
  caf::actor desks = nodes.entities<int>("desk");
};

} // namespace

BOOST_AUTO_TEST_SUITE(stored_order)

// -- reminders ------------------------------------------------------------------------------------

BOOST_AUTO_TEST_CASE(a_response_precedes_its_deadline_after_a_restart) {
  for (const bool is_strict : {false, true}) {
    journal_hosts all{is_strict};
    const auto ids = all.place_orders(20, 1, 3s);
    all.nodes.advance(1s);
    all.nodes.fail_store("host-1");
    all.nodes.advance(3s);
    all.nodes.crash_all();
    all.nodes.heal_store();
    all.nodes.advance(20s);
    all.nodes.restart("host-1");
    all.expect_journals(ids, "RD");
  }
}

BOOST_FIXTURE_TEST_CASE(pages_of_responses_precede_their_deadline_after_an_outage, journal_hosts) {
  const auto ids = place_orders(1, 600, 3s);
  nodes.advance(1s);
  nodes.fail_store("host-1");
  nodes.advance(8s);
  nodes.heal_store();
  expect_journals(ids, std::string(600, 'R') + 'D');
}

BOOST_FIXTURE_TEST_CASE(a_response_precedes_its_deadline_after_a_move, journal_hosts) {
  const auto ids = place_orders(10, 2, 3s);
  nodes.advance(1s);
  nodes.fail_store("host-1");
  nodes.advance(8s);
  nodes.crash("host-1");
  expect_journals(ids, "RRD");
}

BOOST_FIXTURE_TEST_CASE(a_response_without_a_hint_precedes_its_deadline, journal_hosts) {
  const auto ids = place_orders(5, 1, 7990ms);
  nodes.advance(7980ms);
  nodes.partition({"host-2"});
  nodes.advance(100ms);
  nodes.heal_network();
  expect_journals(ids, "RD");
}

BOOST_FIXTURE_TEST_CASE(a_wakeup_in_the_mailbox_fires_no_later_deadline_first, journal_hosts) {
  const auto ids = place_orders(1, 3, 3s);
  run_in(orders, ids[0], [](journal_actor* self) {
    set_reminder(self, "cancelled", 1s, std::string{"C"});
    hold_for(self, 10s);
  });
  nodes.send(orders, ids[0], std::string{"X"});
  const auto hold = on_entry;
  on_entry = [&](journal_actor* self, int id, const std::string& entry) {
    hold(self, id, entry);
    if (entry == "X")
      cancel_reminder(self, "cancelled");
  };
  expect_journals(ids, "XRRRD");
}

BOOST_FIXTURE_TEST_CASE(a_deadline_without_a_response_fires_on_time, journal_hosts) {
  const auto ids = place_orders(1, 1, 20s);
  nodes.advance(7999ms);
  BOOST_TEST(journal(orders, ids[0]) == "");
  nodes.advance(2ms);
  BOOST_TEST(journal(orders, ids[0]) == "D");
  expect_journals(ids, "DR");
}

BOOST_FIXTURE_TEST_CASE(a_failing_or_parked_response_delays_no_reminder, journal_hosts) {
  // The desk is the caller, so the response is parked after 1 s, and blocks its sender.
  on_entry = [this](journal_actor*, int, const std::string&) { is_broken = true; };
  is_broken = false;
  run_in(desks, 1, [](journal_actor* self) {
    ask(self, 2, "!");
    ask(self, 2, "R");
    set_reminder(self, "early", 500ms, std::string{"E"});
    set_reminder(self, "late", 8s, std::string{"L"});
  });
  nodes.advance(501ms);
  BOOST_TEST(journal(desks, 1) == "E");
  nodes.advance(7500ms);
  BOOST_TEST(journal(desks, 1) == "EL");
  BOOST_TEST(nodes.query("SELECT mark FROM caf_gossip_inbox ORDER BY position").at(0).at(0) == "3");
}

// -- requests -------------------------------------------------------------------------------------

BOOST_FIXTURE_TEST_CASE(a_reminder_that_waits_for_a_response_delays_no_transaction, journal_hosts) {
  run_in(desks, 1, [](journal_actor* self) {
    send_durable(self, type_of(self, "order"), 1, caf::tick_atom{});
  });
  run_in(orders, 1, [](journal_actor* self) {
    ask(self, 1, "R");
    set_reminder(self, "deadline", 1s, std::string{"D"});
  });
  nodes.advance(5s);
  const auto start = nodes.now();
  BOOST_TEST(nodes.call<std::string>(nodes.transaction("read"), 1) == "");
  BOOST_TEST((nodes.now() - start) / 1ms < 100);
  expect_journals({1}, "RD");
}

BOOST_FIXTURE_TEST_CASE(a_page_of_messages_passes_the_mailbox_once, journal_hosts) {
  BOOST_TEST(queries_beside(desks, 1, send_to_follower) == 50);
}

BOOST_FIXTURE_TEST_CASE(a_page_of_events_passes_the_mailbox_once, journal_hosts) {
  const auto send = [](journal_actor* self) { add_event(self, std::string{"m"}); };
  BOOST_TEST(queries_beside(desks, 1, send) == 50);
}

BOOST_FIXTURE_TEST_CASE(responses_keep_up_with_queries, journal_hosts) {
  BOOST_TEST(queries_beside(orders, follower, [](journal_actor* self) { ask(self, 1, "m"); })
             < 500);
}

BOOST_FIXTURE_TEST_CASE(an_await_or_an_exception_in_a_page_repeats_no_message, journal_hosts) {
  interruption = [](journal_actor* self, int handled) {
    if (handled % 10 == 3)
      hold_for(self, 10ms);
    if (handled == 50)
      throw std::runtime_error{"out of order"};
  };
  queries_beside(desks, 1, send_to_follower);
}

// -- parked requests ------------------------------------------------------------------------------

BOOST_FIXTURE_TEST_CASE(a_parked_request_holds_the_later_requests_of_its_sender, journal_hosts) {
  run_in(orders, 1, [](journal_actor* self) { ask(self, 1, "!"); });
  nodes.advance(5s);
  run_in(orders, 1, [](journal_actor* self) { ask(self, 1, "cancel;"); });
  run_in(orders, 2, [](journal_actor* self) { ask(self, 1, "other;"); });
  nodes.advance(1min);
  nodes.restart_all();
  run_in(orders, 1, [](journal_actor* self) {
    send_durable(self, type_of(self, "desk"), 1, std::string{"message;"});
  });
  nodes.advance(1min);
  BOOST_TEST(journal(desks, 1) == "other;");
  is_broken = false;
  BOOST_REQUIRE(nodes.node().retry_messages({.type = "desk"}));
  nodes.advance(10s);
  BOOST_TEST(journal(desks, 1) == "other;!cancel;message;");
  BOOST_TEST(journal(orders, 1) == "!cancel;");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
