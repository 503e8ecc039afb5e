#include "actors/cluster/tables/table_extension.hpp"

#include <caf/actor_cast.hpp>

#include "actors/cluster/messages/notify.hpp"
#include "actors/cluster/tables/table_metrics.hpp"
#include "actors/cluster/tables/table_routes.hpp"

namespace caf_gossip {

table_extension::table_extension(caf::actor_system& sys, const node_parts& node)
    : view_(node.view) {
  const auto files =
      node.folder ? std::make_shared<journal_files>(node.folder, node.cfg.cluster_name) : nullptr;
  registry_ = std::make_shared<table_registry>(sys, node.cfg, files);
  table_actor_context context{
      registry_, std::make_shared<table_network>(node.cfg, node.network, node.view, traffic_),
      node.view, seat_requests{node.membership},
      {},        [state = node.state] { state->notify_progress(); }};
  if (files)
    actors_.push_back(
        context.journals.emplace(sys, files, add_thread(sys), registry_->wake()).actor());
  const auto actor = spawn_table_actor(sys, std::move(context), add_thread(sys));
  actors_.insert(actors_.begin(), caf::actor_cast<caf::actor>(actor));
  node.network->on_arrival(net::inbox::tables, [wake = registry_->wake()] { wake->request(); });
  node.view->on_change([registry = registry_, has_run = false](node_mode mode) mutable {
    const bool is_running = mode != node_mode::stopped;
    has_run |= is_running;
    registry->host().is_stopped = has_run && !is_running;
    if (registry->has_tables())
      registry->wake()->request();
  });
  registry_->attach(actor, notify<membership_actor_handle, announce_tables>(
                               caf::actor_cast<caf::actor_control_block*>(node.membership)));
}

std::shared_ptr<actor_thread> table_extension::add_thread(caf::actor_system& sys) {
  if (is_deterministic(sys))
    return nullptr;
  return threads_.emplace_back(
      std::make_shared<actor_thread>(sys, actor_thread::start_time::first_job));
}

void table_extension::stop(stop_phase phase) {
  switch (phase) {
    case stop_phase::dismiss_users:
      return registry_->subscribers().dismiss_all();
    case stop_phase::release_objects:
    case stop_phase::end_actors:
      return;
    case stop_phase::network_stopped:
      return registry_->close();
    case stop_phase::threads_stopped:
      for (const auto& thread : std::exchange(threads_, {}))
        thread->stop();
      return;
  }
}

std::optional<not_ready_reason> table_extension::why_not_ready() const {
  for (const auto& table : registry_->tables())
    if (const auto obstacle = table->obstacle()) {
      auto found = describe_finding(*table, *obstacle);
      return not_ready_reason{std::move(found.what), std::move(found.advice)};
    }
  if (view_->are_tables_catching_up())
    return not_ready_reason{"this node has rejoined, and its tables have not caught up yet",
                            "wait"};
  return std::nullopt;
}

expected<void> table_extension::await_admission(std::chrono::milliseconds limit) const {
  const auto deadline = deadline_after(limit);
  for (const auto& table : registry_->tables()) {
    if (limit.count() > 0) {
      if (auto loaded = registry_->wait(await_loaded{table->options().name, time_until(deadline)});
          !loaded)
        return loaded;
    } else if (const auto obstacle = table->obstacle();
               obstacle && obstacle->cause == data::problem::not_loaded) {
      return fail(errc::timeout, describe_finding(*table, *obstacle).what);
    }
  }
  return {};
}

std::vector<admin_route> table_extension::routes() {
  return table_routes(*registry_);
}

void table_extension::write_metrics(std::string& text) const {
  write_table_metrics(text, *registry_, *traffic_);
}

void table_extension::diagnose(std::vector<finding>& findings, bool is_poll) {
  diagnosis_.diagnose(*registry_, findings, is_poll);
}

} // namespace caf_gossip
