/// The saga and its workflow layer, in the test kit's strict mode.
#define BOOST_TEST_MODULE trip
#include "trip.hpp"

#include <cstdlib>
#include <map>
#include <set>

#include <boost/test/unit_test.hpp>
#include <caf_gossip/test_kit.hpp>

// NOLINTBEGIN(bugprone-reserved-identifier,readability-identifier-naming): null without a sanitizer
extern "C" [[gnu::weak]] void __lsan_disable();
extern "C" [[gnu::weak]] void __lsan_enable();
// NOLINTEND(bugprone-reserved-identifier,readability-identifier-naming)

using namespace std::chrono_literals;
using namespace trip;
using caf_gossip::once, caf_gossip::require_equal, caf_gossip::test_cluster;
using context = saga::context;

/// The provider's books, which outlive all hosts.
struct ledger {
  /// By the library's keys, which show a repeated step that a business key would hide.
  std::map<std::string, std::int64_t> entries;
  /// By trip.
  std::map<std::string, std::int64_t> charged;
  bool is_down = false, loses_responses = false, refuses_refunds = false;

  /// The card "silent" is charged, but never gets a response.
  payment_provider provider() {
    return {[this](const std::string& key, const charge& request) -> payment_result {
              if (is_down)
                return caf_gossip::fail(errc::unreachable, "down");
              charged[request.trip_id] = request.cents;
              return record(key, request.cents, request.card == "expired",
                            request.card == "silent");
            },
            [this](const std::string& key, const refund& request) {
              return record(key, -charged[request.trip_id], refuses_refunds, false);
            }};
  }

  payment_result record(const std::string& key, std::int64_t cents, bool is_declined,
                        bool is_silent) {
    if (is_declined)
      return caf_gossip::refused{"declined"};
    entries.emplace(key, cents);
    if (loses_responses || is_silent)
      return caf_gossip::fail(errc::timeout, "no response");
    return receipt{key};
  }

  /// In descending order, such as "500 -500".
  [[nodiscard]] std::string amounts() const {
    std::multiset<std::int64_t, std::greater<>> sorted;
    for (const auto& entry : entries)
      sorted.insert(entry.second);
    std::string text;
    for (const auto cents : sorted)
      text += (text.empty() ? "" : " ") + std::to_string(cents);
    return text;
  }
};

constexpr const char* withdrawn_in_doubt =
    "charge: the call was withdrawn, but an attempt may have taken effect";

using program = std::function<booking(const partners&, context&, const itinerary&)>;

booking standard_trip(const partners& to, context& flow, const itinerary& plan) {
  return book_trip(to, 24h, flow, plan);
}

caf_gossip::host_setup hosting(ledger& books, const std::map<int, program>& programs) {
  return [&books, programs](caf_gossip::cluster& node,
                            const std::shared_ptr<caf_gossip::entity_store>& store) {
    const auto to = host_partners(node, {.store = store}, books.provider());
    saga::versions functions;
    for (const auto& [version, function] : programs)
      functions[version] = std::bind_front(function, to);
    saga::host(node, "trip", functions, {.store = store});
  };
}

caf_gossip::test_options strict_hosts(std::size_t count) {
  const auto add_types = [](caf::actor_system_config& cfg) {
    caf_gossip::compat::add_id_block<caf::id_block::workflow>(cfg);
    caf_gossip::compat::add_id_block<caf::id_block::trip>(cfg);
  };
  return {.hosts = count, .configure = add_types, .strict = true};
}

/// The caller of one trip. There are five seats at 300, and five rooms at 200.
struct customer {
  test_cluster& kit;
  stock_handle stocks = kit.entities<std::string, stock_actor>("stock");
  saga::handle trips = once(kit.entities<std::string, saga::actor>("trip"));
  std::string id = "1";

  explicit customer(test_cluster& cluster) : kit{cluster} {
    kit.call(stocks, "flight", restock{5, 300});
    kit.call(stocks, "hotel", restock{5, 200});
  }

  auto request(const auto&... values) const { return kit.request(trips, id, values...); }
  void book(const std::string& hotel = "hotel", const std::string& card = "visa") const {
    request(workflow::start{}, itinerary{"flight", hotel, card}).value();
  }
  void approve(const std::string& manager = "kim") const { request(approval{manager}).value(); }
  void cancel() const { request(workflow::cancel{}).value(); }
  std::string result() const { return request(workflow::await_result{}).value().note; }
  std::string status() const {
    const auto progress = request(workflow::get_status{}).value();
    return progress.phase + ": " + progress.detail;
  }
  std::int64_t reserved(const std::string& item) const {
    return 5 - kit.call(stocks, item, show{}).available;
  }
};

struct single_host {
  ledger books;
  test_cluster cluster;
  customer anna{cluster};

  explicit single_host(const program& function = standard_trip)
      : cluster{hosting(books, {{1, function}}), strict_hosts(1)} {}

  void deploy(const std::map<int, program>& programs) {
    cluster.restart("host-1", hosting(books, programs));
    cluster.advance(2min);
  }
};

BOOST_AUTO_TEST_SUITE(crashes)

/// CAF_GOSSIP_ALL_ROUNDS=1 takes minutes: it crashes each of two hosts, and has no stride.
void sweep(std::size_t stride, const std::function<void(const customer&)>& scenario,
           const booking& outcome, const std::string& amounts) {
  ledger books;
  const auto test = [&](test_cluster& kit) {
    books = {};
    const customer anna{kit};
    kit.begin_faults();
    scenario(anna);
    const auto result = anna.request(workflow::await_result{}).value();
    kit.end_faults();
    require_equal("the note", result.note, outcome.note);
    require_equal("is_booked", result.is_booked, outcome.is_booked);
    require_equal("the ledger", books.amounts(), amounts);
    require_equal("reserved seats", anna.reserved("flight"), outcome.is_booked ? 1 : 0);
    require_equal("reserved rooms", anna.reserved("hotel"), outcome.is_booked ? 1 : 0);
  };
  const bool is_full = std::getenv("CAF_GOSSIP_ALL_ROUNDS") != nullptr;
  const auto swept =
      crash_after_each_step(hosting(books, {{1, standard_trip}}), test,
                            strict_hosts(is_full ? 2 : 1), {.stride = is_full ? 1 : stride});
  BOOST_TEST_MESSAGE(swept.steps << " steps, " << swept.runs << " runs");
  BOOST_TEST(swept.steps >= 20U);
}

BOOST_AUTO_TEST_CASE(an_approved_trip_is_booked) {
  const auto scenario = [](const customer& anna) {
    anna.book();
    anna.approve();
  };
  sweep(1, scenario, {true, "approved by kim"}, "500");
}

BOOST_AUTO_TEST_CASE(a_trip_without_an_approval_is_undone) {
  const auto scenario = [](const customer& anna) {
    anna.book();
    anna.kit.advance(25h);
  };
  sweep(7, scenario, {false, "approval: timed out"}, "500 -500");
}

BOOST_AUTO_TEST_CASE(a_cancelled_trip_is_undone) {
  const auto scenario = [](const customer& anna) {
    anna.book();
    anna.kit.advance(1min);
    anna.cancel();
  };
  sweep(11, scenario, {false, "approval: cancelled"}, "500 -500");
}

BOOST_AUTO_TEST_CASE(a_withdrawn_charge_without_a_response_is_refunded) {
  const auto scenario = [](const customer& anna) {
    anna.book("hotel", "silent");
    anna.kit.advance(1min);
    anna.cancel();
  };
  sweep(11, scenario, {false, withdrawn_in_doubt}, "500 -500");
}

BOOST_AUTO_TEST_CASE(a_declined_card_releases_both_reservations) {
  const auto scenario = [](const customer& anna) { anna.book("hotel", "expired"); };
  sweep(11, scenario, {false, "charge: declined"}, "");
}

BOOST_AUTO_TEST_CASE(a_full_hotel_releases_the_seat) {
  const auto scenario = [](const customer& anna) { anna.book("inn"); };
  sweep(11, scenario, {false, "reserve room: inn is sold out"}, "");
}

BOOST_AUTO_TEST_SUITE_END()

BOOST_FIXTURE_TEST_SUITE(trips, single_host)

BOOST_AUTO_TEST_CASE(an_early_approval_waits_for_the_end_of_an_outage) {
  books.loses_responses = true;
  anna.book();
  anna.approve();
  cluster.advance(1h);
  BOOST_TEST(anna.status() == "running: charge");
  books.loses_responses = false;
  cluster.advance(10min);
  BOOST_TEST(anna.result() == "approved by kim");
  BOOST_TEST(books.amounts() == "500");
}

BOOST_AUTO_TEST_CASE(a_cancellation_during_an_outage_charges_nothing_afterwards) {
  books.is_down = true;
  anna.book();
  cluster.advance(1h);
  anna.cancel();
  BOOST_TEST(anna.result() == withdrawn_in_doubt);
  books.is_down = false;
  cluster.advance(1h);
  BOOST_TEST(books.amounts() == "0");
}

BOOST_AUTO_TEST_CASE(an_early_cancellation_needs_no_refund) {
  deploy({{1, [](const partners& to, context& flow, const itinerary& plan) {
             (void)flow.sleep("pause", 1h).succeeds();
             return standard_trip(to, flow, plan);
           }}});
  anna.book();
  anna.cancel();
  BOOST_TEST(anna.result() == "charge: the call was withdrawn before its first attempt");
  BOOST_TEST(books.amounts() == "");
  BOOST_TEST(anna.reserved("flight") + anna.reserved("hotel") == 0);
}

BOOST_AUTO_TEST_CASE(a_cancellation_ends_no_refund_and_beats_a_later_approval) {
  books.loses_responses = true;
  anna.book();
  cluster.run();
  anna.cancel();
  anna.approve();
  cluster.advance(1min);
  BOOST_TEST(anna.status() == "running: refund");
  books.loses_responses = false;
  cluster.advance(10min);
  BOOST_TEST(anna.result() == withdrawn_in_doubt);
  BOOST_TEST(books.amounts() == "500 -500");
}

BOOST_AUTO_TEST_CASE(a_late_approval_or_a_new_price_does_not_change_the_refund) {
  anna.book();
  cluster.call(anna.stocks, "hotel", restock{0, 900});
  cluster.advance(24h - 1min);
  BOOST_TEST(anna.status() == "running: approval");
  books.loses_responses = true;
  cluster.advance(61s);
  anna.approve();
  BOOST_TEST(anna.status() == "running: refund");
  BOOST_TEST(anna.reserved("flight") + anna.reserved("hotel") == 2); // They are released last.
  books.loses_responses = false;
  BOOST_TEST(anna.result() == "approval: timed out");
  BOOST_TEST(books.amounts() == "500 -500");
}

BOOST_AUTO_TEST_CASE(a_refused_refund_holds_the_trip_after_the_other_compensations) {
  books.refuses_refunds = true;
  anna.book();
  cluster.run();
  anna.cancel();
  BOOST_TEST(anna.status() == "held: uncaught exception: refund: declined");
  BOOST_TEST(anna.reserved("flight") + anna.reserved("hotel") == 0);
}

BOOST_AUTO_TEST_CASE(an_id_starts_once_and_keeps_its_result_for_30_days) {
  BOOST_TEST(anna.request(approval{"kim"}).error_code() == errc::state_not_found);
  anna.book();
  anna.book();
  anna.approve();
  cluster.advance(30 * 24h - 1h);
  anna.book();
  BOOST_TEST(anna.request(workflow::start{}, itinerary{}).error_text()
             == "this workflow exists, and has another input");
  BOOST_TEST(anna.request(workflow::cancel{}).error_text() == "the workflow has finished");
  BOOST_TEST(anna.result() == "approved by kim");
  BOOST_TEST(books.amounts() == "500");
  cluster.advance(2h);
  BOOST_TEST(anna.request(workflow::await_result{}).error_code() == errc::state_not_found);
}

BOOST_AUTO_TEST_CASE(waiters_are_limited_and_get_the_result_after_a_crash) {
  anna.book();
  std::vector<caf_gossip::test_response<booking>> waiters;
  while (waiters.size() < workflow::waiters_max)
    waiters.push_back(anna.request(workflow::await_result{}));
  cluster.run();
  BOOST_TEST(anna.request(workflow::await_result{}).error_text()
             == "100 requests await this result; use get_status");
  cluster.restart_all();
  anna.approve();
  for (const auto& waiter : waiters)
    BOOST_TEST(waiter.value().is_booked);
}

BOOST_AUTO_TEST_SUITE_END()

BOOST_FIXTURE_TEST_SUITE(releases, single_host)

booking other_card(const partners& to, context& flow, const itinerary& plan) {
  return standard_trip(to, flow, {plan.flight, plan.hotel, "expired"});
}

booking renamed_step(const partners& to, context& flow, const itinerary& plan) {
  flow.call("take seat", to.stocks, plan.flight, reserve{}).get();
  return {};
}

BOOST_AUTO_TEST_CASE(changed_code_holds_a_run_until_the_rollback) {
  anna.book();
  deploy({{1, other_card}});
  anna.approve();
  BOOST_TEST(anna.status()
             == "held: step 'charge#1' has other values or types than in the journal");
  deploy({{1, renamed_step}});
  BOOST_TEST(anna.status()
             == "held: step 'approval#1' is in the journal, but the function skips it");
  deploy({{2, standard_trip}});
  BOOST_TEST(anna.status() == "held: this host lacks version 1");
  deploy({{1, standard_trip}});
  BOOST_TEST(anna.result() == "approved by kim");
  BOOST_TEST(anna.reserved("flight") == 1);
  BOOST_TEST(books.amounts() == "500");
}

BOOST_AUTO_TEST_CASE(only_new_runs_take_the_newest_version) {
  anna.book();
  deploy({{1, standard_trip}, {2, other_card}});
  anna.approve();
  BOOST_TEST(anna.result() == "approved by kim");
  anna.id = "2";
  anna.book();
  BOOST_TEST(anna.result() == "charge: declined");
}

BOOST_AUTO_TEST_SUITE_END()

BOOST_AUTO_TEST_SUITE(steps)

BOOST_AUTO_TEST_CASE(calls_run_in_parallel_and_a_race_keeps_its_winner) {
  single_host test{[](const partners& to, context& flow, const itinerary& plan) {
    const auto payment = flow.call("charge", to.charges, charge{flow.id(), plan.card, 7});
    const auto seat = flow.call("seat", to.stocks, plan.flight, reserve{});
    const auto winner = flow.first(payment, flow.sleep("deadline", 5s));
    return booking{payment.succeeds() && seat.succeeds(), std::to_string(winner)};
  }};
  test.books.loses_responses = true;
  test.anna.book();
  BOOST_TEST(test.anna.status() == "running: charge or deadline");
  BOOST_TEST(test.anna.reserved("flight") == 1);
  test.cluster.advance(6s);
  test.books.loses_responses = false;
  BOOST_TEST(test.anna.result() == "1");
}

BOOST_AUTO_TEST_CASE(each_signal_is_read_once_and_in_order_across_restarts) {
  single_host test{[](const partners&, context& flow, itinerary plan) {
    flow.first(flow.signal<approval>("loser", 1h), flow.sleep("pause", 1s));
    flow.sleep("pause", 5s).get();
    for (int i = 0; i < 2; ++i)
      plan.hotel += flow.signal<approval>("approval", 1h).get().manager;
    if (plan.hotel.size() < 4)
      flow.restart(plan);
    return booking{true, plan.hotel};
  }};
  test.anna.book("");
  test.cluster.advance(2s);
  for (const auto* manager : {"a", "b", "c", "d", "e"})
    test.anna.approve(manager);
  BOOST_TEST(test.anna.result() == "abde"); // In the second run, "c" wins the race.
}

BOOST_AUTO_TEST_CASE(an_unseen_cancellation_survives_a_restart) {
  single_host test{[](const partners& to, context& flow, const itinerary& plan) {
    if (plan.card.empty())
      return booking{false, flow.sleep("pause", 1s).succeeds() ? "slept" : "cancelled"};
    flow.call("charge", to.charges, charge{flow.id(), plan.card, 7}).get();
    flow.restart({});
  }};
  test.books.loses_responses = true;
  test.anna.book();
  test.anna.cancel();
  test.books.loses_responses = false;
  BOOST_TEST(test.anna.result() == "cancelled");
}

BOOST_AUTO_TEST_CASE(a_step_can_be_a_transaction) {
  using item = caf_gossip::participant<stock, std::string>;
  using package_handle = caf_gossip::transaction_handle<reservation, std::string, std::string>;
  const auto reserve_both = [](const item& flight, const item& hotel) {
    --flight->available;
    --hotel->available;
    return reservation{flight->price + hotel->price};
  };
  const auto setup = [&](caf_gossip::cluster& node,
                         const std::shared_ptr<caf_gossip::entity_store>& store) {
    const auto stocks = or_throw(node.entities<std::string>("stock", make_stock, {.store = store}));
    const auto package = or_throw(
        caf_gossip::transaction<package_handle>(node, "package", reserve_both, stocks, stocks));
    const auto function = [package](context& flow, const itinerary& plan) {
      const auto both = flow.call("package", package, plan.flight, plan.hotel).get();
      return booking{true, std::to_string(both.price)};
    };
    saga::host(node, "trip", {{1, function}}, {.store = store});
  };
  test_cluster cluster{setup, strict_hosts(1)};
  const customer anna{cluster};
  anna.book();
  BOOST_TEST(anna.result() == "500");
  BOOST_TEST(anna.reserved("flight") + anna.reserved("hotel") == 2);
}

BOOST_AUTO_TEST_CASE(steps_and_signals_are_limited) {
  single_host test{[](const partners&, context& flow, const itinerary& plan) {
    for (auto count = std::stoi(plan.hotel); count > 1; --count)
      (void)flow.sleep("ignored", 1h);
    flow.sleep("last", 1h).get();
    return booking{};
  }};
  test.anna.book("200");
  BOOST_TEST(test.anna.status() == "running: last");
  test.anna.id = "2";
  test.anna.book("201");
  BOOST_TEST(test.anna.status() == "held: a run has at most 200 steps; call restart earlier");
  test.anna.id = "3";
  test.anna.book("1");
  for (std::size_t i = 0; i < workflow::steps_max; ++i)
    test.anna.approve();
  BOOST_TEST(test.anna.request(approval{}).error_text()
             == "a run takes at most 200 signals of one type");
}

BOOST_AUTO_TEST_CASE(an_unreadable_result_is_no_failed_step) {
  const workflow::command request{workflow::step_kind::call, "trip::reservation"};
  workflow::journal history{{{"seat#1", request}},
                            {{workflow::event_kind::response, "seat#1", workflow::encode(true)}}};
  workflow::replay run{history};
  run.run([&] { workflow::step<reservation>{run, run.add_step("seat", request, {})}.get(); });
  BOOST_TEST(run.fault().starts_with("cannot read the result of step 'seat#1'"));
}

BOOST_AUTO_TEST_SUITE_END()

BOOST_AUTO_TEST_SUITE(mistakes)

using seat_call = std::function<workflow::step<reservation>()>;

/// Returns the status, and checks that the faulty replay has started no step.
std::string status_after(const std::function<void(context&, const seat_call&)>& mistake) {
  const single_host test{[&](const partners& to, context& flow, const itinerary&) {
    mistake(flow, [&] { return flow.call("seat", to.stocks, "flight", reserve{}); });
    return booking{};
  }};
  test.anna.book();
  BOOST_TEST(test.anna.reserved("flight") == 0);
  return test.anna.status();
}

BOOST_AUTO_TEST_CASE(an_unawaited_call) {
  const auto returns = [](context&, const seat_call& seat) { (void)seat(); };
  const auto restarts = [](context& flow, const seat_call& seat) {
    (void)seat();
    flow.restart({});
  };
  BOOST_TEST(status_after(returns) == "held: call 'seat#1' is never awaited");
  BOOST_TEST(status_after(restarts) == "held: call 'seat#1' is never awaited");
}

BOOST_AUTO_TEST_CASE(a_catch_all) {
  std::function<void(context&)> handler = [](context&) {};
  const auto catches = [&](context& flow, const seat_call& seat) {
    try {
      seat().get();
    } catch (...) {
      handler(flow);
    }
  };
  BOOST_TEST(status_after(catches).starts_with("held: catch (...) has swallowed a suspension"));
  handler = [](context& flow) { flow.sleep("undo", 1s).get(); };
  BOOST_TEST(status_after(catches) == "held: a destructor or catch (...) starts step 'undo#1'");
  handler = [](context& flow) { flow.restart({}); };
  BOOST_TEST(status_after(catches) == "held: a destructor or catch (...) restarts the workflow");
}

BOOST_AUTO_TEST_CASE(a_step_in_a_destructor) {
  const auto guards = [](context&, const seat_call& seat) {
    const std::shared_ptr<void> guard{nullptr, [&](void*) { seat().get(); }};
    seat().get();
  };
  BOOST_TEST(status_after(guards) == "held: a destructor or catch (...) starts step 'seat#2'");
}

/// The emergency exit leaks the objects of the function.
struct expected_leaks {
  expected_leaks() { call_if_present(__lsan_disable); }
  ~expected_leaks() { call_if_present(__lsan_enable); }
  static void call_if_present(void (*function)()) {
    if (function != nullptr)
      function();
  }
};

BOOST_FIXTURE_TEST_CASE(a_scope_guard_holds_its_workflow_until_a_fix, expected_leaks) {
  single_host test{[](const partners& to, context& flow, const itinerary& plan) {
    const auto seat = flow.call("reserve seat", to.stocks, plan.flight, reserve{});
    (void)seat.succeeds();
    const auto undo = [&](void*) {
      seat.get();
      flow.call("release seat", to.stocks, plan.flight, release{}).get();
    };
    const std::shared_ptr<void> guard{nullptr, undo};
    return booking{};
  }};
  for (const auto* flight : {"sold out", "flight"}) { // The guard throws, or waits.
    test.anna.id = flight;
    test.anna.request(workflow::start{}, itinerary{flight, "hotel", "visa"}).value();
    test.cluster.run();
    BOOST_TEST(test.anna.status().starts_with("held: a destructor or a noexcept function"));
    BOOST_TEST((std::uncaught_exceptions() == 0 && !std::current_exception()));
  }
  test.deploy({{1, standard_trip}});
  test.anna.approve();
  BOOST_TEST(test.anna.result() == "approved by kim");
  BOOST_TEST(test.anna.reserved("flight") == 1);
}

BOOST_FIXTURE_TEST_CASE(a_retry_loop_with_a_catch_all, expected_leaks) {
  const auto retries = [](context&, const seat_call& seat) {
    for (;;) {
      try {
        return seat().get();
      } catch (...) {
        continue;
      }
    }
  };
  BOOST_TEST(status_after(retries) == "held: a destructor or catch (...) starts step 'seat#2'");
}

BOOST_AUTO_TEST_SUITE_END()
