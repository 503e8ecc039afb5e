// Each durable request gets exactly one response or refusal, and reply tokens outlast their hosts.
#include "caf_gossip/durable_requests.hpp"

#include <chrono>
#include <cstddef>
#include <cstdlib>
#include <functional>
#include <memory>
#include <stdexcept>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/entities/node/open_request.hpp"
#include "actors/entities/region/reply_waiters.hpp"
#include "actors/entities/serialization/reminder_codec.hpp"
#include "actors/entities/serialization/stored_messages.hpp"
#include "actors/stores/renamed_types.hpp"
#include "caf_gossip/entities/request_format.hpp"
#include "caf_gossip/service.hpp"
#include "caf_gossip/stored_map.hpp"
#include "caf_gossip/test_kit.hpp"
#include "seam/sending.hpp"
#include "test_seam/types.hpp"
#include "tests/actors/test_kit/failure_text.hpp"
#include "tests/support/conditional_stores.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

bool has_currency = false;

struct price_quote {
  int cents = 0;
  std::string currency{};
};

template <class Inspector>
detail::inspect_result<Inspector> inspect(Inspector& f, price_quote& x) {
  if (!has_currency)
    return compat::fields(f, x, "cents", x.cents, not_stored(x.currency));
  return compat::fields(f, x, "cents", x.cents, added_in<1>("currency", x.currency, "EUR"));
}
CAF_GOSSIP_TEST_TYPE("price_quote", price_quote)

struct clerk {
  /// Has an entry for each committed request and response.
  std::string log;
  reply_token<int> caller;
};

template <class Inspector>
detail::inspect_result<Inspector> inspect(Inspector& f, clerk& x) {
  return compat::fields(f, x, "log", x.log, "caller", x.caller);
}

using clerk_actor = caf::stateful_actor<clerk>;
using pricer = caf::typed_actor<compat::signature<int, int>, compat::signature<bool>,
                                compat::signature_for<void, int, int>,
                                compat::signature_for<void, int, refused>>;
static_assert(std::is_same_v<durable_result_t<entities_handle<int, pricer>, int, int>, int>);
static_assert(std::is_void_v<durable_result_t<pricer, bool>>);
static_assert(std::is_same_v<durable_result_t<caf::actor, int>, caf::message>);

/// Sums the numbers up to its argument through a chain of requests.
pricer::behavior_type make_pricer(pricer::stateful_pointer<reply_token<int>> self, int id) {
  auto& caller = compat::state_of(self);
  return {[self, id, &caller](int count) -> caf::result<int> {
            if (count == 0)
              return 0;
            if (count == -3)
              return to_caf(refused{"negative"});
            request_durable(self, entities_handle_of<int>(self), std::tuple{count}, id + 1,
                            count - 1);
            return caller.defer(self);
          },
          [](bool) {}, [self, &caller](int count, int sum) { caller.reply(self, count + sum); },
          [self, &caller](int, const refused& refusal) { caller.reply(self, refusal); }};
}

/// Entities of the type "buyer" call those of the type "seller". The context is a `float`.
struct market {
  void host(cluster& node, const std::shared_ptr<entity_store>& store) {
    const auto make = [this](clerk_actor* self, int) { return behavior_of(self); };
    for (const auto* type : {"buyer", "seller"})
      BOOST_REQUIRE(
          node.entities<int>(type, make, {.store = store, .inbox_max = 32, .message_attempts = 2}));
    const auto clear = [](participant<clerk, int> seller, bool with_token) {
      *seller = {"", with_token ? reply_token<int>{} : seller->caller};
    };
    BOOST_REQUIRE(transaction(node, "clear", clear, node.entities<int>("seller").value()));
  }

  caf::behavior behavior_of(clerk_actor* self) {
    auto& log = compat::state_of(self).log;
    ++activations;
    return {[this, self](bool) { script(self); },
            [&log](caf::get_atom) { return log; },
            [&log](int amount) {
              log += std::to_string(amount) + ';';
              return 2 * amount;
            },
            [this, self, &log](const std::string& order) {
              log += order + ';';
              return serve(self, order);
            },
            [this, self, &log](double) {
              log += "any;";
              return any_result(self);
            },
            [](const price_quote& quote) { return price_quote{2 * quote.cents}; },
            [&log](const price_quote& context, const price_quote& quote) {
              log += context.currency + std::to_string(quote.cents) + quote.currency + ';';
            },
            [&log](returned, int, const std::string& order) { log += "returned " + order + ';'; },
            [&log](float) { log += "void;"; },
            [&log](float, int value) { log += std::to_string(value) + ';'; },
            [&log](float, int first, int second) { log += std::to_string(first * second) + ';'; },
            [&log](float, const refused& refusal) {
              log += to_string(error{refusal.code, refusal.text}) + ';';
            }};
  }

  caf::result<int> serve(clerk_actor* self, const std::string& order) {
    auto& caller = compat::state_of(self).caller;
    if (order == "refuse")
      return to_caf({errc::limit_reached, "sold out"});
    if (order == "keep")
      return promise = self->make_response_promise();
    if (order == "quit") {
      self->quit();
      return 1;
    }
    if (order == "forget")
      return reply_token<int>{}.defer(self);
    if (order == "drop" || order == "throw" || order.starts_with("delegate")) {
      auto local = self->make_response_promise();
      throws += order == "throw" ? 1 : 0;
      if (order == "throw")
        throw std::runtime_error{"out of order"};
      if (order != "drop")
        local.delegate(entities_handle_of(self), std::stoi(order.substr(8)), 4);
      if (order.ends_with("quit"))
        self->quit();
      return local;
    }
    auto deferred = caller.defer(self);
    if (order == "twice")
      return reply_token<int>{}.defer(self);
    if (order == "at once")
      caller.reply(self, 3);
    return deferred;
  }

  static caf::actor sellers_of(clerk_actor* self) {
    return cluster::of(self->system()).entities<int>("seller").value();
  }

  /// Returns the error of the turn.
  std::string run_in(const caf::actor& type, int id, std::function<void(clerk_actor*)> code) {
    script = std::move(code);
    auto failure = nodes.request<void>(type, id, true).error_text();
    nodes.advance(1s);
    return failure;
  }

  /// From the buyer to the seller with this id.
  template <class Value>
  void ask(int id, Value value) {
    BOOST_TEST(run_in(buyers, id,
                      [=](clerk_actor* self) {
                        request_durable(self, sellers_of(self), std::tuple{0.5F}, id, value);
                      })
               == "");
  }

  void reply(int id, int value) {
    BOOST_TEST(run_in(sellers, id,
                      [=](clerk_actor* self) {
                        BOOST_CHECK(compat::state_of(self).caller.reply(self, value));
                      })
               == "");
  }

  std::string bought(int id) { return nodes.call<std::string>(buyers, id, caf::get_atom{}); }
  std::string sold(int id) { return nodes.call<std::string>(sellers, id, caf::get_atom{}); }

  std::vector<listed_message> inbox(const std::string& type) {
    return value_or_throw(console.list_messages({.type = type, .selects_waiting = true})).messages;
  }

  message_changes erase(const std::string& type, int id, inbox_disposal disposal = {}) {
    auto changes =
        value_or_throw(console.delete_with_inbox({select_entity<int>(type, id)}, disposal));
    nodes.advance(10s);
    return changes;
  }

  void restart() {
    nodes.restart_all();
    nodes.advance(10s);
  }

  const std::string deleted = "actor_not_found: the receiver was deleted before it responded;";
  int activations = 0;
  int throws = 0;
  bool is_paused = false;
  std::function<void(clerk_actor*)> script;
  std::function<caf::message(clerk_actor*)> any_result;
  test_cluster nodes{
      [this](cluster& node, const std::shared_ptr<entity_store>& store) { host(node, store); },
      {.configure = [this](caf::actor_system_config& cfg) {
        add_type<price_quote>(cfg);
        cfg.set("gossip.wakeups-paused", is_paused);
      }}};
  cluster console = nodes.node();
  caf::actor buyers = nodes.entities<int>("buyer");
  caf::actor sellers = nodes.entities<int>("seller");
  std::shared_ptr<transactional_store> database =
      std::dynamic_pointer_cast<transactional_store>(nodes.store());
  caf::response_promise promise;
};

void expect_text(const std::string& text, const std::string& part) {
  BOOST_TEST(mentions(text, part), "expected '" << part << "' in: " << text);
}

} // namespace

BOOST_AUTO_TEST_SUITE(durable_requests)

BOOST_FIXTURE_TEST_CASE(each_result_of_a_handler_is_one_response, market) {
  ask(1, 21);
  ask(1, 1.5F);
  ask(1, "refuse");
  ask(1, "at once");
  any_result = [](clerk_actor*) { return caf::make_message(2, 5); };
  ask(1, 0.0);
  any_result = [](clerk_actor*) { return caf::make_message(refused{"no"}); };
  ask(1, 0.0);
  BOOST_TEST(sold(1) == "21;void;refuse;at once;any;any;");
  ask(1, "quit");
  BOOST_TEST(bought(1) == "42;void;limit_reached: sold out;3;10;application_error: no;1;");
  BOOST_TEST(sold(1) == "");
  for (int id = 10; id < 16; ++id) // On both hosts.
    ask(2, "delegate" + std::to_string(id));
  ask(2, "keep");
  run_in(sellers, 2, [this](clerk_actor*) { promise.deliver(7); });
  BOOST_TEST(bought(2) == "8;8;8;8;8;8;7;");
  BOOST_TEST(inbox("seller").size() + inbox("buyer").size() == 0U);
}

BOOST_FIXTURE_TEST_CASE(a_handler_without_a_usable_response_is_rolled_back_and_refuses, market) {
  ask(1, "drop");
  expect_text(bought(1), "entity_failed: the receiver has dropped its promise");
  any_result = [](clerk_actor*) {
    return caf::make_message(std::string(stored_message_bytes_max, 'x'));
  };
  ask(2, 0.0);
  expect_text(bought(2), "limit_reached: the response cannot be stored");
  any_result = [](clerk_actor* self) {
    return caf::make_message(caf::actor_cast<caf::actor>(self));
  };
  ask(3, 0.0);
  expect_text(bought(3), "invalid_argument: the response cannot be stored");
  BOOST_TEST(sold(1) + sold(2) + sold(3) == "");
  BOOST_TEST(inbox("seller").size() + inbox("buyer").size() == 0U);
}

BOOST_FIXTURE_TEST_CASE(requests_commit_with_their_turn_in_the_order_of_messages, market) {
  for (const bool fails : {true, false})
    run_in(buyers, 1, [fails](clerk_actor* self) {
      request_durable(self, sellers_of(self), std::tuple{0.5F}, 1, 1);
      send_durable(self, sellers_of(self), 1, 2);
      request_durable(self, entity_ref(sellers_of(self), 1), std::tuple{0.5F}, 3);
      if (fails)
        throw std::runtime_error{"rolled back"};
    });
  BOOST_TEST(sold(1) == "1;2;3;");
  BOOST_TEST(bought(1) == "2;6;");
}

BOOST_FIXTURE_TEST_CASE(a_full_inbox_rejects_requests_and_takes_responses, market) {
  ask(1, "defer");
  const auto send_unknown = [](clerk_actor* self) {
    for (int count = 0; count < 40; ++count)
      request_durable(self, entities_handle_of(self), std::tuple{0.5F}, 1, true, true);
  };
  BOOST_TEST(run_in(buyers, 2, send_unknown) == "");
  expect_text(run_in(buyers, 2, send_unknown), "inbox_max is 32");
  reply(1, 5);
  BOOST_TEST(bought(1) == "5;");
}

BOOST_FIXTURE_TEST_CASE(an_operator_sees_requests_and_refuses_them_by_a_discard, market) {
  for (int id = 1; id <= 3; ++id)
    ask(id, "throw");
  nodes.advance(5s);
  const auto request = inbox("seller").at(0);
  BOOST_TEST((request.is_parked && request.kind == "request" && request.message_type == "@str"));
  expect_text(request.content, "throw");
  expect_text(request.context, "0.5");
  const auto changes =
      value_or_throw(console.discard_messages({.type = "seller", .id = "1", .reason = "closed"}));
  BOOST_TEST((changes.discarded == 1U && changes.refused_requests == 1U));
  BOOST_TEST(erase("seller", 2).refused_requests == 1U);
  BOOST_TEST(erase("seller", 3, inbox_disposal::discard).refused_requests == 1U);
  BOOST_TEST(bought(1) == "application_error: closed;");
  BOOST_TEST(bought(2) + bought(3) == deleted + deleted);
}

BOOST_FIXTURE_TEST_CASE(an_unhandled_response_is_parked_and_never_returned, market) {
  run_in(buyers, 1, [](clerk_actor* self) {
    request_durable(self, sellers_of(self), std::tuple{"unknown"}, 1, 21);
  });
  nodes.advance(10s);
  run_in(buyers, 1, [](clerk_actor* self) { // The parked response holds only those of seller 1.
    request_durable(self, sellers_of(self), std::tuple{"unknown"}, 2, "refuse");
  });
  nodes.advance(10s);
  const auto parked = inbox("buyer");
  BOOST_REQUIRE_EQUAL(parked.size(), 2U);
  BOOST_TEST((parked[0].is_parked && parked[1].is_parked));
  BOOST_TEST(parked[0].kind + ' ' + parked[0].message_type == "response @str,@i32");
  BOOST_TEST(parked[1].kind + ' ' + parked[1].message_type == "refusal @str,caf_gossip::refused");
  expect_text(parked[0].content, "42");
  expect_text(parked[1].content, "sold out");
  BOOST_TEST(erase("buyer", 1).discarded == 2U);
  BOOST_TEST(inbox("seller").empty());
}

BOOST_FIXTURE_TEST_CASE(a_lost_promise_is_reported_and_only_an_operator_refuses_it, market) {
  ask(1, "keep");
  run_in(sellers, 1, [this](clerk_actor*) { promise = {}; });
  ask(2, "keep");
  promise.deliver(caf::make_error(caf::sec::request_timeout));
  promise = {};
  any_result = [](clerk_actor* self) {
    self->attach_functor([kept = self->make_response_promise()] {});
    return caf::message{};
  };
  ask(3, 0.0);
  restart();
  BOOST_TEST(bought(1) + bought(2) + bought(3) == "");
  BOOST_TEST(value_or_throw(console.discard_messages({"seller"})).discarded == 3U);
  nodes.advance(10s);
  for (int id = 1; id <= 3; ++id)
    BOOST_TEST(bought(id)
               == "invalid_state: an operator has discarded the receiver's interrupted work;");
  BOOST_TEST(inbox("seller").size() + inbox("buyer").size() == 0U);
}

BOOST_FIXTURE_TEST_CASE(a_response_for_a_deleted_caller_is_reported_and_runs_nothing, market) {
  for (int id = 1; id <= 3; ++id)
    ask(id, "defer");
  run_in(buyers, 1, [](clerk_actor* self) { self->quit(); });
  erase("buyer", 2);
  erase("buyer", 3);
  run_in(buyers, 3, [](clerk_actor* self) { // Its successor has a request of its own.
    request_durable(self, sellers_of(self), std::tuple{0.5F}, 4, "defer");
  });
  BOOST_REQUIRE(database->enable_erasure("buyer"));
  for (int run = 0; run < 3; ++run)
    BOOST_REQUIRE(database->purge_tombstones("buyer", {}));
  activations = 0;
  for (int id = 1; id <= 4; ++id)
    reply(id, id);
  nodes.advance(10s);
  BOOST_TEST(activations == 0);
  for (const int id : {1, 2})
    BOOST_TEST(!value_or_throw(console.describe_entity<int>("buyer", id)).exists);
  BOOST_TEST(bought(3) == "4;");
  const auto reports = inbox("buyer");
  BOOST_TEST(reports.size() == 3U);
  for (const auto& report : reports)
    expect_text(report.last_error, "deleted entity");
}

BOOST_FIXTURE_TEST_CASE(a_token_replies_after_a_passivation_and_a_rollback, market) {
  ask(1, "defer");
  const auto ordinary = nodes.request<int>(sellers, 2, "defer");
  const auto keyed = nodes.request<int>(once(sellers), 3, "defer");
  nodes.run();
  for (int id = 1; id <= 3; ++id) {
    nodes.passivate(sellers, id);
    run_in(sellers, id, [](clerk_actor* self) {
      compat::state_of(self).caller.reply(self, -1);
      throw std::runtime_error{"rolled back"};
    });
    reply(id, id);
  }
  BOOST_TEST((ordinary.is_ready() && keyed.is_ready()));
  BOOST_TEST((bought(1) == "1;" && ordinary.value() == 2 && keyed.value() == 3));
  for (const auto& handle : {sellers, once(sellers, "key"), once(sellers, "key")})
    BOOST_TEST(nodes.call<int>(handle, 4, "at once") == 3);
  BOOST_TEST(sold(4) == "at once;at once;");
}

BOOST_FIXTURE_TEST_CASE(a_receipt_expires_only_after_the_reply, market) {
  const auto keyed = once(sellers, "key", {.retry_for = 20s, .key_lifetime = 10min});
  for (int call = 0; call < 2; ++call)
    expect_text(nodes.request<int>(keyed, 1, "defer").error_text(), "the outcome is unknown");
  ask(2, "defer");
  activations = 0;
  restart();
  nodes.advance(1h);
  BOOST_TEST(activations == 0);
  expect_text(nodes.request<int>(keyed, 1, "other").error_text(), "different request");
  const auto repeated = nodes.request<int>(keyed, 1, "defer");
  reply(2, 6);
  BOOST_TEST(!repeated.is_ready());
  reply(1, 5);
  BOOST_TEST((repeated.value() == 5 && bought(2) == "6;"));
  nodes.advance(9min);
  BOOST_TEST(nodes.call<int>(keyed, 1, "defer") == 5);
  BOOST_TEST(sold(1) == "defer;");
  nodes.advance(1h);
  BOOST_TEST(nodes.query("SELECT id FROM caf_gossip_receipts").empty());
}

BOOST_FIXTURE_TEST_CASE(a_reply_restarts_the_lifetime_of_a_held_receipt, market) {
  any_result = [](clerk_actor* self) {
    compat::request(self, once(sellers_of(self), "key", {.retry_for = 1s, .key_lifetime = 24h}),
                    caf::infinite, 2, std::string{"defer"})
        .then([](int) {}, [](const caf::error&) {});
    return caf::make_message();
  };
  run_in(buyers, 1, [](clerk_actor* self) { send_durable(self, sellers_of(self), 1, 0.0); });
  nodes.advance(5s);
  const auto skip = [this](caf::timespan span) {
    nodes.crash_all();
    for (const caf::timespan step : {span, caf::timespan{1h}}) {
      nodes.advance(step);
      BOOST_REQUIRE(database->delete_expired_receipts(100));
    }
    restart();
  };
  skip(48h);
  reply(2, 5);
  skip(20h);
  BOOST_TEST(nodes.request<int>(once(sellers, "key"), 2, "defer").error_text() == "");
  BOOST_TEST(sold(2) == "defer;");
  skip(5h);
  BOOST_TEST(nodes.query("SELECT id FROM caf_gossip_receipts").empty());
}

BOOST_FIXTURE_TEST_CASE(a_token_returns_a_refused_durable_message, market) {
  for (int id = 1; id <= 4; ++id)
    run_in(buyers, id, [id](clerk_actor* self) {
      compat::state_of(self).log = "sent;";
      send_durable(self, sellers_of(self), id, std::string{"defer"});
    });
  erase("buyer", 4);
  restart();
  reply(1, 5);
  for (const int id : {2, 4})
    run_in(sellers, id,
           [](clerk_actor* self) { compat::state_of(self).caller.reply(self, refused{"no"}); });
  erase("seller", 3);
  BOOST_TEST(bought(1) == "sent;");
  for (const int id : {2, 3})
    BOOST_TEST(bought(id) == "sent;returned defer;");
  BOOST_TEST(value_or_throw(console.retry_messages({"buyer"})).retried == 0U);
  nodes.advance(10s);
  BOOST_TEST(bought(4) == "");
  BOOST_TEST(value_or_throw(console.retry_messages({.type = "buyer", .id = "4"})).retried == 1U);
  nodes.advance(10s);
  BOOST_TEST(bought(4) == "returned defer;");
}

BOOST_FIXTURE_TEST_CASE(a_step_waits_until_its_service_has_a_host, market) {
  any_result = [](clerk_actor* self) {
    request_durable(self, service(cluster::of(self->system()), "card").value(), std::tuple{0.5F});
    return caf::make_message(1);
  };
  ask(1, 0.0);
  nodes.advance(1min);
  expect_text(inbox("seller").at(0).last_error, "no member hosts");
  const auto charge = [](const std::string&) { return 7; };
  BOOST_REQUIRE(service(nodes.node("host-1"), "card", charge, {.store = nodes.store()}));
  nodes.advance(1min);
  BOOST_TEST(bought(1) + sold(1) == "1;any;7;");
}

BOOST_FIXTURE_TEST_CASE(a_leaving_host_fails_only_ordinary_waiters, market) {
  const auto ordinary = nodes.request<int>(sellers, 1, "defer");
  const auto keyed = nodes.request<int>(once(sellers), 2, "defer");
  nodes.run();
  for (const auto& host : nodes.hosts())
    nodes.stop(host);
  expect_text(ordinary.error_text(), "has left its host");
  nodes.restart_all();
  reply(1, 1);
  reply(2, 2);
  BOOST_TEST(keyed.value() == 2);
}

BOOST_FIXTURE_TEST_CASE(a_deletion_refuses_open_tokens, market) {
  ask(1, "defer");
  ask(2, "defer");
  const auto keyed = nodes.request<int>(once(sellers, "key"), 3, "defer");
  const auto ordinary = nodes.request<int>(sellers, 4, "defer");
  nodes.run();
  for (const int id : {1, 3})
    run_in(sellers, id, [](clerk_actor* self) { self->quit(); });
  for (const int id : {2, 4}) {
    nodes.passivate(sellers, id);
    erase("seller", id);
  }
  BOOST_TEST(bought(1) + bought(2) == deleted + deleted);
  for (const auto& response :
       {keyed, ordinary, nodes.request<int>(once(sellers, "key"), 3, "defer")})
    BOOST_TEST(response.error_text() == "the receiver was deleted before it responded");
}

BOOST_FIXTURE_TEST_CASE(a_deletion_withholds_the_refusal_of_a_promise, market) {
  ask(1, "delegate10 and quit");
  BOOST_TEST(sold(10) == "4;");
  ask(2, "keep");
  erase("seller", 2);
  promise = {};
  BOOST_TEST(value_or_throw(console.retry_messages({"buyer"})).retried == 0U);
  restart();
  BOOST_TEST(bought(1) + bought(2) == "");
  const auto refusals = inbox("buyer");
  BOOST_TEST(refusals.size() == 2U);
  for (const auto& refusal : refusals) {
    BOOST_TEST((refusal.is_parked && refusal.kind == "refusal"));
    expect_text(refusal.last_error, "may have taken effect");
  }
  BOOST_TEST(value_or_throw(console.retry_messages({.type = "buyer", .id = "2"})).retried == 1U);
  nodes.advance(10s);
  BOOST_TEST(bought(1) + bought(2) == deleted);
}

BOOST_FIXTURE_TEST_CASE(a_dropped_token_is_reported_once_and_only_an_operator_refuses_it, market) {
  using token_map = stored_map<int, reply_token<int>>;
  ask(1, "defer");
  ask(2, "defer");
  run_in(sellers, 1, [](clerk_actor* self) {
    compat::state_of(self) = {};
    throw std::runtime_error{"rolled back"};
  });
  run_in(sellers, 2, [](clerk_actor* self) {
    for (const int key : {1, 2})
      BOOST_CHECK(token_map(self, "callers").set(key, compat::state_of(self).caller));
    compat::state_of(self) = {};
  });
  run_in(sellers, 2, [](clerk_actor* self) { BOOST_CHECK(token_map(self, "callers").erase(1)); });
  BOOST_TEST(inbox("seller").empty());
  run_in(sellers, 1, [](clerk_actor* self) { compat::state_of(self) = {}; });
  run_in(sellers, 2, [](clerk_actor* self) { BOOST_CHECK(token_map(self, "callers").clear()); });
  const auto keyed = nodes.request<int>(once(sellers, "key"), 3, "forget");
  nodes.run();
  for (int id = 1; id <= 3; ++id) {
    nodes.passivate(sellers, id);
    nodes.call<int>(sellers, id, 1);
  }
  BOOST_TEST((bought(1) + bought(2) == "" && !keyed.is_ready()));
  expect_text(inbox("seller").at(2).last_error, "'key' was not finished: its open reply token");
  BOOST_TEST(value_or_throw(console.discard_messages({"seller"})).discarded == 3U);
  nodes.advance(10s);
  for (const auto& outcome : {bought(1), bought(2), keyed.error_text()})
    expect_text(outcome, "an operator has discarded");
}

BOOST_FIXTURE_TEST_CASE(a_transaction_cannot_drop_a_token, market) {
  ask(1, "defer");
  const auto clear = transaction(console, "clear").value();
  nodes.call<void>(clear, 1, false);
  nodes.passivate(sellers, 1);
  expect_text(nodes.request<void>(clear, 1, true).error_text(),
              "must not drop an open reply token");
  reply(1, 5);
  BOOST_TEST(bought(1) + sold(1) == "5;");
}

BOOST_FIXTURE_TEST_CASE(strict_mode_fails_on_a_dropped_token, market) {
  test_cluster strict{
      [this](cluster& node, const std::shared_ptr<entity_store>& store) { host(node, store); },
      {.hosts = 1, .strict = true}};
  const auto send = [&](const caf::actor& target, auto value) {
    (void)strict.request<int>(target, 1, value);
    strict.advance(1s);
  };
  send(strict.entities<int>("seller"), "defer");
  check_throws("must not drop", [&] { send(transaction(strict.node(), "clear").value(), true); });
  check_throws("no longer stored", [&] { send(strict.entities<int>("seller"), "forget"); });
}

BOOST_FIXTURE_TEST_CASE(wrong_uses_get_a_sentence, market) {
  const auto try_request = [this](bool is_keyed, auto context, auto id) {
    return run_in(buyers, 1, [=](clerk_actor* self) {
      request_durable(self, is_keyed ? once(sellers_of(self)) : sellers_of(self),
                      std::tuple{context}, id, 1);
    });
  };
  expect_text(try_request(true, 1, 1), "not from `once`");
  expect_text(try_request(false, 1, 0.5), "cannot send a durable request");
  expect_text(try_request(false, std::string(detail::request_context_bytes_max, 'x'), 1),
              "its context has");
  expect_text(nodes.request<int>(once(sellers), 1, "twice").error_text(), "already has a response");
  ask(1, "defer");
  expect_text(nodes.request<int>(sellers, 1, "defer").error_text(), "open for an earlier request");
  BOOST_TEST(run_in(sellers, 1,
                    [](clerk_actor* self) {
                      auto& token = compat::state_of(self).caller;
                      auto copy = token;
                      BOOST_CHECK(token.is_open() && token.reply(self, 1) && !token.is_open());
                      BOOST_CHECK(!token.reply(self, 2));
                      BOOST_CHECK(!copy.reply(self, 3));
                    })
             == "");
  BOOST_TEST(bought(1) == "1;");
  run_in(sellers, 1, [](clerk_actor* self) {
    when_durable(self).then([self] { (void)compat::state_of(self).caller.defer(self); });
  });
  run_in(sellers, 1,
         [](clerk_actor* self) { BOOST_TEST(!compat::state_of(self).caller.is_open()); });
  const auto plain = nodes.system().spawn(
      [](caf::event_based_actor* self, int) -> caf::behavior {
        return {[self](int) { return reply_token<int>{}.defer(self); }};
      },
      0);
  expect_text(nodes.request<int>(plain, 1).error_text(), "only an entity");
}

BOOST_FIXTURE_TEST_CASE(requests_that_0_5_has_parked_resume, market) {
  has_currency = false;
  ask(2, "throw");
  nodes.advance(5s);
  is_paused = true;
  restart();
  run_in(buyers, 1, [](clerk_actor* self) {
    request_durable(self, sellers_of(self), std::tuple{price_quote{1}}, 1, price_quote{4});
  });
  const auto key = to_bytes(1).value();
  const std::vector<inbox_query> queries{{{"seller", {key.begin(), key.end()}}}};
  const auto id = database->load_inboxes(queries, {}).value().at(0).at(0).id;
  BOOST_REQUIRE(database->mark_messages(
      std::vector<mark_change>{{queries[0].receiver, id, message_mark::parked}}));
  is_paused = false;
  has_currency = true; // The upgrade also adds a field to the context and the request.
  restart();
  nodes.advance(30s);
  BOOST_TEST(bought(1) == "EUR8;");
  BOOST_TEST(inbox("seller").size() == 1U);
  BOOST_TEST(throws == 2);
}

BOOST_FIXTURE_TEST_CASE(a_reply_follows_the_renames_of_its_caller, market) {
  const auto key = to_bytes(1).value();
  const row_id seller{"seller", {key.begin(), key.end()}};
  auto& sys = nodes.system();
  const auto context = encode_reminder_message(sys, caf::make_message(0.5F)).value();
  const auto values = encode_reminder_message(sys, caf::make_message(1, "defer")).value();
  entity_change change{"guest", {seller.key, "state", no_row, 77}};
  change.sent = {
      {seller, shard_of(seller.key, shard_count), detail::encode_request({1, context, values})}};
  BOOST_REQUIRE(database->commit(std::vector<commit_group>{{change}}).at(0).status
                == write_status::done);
  nodes.advance(10s);
  for (const auto& [from, to] : {std::pair{"guest", "user"}, {"user", "customer"}})
    BOOST_REQUIRE(database->record_key_type(from, std::string{detail::renamed_prefix} + to));
  reply(1, 5);
  BOOST_TEST(nodes.query("SELECT type FROM caf_gossip_inbox").at(0).at(0) == "customer");
  // 0.5.0 reads it like a durable message.
  const std::vector<inbox_query> queries{{{"customer", seller.key}}};
  const auto payload = database->load_inboxes(queries, {}).value().at(0).at(0).payload;
  BOOST_TEST(payload.front() == 'v');
  BOOST_TEST(to_string(load_stored_values(sys, payload.substr(1), 1).value())
             == to_string(caf::make_message(0.5F, 5)));
}

BOOST_AUTO_TEST_CASE(a_typed_chain_survives_a_crash_after_any_step) {
  const auto setup = [](cluster& node, const std::shared_ptr<entity_store>& store) {
    return node.entities<int>("pricer", make_pricer, {.store = store});
  };
  const auto test = [](test_cluster& nodes) {
    const auto pricers = once(nodes.entities<int, pricer>("pricer"));
    const auto sum = nodes.request(pricers, 10, 2);
    const auto refusal = nodes.request(pricers, 20, -1);
    require_equal("sum", sum.value(), 3);
    require_equal("refusal", refusal.error_text(), "negative");
  };
  BOOST_TEST(
      crash_after_each_step(setup, test, {.hosts = 1, .strict = true},
                            {.stride = std::getenv("CAF_GOSSIP_ALL_ROUNDS") != nullptr ? 1U : 7U})
          .runs
      > 0U);
}

BOOST_AUTO_TEST_CASE(the_oldest_waiter_yields_at_the_limit) {
  reply_waiters waiters;
  const auto request =
      std::make_shared<open_request>(*compat::make_element(nullptr, caf::make_message_id(), {}));
  std::size_t displaced = 0;
  for (std::size_t token = 0; token <= reply_waiters::waiters_max; ++token)
    displaced += waiters.add({"", token, request, token == 1}) ? 1U : 0U;
  BOOST_TEST(displaced == 1U);
  const auto count = request.use_count();
  waiters.respond("", 0, {});
  BOOST_TEST(request.use_count() == count);
  waiters.expire(time_point{reply_waiters::keyed_wait_max});
  BOOST_TEST(request.use_count() == count - 1);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
