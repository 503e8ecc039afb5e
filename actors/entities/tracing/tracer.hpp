/// Starts and records the spans of one node.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/span_record.hpp"

namespace caf_gossip::detail {

struct tracer_setup;

/// A span that has its id. Finish it if other spans may name it as their parent.
struct open_span {
  /// The context of the work inside the span. It is the parent's if this node records nothing.
  trace_context context{};
  std::uint64_t parent_span_id = 0;
  bool is_recording = false;
};

/// Thread-safe. Only `set_sink` and `stop` block, so the other calls may be made under any lock.
/// Times are those of the actor system's clock.
class tracer {
public:
  /// `finish` cuts what exceeds these limits.
  static constexpr std::size_t attributes_max = 128;
  static constexpr std::size_t text_bytes_max = 4096;

  explicit tracer(tracer_setup setup);
  ~tracer();

  /// Whether this node has a collector or a sink. If not, the library must start no trace itself.
  [[nodiscard]] bool is_enabled() const;
  /// Whether a child of `parent` would be recorded. Ask before building names and attributes.
  [[nodiscard]] bool records(const trace_context& parent) const;
  /// Whether entity ids may be attributes.
  [[nodiscard]] bool records_entity_ids() const;
  void record_entity_ids(bool is_wanted);

  /// The child of the untraced context is untraced. Any other `parent` without a span gets a root.
  [[nodiscard]] open_span start(const trace_context& parent);
  /// Starts and samples a new trace, with the baggage of `cause`.
  [[nodiscard]] open_span start_root(const trace_context& cause = {});
  /// Fills in the fields of `record` from `context` on. Does nothing unless `span` is recording.
  void finish(const open_span& span, time_point start, time_point end, span_record record);

  /// Also valid after `stop`.
  [[nodiscard]] time_point now() const;
  [[nodiscard]] tracing_metrics metrics() const;
  void set_sink(span_sink sink);
  /// Flushes the queues for a limited time. Later spans are not recorded.
  void stop();

private:
  struct state;

  const std::unique_ptr<state> state_;
};

} // namespace caf_gossip::detail
