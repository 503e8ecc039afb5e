/// The shop's entities on two hosts in one thread, with a manual clock, in strict mode.
#define BOOST_TEST_MODULE shop
#include "shop.hpp"

#include <cstdlib>
#include <set>

#include <boost/test/unit_test.hpp>
#include <caf_gossip/test_kit.hpp>
#include <caf_gossip/tracing.hpp>

using namespace std::chrono_literals;
using namespace shop;
using caf_gossip::once;

/// The payment provider, which outlives all hosts.
struct mock_provider {
  std::map<std::string, std::int64_t> charges; // by idempotency key
  bool declines = false, loses_responses = false;

  payment_result operator()(const std::string& key, const charge& request) {
    if (!declines)
      charges.emplace(key, request.cents);
    if (loses_responses)
      return fail(errc::timeout, "no response");
    if (declines)
      return refused{"declined"};
    return receipt{key};
  }
};

caf_gossip::host_setup shop_with(mock_provider& provider, const std::string& ranking_name = "v1") {
  return [&provider, ranking_name](caf_gossip::cluster& node,
                                   const std::shared_ptr<caf_gossip::entity_store>& store) {
    host(node, {.store = store}, 30min, std::ref(provider), ranking_name);
  };
}

const caf_gossip::test_options strict{
    .configure = caf_gossip::compat::add_id_block<caf::id_block::shop>, .strict = true};

/// Five books are in stock, and two are in Anna's cart.
handles open_shop(caf_gossip::test_cluster& kit) {
  handles app{kit.entities<std::string, cart_actor>("cart"),
              kit.entities<std::string, stock_actor>("stock"),
              kit.entities<std::string, order_actor>("order"),
              kit.transaction<checkout_handle>("checkout"),
              kit.entities<std::string, ranking_actor>("best_sellers")};
  kit.call(app.stocks, "book", restock{5, 1200});
  kit.call(app.carts, "anna", add_item{"book", 2});
  return app;
}

/// The statuses in the events of order 1.
std::string history(caf_gossip::test_cluster& kit) {
  std::string statuses;
  for (const auto& event : kit.events({.type = "order", .id = "1"})) {
    const auto values = event_values(kit.system(), event).value();
    statuses += (statuses.empty() ? "" : " ") + values.get_as<status_changed>(1).status;
  }
  return statuses;
}

struct fixture {
  mock_provider provider;
  caf_gossip::test_cluster kit{shop_with(provider), strict};
  handles app = open_shop(kit);
  std::vector<std::string> products{"book"};

  std::int64_t books() { return kit.call(app.stocks, "book", show{}).available; }
};

BOOST_FIXTURE_TEST_CASE(a_reservation_expires_across_a_crash, fixture) {
  kit.call(app.checkout, "1", "anna", products);
  kit.advance(20min);
  kit.crash(kit.owner(app.orders, "1"));
  kit.advance(9min);
  BOOST_TEST(books() == 3);
  kit.advance(2min);
  BOOST_TEST(books() == 5);
  BOOST_TEST(kit.request(app.orders, "1", pay{}).error_text() == "the reservation has expired");
  BOOST_TEST(history(kit) == "reserved expired");
}

BOOST_FIXTURE_TEST_CASE(a_paid_order_keeps_its_products, fixture) {
  kit.call(app.checkout, "1", "anna", products);
  kit.call(app.orders, "1", pay{});
  kit.advance(31min);
  BOOST_TEST(kit.call(app.orders, "1", show{}).status == "paid");
  BOOST_TEST(books() == 3);
}

BOOST_FIXTURE_TEST_CASE(a_declined_order_can_be_paid_again_but_not_twice, fixture) {
  kit.call(app.checkout, "1", "anna", products);
  provider.declines = true;
  BOOST_TEST(kit.request(app.orders, "1", pay{}).error_text() == "declined");
  provider.declines = false;
  for (int i = 0; i < 2; ++i)
    BOOST_TEST(kit.call(app.orders, "1", pay{}).status == "paid");
  BOOST_TEST(provider.charges.size() == 1U);
  BOOST_TEST(history(kit) == "reserved paying reserved paying paid");
}

BOOST_AUTO_TEST_CASE(an_order_does_not_expire_while_its_payment_is_unknown) {
  for (const bool declines : {false, true}) {
    fixture test;
    const auto pay_with = [&](const std::string& key) {
      return test.kit.request(once(test.app.orders, key), "1", pay{});
    };
    test.kit.call(test.app.checkout, "1", "anna", test.products);
    test.provider = {.charges = {}, .declines = declines, .loses_responses = true};
    BOOST_TEST(pay_with("key").error_code() == errc::timeout);
    BOOST_TEST(pay_with("other key").error_text() == "another payment is in progress");
    test.kit.advance(40min);
    BOOST_TEST(test.books() == 3);
    test.provider.loses_responses = false;
    test.kit.advance(30min);
    BOOST_TEST(pay_with("key").error_text() == (declines ? "declined" : ""));
    BOOST_TEST(test.books() == (declines ? 5 : 3));
    BOOST_TEST(test.provider.charges.size() == (declines ? 0U : 1U));
  }
}

BOOST_AUTO_TEST_CASE(a_purchase_is_charged_once_whenever_a_host_crashes) {
  using caf_gossip::require_equal;
  mock_provider provider;
  const auto purchase = [&](caf_gossip::test_cluster& kit) {
    provider = {};
    const auto app = open_shop(kit);
    kit.begin_faults();
    kit.call(app.checkout, "1", "anna", std::vector<std::string>{"book"});
    require_equal("the status", kit.call(once(app.orders), "1", pay{}).status, "paid");
    kit.end_faults(31min);
    require_equal("the number of charges", provider.charges.size(), 1);
    require_equal("the amount", provider.charges.begin()->second, 2400);
    require_equal("the stock", kit.call(app.stocks, "book", show{}).available, 3);
    require_equal("the events", history(kit), "reserved paying paid");
    require_equal("the counted orders", kit.call(app.rankings, "v1", show{}).orders, 1);
  };
  const std::size_t stride = std::getenv("CAF_GOSSIP_ALL_ROUNDS") != nullptr ? 1 : 11;
  BOOST_TEST(crash_after_each_step(shop_with(provider), purchase, strict, {.stride = stride}).runs
             > 0U);
}

BOOST_FIXTURE_TEST_CASE(a_refused_checkout_changes_nothing, fixture) {
  kit.call(app.carts, "anna", add_item{"lamp", 1});
  products.emplace_back("lamp");
  BOOST_TEST(kit.request(app.checkout, "1", "anna", products).error_text()
             == "lamp is out of stock");
  BOOST_TEST(books() == 5);
  BOOST_TEST(kit.call(app.carts, "anna", show{}).items.size() == 2U);
  BOOST_TEST(kit.request(app.orders, "1", show{}).error_text() == "there is no order 1");
  BOOST_TEST(kit.events().empty());
}

BOOST_FIXTURE_TEST_CASE(a_repeated_checkout_takes_effect_once, fixture) {
  BOOST_TEST(kit.call(once(app.checkout, "key"), "1", "anna", products).total == 2400);
  kit.restart_all();
  BOOST_TEST(kit.call(once(app.checkout, "key"), "1", "anna", products).total == 2400);
  BOOST_TEST(kit.request(app.checkout, "1", "anna", products).error_text()
             == "order 1 already exists");
  BOOST_TEST(books() == 3);
}

BOOST_FIXTURE_TEST_CASE(a_checkout_outlasts_an_outage_of_the_store, fixture) {
  kit.fail_store();
  const auto checkout = kit.request(app.checkout, "1", "anna", products);
  kit.advance(3s);
  BOOST_TEST(!checkout.is_ready());
  kit.heal_store();
  BOOST_TEST(checkout.value().status == "reserved");
  BOOST_TEST(books() == 3);
}

BOOST_FIXTURE_TEST_CASE(the_best_sellers_count_paid_orders_and_can_be_rebuilt, fixture) {
  kit.call(app.checkout, "unpaid", "anna", products);
  products.clear();
  for (int count = 1; count <= 11; ++count) {
    const auto product = products.emplace_back("toy" + std::to_string(count));
    kit.call(app.stocks, product, restock{20, 1});
    kit.call(app.carts, "ben", add_item{product, count});
  }
  kit.call(app.checkout, "1", "ben", products);
  kit.call(app.orders, "1", pay{});
  for (const auto& host : kit.hosts()) {
    kit.restart(host, shop_with(provider, "v2"));
    follow_orders(
        kit.node(host), kit.node(host).entities<std::string, order_actor>("order").value(),
        kit.node(host).entities<std::string, ranking_actor>("best_sellers").value(), "v1");
  }
  kit.call(app.carts, "ben", add_item{"toy1", 19});
  kit.call(app.checkout, "2", "ben", std::vector<std::string>{"toy1"});
  kit.call(app.orders, "2", pay{});
  kit.advance(1min);
  for (const std::string name : {"v1", "v2"}) {
    const auto top = kit.call(app.rankings, name, show{});
    BOOST_TEST(top.orders == 2);
    BOOST_TEST_REQUIRE(top.products.size() == 10U);
    BOOST_TEST(top.products.front().count == 20);
    BOOST_TEST(top.products.back().product == "toy3");
  }
}

BOOST_FIXTURE_TEST_CASE(a_payment_keeps_its_trace_across_a_crash, fixture) {
  kit.call(app.checkout, "1", "anna", products);
  provider.loses_responses = true;
  const caf_gossip::trace_span span{kit.node(), "payment"};
  BOOST_TEST(kit.request(traced(once(app.orders), span.context()), "1", pay{}).error_code()
             == errc::timeout);
  kit.crash_all();
  kit.clear_spans();
  provider.loses_responses = false;
  kit.restart_all();
  kit.advance(5min);
  std::multiset<std::string> names;
  for (const auto& step : kit.spans(span.context()))
    names.insert(step.name);
  for (const std::string name : {"service payment", "commit order", "commit best_sellers"})
    BOOST_TEST(names.count(name) == 1U, name << " occurs " << names.count(name) << " times");
}
