/// A purge that says what remains of deleted entities. Docs: operate/erasure.md.
#pragma once

#include <chrono>
#include <cstddef>
#include <string>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/transactional_store.hpp"

namespace caf_gossip {

/// Rows that still name deleted entities.
struct purge_remnant {
  /// Such as "tombstone", "receipt" or "reply_token". Later releases may add kinds.
  std::string kind;
  /// The entity type or service that holds them.
  std::string type;
  /// At least so many.
  std::size_t count = 0;
  /// For people: why they remain, and what removes them.
  std::string reason;
};

struct purge_report : purge_result {
  /// The open service calls among `discarded_messages`. An earlier attempt may have taken effect.
  std::size_t withdrawn_calls = 0;
  /// If a purge of a built-in store has run and this is empty, the erasure is finished.
  std::vector<purge_remnant> remains{};
};

/// Like `transactional_store::purge_tombstones`, whose result has only some sums of `remains`.
[[nodiscard]] expected<purge_report>
purge_deleted(transactional_store& store, const std::string& type, std::chrono::milliseconds grace);

} // namespace caf_gossip
