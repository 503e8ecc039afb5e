#include "actors/entities/types/region_manager.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <caf/actor_cast.hpp>

#include "actors/cluster/state/library_state.hpp"
#include "actors/entities/feed/feed_services.hpp"
#include "actors/entities/hosts/control_channel.hpp"
#include "actors/entities/hosts/entity_peers.hpp"
#include "actors/entities/hosts/published_share.hpp"
#include "actors/entities/hosts/published_stats.hpp"
#include "actors/entities/hosts/stats_collector.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/shares/own_share.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "caf_gossip/base/config/shutdown_budget.hpp"
#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/base/random.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "caf_gossip/membership/partition_rule.hpp"
#include "caf_gossip/state/event.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

constexpr std::chrono::milliseconds handoff_poll{5};
/// A host's profile may arrive after its region, and no event announces it.
constexpr std::chrono::milliseconds admission_poll{20};
constexpr std::chrono::milliseconds stats_poll{500};
constexpr std::chrono::seconds comparison_pause_max{2};
static_assert(comparison_pause_max + stats_poll < detail::stats_collector::sample_age_max);

} // namespace

region_manager::region_manager(caf::actor_config& cfg, std::shared_ptr<shard_region> region,
                               caf::strong_actor_ptr proxy, std::optional<host_profile> profile,
                               std::shared_ptr<key_type_check> store_check)
    : apart(cfg, region->services().service_thread()),
      module_(*entity_services::of(system())),
      node_(cluster::of(system())),
      region_(std::move(region)),
      proxy_(std::move(proxy)),
      seats_(module_.membership()),
      view_schedule_(region_->config().small_cluster),
      stats_schedule_(policy_of(*module_.status(), false) == partition_policy::oldest),
      deliveries_([this](const std::string& key) { return region_->reports().printed_id(key); },
                  [this](const std::string& key) { return region_->reports().formatted_id(key); },
                  region_->now()) {
  inspection_.emplace(*this, region_, caf::actor_cast<caf::actor>(proxy_));
  if (profile)
    admission_.emplace(node_, *module_.state(), *module_.directory(), region_->name(),
                       std::move(*profile), region_->type().interface, std::move(store_check));
}

void region_manager::on_exit() {
  region_->verdict().set({});
  std::exchange(region_, nullptr)->close();
  flush_control({}); // Other regions may rely on the timer of this actor.
  proxy_ = nullptr;
  inspection_.reset();
  admission_.reset();
  handoff_promises_.clear();
}

caf::behavior region_manager::make_behavior() {
  node_.subscribe<member_status_changed, startup, shutdown, state_received>(this);
  for (const auto& subscribed :
       {node_.subscribe_state(this, std::string{detail::share_key}, start_with::snapshot),
        node_.watch(gate_name, this), node_.watch(region_name(region_->name()), this)})
    if (!subscribed && subscribed.error().code == errc::limit_reached)
      region_->reports().warn("cannot follow the other hosts: " + subscribed.error().text);
  if (auto& projection = region_->storage().json())
    projection->schedule_backfill(this);
  inspection_->start([this] { publish_stats_soon(); });
  return {
      [this](const member_status_changed& change) {
        region_->decide([&](entity_core& core, time_point) { core.observe(change); });
        if (is_active(change.to) && !change.has_crashed)
          refresh_after({});
        else
          refresh_soon();
      },
      [this](const startup&) { refresh(); },
      [this](const shutdown&) { refresh(); },
      [this](const gossip_update&) { refresh_soon(); },
      [this](const state_received&) { refresh_soon(); },
      [this](const actor_up&) { refresh_after({}); },
      [this](const actor_down&) { refresh_soon(); },
      [this](caf::timespan when, caf::tick_atom) {
        compat::send_at(this, this, time_point{when}, caf::tick_atom{});
      },
      [this](caf::timespan when, caf::update_atom) {
        compat::send_at(this, this, time_point{when}, caf::update_atom{});
      },
      [this](caf::tick_atom) { refresh_soon(); },
      [this](caf::timespan deadline, caf::put_atom) {
        compat::send_at(this, this, time_point{deadline}, caf::put_atom{});
      },
      [this](caf::put_atom) { on_deadline(); },
      [this](caf::ok_atom) {
        is_refresh_due_ = false;
        refresh();
      },
      [this](caf::timespan delay, caf::flush_atom) { flush_control(delay); },
      [](const directory_call& call) { call.what(); },
      [this](caf::join_atom) {
        view_schedule_.on_timer(clock().now());
        refresh_soon();
      },
      [this](const hand_over&) { return begin_handoff(); },
      [this](caf::flush_atom) { poll_handoff(); },
      [this](caf::update_atom) { publish_stats(); },
      [this](caf::get_atom) {
        is_polling_stats_ = false;
        publish_stats();
      },
      [this](const key_batch_request& request) { return inspect(request); },
      [this](const json_request& request) { return inspect(request); },
      [this](const detail::feed_request& request) { return inspect(request); },
      [this](const inbox_request& request) { return inspect(request); },
      [this](const describe_entity& request) { return inspect(request); },
      [this](const delete_entity& request) { return inspect(request); },
  };
}

bool region_manager::has_module_stopped() const {
  return entity_services::of(system()) == nullptr;
}

void region_manager::flush_control(caf::timespan delay) {
  if (delay.count() > 0)
    compat::send_after(this, this, delay, caf::timespan{}, caf::flush_atom{});
  else if (!has_module_stopped())
    module_.entities().control().flush(context());
}

void region_manager::refresh_soon() {
  if (!std::exchange(is_refresh_due_, true))
    compat::send(this, this, caf::ok_atom{});
}

void region_manager::refresh_after(duration at_least) {
  if (at_least == duration{} && view_schedule_.age_max(members()) == duration{})
    refresh_soon();
  else if (const auto due = view_schedule_.defer(members(), at_least, clock().now()); due != never)
    compat::send_at(this, this, due, caf::join_atom{});
}

void region_manager::on_deadline() {
  if (has_module_stopped())
    return;
  if (is_refresh_due_ || is_leaving() || view_schedule_.is_outdated(members(), clock().now())
      || !region_->tick(view_schedule_.is_deferring(), context()))
    // Until the node has joined, the core polls the view.
    return node_.is_joined() ? refresh_soon() : refresh_after({});
  share_settled_view();
}

void region_manager::share_settled_view() {
  std::optional<std::uint64_t> view;
  region_->decide([&](entity_core& core, time_point) { view = core.take_settled_view(); });
  if (!view)
    return;
  auto& channel = module_.entities().control();
  channel.begin_batch();
  const std::shared_ptr<void> batch{nullptr, [&channel](void*) { channel.end_batch(nullptr); }};
  for (const auto& type : module_.entities().all())
    if (auto* other =
            static_cast<region_manager*>(caf::actor_cast<caf::abstract_actor*>(type.manager));
        other != this)
      compat::tell(type.manager,
                   directory_call{[other, batch, view] { other->follow_settled_view(*view); }});
}

void region_manager::follow_settled_view(std::uint64_t view) {
  if (view_schedule_.is_deferring())
    refresh();
  region_->drive(context(), [view](entity_core& core, time_point now) {
    core.follow_settled_view(view, now);
  });
}

void region_manager::refresh() {
  if (has_module_stopped())
    return;
  view_schedule_.on_read(clock().now());
  (void)module_.entities().share().update(system()); // A new incarnation has no state.
  auto view = current_entity_view(node_, *module_.directory(), region_->name());
  if (is_leaving()) // Only the result of a leave depends on them.
    for (const auto& member : node_.blocks())
      if (member.reason != block_reason::gracefully_left)
        view.blocked.push_back({member.id, member.incarnation, {}});
  if (const auto& config = region_->config();
      config.has_groups && !config.has_effects()
      && !node_.get_map_state(write_behind_key, config.type).value_or(std::nullopt))
    (void)detail::library_state{node_}.set_map_state(write_behind_key, config.type, byte_buffer(1));
  if (admission_) {
    const auto previous_problem = admission_->problem();
    const bool awaits_tables = module_.view()->are_tables_catching_up();
    admission_->set_paused(awaits_tables);
    if (!admission_->update(view, proxy_, is_leaving(), *this) || (awaits_tables && view.is_joined))
      refresh_after(admission_poll);
    region_->set_original_name(admission_->original_name());
    if (const auto& problem = admission_->problem();
        !problem.empty() && problem != previous_problem)
      region_->reports().warn(problem);
    region_->decide([refusal = admission_->status().refusal](entity_core& core, time_point now) {
      core.set_refusal(refusal, now);
    });
  }
  const auto incarnation = view.membership->self.incarnation;
  region_->refresh(std::move(view), context());
  std::optional<detail::type_wish> wish;
  region_->decide([&](const entity_core& core, time_point) { wish = core.wish(); });
  wish_.update(seats_, region_->name(), wish, incarnation);
  if (admission_) {
    region_->verdict().set(admission_->status());
    module_.state()->notify_progress();
  }
  share_settled_view();
}

caf::result<void> region_manager::begin_handoff() {
  const auto incarnation = node_.self().incarnation;
  if (std::exchange(leaving_, incarnation) != incarnation)
    region_->begin_leave(shutdown_budget_of(*module_.status()).drain, context());
  else // The first round must not wait for these, because draining the peers comes after it.
    region_->drive(context(), [](entity_core& core, time_point now) { core.await_delivery(now); });
  if (handoff_promises_.empty())
    compat::send(this, this, caf::flush_atom{});
  refresh();
  return handoff_promises_.emplace_back(make_response_promise<void>());
}

bool region_manager::awaits_successor() {
  bool is_needed = false;
  region_->decide([&](const entity_core& core, time_point) { is_needed = core.needs_successor(); });
  return is_needed && admission_ && !has_module_stopped() && admission_->expects_successor();
}

void region_manager::poll_handoff() {
  if (is_leaving() && (!region_->is_empty() || awaits_successor()))
    return compat::send_after(this, this, handoff_poll, caf::flush_atom{});
  flush_control({});
  region_->waiters().release(std::nullopt); // The drain would wait for these requests.
  for (auto& promise : std::exchange(handoff_promises_, {}))
    fulfil(promise);
}

void region_manager::publish_stats() {
  if (has_module_stopped())
    return;
  auto probe = region_->storage().status();
  update_fitness(probe.failure);
  auto stats = region_->stats();
  if (admission_ && !admission_->problem().empty()) {
    stats.problem = admission_->problem();
    stats.is_store_problem = false;
  }
  stats.refused += inspection_->rejected();
  const bool is_store_slow =
      region_->store().monitor().add_to(stats, std::chrono::steady_clock::now());
  const bool has_claim = probe.rival_cluster.empty() || region_->storage().may_wake();
  host_notices notices{
      {}, region_->are_wakeups_paused(), std::move(probe.rival_cluster), has_claim};
  detail::delivery_sample sample;
  const auto time_of_day = region_->time_of_day();
  region_->decide([&](const entity_core& core, time_point now) {
    notices.parked = core.parked_by_crashes();
    sample = detail::sample_deliveries(core, region_->config().inbox_max, time_of_day, now);
  });
  print_parkings(sample.delivery.parked);
  sample.is_paused = notices.are_wakeups_paused;
  const auto& parked_error = inspection_->note_parked(stats.parked_messages, sample.parked_key);
  sample.parked_error = parked_error.text();
  const auto& report = inspection_->note_interrupted(sample.interrupted, sample.interrupted_key);
  sample.interrupted_error = report.text();
  notices.store_failure = std::move(probe.failure);
  notices.delivery = deliveries_.update(sample, stats, clock().now());
  region_->waiters().expire(clock().now());
  for (auto& fault : module_.entities().feeds().faults().all())
    if (fault.type == region_->name())
      notices.delivery.push_back(std::move(fault.description));
  if (const auto& snapshot = inspection_->old_snapshot())
    notices.delivery.push_back(*snapshot);
  const bool has_findings = region_->monitor().tick(node_, notices, clock().now());
  // An activation can get stuck in a message that its region does not see.
  if (is_store_slow || has_findings || stats.running > 0 || stats.store_failing > 0
      || !fitness_.is_fit() || deliveries_.is_changing() || parked_error.is_pending()
      || report.is_pending())
    publish_stats_soon();
  module_.entities().stats().set_local(stats);
  gossip_stats_if_due(stats);
  gossip_old_errors(stats);
}

/// By default there is no log, and a parked message holds its sender without failing a call.
void region_manager::print_parkings(std::uint64_t total) {
  if (const auto before = std::exchange(printed_parkings_, total); total > before)
    region_->reports().print_loss("parked " + std::to_string(total - before)
                                  + " more; parked messages and calls wait for an operator, see "
                                  + detail::listing_command(region_->name(), true));
}

void region_manager::gossip_stats_if_due(const entity_census& stats) {
  const auto gossiped = own_published_stats(node_, stats.kind);
  if (!gossiped && stats.problem.empty() && !node_.is_joined())
    return; // The size of the cluster is not known yet.
  const auto now = clock().now();
  const auto jitter = random_source{content_hash{node_.self().id}.finish()}.fraction();
  const auto due =
      stats_schedule_.due(stats, gossiped.value_or(entity_census{}),
                          detail::stats_readers_of(node_, *module_.directory()), now, jitter);
  if (gossip_timer_ <= now)
    gossip_timer_ = never;
  if (due <= now) {
    publish_entity_stats(node_, stats);
  } else if (due < gossip_timer_) {
    gossip_timer_ = due;
    compat::send_at(this, this, due, caf::update_atom{});
  }
}

void region_manager::gossip_old_errors(const entity_census& stats) {
  const auto now = clock().now();
  if (error_ages_.update(stats, now))
    compat::send_at(this, this, now + detail::error_ages::old_age, caf::update_atom{});
  detail::publish_old_errors(node_, stats.kind, error_ages_.old_errors());
}

bool region_manager::does_other_host_use_store() {
  return module_.entities().stats().has_other_host(
      system(), region_->name(), [](const entity_census& host) {
        return host.store_failing == 0 && host.problem.empty() && host.slots > 0
               && host.store_delay_ms == 0;
      });
}

void region_manager::update_fitness(const std::string& store_failure) {
  const bool is_failing = !store_failure.empty();
  const auto now = clock().now();
  const bool compares = is_failing && now >= next_comparison_;
  const bool fails_alone = compares && does_other_host_use_store();
  if (compares && !fails_alone)
    next_comparison_ =
        now + std::min<duration>(view_schedule_.age_max(members()), comparison_pause_max);
  fitness_.update(is_failing, fails_alone, now);
  if (!admission_ || region_->is_unfit().exchange(!fitness_.is_fit()) != fitness_.is_fit())
    return;
  admission_->set_unfit(fitness_.is_fit() ? ""
                                          : "this host has given up its shards, because it alone "
                                            "cannot use the store: "
                                                + store_failure);
  refresh();
}

void region_manager::publish_stats_soon() {
  if (!std::exchange(is_polling_stats_, true))
    compat::send_after(this, this, stats_poll, caf::get_atom{});
}

} // namespace caf_gossip
