/// Each durable call, from each kind of turn, with each event that can follow that turn.
///
/// A cell is a payer and a payee with the same id. One turn adds 1 to the payer and makes a call
/// that adds 1 to the payee, so both must agree. All cells of one event share a cluster.
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <tuple>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entity_context.hpp"
#include "caf_gossip/reminders.hpp"
#include "tests/actors/entities/keyed/scripted_payers.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

enum class call_kind : std::uint8_t { once, transaction, message, request, transaction_request };
constexpr std::array call_names{"once", "transaction", "send_durable", "request_durable",
                                "request_durable to a transaction"};

enum class trigger : std::uint8_t { request, keyed, durable, reminder, factory };
struct call_site {
  const char* name;
  trigger input;
  bool is_continuation = false;
};
constexpr std::array sites{call_site{"handler", trigger::request},
                           call_site{"keyed handler", trigger::keyed},
                           call_site{"durable handler", trigger::durable},
                           call_site{"continuation", trigger::request, true},
                           call_site{"keyed continuation", trigger::keyed, true},
                           call_site{"durable continuation", trigger::durable, true},
                           call_site{"reminder", trigger::reminder},
                           call_site{"factory", trigger::factory}};
constexpr int cell_count = static_cast<int>(call_names.size() * sites.size());

call_kind call_of(int cell) {
  return static_cast<call_kind>(static_cast<std::size_t>(cell) / sites.size());
}
const call_site& site_of(int cell) {
  return sites[static_cast<std::size_t>(cell) % sites.size()];
}

enum class event : std::uint8_t {
  commit,
  abort,
  exception,
  passivation,
  quit,
  deletion,
  stop,
  kill,
  swept_fault
};

struct call_table : scripted_payers {
  call_table() {
    script = [this](payer_actor* self, int cell, const std::string& command) {
      if (command == "block")
        ask(
            self, slow_actor(self, 4s), 0, [] {}, true);
      else if (command == "schedule" && site_of(cell).input == trigger::reminder)
        set_reminder(self, "pay", 1ms, "pay");
      else if (command == "schedule")
        (void)send_durable(self, entities_handle_of(self), cell, "pay");
      else if (site_of(cell).is_continuation)
        ask(self, slow_actor(self, 1ms), 0, [=, this] { pay(self, cell); });
      else
        pay(self, cell);
      return 0;
    };
    on_factory = [this](payer_actor* self, int cell) {
      if (site_of(cell).input == trigger::factory && compat::state_of(self) == 0)
        pay(self, cell);
    };
  }

  [[nodiscard]] bool rolls_back() const { return next == event::abort || next == event::exception; }
  [[nodiscard]] bool deletes() const { return next == event::quit || next == event::deletion; }

  void pay(payer_actor* self, int cell) {
    // A repetition that paid would hide the effect of the first attempt.
    if (!attempted.insert(cell).second && (rolls_back() || deletes()))
      return;
    ++compat::state_of(self);
    const auto kind = call_of(cell);
    const auto receiver = kind == call_kind::transaction || kind == call_kind::transaction_request
                              ? credit_of(self)
                              : payees_of(self);
    if (kind <= call_kind::transaction)
      ask(self, kind == call_kind::once ? once(receiver) : receiver, cell,
          [self] { compat::state_of(self) += confirmed; });
    else if (kind == call_kind::message)
      (void)send_durable(self, receiver, cell, 1);
    else
      (void)request_durable(self, receiver, std::tuple{true}, cell, 1);
    if (next == event::abort)
      caf_gossip::context_of(self).abort("declined");
    else if (next == event::exception)
      throw std::runtime_error{"broken"};
    else if (next == event::passivation)
      caf_gossip::context_of(self).passivate();
    else if (next == event::quit)
      self->quit();
  }

  void start(test_cluster& nodes) {
    attempted.clear();
    const auto payers = nodes.entities<int>("payer");
    for (int cell = 0; cell < cell_count; ++cell) {
      const auto input = site_of(cell).input;
      if (input == trigger::factory)
        (void)nodes.request(once(payers), cell, 0);
      else
        (void)nodes.request(input == trigger::request ? payers : once(payers), cell,
                            std::string{input <= trigger::keyed ? "pay" : "schedule"});
    }
    nodes.advance(100ms);
  }

  /// How often the turn of a cell must have committed; nothing if it may or may not.
  [[nodiscard]] std::optional<int> commits_of(int cell, bool is_reported) const {
    const auto input = site_of(cell).input;
    if (rolls_back() || (next == event::quit && input == trigger::factory))
      return 0;
    if (next == event::swept_fault && (input == trigger::request || is_reported))
      return std::nullopt;
    return 1;
  }

  /// Returns a line for each wrong cell.
  [[nodiscard]] std::string audit(test_cluster& nodes) const {
    std::set<int> reported;
    for (const auto& report : reports(nodes))
      reported.insert(std::stoi(report.id));
    std::string wrong;
    for (int cell = 0; cell < cell_count; ++cell) {
      const auto credited = nodes.call<int>(nodes.entities<int>("payee"), cell, 0);
      const auto payer = nodes.call<int>(nodes.entities<int>("payer"), cell, 0);
      const bool is_reported = reported.contains(cell);
      const auto commits = commits_of(cell, is_reported).value_or(payer == 0 ? 0 : 1);
      const auto kind = call_of(cell);
      const auto finished =
          deletes() ? 0 : commits * (kind == call_kind::message ? 1 : 1 + confirmed);
      const bool is_excused =
          kind <= call_kind::transaction && is_reported && !deletes() && payer == commits;
      const bool is_orphaned = deletes() && commits == 1 && kind >= call_kind::request;
      const bool has_continuation = kind <= call_kind::transaction || site_of(cell).is_continuation;
      const bool may_be_reported =
          has_continuation && next != event::commit && next != event::passivation;
      const bool is_report_wrong = is_orphaned ? !is_reported : is_reported && !may_be_reported;
      if (credited != commits || (payer != finished && !is_excused) || is_report_wrong)
        wrong += std::string{"\n"} + call_names[static_cast<std::size_t>(kind)] + " in a "
                 + site_of(cell).name + ": payer " + std::to_string(payer) + ", payee "
                 + std::to_string(credited) + (is_reported ? ", reported" : "");
    }
    return wrong;
  }

  /// The payees are busy at first, so that the event finds all calls under way.
  std::string run(event chosen) {
    next = chosen;
    test_cluster nodes{setup(), {.hosts = 1, .seed = 1}};
    for (int cell = 0; cell < cell_count; ++cell)
      nodes.call<int>(nodes.entities<int>("payee"), cell, std::string{"block"});
    start(nodes);
    BOOST_TEST(attempted.size() == std::size_t{cell_count});
    for (int cell = 0; next == event::deletion && cell < cell_count; ++cell)
      BOOST_CHECK(nodes.node().delete_entity<int>("payer", cell));
    if (next == event::stop)
      BOOST_CHECK_THROW(nodes.stop("host-1"), test_failure);
    if (next == event::stop || next == event::kill)
      nodes.restart("host-1");
    nodes.advance(1min);
    return audit(nodes);
  }

  event next = event::swept_fault;
  std::set<int> attempted;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(call_matrix, call_table)

BOOST_AUTO_TEST_CASE(a_committed_turn_calls_once) {
  BOOST_TEST(run(event::commit) == "");
  BOOST_TEST(run(event::passivation) == "");
}

BOOST_AUTO_TEST_CASE(a_failed_turn_calls_nobody) {
  BOOST_TEST(run(event::abort) == "");
  BOOST_TEST(run(event::exception) == "");
}

BOOST_AUTO_TEST_CASE(a_call_outlives_its_deleted_caller) {
  BOOST_TEST(run(event::quit) == "");
  BOOST_TEST(run(event::deletion) == "");
}

BOOST_AUTO_TEST_CASE(a_call_outlives_its_host) {
  BOOST_TEST(run(event::stop) == "");
  BOOST_TEST(run(event::kill) == "");
}

BOOST_AUTO_TEST_CASE(a_call_shares_the_fate_of_its_turn_at_each_step) {
  const auto scenario = [this](test_cluster& nodes) {
    start(nodes);
    nodes.end_faults();
    if (const auto wrong = audit(nodes); !wrong.empty())
      throw test_failure{wrong};
  };
  const bool is_thorough = std::getenv("CAF_GOSSIP_ALL_ROUNDS") != nullptr;
  BOOST_TEST(crash_after_each_step(setup(), scenario, {.hosts = 2, .strict = false},
                                   {.faults = {host_fault::crash, host_fault::stop},
                                    .stride = is_thorough ? 13U : 157U})
                 .runs
             >= 4U);
}

BOOST_FIXTURE_TEST_CASE(an_exception_in_a_nested_call_refuses_no_request, scripted_payers) {
  int failures = 0;
  script = [&](payer_actor* self, int id, const std::string& command) -> caf::result<int> {
    if (command == "pay" && failures-- > 0)
      throw std::runtime_error{"broken"};
    if (command == "pay")
      return ++compat::state_of(self);
    if (command == "start") {
      (void)request_durable(self, entities_handle_of(self), std::tuple{true}, -id, "forward");
      return 0;
    }
    auto promise = self->make_response_promise<int>();
    compat::request(self, once(payees_of(self)), 3600s, -id, std::string{"pay"})
        .then([=](int balance) mutable { promise.deliver(balance); },
              [=](const caf::error& failure) mutable {
                promise.deliver(id == -1 ? failure : to_caf({errc::application_error, "no"}));
              });
    return promise;
  };
  test_cluster nodes{setup(), {.hosts = 1}};
  const auto payers = nodes.entities<int>("payer");
  for (const int id : {1, 2, 3}) {
    const int payments = id == 3 ? 0 : 1;
    failures = id == 3 ? 1000 : 1;
    nodes.call<int>(payers, id, std::string{"start"});
    nodes.advance(10min);
    BOOST_TEST(nodes.call<int>(payers, id, 0) == payments * confirmed);
    BOOST_TEST(nodes.call<int>(nodes.entities<int>("payee"), id, 0) == payments);
  }
  const auto parked =
      nodes.node().list_messages({.type = "payer", .selects_waiting = false}).value().messages;
  BOOST_TEST_REQUIRE(parked.size() == 1U);
  BOOST_TEST(parked.front().id == "-3");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
