// `trace_span`, the sink and the log, in the test kit.
#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <optional>
#include <stdexcept>
#include <string>

#include <unistd.h>

#include <boost/test/unit_test.hpp>

#include "actors/test_kit/recorded_spans.hpp"
#include "caf_gossip/durable_messages.hpp"
#include "caf_gossip/test_kit.hpp"
#include "caf_gossip/tracing.hpp"
#include "seam/sending.hpp"
#include "tests/actors/test_kit/failure_text.hpp"

using namespace caf_gossip;
using namespace std::chrono_literals;

namespace {

caf::behavior fragile(caf::stateful_actor<int>* self, int /*id*/) {
  return {[self](int amount) {
            const trace_span inner{self->system(), "inner"};
            if (amount < 0)
              throw std::runtime_error{"amount " + std::to_string(amount)};
          },
          [self](caf::get_atom) { compat::set_default_handler(*self, caf::skip); }};
}

struct logging_host {
  ~logging_host() { ::unlink(log.c_str()); }

  std::string line_with(const std::string& part) {
    nodes->run();
    std::ifstream lines{log};
    for (std::string line; std::getline(lines, line);)
      if (line.find(part) != std::string::npos)
        return line;
    throw std::runtime_error{"no log line has " + part};
  }

  const std::string log =
      std::filesystem::temp_directory_path() / ("program_spans." + std::to_string(::getpid()));
  std::optional<test_cluster> nodes{
      std::in_place,
      [](cluster& node, const auto&) {
        return node.entities<int>("fragile", fragile, {.mailbox_max = 1});
      },
      test_options{.hosts = 1, .configure = [this](caf::actor_system_config& cfg) {
                     cfg.set("gossip.log-file", log);
                     cfg.set("gossip.log-format", "json");
                   }}};
  caf::actor entities = nodes->entities<int>("fragile");
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(program_spans, logging_host)

BOOST_AUTO_TEST_CASE(a_span_ends_once_with_its_last_copy) {
  int sunk = 0;
  set_span_sink(nodes->node(), [&](const span_record&) { ++sunk; });
  std::optional<trace_span> copy;
  {
    const trace_span span{nodes->node(), "outer"};
    copy = span;
  }
  nodes->advance(2s);
  BOOST_TEST(nodes->spans().empty());
  copy.reset();
  const auto record = nodes->spans().at(0);
  BOOST_TEST((record.start == nodes->now() - 2s && record.end == nodes->now()));
  trace_span{nodes->node(), "ended early"}.end();
  BOOST_TEST(sunk == 2);
  BOOST_TEST(nodes->spans(record.context).size() == 1U);
  nodes->clear_spans();
  BOOST_TEST(nodes->spans().empty());
  copy.emplace(nodes->node(), "outlives its node");
  entities = nullptr;
  nodes.reset();
  copy.reset();
  BOOST_TEST(sunk == 2);
}

BOOST_AUTO_TEST_CASE(a_span_in_a_handler_is_its_child) {
  const trace_span span{nodes->node(), "outer"};
  nodes->call(traced(entities, span.context()), 1, 1);
  nodes->crash("host-1");
  const auto spans = nodes->spans(span.context());
  const auto inner = std::ranges::find(spans, "inner", &span_record::name);
  BOOST_TEST_REQUIRE((inner != spans.end()));
  BOOST_TEST(inner->node == "host-1");
  BOOST_TEST(std::ranges::any_of(spans, [&](const span_record& parent) {
    return parent.name.starts_with("handler") && parent.context.span_id() == inner->parent_span_id;
  }));
}

BOOST_AUTO_TEST_CASE(log_lines_name_the_trace_of_their_message) {
  const auto send = [&](auto value) {
    const auto context = trace_span{nodes->node(), "outer"}.context();
    nodes->send(traced(entities, context), 1, value);
    return R"("trace_id":")" + context.trace_id();
  };
  const auto thrown = send(-1);
  nodes->send(entities, 1, -2);
  const auto unhandled = send(0.5);
  nodes->call(entities, 1, caf::get_atom{});
  const auto skipped = send(0.5);
  const auto rejected = send(0.5);
  nodes->advance(10s);
  test::check_contains(line_with("amount -1"), thrown);
  BOOST_TEST(line_with("amount -2").find("trace_id") == std::string::npos);
  test::check_contains(line_with("no handler"), unhandled);
  test::check_contains(line_with("stuck"), skipped);
  test::check_contains(line_with("mailbox"), rejected);
}

BOOST_AUTO_TEST_CASE(the_log_line_of_a_dead_letter_names_its_trace) {
  const auto relay = [](caf::stateful_actor<int>* self, int id) -> caf::behavior {
    return {[=](int) {
              (void)send_durable(self, *cluster::of(self->system()).entities<int>("relay"), -id,
                                 true);
            },
            [](bool) { throw std::runtime_error{"poison"}; }};
  };
  nodes->restart("host-1", [=](cluster& node, const auto& store) {
    return node.entities<int>("relay", relay, {.store = store, .message_attempts = 1});
  });
  const auto context = trace_span{nodes->node(), "outer"}.context();
  nodes->call(traced(nodes->entities<int>("relay"), context), 1, 0);
  nodes->call(nodes->entities<int>("relay"), 2, 0);
  nodes->advance(5s);
  test::check_contains(line_with("-1: a durable message from"),
                       R"("trace_id":")" + context.trace_id());
  BOOST_TEST(line_with("-2: a durable message from").find("trace_id") == std::string::npos);
}

BOOST_AUTO_TEST_CASE(the_kit_returns_no_incomplete_list) {
  detail::recorded_spans spans;
  for (std::size_t i = 0; i < detail::recorded_spans::spans_max; ++i)
    spans.add({});
  BOOST_TEST(spans.select({}).size() == 100'000U);
  spans.add({});
  test::check_throws("clear_spans", [&] { (void)spans.select({}); });
}

BOOST_AUTO_TEST_SUITE_END()
