#include "actors/entities/region/traced_envelope.hpp"

#include <utility>

#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/spans/entity_span.hpp"
#include "actors/entities/tracing/trace_data.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "seam/entities/entity_envelope.hpp"
#include "seam/mailbox.hpp"
#include "seam/messages.hpp"

namespace caf_gossip {

namespace {

const trace_context& context_in(const entity_payload& payload) {
  return static_cast<const entity_envelope&>(payload).trace;
}

} // namespace

caf::mailbox_element_ptr address_with_context(entity_message&& message) {
  const auto context = context_in(*message.payload);
  auto plain = entity_envelope::address(entity_envelope::addressee::region, std::move(message));
  if (!context)
    return plain;
  const auto values = compat::take_content(*plain);
  const auto& header = values.get_as<entity_header>(0);
  auto element = compat::make_passed(
      plain->sender, plain->mid,
      compat::concat_copies(
          caf::make_message(traced_header{header, detail::encode_context(context)}),
          compat::without_first(values)),
      header.may_be_seen);
  compat::set_stages(*element, compat::take_stages(*plain));
  return element;
}

trace_context load_context(shard_region& region, std::string_view stored) {
  if (stored.empty())
    return {};
  auto context = detail::decode_context(stored);
  if (!context)
    ++region.wire().counters().contexts_dropped;
  return context;
}

void describe_entity_span(const entity_span& span, std::string_view operation,
                          const shard_region& region, const std::string& key, span_kind kind) {
  span.describe(operation, region.name(), region.type().key_type, key, kind);
}

void trace_rejection(shard_region& region, const entity_message& message, const error& reason) {
  const entity_span span{region.system(), context_in(*message.payload), message.payload->arrival};
  describe_entity_span(span, "mailbox", region, message.header.key);
  span.fail(reason);
  span.finish();
}

void trace_replay(shard_region& region, const entity_payload& request) {
  const entity_span span{region.system(), context_in(request), request.arrival};
  span.describe("receipt", region.name(), span_kind::server);
  span.set_attribute("caf.stored_response", true);
  span.finish();
}

} // namespace caf_gossip
