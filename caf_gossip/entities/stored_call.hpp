/// A keyed call of an entity, in the form that outlives its activation. A call queue repeats it
/// with the same key.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "caf_gossip/entities/byte_codec.hpp"
#include "caf_gossip/entities/message_kind.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip::detail {

struct stored_call {
  /// The receiver's type and key; without a type, `target` is the name of a transaction.
  std::string type;
  std::string target;
  /// As in a `keyed_request`.
  std::string id;
  wake_time expires_at = 0;
  std::string message;
  /// The trace context. An untraced call stores no bytes for it.
  std::string trace{};

  friend bool operator==(const stored_call&, const stored_call&) = default;
};

[[nodiscard]] inline std::string encode_stored_call(const stored_call& call) {
  std::string payload(1, payload_prefix::stored_call);
  append_text(payload, call.type);
  append_text(payload, call.target);
  append_text(payload, call.id);
  append_number(payload, call.expires_at);
  append_text(payload, call.message);
  if (!call.trace.empty())
    append_text(payload, call.trace);
  return payload;
}

/// Returns nothing for any other payload.
[[nodiscard]] inline std::optional<stored_call> decode_stored_call(std::string_view payload) {
  if (!is_stored_call(payload))
    return std::nullopt;
  byte_reader reader{payload.substr(1)};
  stored_call call{std::string{reader.text()}, std::string{reader.text()},
                   std::string{reader.text()}, reader.number<wake_time>(),
                   std::string{reader.text()}};
  if (!reader.is_complete())
    call.trace = reader.text();
  if (!reader.is_complete())
    return std::nullopt;
  return call;
}

} // namespace caf_gossip::detail
