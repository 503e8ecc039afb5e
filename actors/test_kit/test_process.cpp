#include "actors/test_kit/test_process.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <set>
#include <string_view>
#include <system_error>
#include <utility>

#include <caf/local_actor.hpp>
#include <caf/settings.hpp>

#include "actors/cluster/membership/saved_state/saved_state.hpp"
#include "actors/cluster/module/module.hpp"
#include "actors/cluster/tables/table_extension.hpp"
#include "actors/entities/feed/feed_actor.hpp"
#include "actors/entities/module/actor_extensions.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/stores/monitored_call.hpp"
#include "actors/stores/store_adapter.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "caf_gossip/test_response.hpp"
#include "seam/module/options.hpp"

namespace caf_gossip::detail {

namespace {

/// Is the next timer only that of a periodic round?
bool is_idle_table(const std::shared_ptr<shared_table>& table) {
  return table->with([](const data::replica& replica, data::moment) {
    return replica.statistics().waiters == 0 && !replica.state().has_unsent_writes();
  });
}

/// The actors whose timers repeat in an idle cluster. All other timers fire at their time.
std::set<caf::actor_id> polling_actors(const cluster_module& node) {
  const std::array<std::string_view, 4> names{
      "caf_gossip.region_manager", "caf_gossip.storage_worker", "caf_gossip.singleton_manager",
      state_saver_name::name};
  std::set ids{node.gossiper().id(), node.membership().id(), node.delegate().id()};
  for (const auto& actor : node.actors())
    if (const auto* local = dynamic_cast<const caf::local_actor*>(actor->get());
        local != nullptr && std::ranges::count(names, std::string_view{local->name()}) > 0)
      ids.insert(actor->id());
  for (const auto& actor : node.actors())
    if (const auto* feed = dynamic_cast<const feed_actor*>(actor->get());
        feed != nullptr && feed->is_idle())
      ids.insert(actor->id());
  if (const auto& tables = *node.find<table_extension>()->registry();
      std::ranges::all_of(tables.replicas(), is_idle_table))
    ids.insert(tables.actor().id());
  return ids;
}

/// A region does not know the later reminders of passivated entities.
time_point next_stored_reminder(shard_region& region) {
  using std::chrono::milliseconds;
  if (!region.type().make || region.config().store != store_kind::conditional)
    return never;
  constexpr milliseconds horizon = std::chrono::years{1};
  const auto now = std::chrono::floor<milliseconds>(region.time_of_day()).count();
  const auto rows = monitored_call({}, store_call::wakeups, [&] {
    return region.store().traits().conditional->load_wakeups(
        region.name(), {shard_set{}.set(), now + 1, now + horizon.count(), std::nullopt, 1});
  });
  return region.now()
         + (rows && !rows->empty() ? milliseconds{rows->front().wake_at - now} : horizon);
}

} // namespace

test_process::test_process(virtual_world& world, const node_id& name, const authority& address,
                           const std::function<void(caf::actor_system_config&)>& configure,
                           test_hooks hooks)
    : world_(world) {
  caf_gossip::load(config_);
  caf::put(config_.content, "gossip.quarantine-ttl", caf::timespan{0});
  // The only seed never restarts, so a new cluster has no survivors to wait for.
  caf::put(config_.content, "gossip.bootstrap-expect", 1);
  configure(config_);
  // After `configure`, which may be the program's own and call `load`.
  virtual_world::load_module(
      config_, name, address,
      [&world](const net::transport_config& limits) {
        return std::make_shared<net::memory_transport>(world.network, limits);
      },
      actor_extensions(virtual_letters_on(world.wires)));
  caf::put(config_.content, "gossip.seeds", std::vector{to_string(virtual_world::at(0))});
  // Otherwise entities would run inside the job of a connection, for a span of real time.
  config_.set(compat::option_name("scheduler.max-threads"), 1);
  // Skipped time would look like silence.
  caf::put(config_.content, "gossip.heartbeat-expiration", std::string{"disabled"});
  config_.run_until = [&world](const std::function<bool()>& condition, duration limit) {
    if (!world.advance_until(condition, limit))
      throw test_failure{"a blocking call has no response, because its node is not running"};
  };
  config_.hooks = std::move(hooks);
  system_.emplace(config_);
  system_->await_actors_before_shutdown(false);
  world.attach(*system_);
}

std::vector<std::shared_ptr<shard_region>> test_process::regions() {
  std::vector<std::shared_ptr<shard_region>> result;
  for (auto& type : entity_services::of(*system_)->entities().all())
    result.push_back(std::move(type.region));
  return result;
}

std::filesystem::path test_process::state_dir() const {
  return caf::get_or(config_.content, "gossip.state-dir", std::string{});
}

bool test_process::has_loaded_tables() {
  const auto* tables = cluster_module::of(*system_)->find<table_extension>();
  return tables->await_admission(std::chrono::milliseconds{0}).has_value();
}

time_point test_process::next_work() {
  const auto& owner = *cluster_module::of(*system_);
  if (owner.state()->has_waiting_requests()) // Any round of gossip may fulfil them.
    return system_->clock().now();
  auto next =
      std::min(first_timer_except(scheduler_of(*system_), polling_actors(owner)),
               owner.state()->read([](const gossiper& core) { return core.next_expiry(); }));
  if (const auto& directory = entity_services::of(*system_)->directory())
    next = std::min(next, directory->index().next_deadline());
  for (const auto& region : regions()) {
    region->decide(
        [&](const entity_core& core, time_point) { next = std::min(next, core.next_work()); });
    next = std::min(next, next_stored_reminder(*region));
  }
  return next;
}

void test_process::kill() {
  if (std::exchange(config_.is_killed, true))
    return;
  world_.detach(*system_);
  // This process keeps its lock until the test ends, so the next one has to lock a new file.
  // After an error, the lock may belong to another node.
  if (std::error_code ignored; cluster_module::of(*system_)->status() && !state_dir().empty())
    std::filesystem::remove(state_dir() / lock_file_name, ignored);
  if (const auto& transport = cluster_module::of(*system_)->network())
    transport->stop();
  if (const auto found = world_.wires->systems.find(system_->node());
      found != world_.wires->systems.end())
    found->second->stop();
}

void test_process::terminate() {
  end_module(*system_);
  auto& scheduler = scheduler_of(*system_);
  do // CAF 0.17 would fire a periodic timer forever.
    scheduler.clock().cancel_all();
  while (scheduler.run() > 0);
}

} // namespace caf_gossip::detail
