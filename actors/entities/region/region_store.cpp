#include "actors/entities/region/region_store.hpp"

#include <chrono>
#include <utility>
#include <variant>

#include "actors/entities/admission/host_admission.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "seam/runtime.hpp"

namespace caf_gossip {

region_store::region_store(shard_region& region, const std::shared_ptr<entity_store>& store,
                           std::string cluster)
    : region_(region),
      cluster_(std::move(cluster)),
      adapter_(store, region.name()),
      claim_(cluster_, region.config().has_store() && adapter_.traits().batching != nullptr) {}

void region_store::attach(std::shared_ptr<store_executor> executor) {
  executor_ = std::move(executor);
  id_ = executor_->add(std::shared_ptr<offering_client>{region_.retain(), this});
}

void region_store::set_members(const membership_snapshot& membership, bool has_hosts) {
  if (executor_)
    executor_->set_member_count(membership.members.size());
  const std::lock_guard guard{mutex_};
  has_hosts_ = has_hosts;
  if (std::exchange(roster_hash_, membership.roster_hash) == membership.roster_hash)
    return;
  std::vector<member_ref> members;
  members.reserve(membership.members.size());
  for (const auto& member : membership.members)
    members.push_back({member.rec.id, member.rec.incarnation, {}});
  namesakes_.set_members(members);
}

region_store::probe_status region_store::status() const {
  const std::lock_guard guard{mutex_};
  if (const auto member = namesakes_.rival(); !member.empty() && claim_.rival().empty())
    return {failure_, "same name, oldest member " + member};
  return {failure_, claim_.rival()};
}

bool region_store::may_wake() const {
  const std::lock_guard guard{mutex_};
  return claim_.may_wake() && namesakes_.may_wake();
}

expected<std::string> region_store::inbox_database() {
  if (region_.type().make)
    return region_.config().require_effects("it").map([&] { return adapter_.identity(); });
  const auto now = region_.now();
  std::unique_lock guard{mutex_};
  if (now < inbox_database_until_)
    return inbox_database_;
  guard.unlock();
  auto published = published_inbox_database(cluster::of(region_.system()), region_.name());
  guard.lock();
  if (published || published.error().code != errc::invalid_state)
    inbox_database_ = std::move(published);
  else if (inbox_database_until_ == time_point::min())
    return published;
  inbox_database_until_ = now + std::chrono::seconds{1};
  return inbox_database_;
}

// -- actions --------------------------------------------------------------------------------------

template <class Input>
void region_store::finish(std::size_t rows, const Input& input) {
  // With a unit, responses share socket writes. Without, one response saves a thread switch.
  compat::scheduler_unit unit{&region_.system()};
  region_.drive(rows > 1 ? &unit : nullptr, input);
}

void region_store::submit(std::function<void()> job, detail::store_lane lane) {
  executor_->submit(
      id_, [region = region_.shared_from_this(), job = std::move(job)] { job(); }, lane);
}

void region_store::run(const entity_action::offer& action) {
  executor_->offer(id_, action.lane);
}

void region_store::run(entity_action::write_finally& action) {
  submit([this, writes = std::move(action.writes)] { adapter_.write_finally(writes); });
}

void region_store::run(const entity_action::poll& action) {
  executor_->submit(id_, detail::store_lane::poll, detail::poll_request{action.query});
}

// -- for the executor -----------------------------------------------------------------------------

detail::store_request region_store::take_request(detail::store_lane lane, detail::batch_size room) {
  if (lane == detail::store_lane::probe) {
    const std::lock_guard guard{mutex_};
    const bool would_wake = has_hosts_ && !region_.are_wakeups_paused();
    return detail::probe_request{cluster_, would_wake ? namesakes_.claimant() : ""};
  }
  detail::store_request request; // It stays empty if the region has closed.
  finish(0,
         [&](entity_core& core, time_point now) { request = core.take_request(lane, room, now); });
  return request;
}

void region_store::on_reply(detail::store_lane lane, detail::store_exchange& exchange) {
  if (const auto* probe = std::get_if<detail::probe_reply>(&exchange.reply))
    return probed(probe->claims);
  finish(summarize(exchange.request, exchange.reply).results,
         [&](entity_core& core, time_point now) {
           core.on_reply(lane, std::move(exchange.reply), now);
         });
}

void region_store::probed(const expected<detail::cluster_claims>& claims) {
  const auto previous_rival = status().rival_cluster;
  std::unique_lock guard{mutex_};
  failure_ = claims ? "" : region_.config().store_failure(claims.error().text);
  if (claims) {
    const auto& [by_name, by_member] = *claims;
    claim_.update(by_name.holder, by_name.rival);
    namesakes_.update(by_member.holder, by_member.expiry, by_member.rival);
  } else {
    claim_.note_failure();
  }
  guard.unlock();
  if (const auto rival = status().rival_cluster; !rival.empty() && rival != previous_rival)
    region_.reports().warn("a second cluster uses this entity type in "
                           + region_.config().store_name + ": " + printable(rival) + "; only "
                           + (may_wake() ? "this" : "that") + " cluster fires the reminders");
  region_.update_wakeups(nullptr);
}

} // namespace caf_gossip
