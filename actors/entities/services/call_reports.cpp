#include "actors/entities/services/call_reports.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/services/call_status.hpp"
#include "caf_gossip/entities/entity_core.hpp"

namespace caf_gossip {

expected<calls_response> execute_on_host(const entity_types& types, const calls_request&,
                                         detail::execution_unit*) {
  calls_response response;
  for (const auto& known : types.all())
    known.region->decide([&](const entity_core& core, time_point) {
      std::ranges::move(detail::queue_statuses(core, known.region->time_of_day()),
                        std::back_inserter(response.queues));
    });
  return response;
}

expected<attempts_response> execute_on_host(const entity_types& types,
                                            const attempts_request& request,
                                            detail::execution_unit*) {
  attempts_response response;
  for (const auto& known : types.all())
    if (const auto& type = known.region->name(); request.type.empty() || request.type == type)
      known.region->decide([&](const entity_core& core, time_point now) {
        for (auto& plan : core.planned_attempts(request.positions, now))
          response.attempts.push_back({type, std::move(plan)});
      });
  return response;
}

} // namespace caf_gossip
