/// Reads the reply tokens of an entity from its store, without an activation.
#pragma once

#include <span>
#include <vector>

#include "actors/stores/monitored_call.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/token_items.hpp"
#include "caf_gossip/transactional_store.hpp"

namespace caf_gossip::detail {

/// `calls` is from the entity's record. If items have some tokens, this blocks, and reads that
/// record again in one snapshot with all items.
[[nodiscard]] inline expected<token_map>
load_tokens(transactional_store& store, const row_id& entity, const open_calls& calls) {
  if (calls.in_items.count == 0)
    return calls.tokens;
  return with_count(store.load_entities(std::span{&entity, 1}), 1)
      .and_then([](const std::vector<stored_entity>& loaded) {
        return decode_record(loaded.front().row.state).map([&](const entity_record& record) {
          return all_tokens(record.calls, loaded.front().items);
        });
      });
}

} // namespace caf_gossip::detail
