/// The provider of a service that spawns an actor for each attempt.
#pragma once

#include <cstddef>
#include <utility>

#include "actors/entities/region/service_provider.hpp"
#include "caf_gossip/service.hpp"

namespace caf_gossip::detail {

class actor_provider final : public service_provider {
public:
  actor_provider(const call_settings& chosen, service_spawner spawn)
      : service_provider(chosen), spawn_(std::move(spawn)) {}

  void call(shard_region& region, caf::message request, completion finish) override;
  std::size_t close() override;

private:
  /// Empty after `close`.
  service_spawner spawn_;
};

} // namespace caf_gossip::detail
