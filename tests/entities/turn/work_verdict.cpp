/// The verdict on work of two turns, for each origin, handler, response and continuation.
#include <array>
#include <cstddef>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <map>
#include <memory>
#include <optional>
#include <sstream>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities/request_format.hpp"
#include "caf_gossip/entities/turn/reminder_rules.hpp"
#include "tests/support/entities/working_entity.hpp"
#include "tests/support/paths.hpp"

namespace caf_gossip::test {

namespace {

constexpr std::array origin_names{"message", "request", "keyed", "reminder", "other"};
constexpr std::array handler_names{"ask",       "key,ask",     "change,key,ask", "call",
                                   "call,call", "change,call", "call,respond"};
constexpr std::array response_names{"value", "refusal", "exception", "timeout", "shed"};
constexpr std::array continuation_names{"idle",  "change", "respond", "refuse", "forward", "call",
                                        "abort", "throw",  "quit",    "exit",   "drop"};

/// Runs turns whose parts have the names above.
struct named_work : serving_entity {
  /// `handler` lists steps, separated by commas.
  std::string start(const std::string& origin, const std::string& handler) {
    const auto steps = script_of(handler);
    if (origin == "other")
      return turn(steps);
    if (origin == "reminder") {
      const reminder_entry entry{"timer", first_reminder_time, 0, "values"};
      turn([&] { (void)put_reminder(machine.turn().edit_header(), entry); });
      return turn(turn_script{[&] { machine.begin_reminder(entry, entry.due); }} & steps);
    }
    if (origin == "request")
      message->payload = detail::encode_request({1, "context", "values"});
    if (origin != "keyed")
      return durable(steps);
    return keyed(steps);
  }

  /// Ends the last request, as the shell would.
  std::string resume(const std::string& response, const std::string& handler) {
    using detail::call_end;
    static const std::map<std::string, call_end> endings{{"value", call_end::responded},
                                                         {"refusal", call_end::responded},
                                                         {"exception", call_end::rejected},
                                                         {"timeout", call_end::unknown},
                                                         {"shed", call_end::shed}};
    const bool is_in_doubt = held && held->end(endings.at(response)).is_in_doubt;
    received = {{}, response == "value" ? outcome::value : outcome::refused};
    if (is_in_doubt || response == "timeout")
      received.outcome = outcome::unknown;
    if (received.outcome == outcome::unknown || response == "shed")
      received.excuse = detail::delay_reason::no_response;
    const auto request_id = requests;
    const auto continue_work = [&] {
      if (machine.continues_work(request_id))
        BOOST_REQUIRE(machine.begin_continuation(request_id, received, *this));
      continuations.erase(request_id);
      script_of(handler)();
    };
    return turn(continue_work, {.kind = input_kind::response, .request = request_id});
  }

  turn_script script_of(const std::string& steps) {
    const auto comma = steps.find(',');
    if (comma != std::string::npos)
      return script_of(steps.substr(0, comma)) & script_of(steps.substr(comma + 1));
    // Only a durable message or a keyed request has a key and a promise.
    const auto with_promise = [this](const turn_script& step) -> turn_script {
      return [this, step] { (work ? step : nothing)(); };
    };
    const std::map<std::string, turn_script> scripts{
        {"ask", request},
        {"key", with_promise(read_key)},
        {"call", call},
        {"block", [this] { block("derived"); }},
        {"block-with-key", [this] { block("key"); }},
        {"idle", nothing},
        {"change", change},
        {"respond", with_promise([this] { machine.take_result(work, {.reply = value_reply()}); })},
        {"refuse", with_promise(refuse)},
        {"forward", with_promise([this] { forward_response(); })},
        {"drop", with_promise([this] { machine.take_result(work, {result_kind::dropped}); })},
        {"abort", aborts},
        {"throw", throws},
        {"quit", quit},
        {"exit", [this] { exit_with_error(); }}};
    return scripts.at(steps);
  }

  [[nodiscard]] std::string value_reply() const {
    return detail::is_request(message->payload) ? "value" : "";
  }

  void forward_response() {
    if (received.outcome == outcome::value)
      return machine.take_result(work, {.reply = value_reply()});
    const bool is_unknown = received.outcome == outcome::unknown;
    machine.take_result(work, {.kind = result_kind::refusal,
                               .reply = "back",
                               .is_unknown = is_unknown,
                               .is_not_run = !is_unknown && received.excuse});
  }

  void block(const char* call_key) {
    const auto blocking = std::make_shared<detail::blocking_call>("origin", call_key);
    BOOST_TEST(machine.note_blocking_call(blocking));
    (void)blocking->end(detail::call_end::responded);
  }

  void exit_with_error() {
    exit_error = "broken";
    continuations.clear();
  }
  [[nodiscard]] std::optional<std::string> exit_reason() const override {
    return exit_error ? exit_error : serving_entity::exit_reason();
  }

  detail::response_facts received;
  std::optional<std::string> exit_error;
};

// -- all verdicts ---------------------------------------------------------------------------------

constexpr auto verdict_legend =
    "# A row has the work's origin, its handler, what that turn commits, and the response to its\n"
    "# last request. Each further column has what the continuation of that name commits.\n"
    "# F rolled back, C message consumed, K receipt, S reply sent, Q call queued, R report;\n"
    "# in the record: m mark, c call.\n";

std::string abbreviated(const std::string& summary) {
  static const std::map<std::string, char> letters{
      {"failed", 'F'}, {"consumed", 'C'}, {"receipt", 'K'}, {"sent", 'S'},
      {"queued", 'Q'}, {"report", 'R'},   {"+mark", 'm'},   {"+call", 'c'}};
  std::string text;
  std::istringstream words{summary};
  for (std::string word; words >> word;)
    text += letters.at(word);
  return text.empty() ? "." : text;
}

std::string verdict_row(const std::vector<std::string>& cells) {
  constexpr std::array<std::size_t, 4> widths{16, 15, 6, 10};
  std::string row;
  for (std::size_t column = 0; column < cells.size(); ++column) {
    const std::size_t width = column < widths.size() ? widths.at(column) : 8;
    row += cells[column];
    row.append(width - cells[column].size(), ' ');
  }
  return row.substr(0, row.find_last_not_of(' ') + 1) + '\n';
}

std::string verdicts_of(const std::string& origin) {
  std::vector<std::string> head{"origin", "handler", "", "response"};
  head.insert(head.end(), continuation_names.begin(), continuation_names.end());
  auto text = '\n' + verdict_row(head);
  for (const auto* handler : handler_names)
    for (const auto* response : response_names) {
      std::vector<std::string> cells{origin, handler, "", response};
      for (const auto* continuation : continuation_names) {
        named_work entity;
        cells[2] = abbreviated(entity.start(origin, handler));
        cells.push_back(abbreviated(entity.resume(response, continuation)));
      }
      text += verdict_row(cells);
    }
  return text;
}

std::string source_text(const std::string& path) {
  std::ifstream file{source_path(path)};
  return {std::istreambuf_iterator<char>{file}, {}};
}

// -- the manual -----------------------------------------------------------------------------------

using table_cells = std::vector<std::string>;

void check_documented(const std::string& label, const table_cells& cells) {
  static const auto page = source_text("docs/reference/continuations.md");
  auto row = "\n| " + label + " |";
  for (const auto& cell : cells)
    row.append(" ").append(cell).append(" |");
  BOOST_TEST(page.find(row + '\n') != std::string::npos, "the page lacks the row " + row);
}

bool has_word(const std::string& summary, const char* word) {
  return summary.find(word) != std::string::npos;
}

/// For work that has ended after turns with this summary.
std::string fate_of(const std::string& origin, const std::string& summary) {
  if (has_word(summary, "report"))
    return has_word(summary, "sent") ? "refused and reported" : "reported";
  if (has_word(summary, "sent"))
    return "refused";
  const bool is_consumed = has_word(summary, "consumed") || has_word(summary, "receipt");
  return is_consumed || origin == "reminder" || origin == "other" ? "lost" : "repeated";
}

std::string fate_after_crash(const std::string& origin, const std::string& handler) {
  const auto summary = named_work{}.start(origin, handler);
  // The next activation reports each mark.
  return has_word(summary, "+mark") ? "reported" : fate_of(origin, summary);
}

std::string fate_after(const std::string& origin, const std::string& handler,
                       const std::string& response, const std::string& continuation) {
  named_work entity;
  const auto first = entity.start(origin, handler);
  return fate_of(origin, first + entity.resume(response, continuation));
}

} // namespace

BOOST_AUTO_TEST_SUITE(work_verdict)

/// CAF_GOSSIP_WRITE_DOCS=1 rewrites the file, whose diff then shows what a new rule changes.
BOOST_AUTO_TEST_CASE(all_verdicts_are_the_recorded_ones) {
  const std::string path = "tests/entities/turn/work_verdicts.txt";
  std::string verdicts = verdict_legend;
  for (const auto* origin : origin_names)
    verdicts += verdicts_of(origin);
  if (const char* write = std::getenv("CAF_GOSSIP_WRITE_DOCS"); write != nullptr && *write == '1')
    std::ofstream{source_path(path)} << verdicts;
  std::istringstream actual{verdicts};
  std::istringstream recorded{source_text(path)};
  for (std::string row, recorded_row; std::getline(actual, row);) {
    std::getline(recorded, recorded_row);
    BOOST_TEST(row == recorded_row);
  }
}

BOOST_AUTO_TEST_CASE(the_manual_has_the_verdicts_on_crashes_and_exceptions) {
  const auto check = [](const char* label, const char* origin, const std::string& handler) {
    const auto after_change = fate_after_crash(origin, "change," + handler);
    BOOST_TEST(fate_after(origin, "change," + handler, "value", "throw") == after_change);
    check_documented(label, {fate_after_crash(origin, handler),
                             fate_after(origin, handler, "value", "throw"), after_change});
  };
  for (const auto* handler : {"ask", "call"}) {
    for (const auto* origin : {"message", "request"})
      check("a durable message or request", origin, handler);
    check("a reminder that fires once", "reminder", handler);
  }
  for (const auto* handler : {"key,ask", "call"})
    check("a keyed request, if the work is repeatable", "keyed", handler);
  check("any other keyed request", "keyed", "ask");
  check("any other message, if the work makes a keyed call", "other", "call");
  check("any other message", "other", "ask");
}

BOOST_AUTO_TEST_CASE(the_manual_has_the_verdicts_on_timeouts) {
  const auto check = [](const char* label, const char* handler, const char* continuation) {
    check_documented(label, {fate_after("message", handler, "timeout", continuation),
                             fate_after("request", handler, "timeout", continuation)});
  };
  check("is repeatable, and has not committed", "key,ask", "forward");
  check("is repeatable, and has committed", "change,key,ask", "forward");
  check("is not repeatable", "ask", "forward");
  check("is repeatable, but replaces the timeout by its own error", "key,ask", "refuse");
}

BOOST_AUTO_TEST_CASE(a_receivers_exception_refuses_no_message_or_key) {
  for (const auto* origin : {"message", "request", "keyed"})
    for (const auto* continuation : {"forward", "refuse", "throw"}) {
      BOOST_TEST(fate_after(origin, "call", "exception", continuation) == "repeated");
      BOOST_TEST(fate_after(origin, "change,call", "exception", continuation) == "reported");
      BOOST_TEST(fate_after(origin, "ask,call", "exception", continuation)
                 == fate_after(origin, "ask,call", "value", "throw"));
    }
}

BOOST_AUTO_TEST_CASE(the_manual_has_the_verdicts_on_blocking_calls) {
  const auto check = [](const char* label, const char* origin, const char* handler) {
    check_documented(label, {fate_of(origin, named_work{}.start(origin, handler))});
  };
  for (const auto* origin : {"message", "request"}) {
    check("a durable message or request", origin, "block,throw");
    check("a durable message or request, if the call has a chosen key and the work has not read "
          "`idempotency_key`",
          origin, "block-with-key,throw");
  }
  for (const auto* origin : {"keyed", "reminder", "other"})
    check("anything else", origin, "block,throw");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
