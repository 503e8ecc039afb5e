#include "actors/entities/region/region_store.hpp"

#include <utility>

#include "actors/entities/region/shard_region.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "seam/runtime.hpp"

namespace caf_gossip {

region_store::region_store(shard_region& region, const std::shared_ptr<entity_store>& store,
                           std::string cluster)
    : region_(region),
      cluster_(std::move(cluster)),
      adapter_(store, region.name()),
      may_wake_(!region.config().has_store() || !store_executor::is_shared(*store)) {}

void region_store::attach(std::shared_ptr<store_executor> executor) {
  executor_ = std::move(executor);
  id_ = executor_->add(std::shared_ptr<store_client>{region_.shared_from_this(), this});
}

region_store::probe_status region_store::status() const {
  const std::lock_guard guard{mutex_};
  return status_;
}

// -- actions --------------------------------------------------------------------------------------

template <class Input>
void region_store::finish(std::size_t rows, const Input& input) {
  // With a unit, responses share socket writes. Without, one response saves a thread switch.
  compat::scheduler_unit unit{&region_.system()};
  region_.drive(rows > 1 ? &unit : nullptr, input);
}

void region_store::submit(std::function<void()> job) {
  executor_->submit(id_, [region = region_.shared_from_this(), job = std::move(job)] { job(); });
}

void region_store::run(const entity_action::offer& action) {
  executor_->offer(id_, action.lane);
}

void region_store::run(entity_action::write_finally& action) {
  submit([this, writes = std::move(action.writes)] { adapter_.write_finally(writes); });
}

void region_store::run(const entity_action::poll& action) {
  {
    const std::lock_guard guard{mutex_};
    query_ = action.query;
  }
  executor_->offer(id_, detail::store_lane::poll);
}

void region_store::run(entity_action::unfence& action) {
  submit([this, shards = std::move(action.shards)] {
    const auto result = adapter_.unfence(shards);
    finish(0, [&](entity_core& core, time_point now) { core.unfenced(result, now); });
  });
}

// -- for the executor -----------------------------------------------------------------------------

detail::batch_part region_store::take_rows(detail::store_lane lane, detail::batch_size room) {
  detail::batch_part part;
  finish(0, [&](entity_core& core, time_point now) { part = core.take_rows(lane, room, now); });
  return part;
}

void region_store::loaded(detail::store_lane lane, std::vector<expected<stored_state>> rows) {
  finish(rows.size(),
         [&](entity_core& core, time_point now) { core.loaded(lane, std::move(rows), now); });
}

void region_store::checked(detail::store_lane lane, const expected<std::vector<write_tag>>& tags) {
  finish(tags ? tags->size() : 0,
         [&](entity_core& core, time_point now) { core.checked(lane, tags, now); });
}

void region_store::written(detail::store_lane lane, const std::vector<write_result>& results) {
  finish(results.size(),
         [&](entity_core& core, time_point now) { core.written(lane, results, now); });
}

std::shared_ptr<const wakeup_query> region_store::take_query() {
  const std::lock_guard guard{mutex_};
  return std::exchange(query_, nullptr);
}

void region_store::polled(const expected<std::vector<wakeup>>& rows) {
  finish(rows ? rows->size() : 0,
         [&](entity_core& core, time_point now) { core.polled(rows, now); });
}

/// A store that refuses claims, for example to this role, must not stop the reminders.
void region_store::probed(const expected<detail::type_claim>& claim) {
  const bool is_refused = claim && !claim->holder.empty() && claim->holder != cluster_;
  std::unique_lock guard{mutex_};
  const auto previous = status_;
  status_.failure = claim ? "" : region_.config().store_failure(claim.error().text);
  if (claim)
    status_.rival_cluster = is_refused ? claim->holder : claim->rival;
  if (claim || status_.rival_cluster.empty())
    may_wake_ = !is_refused;
  const auto rival = status_.rival_cluster;
  guard.unlock();
  if (!rival.empty() && rival != previous.rival_cluster)
    region_.reports().warn("the cluster " + in_quotes(rival) + " uses this entity type in "
                           + region_.config().store_name + " too; only "
                           + (is_refused ? "that" : "this") + " cluster fires the reminders");
  region_.update_wakeups(nullptr);
}

} // namespace caf_gossip
