// Handlers that continue in memory lose no call, and lose no continuation silently.
#include <chrono>
#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <set>
#include <stdexcept>
#include <string>
#include <tuple>
#include <utility>

#include <boost/test/unit_test.hpp>

#include "actors/entities/node/open_request.hpp"
#include "caf_gossip/durable_requests.hpp"
#include "caf_gossip/entity_context.hpp"
#include "caf_gossip/reminders.hpp"
#include "caf_gossip/test_kit.hpp"
#include "seam/sending.hpp"

using namespace caf_gossip;
using namespace std::chrono_literals;

namespace {

using payer_actor = caf::stateful_actor<int>;
using promise = caf::typed_response_promise<int>;

/// Payers run `on_work`. Payees add amounts. The provider takes `delay` for a new key.
struct payment_host {
  void host(caf::actor_system& sys, const std::shared_ptr<entity_store>& store) {
    auto node = cluster::of(sys);
    const auto provider = sys.spawn(make_provider, this);
    const auto make_payee = [this](payer_actor* self, int) -> caf::behavior {
      return {[this, self](int amount) {
        if (is_payee_broken)
          throw std::runtime_error{"broken"};
        return compat::state_of(self) += amount;
      }};
    };
    const auto payees = has_payees
                            ? node.entities<int>("payee", make_payee, {.store = store}).value()
                            : node.entities<int>("payee").value();
    const auto make = [this, provider, payees](payer_actor* self, int) {
      return make_payer({self, provider, payees});
    };
    BOOST_REQUIRE(node.entities<int>("payer", make, {.store = store}));
  }

  /// A promise of CAF 1.x would keep the provider alive after the test.
  static caf::behavior make_provider(caf::event_based_actor* self, payment_host* test) {
    const auto open = std::make_shared<std::deque<open_request>>();
    return {[self, test, open](const std::string& key) {
              compat::send_after(self, caf::actor_cast<caf::actor>(self),
                                 test->charges.insert(key).second ? test->delay : 1s,
                                 static_cast<int>(open->size()));
              open->emplace_back(*self->current_mailbox_element());
              return caf::delegated<int>{};
            },
            [open](int index) {
              open->at(static_cast<std::size_t>(index)).respond(caf::make_message(1));
            }};
  }

  struct payer {
    [[nodiscard]] int& balance() const { return compat::state_of(self); }
    /// Both pass an error on through `result`.
    void charge(const std::function<void()>& next) const {
      compat::request(self, provider, 20s, idempotency_key(self).value_or("none"))
          .then([next](int) { next(); }, [*this](const caf::error& failure) { fail(failure); });
    }
    void credit(const std::function<void()>& next) const {
      compat::request(self, once(payees), 60s, 1, 10)
          .then([next](int) { next(); }, [*this](const caf::error& failure) { fail(failure); });
    }
    void fail(const caf::error& failure) const { promise{result}.deliver(failure); }
    void finish(int amount) const { promise{result}.deliver(balance() += amount); }

    payer_actor* self;
    caf::actor provider;
    caf::actor payees;
    promise result{};
  };

  caf::behavior make_payer(const payer& entity) {
    on_factory(entity);
    auto* const self = entity.self;
    return {[entity](int amount) { return entity.balance() += amount; },
            [this, entity](bool /*work*/) {
              auto handler = entity;
              handler.result = entity.self->make_response_promise<int>();
              on_work(handler);
              return handler.result;
            },
            [self](const std::string& form) {
              if (form == "message")
                send_durable(self, entities_handle_of(self), 1, true);
              else if (form == "request")
                request_durable(self, entities_handle_of(self), std::tuple{0.0}, 1, true);
              else
                set_reminder(self, "work", 1s, true);
              return 0;
            },
            [this, entity](entity_ends) { on_end(entity); },
            [this](returned, int, bool) { replies += "returned"; },
            [this](double, int) { replies += "responded"; },
            [this](double, const refused&) { replies += "refused"; }};
  }

  /// Lets payer 1 run `on_work`.
  void start(const std::string& form) {
    if (form == "key")
      (void)work();
    else
      nodes.call(payers, form == "reminder" ? 1 : 2, form);
    nodes.advance(2s);
  }
  test_response<int> work(const std::string& key = "key") {
    return nodes.request<int>(once(payers, key), 1, true);
  }
  void restart() {
    nodes.restart_all();
    nodes.advance(1min);
  }
  void hide_payees() {
    has_payees = false;
    restart();
    has_payees = true;
  }
  int balance(const std::string& type) {
    return nodes.call<int>(once(nodes.entities<int>(type)), 1, 0);
  }
  /// The formats of all inbox rows: 'u' is a report, and 'c' a queued call.
  std::string inbox() {
    std::string formats;
    for (const auto& row :
         nodes.query("SELECT substr(payload, 1, 1) FROM caf_gossip_inbox ORDER BY 1"))
      formats += row.at(0);
    return formats;
  }

  std::function<void(const payer&)> on_factory = [](const payer&) {};
  std::function<void(const payer&)> on_end = [](const payer&) {};
  std::function<void(const payer&)> on_work;
  std::chrono::seconds delay = 10s;
  bool has_payees = true;
  bool is_payee_broken = false;
  std::set<std::string> charges;
  std::string replies;
  test_cluster nodes{[this](caf::actor_system& sys, const std::shared_ptr<entity_store>& store) {
                       host(sys, store);
                     },
                     {.hosts = 1}};
  caf::actor payers = nodes.entities<int>("payer");
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(work_in_memory, payment_host)

BOOST_AUTO_TEST_CASE(a_crash_after_a_change_is_reported_and_does_not_repeat_the_change) {
  on_work = [](const payer& entity) {
    ++entity.balance();
    entity.charge([entity] { entity.finish(100); });
  };
  for (const auto* form : {"message", "request", "key", "reminder"})
    start(form);
  restart();
  BOOST_TEST(inbox() == "uuuu");
  BOOST_TEST(balance("payer") == 4);
  BOOST_TEST(replies == "");
}

BOOST_AUTO_TEST_CASE(a_stop_waits_for_a_delegated_promise) {
  delay = 3s;
  on_work = [](const payer& entity) {
    promise{entity.result}.delegate(entity.provider, idempotency_key(entity.self).value());
  };
  start("key");
  nodes.stop("host-1");
  nodes.restart("host-1");
  BOOST_TEST(work().value() == 1);
  BOOST_TEST(inbox() == "");
}

BOOST_AUTO_TEST_CASE(an_open_promise_does_not_fail_the_requests_of_a_migrating_shard) {
  constexpr int count = 12;
  delay = 1h;
  on_work = [](const payer& entity) {
    promise{entity.result}.delegate(entity.provider, idempotency_key(entity.self).value());
  };
  for (int id = 0; id < count; ++id)
    (void)nodes.request(once(payers), id, true);
  nodes.advance(1s);
  const auto added = nodes.add_host();
  std::string reports;
  for (int id = 0; id < count; ++id) {
    BOOST_TEST(nodes.request(payers, id, 0).error_text() == "");
    reports += nodes.owner(payers, id) == added ? "u" : "";
  }
  BOOST_TEST(reports != "");
  BOOST_TEST(inbox() == reports);
}

BOOST_AUTO_TEST_CASE(a_failed_turn_sends_no_call) {
  on_work = [](const payer& entity) {
    entity.credit([] {});
    compat::send(entity.self, once(entity.payees, "chosen"), 1, 5);
    throw std::runtime_error{"overdrawn"};
  };
  for (const auto* form : {"message", "key"})
    start(form);
  BOOST_TEST(balance("payee") == 0);
}

BOOST_AUTO_TEST_CASE(the_calls_of_a_factory_leave_with_its_commit) {
  on_factory = [](const payer& entity) {
    if (std::exchange(entity.balance(), 1) == 0)
      compat::tell(once(entity.payees), 1, 10);
  };
  on_work = [](const payer&) { throw std::runtime_error{"invalid"}; };
  for (int count = 0; count < 3; ++count)
    BOOST_TEST(work().error_code() == errc::timeout);
  BOOST_TEST(balance("payee") == 0);
  BOOST_TEST(balance("payer") == 1);
  restart();
  BOOST_TEST(balance("payee") == 10);
  BOOST_TEST(inbox() == "");
}

BOOST_AUTO_TEST_CASE(the_calls_of_the_last_turn_leave_with_its_commit) {
  on_work = [](const payer& entity) {
    entity.finish(10);
    passivate(entity.self);
  };
  on_end = [is_broken = true](const payer& entity) mutable {
    compat::tell(once(entity.payees), 1, std::exchange(entity.balance(), 0));
    if (std::exchange(is_broken, false))
      throw std::runtime_error{"broken"};
  };
  for (const int paid : {0, 20}) {
    nodes.call(payers, 1, true);
    nodes.advance(5s);
    BOOST_TEST(balance("payee") == paid);
  }
  nodes.call(payers, 1, 5);
  nodes.stop("host-1");
  nodes.restart("host-1");
  nodes.advance(1min);
  BOOST_TEST(balance("payee") == 25);
  BOOST_TEST(balance("payer") == 0);
  BOOST_TEST(inbox() == "");
}

BOOST_AUTO_TEST_CASE(a_factory_can_await_its_call_before_a_durable_message) {
  on_factory = [](const payer& entity) {
    compat::request(entity.self, once(entity.payees), 60min, 1, 10).await([](int) {});
  };
  on_work = [](const payer& entity) { entity.finish(0); };
  start("request");
  BOOST_TEST(replies == "responded");
  BOOST_TEST(balance("payee") == 20);
}

BOOST_AUTO_TEST_CASE(a_retry_finishes_a_keyed_chain_after_a_crash_a_timeout_or_an_exception) {
  int exceptions = 0;
  on_factory = [](const payer& entity) { set_reminder(entity.self, "unrelated", 24h, 0); };
  on_work = [&](const payer& entity) {
    entity.credit([&, entity] {
      entity.credit([&, entity] {
        entity.charge([&, entity] {
          if (exceptions-- > 0)
            throw std::runtime_error{"broken"};
          entity.finish(-20);
        });
      });
    });
  };
  start("key");
  restart();
  BOOST_TEST(work().value() == -20);
  exceptions = 1;
  BOOST_TEST(work("exception").value() == -40);
  delay = 25s;
  BOOST_TEST(work("timeout").value() == -60);
  BOOST_TEST(balance("payee") == 60);
  BOOST_TEST(charges.size() == 3U);
  BOOST_TEST(inbox() == "");
}

BOOST_AUTO_TEST_CASE(a_call_survives_a_crash_an_outage_and_the_deletion_of_its_caller) {
  hide_payees();
  on_work = [](const payer& entity) {
    compat::send(entity.self, once(entity.payees), 1, 10);
    entity.finish(-10);
  };
  BOOST_TEST(work("outage").value() == -10);
  nodes.advance(1h);
  BOOST_TEST(inbox() == "c");
  BOOST_TEST(work("crash").value() == -20);
  on_work = [](const payer& entity) {
    compat::send(entity.self, once(entity.payees), 1, 10);
    entity.finish(-10);
    entity.self->quit();
  };
  nodes.call(payers, 3, true);
  restart();
  nodes.advance(6min);
  BOOST_TEST(balance("payee") == 30);
  BOOST_TEST(inbox() == "");
  BOOST_TEST(!nodes.is_active(payers, 3));
}

BOOST_AUTO_TEST_CASE(a_failed_call_is_repeated_only_if_no_continuation_has_handled_it) {
  is_payee_broken = true;
  on_work = [](const payer& entity) {
    entity.balance() -= 11;
    compat::send(entity.self, once(entity.payees), 1, 1);
    compat::request(entity.self, once(entity.payees), 60s, 1, 10)
        .await([](int) {}, [entity](const caf::error&) { entity.finish(10); });
  };
  BOOST_TEST(nodes.call<int>(payers, 1, true) == -1);
  nodes.run();
  is_payee_broken = false;
  restart();
  BOOST_TEST(balance("payee") == 1);
  BOOST_TEST(inbox() == "");
}

BOOST_AUTO_TEST_CASE(a_delegated_call_is_repeated_only_if_a_change_depends_on_it) {
  is_payee_broken = true;
  int debit = 0;
  on_work = [&](const payer& entity) {
    entity.balance() -= debit;
    promise{entity.result}.delegate(once(entity.payees), 1, 10);
  };
  BOOST_TEST(work("routed").error_code() == errc::entity_failed);
  BOOST_TEST(nodes.request(payers, 1, true).error_code() == errc::entity_failed);
  debit = 10;
  BOOST_TEST(work("paid").error_code() == errc::timeout);
  is_payee_broken = false;
  nodes.advance(1min);
  BOOST_TEST(balance("payee") == 10);
}

BOOST_AUTO_TEST_CASE(a_passed_on_timeout_is_no_refusal) {
  delay = 25s;
  int early_change = 0;
  on_work = [&](const payer& entity) {
    entity.balance() += early_change;
    entity.charge([entity] { entity.finish(100); });
  };
  for (; early_change < 2; ++early_change)
    for (const auto* form : {"message", "request"}) {
      start(form);
      nodes.advance(1min);
    }
  BOOST_TEST(replies == "responded");
  BOOST_TEST(balance("payer") == 202);
  BOOST_TEST(charges.size() == 4U);
  BOOST_TEST(inbox() == "uu");
}

BOOST_AUTO_TEST_CASE(an_undelivered_repetition_is_no_refusal) {
  hide_payees();
  delay = 25s;
  int runs = 0;
  on_work = [&](const payer& entity) {
    if (++runs != 2)
      return entity.charge([entity] { entity.finish(100); });
    compat::request(entity.self, entity.payees, 60s, 1, idempotency_key(entity.self).value())
        .then([](int) {},
              [entity](const caf::error& failure) {
                BOOST_TEST(not_delivered(failure));
                entity.fail(failure);
              });
  };
  start("message");
  nodes.advance(2min);
  BOOST_TEST(replies == "");
  BOOST_TEST(balance("payer") == 100);
  BOOST_TEST(charges.size() == 1U);
}

BOOST_AUTO_TEST_SUITE_END()
