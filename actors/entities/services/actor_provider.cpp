#include "actors/entities/services/actor_provider.hpp"

#include "actors/cluster/errors/error.hpp"
#include "actors/entities/node/one_time_requester.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/tracing.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip::detail {

void actor_provider::call(shard_region& region, caf::message request, completion finish) {
  caf::strong_actor_ptr actor;
  const auto thrown = thrown_by([&] {
    if (spawn_)
      actor = spawn_(region.system());
  });
  if (!actor)
    return finish(caf::make_message(
        to_caf({errc::entity_failed,
                "its actor cannot be spawned: " + thrown.value_or("the handle is null")})));
  auto requester = one_time_requester::make(region.system(), std::move(finish));
  if (const auto trace = current_context()) // For `current_context(self)`.
    requester = make_traced_handle(requester, trace);
  compat::enqueue(actor, std::move(requester), caf::make_message_id(1), std::move(request),
                  nullptr);
}

std::size_t actor_provider::close() {
  spawn_ = nullptr;
  return 0;
}

} // namespace caf_gossip::detail
