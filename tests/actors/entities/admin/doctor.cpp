// What operators and callers learn about faults, through the public test kit.
#include <algorithm>
#include <chrono>
#include <cstddef>
#include <memory>
#include <stdexcept>
#include <string>
#include <tuple>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/entities/admin/entity_findings.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/durable_messages.hpp"
#include "caf_gossip/once.hpp"
#include "caf_gossip/reminders.hpp"
#include "caf_gossip/service.hpp"
#include "caf_gossip/test_kit.hpp"
#include "seam/sending.hpp"
#include "test_seam/types.hpp"
#include "tests/actors/test_kit/failure_text.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;
using namespace std::string_literals;

namespace {

/// An earlier release knows no `percent`.
bool is_earlier_release = false;

struct coupon {
  int code = 0;
  int percent = 0;
};

template <class Inspector>
detail::inspect_result<Inspector> inspect(Inspector& f, coupon& x) {
  if (is_earlier_release)
    return compat::fields(f, x, "code", x.code, not_stored(x.percent));
  return compat::fields(f, x, "code", x.code, "percent", x.percent);
}
CAF_GOSSIP_TEST_TYPE("coupon", coupon)

using billed_actor = caf::stateful_actor<int>;

/// Three hosts with three types, two services and a transaction in one database.
struct billing_cluster {
  void host(cluster& node, const std::shared_ptr<entity_store>& store) {
    const auto charge = [this](const std::string&, int cents) -> service_result<int> {
      if (is_provider_down)
        throw std::runtime_error{problem};
      if (cents < 0)
        return refused{problem};
      return cents;
    };
    for (const auto* name : {"card", "mail"})
      BOOST_REQUIRE(service(node, name, charge, {.store = store}));
    const auto make = [this](billed_actor* self, int id) { return behavior_of(self, id); };
    for (const auto* type : {"cart", "invoice", "stock"})
      BOOST_REQUIRE(node.entities<int>(
          type, make,
          {.store = store,
           .message_attempts = 2,
           .on_poison = type == "cart"s ? poison_policy::block_sender : poison_policy::overtake}));
    const auto redeem = [](participant<int, int> account, const coupon&) -> expected<int> {
      return fail(errc::application_error, "used up: " + std::to_string(*account));
    };
    BOOST_REQUIRE(transaction(node, "redeem", redeem, node.entities<int>("stock").value()));
  }

  caf::behavior behavior_of(billed_actor* self, int id) {
    return {[this, self, id](const std::string& command) -> caf::result<int> {
              const auto node = cluster::of(self->system());
              if (command == "throw")
                throw std::runtime_error{problem + " " + std::to_string(id)};
              if (command == "overflow")
                throw std::runtime_error{"overflow"};
              if (command == "buy")
                return to_caf({errc::application_error, "sold out"});
              if (command == "poison" || command == "work")
                (void)send_durable(self, entities_handle_of(self), id + 1, command == "poison");
              if (command == "redeem")
                (void)send_durable(self, entities_handle_of(self), id, 0.5F);
              if (command == "work")
                set_reminder(self, "due", 2s, false);
              if (command == "work" || command == "decline")
                for (const auto* name : {"card", "mail"})
                  (void)request_durable(self, service(node, name).value(), std::tuple{0.5},
                                        command == "work" ? 1 : -1);
              return ++compat::state_of(self);
            },
            [this, self](bool is_poison) {
              if (is_poison)
                throw std::runtime_error{problem};
              ++compat::state_of(self);
            },
            [this, self](float) {
              const auto redeem = transaction(cluster::of(self->system()), "redeem").value();
              compat::mail(self, 1, coupon{7, 20})
                  .request(redeem, 1min)
                  .then(
                      [](int) {},
                      [this](const caf::error& failure) { refusal_text = from_caf(failure).text; });
              is_earlier_release = true;
            },
            [](const coupon& given) { return given.percent; },
            [](double, int) {},
            [this](double, const refused& refusal) { refusal_text = refusal.text; }};
  }

  /// One line for each finding. Checks that no internal name is among them.
  std::string doctor() {
    std::vector<finding> findings;
    diagnose_entities(nodes.system(), window, false, findings);
    std::string text;
    for (const auto& found : findings)
      text += found.what + " -> " + found.advice + '\n';
    for (const auto* name : {"service:", "hex:", "_poison", "_failed", "_unavailable", "["})
      BOOST_TEST(text.find(name) == std::string::npos, text);
    BOOST_TEST(is_utf8(text));
    return text;
  }

  void expect_one(const std::vector<std::string>& parts) {
    const auto text = doctor();
    BOOST_TEST(std::ranges::count(text, '\n') == 1, text);
    for (const auto& part : parts)
      check_contains(text, part);
  }

  /// Each second, sends keyed and ordinary requests to several entities of each type.
  void load(const std::string& command, int seconds) {
    for (int second = 0; second < seconds; ++second, nodes.advance(1s))
      for (const auto* type : {"cart", "invoice", "stock"})
        for (int id = 0; id < 4; ++id) {
          (void)nodes.request<int>(nodes.entities<int>(type), id + 4 * second, command);
          (void)nodes.request<int>(once(nodes.entities<int>(type)), id, command);
        }
  }

  std::string problem = "no tax rate";
  std::string refusal_text;
  bool is_provider_down = false;
  doctor_window<std::vector<entity_census>> window;
  test_cluster nodes{
      [this](cluster& node, const std::shared_ptr<entity_store>& store) { host(node, store); },
      {.hosts = 3, .configure = add_type<coupon>}};
  caf::actor invoices = nodes.entities<int>("invoice");
};

std::string euros(std::size_t count) {
  std::string text;
  while (count-- > 0)
    text += "€";
  return text;
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(doctor, billing_cluster)

BOOST_AUTO_TEST_CASE(an_outage_of_the_database_is_one_finding_that_ends_soon_after_it) {
  load("work", 2);
  BOOST_TEST(doctor() == "");
  nodes.fail_store();
  for (int round = 0; round < 5; ++round) {
    load("work", 6);
    expect_one({"entity types cart, invoice, stock and services card, mail on host-1, host-2, "
                "host-3: ",
                "has failed: "});
  }
  nodes.heal_store();
  for (int round = 0; round < 3; ++round) {
    load("work", 5);
    expect_one({"has failed: "});
  }
  load("work", 10);
  BOOST_TEST(doctor() == "");
}

BOOST_AUTO_TEST_CASE(a_first_check_counts_only_the_errors_that_have_just_risen) {
  const auto first_check = [this] {
    window = {};
    return doctor();
  };
  for (int outage = 0; outage < 2; ++outage) {
    nodes.fail_store();
    load("work", 6);
    nodes.heal_store();
    load("work", 30);
    check_contains(first_check(), "store calls or rows failed");
    nodes.advance(1min);
    BOOST_TEST(first_check() == "");
  }
}

BOOST_AUTO_TEST_CASE(a_host_without_the_database_is_named_alone) {
  nodes.fail_store("host-2");
  load("work", 20);
  expect_one({" on host-2: ", "cannot use the store"});
}

BOOST_AUTO_TEST_CASE(an_outage_hides_no_other_cause) {
  nodes.send(invoices, 1, "poison"s);
  nodes.advance(30s);
  nodes.fail_store();
  load("work", 8);
  const auto text = doctor();
  BOOST_TEST(std::ranges::count(text, '\n') == 2, text);
  check_contains(text, "no tax rate");
}

BOOST_AUTO_TEST_CASE(refusals_of_entities_transactions_and_providers_are_no_findings) {
  for (int id = 0; id < 60; ++id)
    BOOST_CHECK(nodes.request<int>(nodes.transaction("redeem"), id, coupon{}).error());
  load("buy", 5);
  load("decline", 3);
  BOOST_TEST(refusal_text == problem);
  BOOST_TEST(doctor() == "");
}

BOOST_AUTO_TEST_CASE(one_exception_is_one_finding_and_another_a_second) {
  problem = std::string(900, 'x') + " no tax rate";
  BOOST_CHECK(nodes.request<int>(invoices, 1, "overflow"s).error());
  nodes.advance(2s);
  expect_one({"entity type invoice on ", "entity 1: its handler has thrown: overflow"});
  for (int id = 2; id < 90; ++id)
    BOOST_CHECK(nodes.request<int>(invoices, id, "throw"s).error());
  nodes.advance(2s);
  const auto text = doctor();
  BOOST_TEST(std::ranges::count(text, '\n') == 2, text);
  check_contains(text, "invoice on host-1, host-2, host-3: at least 90 % of recent requests");
  check_contains(text, "its handler has thrown: " + problem);
  check_contains(text, "; other entities too");
}

BOOST_AUTO_TEST_CASE(a_parked_message_is_named_with_its_error_also_after_a_restart) {
  for (const auto* type : {"invoice", "cart"}) { // The second blocks the sender.
    nodes.send(nodes.entities<int>(type), 1, "poison"s);
    for (int run = 0; run < 2; ++run) {
      nodes.advance(40s);
      expect_one({"durable messages are parked", "its handler has thrown: no tax rate"});
      nodes.restart_all();
    }
    BOOST_TEST(nodes.node().discard_messages({type}).value().discarded == 1U);
    nodes.advance(15s);
    BOOST_TEST(doctor() == "");
  }
}

BOOST_AUTO_TEST_CASE(a_failing_provider_is_named_as_a_service) {
  is_provider_down = true;
  nodes.send(invoices, 1, "work"s);
  nodes.advance(30s);
  const auto text = doctor();
  BOOST_TEST(std::ranges::count(text, '\n') == 2, text);
  check_contains(text, "service card on host-");
  check_contains(text, "its function has thrown: no tax rate");
}

BOOST_AUTO_TEST_CASE(long_errors_and_refusals_are_cut_between_characters) {
  for (const std::string padding : {"", "a", "ab"}) {
    problem = padding + euros(30'000);
    is_provider_down = false;
    nodes.send(invoices, 1, "decline"s);
    nodes.advance(1s);
    BOOST_TEST((is_utf8(refusal_text) && refusal_text.size() > 65'530));
    is_provider_down = true;
    nodes.send(nodes.entities<int>("cart"), 2 * static_cast<int>(padding.size()), "poison"s);
    nodes.send(invoices, 1, "work"s);
    nodes.advance(30s);
    check_contains(doctor(), "€€€");
    for (const auto* type : {"cart", "service:card"}) {
      const auto page = nodes.node().list_messages({.type = type, .selects_waiting = true}).value();
      BOOST_TEST(!page.messages.empty());
      for (const auto& message : page.messages)
        BOOST_TEST(is_utf8(message.last_error), message.last_error);
    }
  }
}

BOOST_AUTO_TEST_CASE(a_keyed_request_that_its_host_does_not_know_can_be_repeated_later) {
  const auto check_temporary = [](const caf::error& failure) {
    BOOST_TEST((from_caf(failure).code == errc::wrong_interface), to_string(from_caf(failure)));
    BOOST_TEST(from_caf(failure).text.ends_with("during a rollout, repeat the request later"));
  };
  const auto send_to_earlier_release = [&](const caf::actor& receiver) {
    const auto start = nodes.now();
    const auto response = nodes.request<int>(once(receiver, "key"), 1, coupon{7, 20});
    is_earlier_release = true;
    check_temporary(response.error());
    BOOST_TEST(!not_delivered(response.error())); // Another caller may have sent the key.
    is_earlier_release = false;
    BOOST_TEST((nodes.now() - start < 1s));
  };
  send_to_earlier_release(invoices);
  BOOST_TEST(nodes.call<int>(once(invoices, "key"), 1, coupon{7, 20}) == 20);
  send_to_earlier_release(nodes.transaction("redeem"));
  const auto without_handler = nodes.request<int>(once(invoices), 1, 2, 3).error();
  check_temporary(without_handler);
  BOOST_TEST(not_delivered(without_handler));
  BOOST_CHECK(without_handler == caf::sec::unexpected_message);
}

BOOST_AUTO_TEST_CASE(an_unreadable_transaction_of_a_durable_message_has_an_unknown_outcome) {
  nodes.send(invoices, 1, "redeem"s);
  nodes.advance(1s);
  is_earlier_release = false;
  check_contains(refusal_text, "the outcome is unknown");
}

BOOST_AUTO_TEST_CASE(an_error_without_a_text_gets_no_rollout_hint) {
  BOOST_TEST(with_rollout_hint(caf::make_error(caf::sec::unexpected_message)).context().empty());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
