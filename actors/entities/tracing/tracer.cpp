#include "actors/entities/tracing/tracer.hpp"

#include <algorithm>
#include <atomic>
#include <iterator>
#include <mutex>
#include <random>
#include <utility>

#include "actors/entities/tracing/otlp_exporter.hpp"
#include "actors/entities/tracing/span_queue.hpp"
#include "actors/entities/tracing/trace_data.hpp"
#include "actors/entities/tracing/tracer_setup.hpp"
#include "caf_gossip/base/text/thrown.hpp"

namespace caf_gossip::detail {

namespace {

/// Never 0.
std::uint64_t random_trace_number() {
  // On the heap, so that threads without spans do not pay for its 2.5 kB.
  thread_local const auto generator = [] {
    std::random_device device;
    std::seed_seq seed{device(), device(), device(), device()};
    return std::make_unique<std::mt19937_64>(seed);
  }();
  return std::max<std::uint64_t>((*generator)(), 1);
}

/// Returns whether the span exceeded a limit.
bool truncate_span(span_record& span) {
  auto& attributes = span.attributes;
  bool is_truncated =
      std::erase_if(attributes,
                    [](const auto& entry) { return entry.first.size() > tracer::text_bytes_max; })
      > 0;
  if (attributes.size() > tracer::attributes_max) {
    attributes.erase(std::next(attributes.begin(), tracer::attributes_max), attributes.end());
    is_truncated = true;
  }
  const auto cut = [&is_truncated](std::string* text) {
    if (text != nullptr && text->size() > tracer::text_bytes_max) {
      *text = std::string{beginning_of(*text, tracer::text_bytes_max)};
      is_truncated = true;
    }
  };
  cut(&span.name);
  cut(span.error ? &*span.error : nullptr);
  for (auto& entry : attributes)
    cut(std::get_if<std::string>(&entry.second));
  return is_truncated;
}

} // namespace

struct tracer::state {
  /// `finish` uses a copy, outside the lock.
  struct destinations {
    std::shared_ptr<span_queue> collector;
    std::shared_ptr<span_queue> sink;
    std::shared_ptr<span_sink> inline_sink;
  };

  explicit state(tracer_setup from) : setup(std::move(from)) { reports->warn = setup.warn; }

  void update_enabled() {
    is_enabled = !is_stopped
                 && (targets.collector || targets.sink || targets.inline_sink || setup.test_sink);
  }

  /// The offset changes only when the wall clock is set, so that adjacent spans stay adjacent.
  duration time_of_day_offset() {
    if (setup.virtual_clock)
      return setup.virtual_epoch;
    constexpr std::chrono::milliseconds tolerance{1};
    const auto before = std::chrono::steady_clock::now().time_since_epoch();
    const auto time_of_day = std::chrono::system_clock::now().time_since_epoch();
    const auto after = std::chrono::steady_clock::now().time_since_epoch();
    if (time_of_day < before + offset - tolerance || time_of_day > after + offset + tolerance)
      offset = time_of_day - after;
    return offset;
  }

  /// Sets or clears the sampled flag.
  void sample(trace_data& data, std::optional<bool> incoming, time_point now) {
    const std::lock_guard guard{mutex};
    const auto decision = sampler.decide(data.trace_id[1], incoming, now);
    traces_rate_limited += decision == trace_sampler::decision::rate_limited ? 1 : 0;
    data.flags &= trace_data::random_id_flag;
    if (decision == trace_sampler::decision::sampled)
      data.flags |= trace_data::sampled_flag;
  }

  const tracer_setup setup;
  const std::shared_ptr<export_reports> reports = std::make_shared<export_reports>();
  std::atomic<bool> records_entity_ids{false};
  std::atomic<std::uint64_t> spans_truncated{0};
  std::atomic<std::uint64_t> traces_rate_limited{0};
  std::atomic<std::uint64_t> headers_malformed{0};

  /// A leaf. It guards the following fields, of which the flags may be read without it.
  std::mutex mutex;
  std::atomic<bool> is_enabled{false};
  std::atomic<bool> is_stopped{false};
  destinations targets;
  trace_sampler sampler = setup.settings.sampler;
  duration offset{};
};

tracer::tracer(tracer_setup setup) : state_(std::make_unique<state>(std::move(setup))) {
  if (const auto& settings = state_->setup.settings; settings.endpoint)
    if (const auto thrown = thrown_by([&] {
          state_->targets.collector = std::make_shared<span_queue>(
              make_otlp_exporter(settings), settings.batching, state_->reports);
        }))
      state_->setup.warn("no spans are exported: " + *thrown);
  state_->update_enabled();
}

tracer::~tracer() {
  stop();
}

bool tracer::is_enabled() const {
  return state_->is_enabled;
}

bool tracer::records(const trace_context& parent) const {
  return parent.is_sampled() && is_enabled();
}

bool tracer::records_entity_ids() const {
  return state_->records_entity_ids;
}

void tracer::record_entity_ids(bool is_wanted) {
  state_->records_entity_ids = is_wanted;
}

open_span tracer::start(const trace_context& parent) {
  const auto& origin = trace_data::of(parent);
  if (origin.was_malformed)
    ++state_->headers_malformed;
  if (parent && origin.span_id == 0)
    return start_root(parent);
  if (!origin.is_incoming && !records(parent))
    return {parent};
  auto data = origin;
  data.is_incoming = data.was_malformed = false;
  // A node that records nothing passes its parent on, so that the trace has no missing span.
  if (!is_enabled())
    return {data.to_context()};
  if (origin.is_incoming)
    state_->sample(data, parent.is_sampled(), now());
  data.span_id = random_trace_number();
  return {data.to_context(), origin.span_id, (data.flags & trace_data::sampled_flag) != 0};
}

open_span tracer::start_root(const trace_context& cause) {
  trace_data data{.trace_id = {random_trace_number(), random_trace_number()},
                  .span_id = random_trace_number(),
                  .baggage = trace_data::of(cause).baggage};
  if (is_enabled())
    state_->sample(data, std::nullopt, now());
  return {data.to_context(), 0, (data.flags & trace_data::sampled_flag) != 0};
}

void tracer::finish(const open_span& span, time_point start, time_point end, span_record record) {
  if (!span.is_recording || !is_enabled())
    return;
  std::unique_lock guard{state_->mutex};
  const auto targets = state_->targets;
  const std::chrono::system_clock::time_point epoch{state_->time_of_day_offset()};
  guard.unlock();
  record.context = span.context;
  record.parent_span_id = span.parent_span_id == 0 ? "" : trace_hex(span.parent_span_id);
  record.node = state_->setup.node;
  record.start = epoch + start.time_since_epoch();
  record.end = epoch + std::max(start, end).time_since_epoch();
  if (truncate_span(record))
    ++state_->spans_truncated;
  if (state_->setup.test_sink)
    state_->setup.test_sink(record);
  if (auto& reports = *state_->reports; targets.inline_sink)
    ++(thrown_by([&] { (*targets.inline_sink)(record); }) ? reports.dropped : reports.exported);
  if (targets.sink)
    targets.sink->push(record);
  if (targets.collector)
    targets.collector->push(std::move(record));
}

time_point tracer::now() const {
  const auto& clock = state_->setup.virtual_clock;
  return clock && !state_->is_stopped ? clock() : std::chrono::steady_clock::now();
}

tracing_metrics tracer::metrics() const {
  return {state_->reports->exported, state_->reports->dropped, state_->spans_truncated,
          state_->traces_rate_limited, state_->headers_malformed};
}

void tracer::set_sink(span_sink sink) {
  state::destinations other;
  if (sink && state_->setup.virtual_clock) {
    other.inline_sink = std::make_shared<span_sink>(std::move(sink));
  } else if (sink) {
    auto send = [sink = std::move(sink)](std::span<const span_record> batch) {
      sink(batch.front());
      return export_result{};
    };
    other.sink = std::make_shared<span_queue>(span_exporter{std::move(send)},
                                              span_batching{.batch_spans_max = 1}, state_->reports);
  }
  if (const std::lock_guard guard{state_->mutex}; !state_->is_stopped) {
    state_->targets.sink.swap(other.sink);
    state_->targets.inline_sink.swap(other.inline_sink);
    state_->update_enabled();
  }
  if (other.sink)
    other.sink->stop(state_->setup.flush_limit);
}

void tracer::stop() {
  std::unique_lock guard{state_->mutex};
  const auto targets = std::exchange(state_->targets, {});
  state_->is_stopped = true;
  state_->update_enabled();
  guard.unlock();
  for (auto* queue : {targets.collector.get(), targets.sink.get()})
    if (queue != nullptr)
      queue->stop(state_->setup.flush_limit);
}

} // namespace caf_gossip::detail
