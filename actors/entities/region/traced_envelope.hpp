/// The trace context of a message on its way between regions.
#pragma once

#include <string>
#include <string_view>

#include <caf/mailbox_element.hpp>

#include "actors/entities/spans/entity_span.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/entity_message.hpp"
#include "caf_gossip/trace_context.hpp"

namespace caf_gossip {

class shard_region;

/// Addresses a message to a region that has `trace_contexts`. Only a message with a context gets a
/// `traced_header`.
[[nodiscard]] caf::mailbox_element_ptr address_with_context(entity_message&& message);

/// Decodes the context of an inbox row, and counts a context that was dropped.
[[nodiscard]] trace_context load_context(shard_region& region, std::string_view stored);

/// See `entity_span::describe`.
void describe_entity_span(const entity_span& span, std::string_view operation,
                          const shard_region& region, const std::string& key,
                          span_kind kind = span_kind::internal);

/// Record a span for a message that reaches no handler.
void trace_rejection(shard_region& region, const entity_message& message, const error& reason);
void trace_replay(shard_region& region, const entity_payload& request);

} // namespace caf_gossip
