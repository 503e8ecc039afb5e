// Operators list, retry and discard durable messages, and delete entities that have an inbox.
#include "caf_gossip/dead_letters.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <exception>
#include <functional>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/cluster/state/shared_gossiper.hpp"
#include "actors/entities/admin/finding_merger.hpp"
#include "actors/entities/hosts/published_stats.hpp"
#include "actors/entities/inbox/unhosted_watch.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/serialization/json_writer.hpp"
#include "actors/entities/serialization/stored_value.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "caf_gossip/reminders.hpp"
#include "caf_gossip/state/store/key.hpp"
#include "caf_gossip/test_kit.hpp"
#include "seam/sending.hpp"
#include "tests/support/conditional_stores.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

using wallet_actor = caf::stateful_actor<int>;

caf::actor spawn_silent(wallet_actor* self) {
  return self->spawn(
      [](caf::event_based_actor* actor, int) -> caf::behavior {
        const auto promise = std::make_shared<caf::response_promise>();
        return {[=](int) { return *promise = actor->make_response_promise(); }};
      },
      0);
}

/// Both hosts have the types "wallet" and "zoo". Only host-2 has "archive".
struct wallet_cluster {
  void host(cluster& node, const std::shared_ptr<entity_store>& store) {
    const auto make = [this](wallet_actor* self, int) { return behavior_of(self); };
    for (const std::string type : {"wallet", "zoo", "archive"})
      BOOST_REQUIRE(
          type == "archive" && ++started_hosts == 1
              ? node.entities<int>(type)
              : node.entities<int>(type, make,
                                   {.store = store, .on_poison = poison_policy::block_sender}));
  }

  caf::behavior behavior_of(wallet_actor* self) {
    return {[this, self](int amount) -> caf::result<int> {
              if (is_refusing && amount != 0)
                return caf::make_error(caf::sec::invalid_argument);
              if (is_broken && amount != 0)
                throw std::runtime_error{"out of order"};
              return compat::state_of(self) += amount;
            },
            [this, self](bool) { script(self); },
            [this, self](double) {
              ++steps;
              compat::state_of(self) = 1;
            },
            [this, self](returned, int, int amount) {
              refunds.push_back(amount);
              compat::state_of(self) += amount;
            }};
  }

  void run_in(int id, std::function<void(wallet_actor*)> code) {
    script = std::move(code);
    nodes.call<void>(wallets, id, true);
  }

  /// Sends the amounts 1 to `count`.
  void pay(int payer, int payee, int count = 1, const std::string& type = "wallet") {
    run_in(payer, [=](wallet_actor* self) {
      const auto receivers = cluster::of(self->system()).entities<int>(type).value();
      for (int amount = 1; amount <= count; ++amount) {
        (void)send_durable(self, receivers, payee, amount);
        compat::state_of(self) -= amount;
      }
    });
  }

  /// Sends a durable message that adds 100, or fails, after `delay`, and then the amount 1.
  void send_slow_message(std::chrono::seconds delay, bool succeeds, int payee = 1) {
    is_broken = false;
    run_in(9, [=, this](wallet_actor* self) {
      if (steps++ == 0) {
        (void)send_durable(self, entities_handle_of(self), payee, true);
        (void)send_durable(self, entities_handle_of(self), payee, 1);
        return;
      }
      const auto silent = spawn_silent(self);
      self->attach_functor([silent] { compat::send_exit(silent); });
      compat::request(self, silent, delay, 1)
          .await([](int) {},
                 [=](const caf::error&) {
                   compat::send_exit(silent);
                   if (!succeeds)
                     throw std::runtime_error{"no response"};
                   compat::state_of(self) += 100;
                   (void)send_durable(self, entities_handle_of(self), 2, 7);
                 });
    });
    nodes.advance(1s);
  }

  expected<message_changes> discard_inbox(const std::string& id) {
    return console.discard_messages({"wallet", id, {}, true, true});
  }

  int wallet_on(const node_id& host) {
    int id = 10;
    while (nodes.owner(wallets, id) != host)
      ++id;
    return id;
  }

  int balance(int id) { return nodes.call<int>(wallets, id, 0); }
  bool exists(int id) { return value_or_throw(console.describe_entity<int>("wallet", id)).exists; }

  std::vector<listed_message> list(message_query query = {.type = "wallet",
                                                          .selects_waiting = true}) {
    std::vector<listed_message> messages;
    do {
      const auto page = value_or_throw(console.list_messages(query));
      BOOST_TEST(page.messages.size() <= query.page_size);
      messages.insert(messages.end(), page.messages.begin(), page.messages.end());
      query.cursor = page.next;
    } while (!query.cursor.empty());
    return messages;
  }

  message_changes erase(int id, inbox_disposal inbox = inbox_disposal::return_to_senders) {
    return value_or_throw(console.delete_with_inbox({select_entity<int>("wallet", id)}, inbox));
  }

  /// Returns the number of discarded messages.
  std::size_t purge(int times) {
    const auto store = std::dynamic_pointer_cast<transactional_store>(nodes.store());
    BOOST_REQUIRE(store->enable_erasure("wallet"));
    std::size_t discarded = 0;
    for (int run = 0; run < times; ++run)
      discarded += value_or_throw(store->purge_tombstones("wallet", {})).discarded_messages;
    return discarded;
  }

  std::string findings() {
    std::string text;
    for (const auto& found :
         detail::merge_findings(published_entity_findings(console), console.entities_of().value()))
      text += found.what + '\n';
    return text;
  }

  void expect_one_finding(const std::string& part) {
    const auto text = findings();
    BOOST_TEST((std::ranges::count(text, '\n') == 1 && mentions(text, part)), part << ": " << text);
  }

  bool is_broken = true;
  bool is_refusing = false;
  int started_hosts = 0;
  int steps = 0;
  std::vector<int> refunds;
  std::function<void(wallet_actor*)> script;
  test_cluster nodes{
      [this](cluster& node, const std::shared_ptr<entity_store>& store) { host(node, store); }};
  cluster console = nodes.node();
  caf::actor wallets = nodes.entities<int>("wallet");
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(dead_letters, wallet_cluster)

BOOST_AUTO_TEST_CASE(poison_is_reported_listed_and_retried_or_discarded) {
  for (int payee = 1; payee <= 5; ++payee)
    pay(9, payee);
  nodes.advance(29s);
  BOOST_TEST(mentions(findings(), "are delayed because their handler fails"), findings());
  expect_one_finding("5 waiting, oldest 2");
  BOOST_TEST(value_or_throw(console.discard_messages({"wallet"})).discarded == 0U);
  nodes.advance(200s);
  expect_one_finding("durable messages are parked");
  const auto parked = list({.type = "wallet", .page_size = 2});
  BOOST_REQUIRE_EQUAL(parked.size(), 5U);
  const auto& first = parked.front();
  BOOST_TEST((first.id == "1" && first.sender_type == "wallet" && first.sender_id == "9"));
  BOOST_TEST(first.attempts == 10U);
  BOOST_TEST(first.age_ms.value() / 1000 == 229);
  BOOST_TEST(mentions(first.last_error, "out of order"));
  BOOST_TEST(first.content
             == (detail::json_has_names() ? R"([{"type":"@i32","value":1}])"
                                          : R"([{"type":"@i32","value":[1]}])"));
  is_broken = false;
  BOOST_TEST(console.discard_messages({"wallet", "2", first.position}).value().discarded == 0U);
  BOOST_TEST(console.discard_messages({"wallet", "1", first.position}).value().discarded == 1U);
  BOOST_TEST(console.retry_messages({"wallet"}).value().retried == 4U);
  nodes.advance(100ms);
  for (int payee = 1; payee <= 5; ++payee)
    BOOST_TEST(balance(payee) == (payee == 1 ? 0 : 1));
  nodes.advance(10s);
  BOOST_TEST(!mentions(findings(), "parked"), findings());
}

BOOST_AUTO_TEST_CASE(many_failures_of_one_cause_are_one_finding_that_ends_with_them) {
  for (int payee = 10; payee < 60; ++payee)
    pay(9, payee, 2);
  nodes.advance(29s);
  expect_one_finding("wallet on host-1, host-2: ");
  expect_one_finding("out of order (in all: 100 waiting");
  nodes.advance(140s);
  expect_one_finding("50 parked, 0.0 delivered/s");
  is_broken = false;
  BOOST_TEST(console.retry_messages({"wallet"}).value().retried == 50U);
  nodes.advance(5s);
  BOOST_TEST(findings() == "");
}

BOOST_AUTO_TEST_CASE(a_finding_names_no_discarded_message) {
  run_in(9, [](wallet_actor* self) {
    for (int payee = 1; payee <= 6; ++payee)
      (void)send_durable(self, entities_handle_of(self), payee, std::string{"unknown"});
  });
  nodes.advance(29s);
  for (const std::string payee : {"1", "6", "2", "5", "3", "4"}) {
    expect_one_finding("cannot handle them, for example");
    BOOST_TEST(console.discard_messages({"wallet", payee, {}, true, true}).value().discarded == 1U);
    nodes.advance(3s);
    BOOST_TEST(!mentions(findings(), "entity " + payee), findings());
  }
  BOOST_TEST(findings() == "");
}

BOOST_AUTO_TEST_CASE(a_discard_waits_for_a_running_message_and_loses_no_later_turn) {
  send_slow_message(3s, true);
  nodes.send(wallets, 1, 20);
  BOOST_TEST(value_or_throw(discard_inbox("1")).discarded == 1U);
  pay(8, 1, 2);
  nodes.advance(1s);
  BOOST_TEST((steps == 2 && balance(1) == 123 && list().empty()));
}

BOOST_AUTO_TEST_CASE(a_discard_keeps_only_the_stuck_message_and_succeeds_after_its_attempt) {
  send_slow_message(30s, false);
  const auto refusal = error_text(discard_inbox("1"));
  BOOST_TEST(mentions(refusal, "discarded 1 and kept 1"), refusal);
  BOOST_TEST(mentions(refusal, "message " + std::to_string(list().at(0).position) + " is running"));
  nodes.advance(40s);
  BOOST_TEST(value_or_throw(discard_inbox("1")).discarded == 1U);
  BOOST_TEST((steps == 2 && balance(1) == 0 && list().empty()));
}

BOOST_AUTO_TEST_CASE(a_repeated_discard_ends_the_pause_after_the_stuck_message_has_committed) {
  send_slow_message(10s, true);
  const message_query first{"wallet", "1", list().at(0).position, true, true};
  BOOST_TEST(mentions(error_text(console.discard_messages(first)), "discarded 0 and kept 1"));
  nodes.advance(10s);
  BOOST_TEST(balance(1) == 100);
  BOOST_TEST(value_or_throw(console.discard_messages(first)).discarded == 0U);
  nodes.advance(1s);
  BOOST_TEST(balance(1) == 101);
}

BOOST_AUTO_TEST_CASE(a_stuck_message_does_not_prevent_the_discard_of_another) {
  send_slow_message(30s, true);
  const message_query second{"wallet", "1", list().at(1).position, true, true};
  BOOST_TEST(value_or_throw(console.discard_messages(second)).discarded == 1U);
  nodes.advance(30s);
  BOOST_TEST((balance(1) == 100 && list().empty()));
}

BOOST_AUTO_TEST_CASE(a_deletion_waits_for_a_running_message) {
  send_slow_message(3s, true);
  BOOST_TEST(erase(1).returned == 1U);
  nodes.advance(1s);
  BOOST_TEST((balance(2) == 7 && !exists(1)));
}

BOOST_AUTO_TEST_CASE(a_deletion_that_stops_waiting_loses_no_turn) {
  send_slow_message(6s, true);
  script = [](wallet_actor* self) { (void)send_durable(self, entities_handle_of(self), 3, 20); };
  nodes.send(wallets, 1, true);
  const auto changes = console.delete_with_inbox({select_entity<int>("wallet", 1), 9s},
                                                 inbox_disposal::return_to_senders);
  BOOST_TEST(value_or_throw(changes).returned == 1U);
  nodes.advance(1s);
  BOOST_TEST((balance(2) == 7 && balance(3) == 20 && !exists(1) && list().empty()));
}

BOOST_AUTO_TEST_CASE(a_stuck_message_is_returned_after_the_deletion) {
  send_slow_message(60s, true);
  BOOST_TEST(erase(1).returned == 2U);
  nodes.advance(70s);
  BOOST_TEST((steps == 2 && balance(2) == 0 && !exists(1)));
  BOOST_TEST(list({"wallet", "1", {}, true, true}).empty());
}

BOOST_AUTO_TEST_CASE(no_command_removes_a_message_that_waits_for_its_commit) {
  // The first host executes the commands, so it needs its store.
  const int id = wallet_on("host-2");
  send_slow_message(3s, true, id);
  nodes.fail_store("host-2");
  nodes.advance(3s);
  BOOST_TEST(mentions(error_text(discard_inbox(std::to_string(id))), "discarded 0 and kept 2"));
  const auto refusal = error_text(console.delete_entity({select_entity<int>("wallet", id), 3s}));
  BOOST_TEST(mentions(refusal, "it is committing a message"), refusal);
  nodes.heal_store();
  nodes.advance(30s);
  BOOST_TEST((balance(id) == 101 && balance(2) == 7 && refunds.empty()));
}

BOOST_AUTO_TEST_CASE(a_deletion_outlasts_the_crash_of_the_owner) {
  const int id = wallet_on("host-2");
  pay(9, id, 3);
  nodes.crash("host-2");
  BOOST_TEST(error_text(console.delete_entity({select_entity<int>("wallet", id), 60s})) == "");
  is_broken = false;
  nodes.advance(20s);
  BOOST_TEST((balance(9) == 0 && !exists(id) && list().empty()));
}

BOOST_AUTO_TEST_CASE(a_discard_ends_the_backoff_of_later_messages) {
  pay(9, 1, 3);
  nodes.advance(40s);
  is_broken = false;
  const message_query head{"wallet", "1", list().at(0).position, true, true};
  BOOST_TEST(console.discard_messages(head).value().discarded == 1U);
  nodes.advance(100ms);
  BOOST_TEST(balance(1) == 5);
}

BOOST_AUTO_TEST_CASE(a_retry_and_a_discard_release_the_messages_behind_poison) {
  pay(9, 1, 3);
  pay(9, 2, 3);
  nodes.advance(200s);
  is_broken = false;
  BOOST_TEST(mentions(findings(), "block their senders"), findings());
  BOOST_TEST(console.retry_messages({"wallet", "1"}).value().retried == 1U);
  BOOST_TEST(console.discard_messages({"wallet", "2"}).value().discarded == 1U);
  nodes.advance(100ms);
  BOOST_TEST((balance(1) == 6 && balance(2) == 5));
}

BOOST_AUTO_TEST_CASE(a_message_type_without_a_version_selects_all_versions) {
  const std::vector<std::string> labels{"pair<a,b>", "line+version=2"};
  for (const auto* filter : {"pair<a,b>,line", "pair<a,b>+version=0,line+version=2"})
    BOOST_TEST(matches_labels(filter, labels), filter);
  for (const std::string rest :
       {"", ",lin", ",lines", ",line+version=0", ",line+version=21", ",line,line"})
    BOOST_TEST(!matches_labels("pair<a,b>" + rest, labels), rest);
  pay(9, 1);
  BOOST_TEST(list({"wallet", {}, {}, true, true, "@i32+version=0"}).size() == 1U);
  BOOST_TEST(list({"wallet", {}, {}, true, true, "@i32+version=1"}).empty());
}

BOOST_AUTO_TEST_CASE(types_are_counted_and_large_contents_are_bounded) {
  pay(9, 1, 2);
  run_in(9, [](wallet_actor* self) {
    for (const auto bytes : {100'000U, 100'000U, 200'000U})
      (void)send_durable(self, entities_handle_of(self), 1, std::string(bytes, 'x'));
    set_reminder(self, "later", 24h, 0.5);
  });
  std::map<std::string, std::uint64_t> counts;
  message_query query{"wallet"};
  do {
    const auto page = value_or_throw(console.list_message_types(query));
    for (const auto& count : page.types)
      counts[count.message_type] += count.waiting + 100 * count.reminders;
    query.cursor = page.next;
  } while (!query.cursor.empty());
  BOOST_CHECK((counts == decltype(counts){{"@i32", 2}, {"@str", 3}, {"double", 100}}));
  query = {.type = "wallet", .selects_waiting = true, .message_type = "@str"};
  BOOST_TEST(console.list_messages(query).value().messages.size() == 2U);
  const auto largest = list(query).at(2);
  BOOST_TEST(mentions(largest.content_problem, "too large"));
  BOOST_TEST(list({"wallet", "1", largest.position, true, true}).at(0).content.size() > 200'000U);
  BOOST_TEST(console.discard_messages(query).value().discarded == 3U);
  BOOST_TEST(list().size() == 2U);
}

BOOST_AUTO_TEST_CASE(a_deletion_returns_a_long_inbox_in_order) {
  pay(9, 1, 2100);
  pay(1, 1);
  BOOST_TEST(error_text(console.delete_entity<int>("wallet", 1)) == "");
  is_broken = false;
  nodes.restart_all();
  nodes.advance(20s);
  BOOST_TEST((refunds.size() == 2100U && std::ranges::is_sorted(refunds)));
  BOOST_TEST((balance(9) == 0 && !exists(1) && list().empty()));
}

BOOST_AUTO_TEST_CASE(a_returned_message_without_a_handler_is_parked) {
  run_in(9, [](wallet_actor* self) {
    (void)send_durable(self, entities_handle_of(self), 1, std::string{"unknown"});
    compat::state_of(self) = 1;
  });
  BOOST_TEST(erase(1).returned == 1U);
  nodes.advance(200s);
  BOOST_TEST(list().at(0).is_parked);
}

BOOST_AUTO_TEST_CASE(an_exception_after_a_timeout_counts_only_once_the_outage_ends) {
  const auto is_down = std::make_shared<bool>(true);
  run_in(9, [this, is_down](wallet_actor* self) {
    if (steps++ == 0) {
      (void)send_durable(self, entities_handle_of(self), 1, true);
      return;
    }
    if (!*is_down)
      throw std::runtime_error{"a bug"};
    const auto silent = spawn_silent(self);
    compat::request(self, silent, 1s, 1)
        .then([](int) {},
              [=](const caf::error&) {
                compat::send_exit(silent);
                compat::request(self, entities_handle_of(self), 1s, 2, 0).then([](int) {
                  throw std::runtime_error{"a response is missing"};
                });
              });
  });
  nodes.advance(200s);
  BOOST_TEST((list().at(0).attempts >= 10U && !list().at(0).is_parked));
  *is_down = false;
  nodes.advance(340s);
  BOOST_TEST(mentions(list({"wallet"}).at(0).last_error, "a bug"));
}

BOOST_AUTO_TEST_CASE(a_refusal_brings_no_deleted_or_purged_sender_back) {
  pay(9, 1, 600);
  pay(8, 1);
  erase(9);
  purge(3);
  erase(8);
  nodes.restart_all();
  is_refusing = true;
  nodes.advance(30s);
  BOOST_TEST((refunds.empty() && !exists(8) && !exists(9)));
  BOOST_TEST(mentions(list({"wallet", "9"}).at(0).last_error, "returned to a deleted entity"));
  BOOST_TEST(mentions(findings(), "durable messages are parked"), findings());
  BOOST_TEST(console.retry_messages({"wallet"}).value().retried == 0U);
  BOOST_TEST(purge(1) == 600U);
  BOOST_TEST(console.retry_messages({"wallet", "8"}).value().retried == 1U);
  nodes.advance(60s);
  BOOST_TEST((balance(8) == 1 && !exists(9) && list().empty()));
  BOOST_TEST(!mentions(findings(), "durable message"), findings());
  purge(1);
  BOOST_TEST(nodes.query("SELECT 1 FROM caf_gossip_receipts").empty());
}

BOOST_AUTO_TEST_CASE(a_sender_that_is_stateless_has_quit_or_exists_again_gets_its_returns) {
  erase(7);
  for (const int payee : {1, 2}) {
    run_in(7 * payee, [payee](wallet_actor* self) {
      (void)send_durable(self, entities_handle_of(self), payee, 1);
    });
    pay(8 * payee, payee);
    run_in(8 * payee, [](wallet_actor* self) { self->quit(); });
    pay(9 * payee, payee);
    erase(9 * payee);
    nodes.call<void>(wallets, 9 * payee, 0.5);
  }
  purge(3);
  BOOST_TEST(erase(2).returned == 3U);
  is_refusing = true;
  nodes.advance(30s);
  BOOST_TEST(list().empty());
  for (const int payee : {1, 2})
    BOOST_TEST((balance(7 * payee) == 1 && balance(8 * payee) == 1 && balance(9 * payee) == 2));
}

BOOST_AUTO_TEST_CASE(a_deletion_brings_no_deleted_sender_back) {
  pay(9, 1);
  pay(8, 2);
  BOOST_TEST(erase(2, inbox_disposal::discard).discarded == 1U);
  erase(9);
  BOOST_TEST(erase(1).parked == 1U);
  is_broken = false;
  nodes.advance(20s);
  BOOST_TEST((refunds.empty() && !exists(1) && !exists(2) && !exists(9)));
  BOOST_TEST(list({"wallet", "9"}).at(0).is_returned);
  BOOST_TEST(erase(9).discarded == 1U);
}

BOOST_AUTO_TEST_CASE(a_deletion_removes_what_the_last_turn_has_sent_to_itself) {
  for (int id = 1; id <= 4; ++id) {
    run_in(id, [id](wallet_actor* self) {
      const auto silent = spawn_silent(self);
      compat::request(self, silent, 1s, 1)
          .await([](int) {},
                 [=](const caf::error&) {
                   compat::send_exit(silent);
                   (void)send_durable(self, entities_handle_of(self), id, 0.5);
                 });
    });
    nodes.send(wallets, id, 0); // The deletion waits behind this message.
    BOOST_TEST(erase(id).discarded == 1U);
    nodes.advance(10s);
    BOOST_TEST((steps == 0 && !exists(id)));
  }
}

BOOST_AUTO_TEST_CASE(messages_flow_again_after_a_deletion_and_after_its_failure) {
  is_broken = false;
  erase(1);
  pay(9, 1);
  nodes.advance(100ms);
  BOOST_TEST(balance(1) == 1);
  nodes.fail_store();
  BOOST_TEST(cause_of(console.delete_entity<int>("wallet", 1).error()) == errc::store_unavailable);
  nodes.heal_store();
  pay(9, 1);
  nodes.advance(2s);
  BOOST_TEST(balance(1) == 2);
}

BOOST_AUTO_TEST_CASE(one_host_reports_the_messages_of_a_type_without_a_host) {
  pay(9, 1, 10'100, "archive");
  nodes.advance(15s);
  BOOST_TEST(detail::published_unhosted_types(console).empty());
  nodes.stop("host-2");
  nodes.advance(15s);
  const auto backlog = detail::published_unhosted_types(console).at(0);
  BOOST_TEST((backlog.kind == "archive" && backlog.inbox_messages == 10'000U
              && backlog.inbox_age_seconds >= 15U));
  BOOST_TEST(console.get_merged_map_state("caf.unhosted").value().size() == 1U);
  BOOST_TEST(mentions(error_text(console.list_messages({"archiv"})), "no member hosts"));
  message_query all{.type = "archive", .id = "1", .selects_waiting = true, .page_size = 1000};
  do {
    all.cursor = value_or_throw(console.discard_messages(all)).next;
  } while (!all.cursor.empty());
  nodes.advance(15s);
  BOOST_TEST(detail::published_unhosted_types(console).empty());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
