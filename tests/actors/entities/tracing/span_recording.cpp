// The tracer, its queues and their limits. tests/tracing/ has the export.
#include <atomic>
#include <chrono>
#include <future>
#include <stdexcept>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/entities/tracing/span_queue.hpp"
#include "actors/entities/tracing/tracer.hpp"
#include "actors/entities/tracing/tracer_setup.hpp"
#include "tests/support/net/eventually.hpp"

namespace caf_gossip::test {

namespace {

constexpr std::chrono::hours forever{1};
const std::string caller = "00-0123456789abcdef00000000000000ff-00000000000000a1-0";

struct recording_node {
  void record(span_record span = {}) {
    tracer.finish(tracer.start_root(), {}, {}, std::move(span));
  }
  void collect() {
    tracer.set_sink([this](const span_record& span) { spans.push_back(span); });
  }

  std::vector<span_record> spans;
  std::string warnings;
  detail::tracer tracer{
      {.warn = [this](const std::string& text) { warnings += text; }, .flush_limit = forever}};
};

/// Returns how many of `count` spans a queue holds while its exporter hangs.
std::uint64_t held_spans(const span_record& span, std::uint64_t count, std::size_t spans_max) {
  std::promise<void> sending;
  std::promise<void> cancelled;
  const auto send = [&](std::span<const span_record>) {
    sending.set_value();
    cancelled.get_future().wait();
    return detail::export_result{1};
  };
  const auto reports = std::make_shared<detail::export_reports>();
  reports->warn = [](const std::string&) {};
  const auto queue = std::make_shared<detail::span_queue>(
      detail::span_exporter{send, [&] { cancelled.set_value(); }},
      detail::span_batching{spans_max, 1, forever}, reports);
  queue->push({});
  sending.get_future().wait();
  for (std::uint64_t i = 0; i < count; ++i)
    queue->push(span);
  const auto held = count - reports->dropped;
  queue->stop({});
  BOOST_TEST(reports->dropped.load() == count + 1);
  return held;
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(span_recording, recording_node)

BOOST_AUTO_TEST_CASE(a_node_without_a_sink_passes_the_parent_on) {
  const auto span = tracer.start({caller + "1"});
  BOOST_TEST(!span.is_recording);
  BOOST_TEST(span.context.traceparent() == caller + "1");
  BOOST_TEST(!tracer.start_root().context.is_sampled());
}

BOOST_AUTO_TEST_CASE(children_follow_the_decision_of_the_root) {
  collect();
  BOOST_TEST(!tracer.start({}).context);
  BOOST_TEST(tracer.start(tracer.start({caller + "1"}).context).is_recording);
  const auto unsampled = tracer.start(tracer.start({caller + "0", "", "a=b"}).context);
  BOOST_TEST(!unsampled.is_recording);
  BOOST_TEST(unsampled.context.baggage() == "a=b");
}

BOOST_AUTO_TEST_CASE(a_malformed_header_starts_a_trace_and_is_counted) {
  collect();
  for (const char* header : {"", "garbage"}) {
    const auto root = tracer.start({header, "", "a=b"});
    BOOST_TEST(root.is_recording);
    BOOST_TEST(root.parent_span_id == 0U);
    BOOST_TEST(tracer.start(root.context).context.baggage() == "a=b");
  }
  BOOST_TEST(tracer.metrics().headers_malformed == 1U);
}

BOOST_AUTO_TEST_CASE(new_traces_are_rate_limited) {
  time_point now{};
  detail::tracer limited{{.virtual_clock = [&] { return now; }}};
  limited.set_sink([](const span_record&) {});
  for (const int count : {5001, 501}) {
    for (int i = 0; i < count; ++i)
      limited.finish(limited.start_root(), now, now, {});
    now += std::chrono::seconds{1};
  }
  BOOST_TEST(limited.metrics().spans_exported == 5500U);
  BOOST_TEST(limited.metrics().traces_rate_limited == 2U);
}

BOOST_AUTO_TEST_CASE(large_spans_are_cut) {
  collect();
  span_record span{std::string(4096, 'x')};
  for (int i = 0; i < 128; ++i)
    span.attributes[std::to_string(i)] = span.name;
  record(span);
  span.name = std::string(4095, 'x') + "\xc3\xa4";
  span.attributes["0"] = span.name;
  span.attributes["z"] = true;
  record(span);
  tracer.stop();
  BOOST_TEST(spans.at(1).name.size() == 4095U);
  BOOST_TEST(std::get<std::string>(spans.at(1).attributes.at("0")).size() == 4095U);
  BOOST_TEST(spans.at(1).attributes.size() == 128U);
  BOOST_TEST(tracer.metrics().spans_truncated == 1U);
}

BOOST_AUTO_TEST_CASE(a_full_queue_drops_and_counts) {
  BOOST_TEST(held_spans({}, 20, 8) == 8U);
  BOOST_TEST(held_spans({std::string(1U << 20U, 'x')}, 70, 1000) == 63U);
}

BOOST_AUTO_TEST_CASE(a_throwing_sink_loses_only_that_span) {
  tracer.set_sink([](const span_record& span) {
    if (span.name == "bad")
      throw std::runtime_error{"broken"};
  });
  record({"bad"});
  record({"good"});
  tracer.set_sink({});
  BOOST_TEST(tracer.metrics().spans_exported == 1U);
  BOOST_TEST(tracer.metrics().spans_dropped == 1U);
  BOOST_TEST(warnings.ends_with("the span sink threw: broken"));
}

BOOST_AUTO_TEST_CASE(a_sink_may_remove_itself) {
  tracer.set_sink([this](const span_record&) { tracer.set_sink({}); });
  record();
  BOOST_TEST(eventually([&] { return tracer.metrics().spans_exported == 1; }));
  BOOST_TEST(!tracer.is_enabled());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
