/// What a `store_executor` needs of an entity type.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "actors/stores/store_adapter.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/batching_store.hpp"
#include "caf_gossip/entities/effect_query.hpp"
#include "caf_gossip/entities/store_batch.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip {

struct cluster_claims {
  /// Among clusters with different names, and among those with this cluster's name.
  detail::type_claim by_name;
  detail::type_claim by_member;
};

/// The executor's workers call it without holding a lock. `entity_core` explains the calls.
class store_client {
public:
  [[nodiscard]] virtual store_adapter& adapter() = 0;

  [[nodiscard]] virtual detail::batch_part take_rows(detail::store_lane lane,
                                                     detail::batch_size room) = 0;
  virtual void loaded(detail::store_lane lane, std::vector<expected<stored_state>> rows,
                      detail::loaded_items items) = 0;
  virtual void checked(detail::store_lane lane, const expected<std::vector<write_tag>>& tags) = 0;
  virtual void written(detail::store_lane lane, const std::vector<write_result>& results) = 0;

  [[nodiscard]] virtual detail::effect_query take_effect_query(detail::store_lane lane) = 0;
  virtual void queried(detail::store_lane lane, expected<detail::effect_rows> rows) = 0;

  /// After an offer of the lane `poll`.
  [[nodiscard]] virtual std::shared_ptr<const wakeup_query> take_query() = 0;
  virtual void polled(const expected<std::vector<wakeup>>& rows) = 0;

  /// See `detail::namesake_claim`. Empty unless this host would fire the type's reminders.
  [[nodiscard]] virtual std::string claimant() const = 0;
  /// The claims are empty for a store that knows no claims.
  virtual void probed(const expected<cluster_claims>& claims) = 0;

protected:
  ~store_client() = default;
};

} // namespace caf_gossip
