/// What `doctor` reports: a problem, and what an operator can do about it.
#pragma once

#include <string>

namespace caf_gossip {

struct finding {
  std::string what;
  std::string advice;
  /// Only for durable messages. `doctor` merges the findings of all hosts that agree in both. The
  /// reader of a gossiped finding sets `type`.
  std::string delivery_cause{};
  std::string type{};

  friend bool operator==(const finding&, const finding&) = default;
};

} // namespace caf_gossip
