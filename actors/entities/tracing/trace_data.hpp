/// The contents of a `trace_context`, and its form on the wire and in a store.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "caf_gossip/trace_context.hpp"

namespace caf_gossip::detail {

/// Invariants: both ids are zero or neither is, and the headers are valid and within their limits.
struct trace_data {
  static constexpr std::uint8_t sampled_flag = 1;
  static constexpr std::uint8_t random_id_flag = 2;

  /// The high half comes first.
  std::array<std::uint64_t, 2> trace_id{};
  std::uint64_t span_id = 0;
  std::uint8_t flags = 0;
  /// The program has parsed this context from headers.
  bool is_incoming = false;
  /// Parsing has dropped a header or an entry.
  bool was_malformed = false;
  /// The durable messages between the root and this span.
  std::uint32_t durable_hops = 0;
  /// Null if empty. The spans of a trace share these strings.
  std::shared_ptr<const std::string> tracestate{};
  std::shared_ptr<const std::string> baggage{};

  /// Returns the default values for the untraced context.
  [[nodiscard]] static const trace_data& of(const trace_context& context);
  [[nodiscard]] trace_context to_context() const;
};

[[nodiscard]] std::string trace_hex(std::uint64_t value, std::size_t digits = 16);

/// Printable ASCII: "TRACEPARENT HOPS BAGGAGE TRACESTATE". Empty for the untraced context.
[[nodiscard]] std::string encode_context(const trace_context& context);
/// Returns the untraced context if `text` is malformed.
[[nodiscard]] trace_context decode_context(std::string_view text);

/// Appends " trace_id=..." to a log line, if `context` has a trace.
[[nodiscard]] std::string with_trace_id(std::string line, const trace_context& context);

} // namespace caf_gossip::detail
