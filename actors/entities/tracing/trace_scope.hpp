/// Sets `current_context` for a thread.
#pragma once

#include <utility>

#include "caf_gossip/trace_context.hpp"

namespace caf_gossip::detail {

/// Scopes nest. A scope with the untraced context hides the outer scopes.
class trace_scope {
public:
  explicit trace_scope(trace_context context)
      : context_(std::move(context)), outer_(std::exchange(innermost, &context_)) {}
  ~trace_scope() { innermost = outer_; }

  trace_scope(const trace_scope&) = delete;
  trace_scope& operator=(const trace_scope&) = delete;

  /// The inline form of `current_context`.
  [[nodiscard]] static trace_context current() {
    return innermost != nullptr ? *innermost : trace_context{};
  }

private:
  static inline thread_local const trace_context* innermost = nullptr;

  const trace_context context_;
  const trace_context* const outer_;
};

} // namespace caf_gossip::detail
