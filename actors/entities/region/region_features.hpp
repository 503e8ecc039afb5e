/// The actions of a region that the features above it carry out.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include <caf/fwd.hpp>

#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/entity_notice.hpp"

namespace caf_gossip {

class hosted_activation;
class region_subscriptions;
class shard_region;

/// Thread-safe. A region calls it without holding its lock.
class region_features {
public:
  virtual ~region_features() = default;

  /// The region's constructor calls this, so the result must not use `region` yet.
  [[nodiscard]] virtual std::unique_ptr<region_subscriptions>
  make_subscriptions(caf::actor_system& sys, shard_region& region) = 0;
  /// Takes the key, the state and the items from `action`.
  [[nodiscard]] virtual std::shared_ptr<hosted_activation>
  activate(std::shared_ptr<shard_region> region, entity_action::activate& action) = 0;
  /// Makes one attempt of an open call.
  virtual void start_call(shard_region& region, entity_action::start_call&& action) = 0;
  /// An owner has lent these entities to the transactions of this node.
  virtual void loans_granted(const std::string& type,
                             const std::vector<detail::loan_ref>& loans) = 0;
  /// `database` is the identity of the store.
  virtual void events_committed(const std::string& database) = 0;
};

} // namespace caf_gossip
