/// Distributed tracing of entity requests. Docs: guide/tracing.md.
#pragma once

#include <concepts>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/actor_control_block.hpp>
#include <caf/fwd.hpp>

#include "caf_gossip/span_record.hpp"
#include "caf_gossip/trace_context.hpp"

namespace caf_gossip {

class cluster;

namespace detail {

[[nodiscard]] caf::strong_actor_ptr make_traced_handle(const caf::strong_actor_ptr& target,
                                                       const trace_context& context);

} // namespace detail

/// A span of the program. Copies share the span, which ends with the last copy. Thread-safe.
class trace_span {
public:
  /// Starts a child of `parent`, or a new trace if `parent` names no span. The kind is `server` if
  /// `parent` was parsed from headers, and else `internal`.
  trace_span(const cluster& node, std::string name,
             const trace_context& parent = current_context());
  trace_span(caf::actor_system& sys, std::string name,
             const trace_context& parent = current_context());

  /// There is no move, so that no object is left without its span.
  trace_span(const trace_span&) = default;
  trace_span& operator=(const trace_span&) = default;

  /// Pass it to `traced`.
  [[nodiscard]] trace_context context() const;

  void set_attribute(std::string key, span_value value) const;
  /// For sizes, which `span_value` refuses.
  void set_attribute(std::string key, std::same_as<std::uint64_t> auto value) const {
    set_attribute(std::move(key), std::in_range<std::int64_t>(value)
                                      ? span_value{static_cast<std::int64_t>(value)}
                                      : span_value{std::to_string(value)});
  }
  void set_error(std::string message) const;
  /// Ends the span now. Later changes have no effect.
  void end() const;

private:
  class state;

  std::shared_ptr<state> state_;
};

/// Returns a handle whose messages carry `context`. `target` comes from this node's `entities`,
/// `entity_ref`, `once` or `transaction`. Messages become the children of a `trace_span` only
/// through such a handle. An event keeps its context, so rebuilding a follower adds spans to the
/// original traces.
template <class Handle>
[[nodiscard]] Handle traced(const Handle& target, const trace_context& context) {
  return caf::actor_cast<Handle>(
      detail::make_traced_handle(caf::actor_cast<caf::strong_actor_ptr>(target), context));
}

/// For a service's actor on the hosting node: the context of the call that it is handling. Read it
/// before `make_response_promise`. For any other message it is `current_context()`.
[[nodiscard]] trace_context current_context(caf::local_actor* self);

/// Passes this node's sampled spans to `sink`, one at a time, on a thread of the library. The OTLP
/// export is independent of the sink. An empty function removes the sink. The previous sink gets
/// its queued spans for up to 750 ms, and has finished when this call returns.
///
/// The sink runs until the node has shut down, so let it own what it uses. In the test kit it runs
/// synchronously, and must not call the cluster. A node without a collector or sink samples no new
/// trace, but passes trace contexts on.
void set_span_sink(const cluster& node, span_sink sink);

/// Adds entity ids to this node's spans. Off by default, because erasure cannot reach a collector.
void trace_entity_ids(const cluster& node, bool is_wanted = true);

[[nodiscard]] tracing_metrics tracing_metrics_of(const cluster& node);

} // namespace caf_gossip
