/// Executes the `effect_query` of several entity types, with one call of the store for each part.
#pragma once

#include <span>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/effect_query.hpp"
#include "caf_gossip/transactional_store.hpp"

namespace caf_gossip {

/// Blocks, and passes the store's exceptions on.
[[nodiscard]] expected<std::vector<detail::effect_rows>>
execute_queries(transactional_store& store, std::span<const detail::effect_query> queries);

} // namespace caf_gossip
