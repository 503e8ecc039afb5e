#include "actors/entities/region/region_store.hpp"

#include <utility>

#include "actors/entities/region/shard_region.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "seam/runtime.hpp"

namespace caf_gossip {

region_store::region_store(shard_region& region, const std::shared_ptr<entity_store>& store,
                           std::string cluster)
    : region_(region),
      adapter_(store, region.name()),
      claim_(std::move(cluster), region.config().has_store() && store_executor::is_shared(*store)) {
}

void region_store::attach(std::shared_ptr<store_executor> executor) {
  executor_ = std::move(executor);
  id_ = executor_->add(std::shared_ptr<store_client>{region_.shared_from_this(), this});
}

region_store::probe_status region_store::status() const {
  const std::lock_guard guard{mutex_};
  return {failure_, claim_.rival()};
}

bool region_store::may_wake() const {
  const std::lock_guard guard{mutex_};
  return claim_.may_wake();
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

void region_store::probed(const expected<detail::type_claim>& claim) {
  std::unique_lock guard{mutex_};
  const auto previous_rival = claim_.rival();
  failure_ = claim ? "" : region_.config().store_failure(claim.error().text);
  if (claim)
    claim_.update(claim->holder, claim->rival);
  else
    claim_.note_failure();
  const auto current = claim_;
  guard.unlock();
  if (!current.rival().empty() && current.rival() != previous_rival)
    region_.reports().warn("the cluster " + in_quotes(current.rival())
                           + " uses this entity type in " + region_.config().store_name
                           + " too; only " + (current.may_wake() ? "this" : "that")
                           + " cluster fires the reminders");
  region_.update_wakeups(nullptr);
}

} // namespace caf_gossip
