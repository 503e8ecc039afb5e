// `trace_span`, the sink and the log, in the test kit.
#include <algorithm>
#include <chrono>
#include <deque>
#include <filesystem>
#include <fstream>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <tuple>
#include <vector>

#include <unistd.h>

#include <boost/test/unit_test.hpp>

#include "actors/entities/node/open_request.hpp"
#include "actors/test_kit/recorded_spans.hpp"
#include "caf_gossip/durable_messages.hpp"
#include "caf_gossip/durable_requests.hpp"
#include "caf_gossip/service.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "caf_gossip/test_kit.hpp"
#include "caf_gossip/tracing.hpp"
#include "seam/sending.hpp"
#include "tests/actors/test_kit/failure_text.hpp"
#include "tests/support/actors/deterministic_actors.hpp"
#include "tests/support/table_store.hpp"
#include "tests/support/temporary_folder.hpp"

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

constexpr int logging_bytes_max = 2 << 20;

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

  test::temporary_folder folder;
  const std::string log =
      std::filesystem::temp_directory_path() / ("program_spans." + std::to_string(::getpid()));
  std::optional<test_cluster> nodes{
      std::in_place,
      [](cluster& node, const auto&) {
        return node.entities<int>("fragile", fragile, {.mailbox_max = 1});
      },
      test_options{.hosts = 1,
                   .configure =
                       [this](caf::actor_system_config& cfg) {
                         cfg.set("gossip.log-file", log);
                         cfg.set("gossip.log-format", "json");
                         cfg.set("gossip.actors-message-bytes-max", logging_bytes_max);
                       },
                   .strict = false}};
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

BOOST_AUTO_TEST_CASE(the_log_line_of_interrupted_work_names_its_trace_after_a_crash) {
  const auto make = [](caf::stateful_actor<int>* self, int) -> caf::behavior {
    return {[self, promise = caf::response_promise{}](int) mutable {
              ++compat::state_of(self);
              return promise = self->make_response_promise();
            },
            [](bool) {}};
  };
  nodes->restart("host-1", [=](cluster& node, const auto& store) {
    return node.entities<int>("slow", make, {.store = store});
  });
  const auto context = trace_span{nodes->node(), "outer"}.context();
  (void)nodes->request(traced(once(nodes->entities<int>("slow")), context), 1, 0);
  nodes->advance(1s);
  nodes->crash("host-1");
  nodes->restart("host-1");
  nodes->call(nodes->entities<int>("slow"), 1, true);
  test::check_contains(line_with("interrupted work:"), R"("trace_id":")" + context.trace_id());
}

BOOST_AUTO_TEST_CASE(the_log_line_of_a_dropped_token_names_the_trace_of_its_turn) {
  const auto make = [](caf::stateful_actor<int>* self, int) -> caf::behavior {
    return {[self](int) { return reply_token<int>{}.defer(self); }};
  };
  nodes->restart("host-1", [=](cluster& node, const auto& store) {
    return node.entities<int>("careless", make, {.store = store});
  });
  const auto context = trace_span{nodes->node(), "outer"}.context();
  (void)nodes->request(traced(once(nodes->entities<int>("careless")), context), 1, 0);
  nodes->advance(1s);
  test::check_contains(line_with("no longer stored"), R"("trace_id":")" + context.trace_id());
}

BOOST_AUTO_TEST_CASE(log_lines_about_the_store_name_an_unsampled_trace) {
  const auto make = [](caf::stateful_actor<int>* self, int) -> caf::behavior {
    return {[self](int amount) { compat::state_of(self) += amount; }};
  };
  const auto store = std::make_shared<test::table_store>();
  const auto sums =
      nodes->node("host-1").entities<int>("sum", make, {.idle = 1s, .store = store}).value();
  const auto send = [&](int id) {
    const auto trace_id = std::string(31, 'a') + std::to_string(id);
    (void)nodes->request(traced(sums, {"00-" + trace_id + "-00000000000000a1-00"}), id, 1);
    return R"("trace_id":")" + trace_id;
  };
  nodes->call(sums, 1, 1);
  nodes->advance(10s);
  for (auto& [key, row] : store->rows)
    row = {"x", row.tag};
  store->refuses_writes = true;
  const auto unreadable = send(1);
  const auto first = send(2);
  const auto second = send(3);
  nodes->advance(10s);
  test::check_contains(line_with("state_unreadable"), unreadable);
  test::check_contains(line_with("sum 2: table 1 has refused"), first);
  test::check_contains(line_with("sum 3: table 1 has refused"), second);
}

BOOST_AUTO_TEST_CASE(a_message_near_the_size_limit_travels_without_its_context) {
  const auto make = [](caf::stateful_actor<int>*, int) -> caf::behavior {
    return {[](const std::string&) { return static_cast<bool>(current_context()); }};
  };
  const auto archive = sqlite_store::open(folder.file("archive.db")).value();
  nodes->restart("host-1", [=](cluster& node, const auto& store) {
    const auto run = [](const participant<int, int>&, const std::string&) {
      return static_cast<bool>(current_context());
    };
    BOOST_REQUIRE(transaction(node, "upload", run,
                              node.entities<int>("file", make, {.store = store}).value()));
    // The calls of a second database have another layout.
    return transaction(node, "archive", run,
                       node.entities<int>("old-file", make, {.store = archive}).value());
  });
  const trace_span span{nodes->node(), "outer", {"", "", "key=" + std::string(3000, 'v')}};
  const auto files = nodes->entities<int>("file");
  for (const auto& target :
       {files, once(files), nodes->transaction("upload"), nodes->transaction("archive")}) {
    const auto handle = traced(target, span.context());
    BOOST_TEST(!nodes->call<bool>(handle, 1, std::string(logging_bytes_max - 1000, 'x')));
    BOOST_TEST(nodes->call<bool>(handle, 1, std::string(logging_bytes_max - 5000, 'x')));
  }
  BOOST_TEST(tracing_metrics_of(nodes->node()).contexts_dropped == 4U);
}

BOOST_AUTO_TEST_CASE(the_timeout_of_a_service_ends_the_span_of_its_attempt) {
  const auto make = [](caf::stateful_actor<int>* self, int) -> caf::behavior {
    return {[self](int) {
              (void)request_durable(self, service(cluster::of(self->system()), "mail").value(),
                                    std::tuple{true});
            },
            [](bool) {}};
  };
  const auto hang = [](caf::event_based_actor* self) -> caf::behavior {
    // A promise of CAF 1.x would keep this actor alive after the test.
    return {[self, requests = std::make_shared<std::deque<open_request>>()](const std::string&) {
      requests->emplace_back(*self->current_mailbox_element());
      return caf::delegated<int>{};
    }};
  };
  nodes->restart("host-1", [=](cluster& node, const auto& store) {
    BOOST_REQUIRE(node.entities<int>("order", make, {.store = store}));
    const auto client = test::spawn_role(detail::system_access::of(node), hang);
    const auto provider = [client](caf::actor_system&) { return caf::actor{client}; };
    return service(node, "mail", provider, {.store = store, .timeout = 2s});
  });
  nodes->call(traced(nodes->entities<int>("order"), trace_span{nodes->node(), "outer"}.context()),
              1, 0);
  nodes->advance(5s);
  const auto spans = nodes->spans();
  const auto attempt = std::ranges::find(spans, "service mail", &span_record::name);
  BOOST_TEST_REQUIRE((attempt != spans.end()));
  BOOST_TEST((attempt->error == to_string(errc::timeout) && attempt->end - attempt->start == 2s));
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
