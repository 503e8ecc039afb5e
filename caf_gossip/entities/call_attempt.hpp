/// What a core and its shell exchange about the calls of a service or a transaction.
#pragma once

#include <cstdint>
#include <string>

#include "caf_gossip/entities/commit_group.hpp"

namespace caf_gossip::detail {

struct call_attempt {
  inbox_id call{};
  /// Unique for one queue in one process.
  std::uint64_t number = 0;
};

struct attempt_outcome {
  enum class kind : std::uint8_t {
    /// `content` is the payload of the response or the refusal. If it is empty, none is sent.
    response,
    /// A transaction has consumed the call, and inserted its response.
    committed,
    /// For these, `content` is the text of the error. The last parks the call.
    failure,
    lost_host,
    poison,
  };

  kind result = kind::failure;
  std::string content{};
};

} // namespace caf_gossip::detail
