/// Which input may run in which phase.
#include "caf_gossip/entities/turn/activation_machine.hpp"

#include <array>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

#include <boost/test/unit_test.hpp>

#include "tests/support/entities/scripted_activation.hpp"

namespace caf_gossip::test {

namespace {

using kind = detail::input_kind;
using phase = detail::machine_phase;
using verdict = detail::input_verdict;

/// Awaiting, awaits a Transaction, awaits an Other response, Streams, has Quit, Restoring, Leaves
/// its messages unread, Urgent, a request came Before.
constexpr std::string_view fact_letters = "ATOSQRLUB";

struct admission_rule {
  kind input;
  /// Alternatives, of which each is a list of facts. A lower-case letter negates its fact.
  std::string_view waits_if;
  verdict while_starting = verdict::run;
  verdict while_lent = verdict::wait;
};

constexpr std::array rules{admission_rule{kind::request, "L Q RU"},
                           admission_rule{kind::command, "L Q RU"},
                           admission_rule{kind::deletion, "L Q RU AB"},
                           admission_rule{kind::direct, ""},
                           admission_rule{kind::response, ""},
                           admission_rule{kind::wakeup, ""},
                           admission_rule{kind::durable, "L Q R A", verdict::commit_baseline_first},
                           admission_rule{kind::suspect, "L Q R A", verdict::commit_baseline_first},
                           admission_rule{kind::permit, "L Q R A", verdict::commit_baseline_first},
                           admission_rule{kind::late_result, "R", verdict::commit_baseline_first},
                           admission_rule{kind::suspend, "R S At"},
                           admission_rule{kind::resume, "", verdict::run, verdict::run},
                           admission_rule{kind::passivate, ""},
                           admission_rule{kind::passivate_at_once, "", verdict::run, verdict::stop},
                           admission_rule{kind::kill, "", verdict::run, verdict::stop}};
static_assert(rules.size() == static_cast<std::size_t>(kind::kill) + 1);

bool holds(std::string_view condition, const std::string& facts) {
  const auto end = condition.find(' ');
  return (!condition.empty() && condition.substr(0, end).find_first_not_of(facts) == facts.npos)
         || (end != facts.npos && holds(condition.substr(end + 1), facts));
}

verdict expected_verdict(phase present, const admission_rule& rule, const std::string& facts) {
  if (present >= phase::abandoned || (present == phase::starting && holds("Q", facts)))
    return verdict::stop;
  if (present == phase::lent)
    return rule.while_lent;
  if (!holds(rule.waits_if, facts))
    return present == phase::starting ? rule.while_starting : verdict::run;
  return rule.input == kind::suspect ? verdict::return_permit : verdict::wait;
}

verdict actual_verdict(phase present, kind input, const std::string& letters) {
  scripted_activation entity;
  auto& machine = entity.machine;
  if (present != phase::starting)
    entity.run({}, [] {});
  if (present == phase::lent)
    machine.lend();
  else if (present == phase::stopping)
    machine.stop();
  else if (present == phase::abandoned)
    machine.abandon();
  else if (present == phase::closed)
    (void)machine.close({}, nullptr);
  const detail::actor_facts facts{holds("A", letters), holds("T", letters), holds("O", letters),
                                  holds("S", letters), holds("Q", letters), holds("R", letters)};
  if (holds("L", letters))
    (void)machine.request_passivation(passivation_mode::finish, false);
  if (holds("B", letters))
    (void)machine.admit({kind::request}, facts);
  return machine.admit({.kind = input, .is_urgent = holds("U", letters)}, facts);
}

struct changed_activation : scripted_activation {
  void change(bool is_awaiting = false) {
    (void)machine.turn().begin_loan();
    machine.lend();
    machine.note_change(*this, is_awaiting);
    machine.end_loan(true);
    (void)machine.finish();
  }
  void handle_message() {
    run({}, [&] { machine.passivation().note_delivery(); });
  }
  bool waits(const detail::activation_input& input) {
    return machine.admit(input, {}) == verdict::wait;
  }
  bool stops() {
    return machine.passivation().take_deferred_signal()
           && machine.on_passivation(passivation_mode::drain, *this)
                  == passivation_state::step::stop;
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(activation_machine, scripted_activation)

BOOST_AUTO_TEST_CASE(each_phase_input_and_set_of_facts_has_its_verdict) {
  std::string wrong;
  for (unsigned bits = 0; bits < 1U << fact_letters.size() && wrong.empty(); ++bits) {
    std::string facts;
    for (const char letter : fact_letters)
      facts += (bits >> facts.size() & 1U) != 0 ? letter : static_cast<char>(letter - 'A' + 'a');
    for (int index = 0; index <= static_cast<int>(phase::closed); ++index)
      for (const auto& rule : rules)
        if (const auto present = static_cast<phase>(index);
            actual_verdict(present, rule.input, facts) != expected_verdict(present, rule, facts))
          wrong += "phase " + std::to_string(index) + ", input "
                   + std::to_string(static_cast<int>(rule.input)) + ", " + facts + "; ";
  }
  BOOST_TEST(wrong == "");
}

BOOST_AUTO_TEST_CASE(each_turn_of_a_suspect_needs_the_permit) {
  BOOST_TEST(run({kind::suspect}, [&] {
    machine.begin_durable({message, false, true});
    ask();
  }));
  const detail::activation_input response{.kind = kind::response, .request = 1};
  BOOST_CHECK(machine.admit(response, {.awaits_other = true}) == verdict::wait);
  BOOST_CHECK(machine.admit(response, {}) == verdict::request_permit);
  BOOST_CHECK(machine.admit(response, {}) == verdict::wait);
  BOOST_CHECK(machine.admit({.kind = kind::response, .request = 2}, {}) == verdict::run);
  BOOST_CHECK(machine.admit({kind::permit}, {.is_awaiting = true}) == verdict::absorbed);
  BOOST_CHECK(machine.admit(response, {}) == verdict::run);
}

BOOST_AUTO_TEST_CASE(a_rollback_and_a_reload_need_a_new_baseline) {
  run({kind::permit}, [] {});
  BOOST_CHECK(machine.admit({kind::durable}, {}) == verdict::run);
  run({}, [&] { abort(); });
  BOOST_CHECK(machine.admit({kind::durable}, {}) == verdict::commit_baseline_first);
  for (const bool is_reloaded : {false, true}) {
    BOOST_REQUIRE(machine.may_lend(false));
    (void)machine.turn().begin_loan();
    machine.lend();
    BOOST_TEST(!machine.allows_effects());
    machine.end_loan(is_reloaded);
    (void)machine.finish();
    BOOST_TEST((machine.admit({kind::durable}, {}) != verdict::run) == is_reloaded);
  }
}

BOOST_FIXTURE_TEST_CASE(after_a_change_only_its_own_work_runs, changed_activation) {
  handle_message();
  ask();
  change();
  BOOST_TEST(!machine.limit_restart(*this));
  for (const auto input : {kind::request, kind::deletion, kind::durable})
    BOOST_TEST(waits({input}));
  BOOST_TEST(waits({.kind = kind::durable, .is_durable_response = true}));
  for (const auto input : {kind::command, kind::direct, kind::response, kind::suspend})
    BOOST_TEST(!waits({input}));
  BOOST_TEST((machine.limit_restart(*this) == settings.handoff_timeout));
  BOOST_TEST(!machine.limit_restart(*this));
  BOOST_TEST(!stops());
  continuations.clear();
  BOOST_TEST(stops());
}

BOOST_FIXTURE_TEST_CASE(the_next_loan_does_not_overtake_a_restart, changed_activation) {
  handle_message();
  change();
  BOOST_TEST((waits({kind::request}) && !machine.limit_restart(*this)));
  BOOST_TEST(machine.passivation().take_deferred_signal());
  BOOST_TEST(waits({kind::suspend}));
}

BOOST_FIXTURE_TEST_CASE(a_factorys_transaction_postpones_one_restart, changed_activation) {
  machine.note_transaction();
  handle_message();
  machine.note_transaction(); // Of a handler.
  change();
  BOOST_TEST(!waits({.kind = kind::durable, .is_durable_response = true}));
  BOOST_TEST(!stops());
  change();
  BOOST_TEST(stops());
}

BOOST_FIXTURE_TEST_CASE(an_awaiting_factory_owes_one_message, changed_activation) {
  run({kind::suspend}, [&] { ask(); });
  change(true);
  continuations.clear();
  BOOST_TEST(!waits({kind::request}));
  handle_message();
  BOOST_TEST(!stops());
  BOOST_TEST(waits({kind::request}));
  BOOST_TEST(stops());
}

BOOST_FIXTURE_TEST_CASE(only_a_last_turn_leaves_a_record_for_a_successor, changed_activation) {
  handle_message();
  change();
  BOOST_TEST(!machine.allows_successor());
  machine.stop();
  BOOST_TEST(machine.allows_successor());
  (void)machine.request_passivation(passivation_mode::drain, true); // An eviction.
  BOOST_TEST(!machine.allows_successor());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
