#include "actors/remoting/singleton/storage_worker.hpp"

#include <caf/actor_system.hpp>
#include <caf/event_based_actor.hpp>

#include "actors/cluster/messages/messages.hpp"
#include "actors/cluster/threads/spawn_blocking.hpp"
#include "actors/remoting/messages/type_ids.hpp"

namespace caf_gossip {

namespace {

class storage_worker final : public caf::event_based_actor {
public:
  using caf::event_based_actor::event_based_actor;

  [[nodiscard]] const char* name() const override { return "caf_gossip.storage_worker"; }

protected:
  caf::behavior make_behavior() override {
    return {[](const directory_call& job) { job.what(); }};
  }
};

} // namespace

caf::actor spawn_storage_worker(caf::actor_system& sys) {
  return spawn_blocking<storage_worker>(sys);
}

} // namespace caf_gossip
