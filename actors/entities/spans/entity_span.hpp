/// A span of the entity layer. Its name is an operation and a subject, as in "commit order".
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include <caf/fwd.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/span_record.hpp"

namespace caf_gossip {

/// Copies share the span. A span is recorded only after `describe`, and at most once: by `finish`,
/// or as a failure when its last copy is destroyed. Only `finish` is thread-safe.
class entity_span {
public:
  entity_span() = default;
  /// Without `start` the span starts now.
  entity_span(caf::actor_system& sys, const trace_context& parent, time_point start = never);
  /// Starts a new trace, with a link to `cause` and its baggage. Without a cause, a trace that this
  /// node does not record has no context.
  [[nodiscard]] static entity_span root(caf::actor_system& sys, const trace_context& cause);

  /// For the work inside the span, also if the span is not recorded.
  [[nodiscard]] const trace_context& context() const { return context_; }
  [[nodiscard]] bool is_recording() const { return recording_ != nullptr; }

  void describe(std::string_view operation, std::string_view subject, span_kind kind) const;
  /// The subject is the entity's type. It may run the program's `inspect`, so hold no lock.
  void describe(std::string_view operation, const std::string& type, const std::string& key_type,
                const std::string& key, span_kind kind) const;
  void append_to_name(const std::string& text) const;
  void set_attribute(const char* key, span_value value) const;
  /// The first failure counts.
  void fail(const error& failure, bool is_exception = false) const;
  void finish(time_point end = never) const;

  /// Returns a span with the same subject and attributes.
  [[nodiscard]] entity_span child(std::string_view operation, time_point start = never) const;

private:
  struct recording;

  trace_context context_;
  std::shared_ptr<recording> recording_;
};

} // namespace caf_gossip
