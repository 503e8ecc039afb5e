/// Evaluates a consensus check whenever the values of its keys, the members or the blocks have
/// changed, and at once after its registration.
///
/// It is an actor of its own, so that extractors run under no lock and hold up no gossip. The
/// callback of each check runs on a thread of its own, so a slow one delays no other check.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <caf/typed_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/cluster/gossiper/consensus/consensus_registry.hpp"
#include "actors/cluster/messages/type_ids.hpp"
#include "actors/cluster/state/shared_gossiper.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/state/consensus/consensus.hpp"

namespace caf_gossip {

using consensus_actor_handle = caf::typed_actor<compat::signature<consensus_due>>;

class consensus_actor : public consensus_actor_handle::base {
public:
  consensus_actor(caf::actor_config& cfg, std::shared_ptr<shared_gossiper> state,
                  std::shared_ptr<consensus_registry> registry);

  void on_exit() override;

protected:
  behavior_type make_behavior() override;

private:
  void look();
  /// Returns whether there are new checks.
  bool take_over();
  void evaluate();
  void enter(consensus_checks::change what);

  std::shared_ptr<shared_gossiper> state_;
  std::shared_ptr<consensus_registry> registry_;
  std::shared_ptr<wake_up> wake_up_;
  consensus_checks checks_;
  /// The revision that was evaluated last.
  std::optional<std::uint64_t> seen_;
};

} // namespace caf_gossip

// It never leaves this process.