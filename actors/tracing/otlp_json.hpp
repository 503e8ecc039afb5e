/// OTLP's JSON encoding of spans.
#pragma once

#include <span>
#include <string>

#include "caf_gossip/span_record.hpp"

namespace caf_gossip::detail {

/// Returns an `ExportTraceServiceRequest`. Invalid UTF-8 becomes U+FFFD, because a collector may
/// otherwise reject the whole batch.
[[nodiscard]] std::string encode_otlp_json(const span_attributes& resource,
                                           std::span<const span_record> spans);

} // namespace caf_gossip::detail
