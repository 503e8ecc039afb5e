/// The requests, responses and calls of simulated actors. Their values are short texts.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/keyed_call.hpp"
#include "caf_gossip/entities/turn/nested_call.hpp"

namespace caf_gossip::test {

struct model_request final : entity_payload {
  explicit model_request(std::size_t number, std::string content = {})
      : id(number), values(std::move(content)) {}
  [[nodiscard]] static const model_request& of(const entity_payload& payload) {
    return static_cast<const model_request&>(payload);
  }

  std::size_t id;
  std::string values;
};

/// A response or a call that waits for its turn's commit.
struct model_output final : entity_payload {
  using callback = std::function<void(const std::optional<error>& failure)>;

  explicit model_output(callback action) : on_release(std::move(action)) {}
  static void release(const entity_payload& payload, const std::optional<error>& failure) {
    static_cast<const model_output&>(payload).on_release(failure);
  }

  callback on_release;
};

struct model_response {
  [[nodiscard]] static model_response rejection(const error& reason) {
    return {tl::unexpected<error>{reason}, false};
  }

  /// For the failure of a call whose key can still take effect.
  void leave_in_doubt(bool is_for_handler) {
    value = tl::unexpected<error>{detail::leave_in_doubt(value.error(), is_for_handler)};
    was_delivered = true;
  }

  /// A handler's own error travels as a value, from `encode_refusal`.
  expected<std::string> value;
  bool was_delivered = true;
  /// The error comes from a receipt, so no retry can change it.
  bool is_final = false;
};

struct model_call {
  /// Without a type, the key is the name of a transaction.
  row_id target;
  std::string values;
  /// Only a call with a key is retried.
  std::optional<detail::keyed_call> key{};
  /// Runs once, unless the caller's process exits first.
  std::function<void(model_response, detail::call_end)> on_end{};
  duration retry_for = std::chrono::seconds{3};
  /// The durable request that a transaction responds to.
  std::optional<entity_action::start_call> queued{};
};

} // namespace caf_gossip::test
