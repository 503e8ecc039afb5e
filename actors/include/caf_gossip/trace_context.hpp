/// W3C trace context and baggage. Docs: guide/tracing.md.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

namespace detail {
struct trace_data;
} // namespace detail

/// Names a span, and carries the request's baggage. Immutable, and cheap to copy.
class trace_context {
public:
  /// The context of an untraced request. All its strings are empty.
  trace_context() = default;

  /// Parses HTTP header values; join repeated headers with commas. If `traceparent` is empty or
  /// malformed, the context keeps only the baggage, and its first span starts a new trace.
  trace_context(std::string_view traceparent, std::string_view tracestate = {},
                std::string_view baggage = {});

  /// False for an untraced request.
  explicit operator bool() const { return data_ != nullptr; }

  /// The header values for a call to another system.
  [[nodiscard]] std::string traceparent() const;
  [[nodiscard]] std::string tracestate() const;
  [[nodiscard]] std::string baggage() const;

  /// 32 hexadecimal digits.
  [[nodiscard]] std::string trace_id() const;
  /// 16 hexadecimal digits.
  [[nodiscard]] std::string span_id() const;
  [[nodiscard]] bool is_sampled() const;

  /// Returns the percent-decoded value of a baggage entry.
  [[nodiscard]] std::optional<std::string> baggage(std::string_view key) const;
  /// Returns a copy with this entry added or replaced. Errors: invalid_argument, if `key` is no
  /// HTTP token, or the baggage would exceed 180 entries or 8 KiB.
  [[nodiscard]] expected<trace_context> with_baggage(std::string_view key,
                                                     std::string_view value) const;

private:
  friend struct detail::trace_data;

  std::shared_ptr<const detail::trace_data> data_;
};

/// The context of the entity handler, continuation, transaction or service function that runs on
/// this thread. Anywhere else it is the untraced context.
[[nodiscard]] trace_context current_context();

} // namespace caf_gossip
