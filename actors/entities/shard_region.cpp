#include "actors/entities/shard_region.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <random>
#include <utility>
#include <variant>

#include <caf/exit_reason.hpp>
#include <caf/message.hpp>
#include <caf/scoped_execution_unit.hpp>
#include <caf/sec.hpp>
#include <caf/send.hpp>

#include "actors/directory/actor_directory.hpp"
#include "actors/directory/published_actor.hpp"
#include "actors/entities/entity_activation.hpp"
#include "actors/entities/entity_envelope.hpp"
#include "actors/entities/entity_peers.hpp"
#include "actors/error.hpp"
#include "actors/module/module.hpp"
#include "actors/passed_message.hpp"
#include "actors/type_ids.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/conditional_store.hpp"

namespace caf_gossip {

namespace {

/// Each change of the statistics is gossiped to all members.
constexpr std::chrono::milliseconds stats_delay{500};

/// The regions whose executor this thread is. Such a thread must never wait for another executor.
thread_local std::size_t executing_regions = 0;

entity_config entity_config_for(const config& node, const entity_options& options, bool is_host) {
  constexpr std::size_t overhead = shard_placement::batch_bytes + (std::size_t{64} << 10U);
  entity_config result{.idle = clamp_limit(options.idle),
                       .wait = clamp_limit(options.wait),
                       .replicas = options.copies,
                       .wait_for_replicas = options.wait_for_copies,
                       .stale_reads = options.stale_reads,
                       .running_max = options.running_max,
                       .states_max = options.states_max};
  if (is_host)
    result.shard_bytes_max = node.actors_message_bytes_max - overhead;
  if (!is_host || !options.store)
    return result;
  const auto* conditional = dynamic_cast<const conditional_store*>(options.store.get());
  result.store = conditional != nullptr ? store_kind::conditional : store_kind::unconditional;
  result.store_name = conditional != nullptr ? conditional->description() : "the custom store";
  if (options.save_after != entity_options::write_through)
    result.save_after = clamp_limit(options.save_after);
  else if (conditional == nullptr)
    result.save_after = std::chrono::seconds{1};
  else // Replicas could only save a load.
    result.replicas = 0;
  return result;
}

std::uint64_t random_origin() {
  std::random_device device;
  return std::uniform_int_distribution<std::uint64_t>{}(device);
}

caf::mailbox_element_ptr for_region(entity_message message) {
  return entity_envelope::address(entity_envelope::addressee::region, std::move(message));
}

} // namespace

shard_region::shard_region(caf::actor_system& sys, std::string name, entity_kind_type type,
                           const entity_options& options)
    : system_(sys),
      module_(*cluster_module::of(sys)),
      name_(std::move(name)),
      type_(std::move(type)),
      config_(entity_config_for(*module_.status(), options, type_.make != nullptr)),
      store_(options.store, name_),
      core_(std::make_unique<entity_core>(
          config_, policy_of(*module_.status(), options.needs_majority), random_origin())) {}

void shard_region::open(support_actors actors) {
  const std::lock_guard guard{mutex_};
  routes_ = std::make_shared<const routes>(routes{std::move(actors), {}, {}});
}

void shard_region::close() {
  std::unique_lock guard{mutex_};
  ++executor_.successors;
  executor_done_.wait(guard, [this] { return !executor_.is_running; });
  --executor_.successors;
  // Their destructors may send messages.
  const auto core = std::move(core_);
  const auto known = std::move(routes_);
  const auto entities = std::move(entities_);
  guard.unlock();
  for (const auto& entity : entities)
    if (entity.actor)
      caf::anon_send_exit(entity.actor, caf::exit_reason::kill);
}

actor_wire& shard_region::wire() const {
  return *module_.directory()->wire();
}

time_point shard_region::now() const {
  return system_.clock().now();
}

// -- inputs ---------------------------------------------------------------------------------------

void shard_region::receive(caf::mailbox_element_ptr element, caf::execution_unit* ctx) {
  const auto& content = element->content();
  if (content.size() == 1 && content.match_element<caf::exit_msg>(0))
    return; // The proxy outlives the actors that are linked to it.
  const bool has_header = content.size() > 1 && content.match_element<entity_header>(0);
  entity_message message;
  if (has_header)
    message.header = content.get_as<entity_header>(0);
  else if (const auto key = type_.key_of(content))
    message.header = {{key->begin(), key->end()}, 0, 0, 0, may_be_seen(*element)};
  else
    return wire().give_up(*element, to_caf(key.error()));
  if (has_header && entity_envelope::is_envelope(*element)) // It could not be sent.
    message = entity_envelope::unwrap(std::move(element));
  else
    message.payload =
        std::make_unique<entity_envelope>(std::move(element), message.header.may_be_seen);
  drive(ctx, [&](entity_core& core, time_point at) {
    if (has_header)
      core.receive(std::exchange(message, {}), at);
    else
      core.send(std::move(message.header.key), std::move(message.payload), at);
  });
  if (message.payload)
    turn_back(*for_region(std::move(message)),
              to_caf({errc::already_stopped, "this program is terminating"}));
}

void shard_region::recall(const message_recall& request, const caf::strong_actor_ptr& origin,
                          caf::execution_unit* ctx) {
  const auto link = origin ? wire().find_link(origin->node()) : nullptr;
  std::optional<std::vector<entity_message>> recalled;
  if (link)
    drive(ctx, [&](entity_core& core, time_point) { recalled = core.recall(request); });
  if (!recalled)
    return;
  for (auto& message : *recalled)
    origin->enqueue(for_region(std::move(message)), ctx);
  link->handle_of(actor_wire::gate_number, {})
      ->enqueue(trailing_message::make(nullptr, caf::make_message(control_header{name_, {}},
                                                                  recall_ack{request.number})),
                ctx);
}

void shard_region::refresh(entity_view view, caf::execution_unit* ctx) {
  std::shared_ptr<const routes> previous; // is released without the lock
  bool is_stopped = false;
  decide([&](const entity_core& core, time_point) {
    previous = routes_;
    is_stopped = core.is_stopped();
  });
  if (!previous)
    return;
  if (is_stopped)
    view.hosts = cluster::of(system_).entities_of(name_).value_or(view.hosts);
  std::set<node_id> members;
  for (const auto& member : view.membership->members)
    members.insert(member.rec.id);
  const auto renew = [&](std::map<node_id, listed_actor_ptr>& known, const std::string& name) {
    const auto listing = module_.directory()->index().find(name);
    for (const auto& listed : *listing)
      known.insert_or_assign(listed->member.id, listed);
    std::erase_if(known, [&](const auto& item) { return !members.contains(item.first); });
  };
  const auto next = std::make_shared<routes>(*previous);
  renew(next->gates, gate_name);
  renew(next->proxies, region_name(name_));
  drive(ctx, [&](entity_core& core, time_point at) {
    routes_ = next;
    timers_.erase(timers_.begin(), timers_.upper_bound(at));
    core.set_view(view, at);
    core.tick(at);
  });
}

void shard_region::begin_leave(duration limit, caf::execution_unit* ctx) {
  drive(ctx, [&](entity_core& core, time_point at) {
    states_dropped_ = 0;
    core.begin_leave(limit, at);
  });
}

bool shard_region::is_empty() {
  const std::lock_guard guard{mutex_};
  return !core_ || (core_->is_empty() && !executor_.is_running && core_->pending_actions() == 0);
}

std::size_t shard_region::finish_leave(caf::execution_unit* ctx) {
  std::size_t count = 0;
  drive(ctx, [&](entity_core& core, time_point) { count = core.finish_leave() + states_dropped_; });
  return count;
}

// -- reports and queries --------------------------------------------------------------------------

void shard_region::report_dropped_state(const std::string& key, const std::string& reason) {
  bool is_open = false;
  decide([&](entity_core&, time_point) {
    is_open = true;
    ++states_dropped_;
  });
  if (is_open)
    publish(entity_states_lost{{}, name_, {shard_of(key, shard_count)}, label(key) + reason});
}

void shard_region::warn(const std::string& text) const {
  publish(gossip_input_refused{{}, {}, name_, text});
}

std::string shard_region::label(const std::string& key) const {
  std::string id;
  if (type_.print_key == nullptr || thrown_by([&] { id = type_.print_key(key); }))
    id = "?";
  return "entity " + name_ + " " + printable(id) + ": ";
}

bool shard_region::is_default_state(const std::string& bytes) {
  const std::lock_guard guard{mutex_};
  if (!default_state_)
    default_state_ = bytes;
  return default_state_ == bytes;
}

std::optional<node_id> shard_region::owner(const std::string& key) {
  const std::lock_guard guard{mutex_};
  const auto* member = core_ ? core_->owner(key) : nullptr;
  return member == nullptr ? std::nullopt : std::optional{member->id};
}

entity_stats shard_region::stats() {
  const std::lock_guard guard{mutex_};
  are_stats_current_ = true;
  auto result = core_ ? core_->stats() : entity_stats{};
  result.kind = name_;
  result.member = module_.status()->node_id;
  return result;
}

void shard_region::publish(cluster_event event) const {
  // An activation may outlive the module.
  if (const auto* module = cluster_module::of(system_))
    caf::anon_send(module->event_stream(), publish_events{{std::move(event)}});
}

// -- the executor ---------------------------------------------------------------------------------

bool shard_region::become_executor(std::unique_lock<std::mutex>& guard) {
  if (executor_.is_running) {
    const bool needs_help = executor_.wants_relief || core_->pending_actions() > backlog_max;
    if (!needs_help || executing_regions > 0)
      return false;
    ++executor_.successors;
    executor_done_.wait(guard, [this] { return !executor_.is_running; });
    --executor_.successors;
  }
  executor_.is_running = core_ != nullptr;
  executor_.wants_relief = false;
  return executor_.is_running;
}

void shard_region::execute(std::unique_lock<std::mutex>& guard, caf::execution_unit* ctx) {
  if (!core_ || !become_executor(guard))
    return;
  ++executing_regions;
  for (std::size_t batches = 1; core_->pending_actions() > 0; ++batches) {
    {
      auto actions = core_->take_actions();
      const auto known = routes_;
      guard.unlock();
      for (auto& action : actions)
        std::visit([&](auto& alternative) { run(alternative, {*known, ctx}); }, action);
    }
    guard.lock();
    assert(executor_.is_running && core_);
    if (executor_.successors > 0)
      break;
    executor_.wants_relief = batches >= executor_batches_max;
  }
  --executing_regions;
  executor_.is_running = false;
  if (executor_.successors > 0)
    executor_done_.notify_all();
  request_timers(guard);
}

/// The manager sets the timers. CAF's clock blocks its callers while it delivers a delayed message,
/// and that delivery may be what has called this region.
void shard_region::request_timers(std::unique_lock<std::mutex>& guard) {
  const auto deadline = core_->next_deadline();
  const bool needs_tick = deadline < (timers_.empty() ? never : *timers_.begin());
  const bool needs_stats = type_.make && std::exchange(are_stats_current_, false);
  if (!needs_tick && !needs_stats)
    return guard.unlock();
  if (needs_tick)
    timers_.insert(deadline);
  const auto manager = routes_->own.manager;
  guard.unlock();
  if (needs_tick)
    caf::anon_send(manager, caf::timespan{deadline.time_since_epoch()}, caf::tick_atom::value);
  if (needs_stats)
    caf::anon_send(manager, caf::timespan{(now() + stats_delay).time_since_epoch()},
                   caf::update_atom::value);
}

// -- actions: messages ----------------------------------------------------------------------------

void shard_region::run(entity_action::send_control& action, const action_context& context) {
  if (const auto gate = context.to.gates.find(action.to.id); gate != context.to.gates.end())
    send_control(*gate->second, name_, std::move(action), context.unit);
}

void shard_region::run(entity_action::forward& action, const action_context& context) {
  if (const auto proxy = context.to.proxies.find(action.to.id); proxy != context.to.proxies.end())
    proxy->second->send(for_region(std::move(action.message)), context.unit,
                        context.to.own.proxy.get());
  else
    decide([&](entity_core& core, time_point at) { core.receive(std::move(action.message), at); });
}

/// A recall goes to the gate, because the buffered messages may have filled the proxy's quota.
void shard_region::run(entity_action::recall& action, const action_context& context) {
  if (const auto gate = context.to.gates.find(action.from.id); gate != context.to.gates.end())
    gate->second->handle()->enqueue(
        trailing_message::make(context.to.own.proxy, caf::make_message(control_header{name_, {}},
                                                                       std::move(action.request))),
        context.unit);
  else
    decide([&](entity_core& core, time_point at) {
      core.recall_acknowledged(action.request.number, at);
    });
}

void shard_region::run(entity_action::reject& action, const action_context&) {
  wire().give_up(*for_region(std::move(action.message)),
                 to_caf({action.reason.code, name_ + ": " + action.reason.text}));
}

// -- actions: activations -------------------------------------------------------------------------

void shard_region::run(entity_action::activate& action, const action_context& context) {
  entities_.resize(std::max(entities_.size(), std::size_t{action.index} + 1));
  auto& entity = entities_[action.index];
  assert(!entity.activation);
  entity.activation = std::make_shared<entity_activation>(shared_from_this(), std::move(action.key),
                                                          std::move(action.state));
  if (const auto thrown = thrown_by([&] { entity.actor = type_.make(system_, entity.activation); }))
    entity.activation->failed_to_spawn(*thrown, context.unit);
}

void shard_region::run(entity_action::deliver& action, const action_context& context) {
  const auto& [activation, actor] = entities_[action.index];
  activation->deliver(actor, std::move(action.message), context.unit);
}

void shard_region::run(entity_action::passivate& action, const action_context& context) {
  const auto priority =
      action.at_once ? caf::message_priority::high : caf::message_priority::normal;
  if (const auto& actor = entities_[action.index].actor)
    actor->enqueue(nullptr, caf::make_message_id(priority), caf::make_message(entity_ends{}),
                   context.unit);
}

void shard_region::run(entity_action::reap& action, const action_context&) {
  auto [unread, rejection] = std::exchange(entities_[action.index], {}).activation->take_unread();
  decide([&, &messages = unread, &reason = rejection](entity_core& core, time_point at) {
    if (reason)
      for (auto& message : std::exchange(messages, {}))
        core.reject(std::move(message), *reason);
    core.reaped(action.key, std::move(messages), at);
  });
}

void shard_region::run(entity_action::respond& action, const action_context& context) {
  static_cast<entity_activation::held_response&>(*action.payload)
      .complete(action.failure, context.unit);
}

// -- actions: the store ---------------------------------------------------------------------------

template <class Call, class Finish>
void shard_region::submit(const action_context& context, std::size_t keys, Call call,
                          Finish finish) {
  submit_storage_job(context.to.own.storage_worker,
                     [this, self = shared_from_this(), keys, call = std::move(call), finish] {
                       auto result = call();
                       // With a unit, responses share socket writes. Without, one response saves a
                       // thread switch.
                       caf::scoped_execution_unit unit{&system_};
                       drive(keys > 1 ? &unit : nullptr, [&](entity_core& core, time_point at) {
                         (core.*finish)(std::move(result), at);
                       });
                     });
}

void shard_region::run(entity_action::load& action, const action_context& context) {
  const auto count = action.keys.size();
  submit(
      context, count, [this, keys = std::move(action.keys)] { return store_.load(keys); },
      &entity_core::loaded);
}

void shard_region::run(entity_action::check& action, const action_context& context) {
  const auto count = action.keys.size();
  submit(
      context, count, [this, keys = std::move(action.keys)] { return store_.check(keys); },
      &entity_core::checked);
}

void shard_region::run(entity_action::write& action, const action_context& context) {
  const auto count = action.writes.size();
  if (action.is_final)
    return submit_storage_job(context.to.own.storage_worker,
                              [self = shared_from_this(), writes = std::move(action.writes)] {
                                self->store_.write_finally(writes);
                              });
  submit(
      context, count, [this, writes = std::move(action.writes)] { return store_.write(writes); },
      &entity_core::written);
}

void shard_region::run(entity_action::unfence& action, const action_context& context) {
  submit(
      context, 0, [this, shards = std::move(action.shards)] { return store_.unfence(shards); },
      &entity_core::unfenced);
}

// -- actions: events ------------------------------------------------------------------------------

void shard_region::run(entity_action::report_loss& action, const action_context&) {
  const auto shards =
      std::to_string(action.shards.size()) + " of " + std::to_string(shard_count) + " shards";
  std::string reason;
  switch (action.cause) {
    case loss_cause::members_gone:
      reason = "the members that had " + shards + " in memory are gone";
      break;
    case loss_cause::split_brain:
      reason = shards + " had two owners, and the merge has dropped one of two diverged states";
      break;
    case loss_cause::write_conflict:
      reason = label(action.key.value_or("")) + "its unsaved changes were dropped, because "
               + config_.store_name + " has the state of another owner";
  }
  publish(entity_states_lost{{}, name_, std::move(action.shards), std::move(reason)});
}

void shard_region::run(entity_action::warn& action, const action_context&) {
  warn(action.key ? label(*action.key) + action.text : action.text);
}

void shard_region::run(entity_action::report_side& action, const action_context&) {
  publish(side_changed{{}, name_, action.may_run});
}

} // namespace caf_gossip
