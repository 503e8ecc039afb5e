/// Implements `entity_options::store_json` for one entity type on one host.
#pragma once

#include <chrono>
#include <memory>
#include <string>

#include <caf/fwd.hpp>

#include "actors/entities/json/json_backfill.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/detail/json_store.hpp"
#include "caf_gossip/entity_options.hpp"

namespace caf_gossip {
class shard_region;
} // namespace caf_gossip

namespace caf_gossip::detail {

/// A part of its region. While it lives, the store renders each write of the type.
///
/// Invariant: at most one step of the backfill is scheduled, queued or running.
class json_projection {
public:
  /// Creates the view. Blocks. Errors: invalid_argument for another store, and those of the store.
  [[nodiscard]] static expected<void> prepare(const std::string& type, entity_store* store);

  /// `prepare` has accepted `store`.
  json_projection(shard_region& region, std::shared_ptr<entity_store> store);
  json_projection(const json_projection&) = delete;
  json_projection& operator=(const json_projection&) = delete;
  ~json_projection();

  /// Runs the backfill for as long as the region's manager lives. Only that actor calls it.
  void schedule_backfill(caf::event_based_actor* manager, std::chrono::milliseconds pause = {});

private:
  /// Runs as a job of the store, and returns the next pause.
  [[nodiscard]] std::chrono::milliseconds run_step();

  shard_region& region_;
  const std::shared_ptr<entity_store> store_;
  json_renderers& renderers_;
  const json_renderer renderer_;
  json_backfill backfill_;
  /// Is logged once.
  std::string failure_;
};

} // namespace caf_gossip::detail
