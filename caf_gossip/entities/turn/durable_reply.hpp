/// What the sender of a durable message gets for the result of its handler.
#pragma once

#include <cstdint>
#include <string>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/turn/entity_turn.hpp"

namespace caf_gossip::detail {

enum class result_kind : std::uint8_t {
  value,
  /// The handler has returned an error, also through a promise.
  refusal,
  /// No handler matches the message.
  unhandled,
  /// No result will come: the promise is destroyed, or CAF has suppressed an empty result.
  dropped,
};

struct handler_result {
  result_kind kind = result_kind::value;
  /// Of an error.
  std::string text{};
  /// The payload for the sender's inbox; empty if the sender gets nothing. For a durable
  /// request it is only the response or the refusal; if it is empty, `text` and `code` say why.
  std::string reply{};
  errc code = errc::entity_failed;
  /// The error says that a request may have taken effect.
  bool is_unknown = false;
  /// Another actor has delivered the result.
  bool is_external = false;
  /// The error says that a request was shed or not delivered.
  bool is_not_run = false;

  [[nodiscard]] bool is_error() const {
    return kind == result_kind::refusal || kind == result_kind::unhandled;
  }
};

/// Adds the reply to the present turn. After an error, fail the turn.
[[nodiscard]] expected<void> reply_to(entity_turn& turn, const inbox_message& message,
                                      const handler_result& result);

} // namespace caf_gossip::detail
