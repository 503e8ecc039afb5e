#include "actors/entities/inspection/inspection_jobs.hpp"

#include <algorithm>
#include <cassert>
#include <string>
#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/event_based_actor.hpp>

#include "actors/cluster/messages/messages.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "seam/sending.hpp"

namespace caf_gossip::detail {

void inspection_jobs::run(store_job job, continuation finish, purpose kind) {
  const auto index = static_cast<std::size_t>(kind);
  if (queued_[index] >= queued_max[index]) {
    ++rejected_;
    return finish(
        fail(errc::limit_reached, std::to_string(queued_max[index])
                                      + (kind == purpose::listing ? " listings" : " deletions")
                                      + " are already queued for " + region_.config().store_name));
  }
  ++queued_[index];
  queue_.push_back({std::move(job), std::move(finish), kind});
  if (queue_.size() == 1)
    submit_batch();
}

void inspection_jobs::submit_batch() {
  std::vector<store_job> batch(std::min(queue_.size(), batch_jobs_max));
  auto lane = store_lane::background_job;
  for (std::size_t index = 0; index < batch.size(); ++index) {
    batch[index] = queue_[index].job;
    if (queue_[index].kind == purpose::deletion)
      lane = store_lane::job;
  }
  auto run_batch = [this, &region = region_, batch = std::move(batch),
                    manager = caf::actor_cast<caf::actor>(&manager_)] {
    const auto deadline = region.now() + batch_time_max;
    std::vector<expected<void>> results;
    for (const auto& job : batch) {
      auto& result = results.emplace_back();
      if (const auto thrown = thrown_by([&] { result = job(); }))
        result = fail(errc::invalid_state, "an exception was thrown: " + *thrown);
      if (region.now() >= deadline)
        break;
    }
    compat::tell(manager,
                 directory_call{[this, results = std::move(results)] { finish_batch(results); }});
  };
  region_.storage().submit(std::move(run_batch), lane);
}

void inspection_jobs::finish_batch(const std::vector<expected<void>>& results) {
  assert(results.size() <= queue_.size());
  for (const auto& result : results) {
    --queued_[static_cast<std::size_t>(queue_.front().kind)];
    queue_.front().finish(result); // It stays queued meanwhile, so a new job submits no batch.
    queue_.pop_front();
  }
  if (!queue_.empty())
    submit_batch();
}

} // namespace caf_gossip::detail
