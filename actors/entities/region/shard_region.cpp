#include "actors/entities/region/shard_region.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <random>
#include <set>
#include <utility>
#include <variant>

#include <caf/actor_config.hpp>
#include <caf/exit_reason.hpp>
#include <caf/make_actor.hpp>
#include <caf/message.hpp>
#include <caf/sec.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/messages/messages.hpp"
#include "actors/cluster/threads/ending.hpp"
#include "actors/cluster/threads/spawn_blocking.hpp"
#include "actors/cluster/time/virtual_time.hpp"
#include "actors/entities/hosts/control_channel.hpp"
#include "actors/entities/hosts/published_stats.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/region/hosted_activation.hpp"
#include "actors/entities/region/region_features.hpp"
#include "actors/entities/region/service_provider.hpp"
#include "actors/entities/region/traced_envelope.hpp"
#include "actors/entities/serialization/request_hashes.hpp"
#include "actors/entities/serialization/state_schema.hpp"
#include "actors/entities/tracing/trace_data.hpp"
#include "actors/entities/tracing/trace_scope.hpp"
#include "actors/remoting/delivery/passed_message.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "actors/remoting/directory/state_gaps.hpp"
#include "actors/remoting/links/remote_proxy.hpp"
#include "actors/remoting/topics/topic_registry.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/base/text/type_label.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/conditional_store.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "seam/entities/entity_envelope.hpp"
#include "seam/entities/message_signature.hpp"
#include "seam/mailbox.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"
#include "seam/type_tests.hpp"

namespace caf_gossip {

namespace {

/// The statistics are computed at most this often.
constexpr std::chrono::milliseconds stats_delay{500};

/// The regions whose executor this thread is. Such a thread must never wait for another executor.
thread_local std::size_t executing_regions = 0;

std::size_t default_replicas(const entity_options& options, const entity_kind_type& type) {
  return type.is_portable && !options.store ? 1 : 0;
}

entity_config entity_config_for(const config& node, const std::string& name,
                                const entity_options& options, const entity_kind_type& type) {
  const bool is_host = type.make != nullptr;
  constexpr std::size_t overhead = shard_placement::batch_bytes + (std::size_t{64} << 10U);
  entity_config result{.idle = clamp_limit(options.idle),
                       .wait = clamp_limit(options.wait),
                       .handoff_timeout = clamp_limit(options.handoff_timeout),
                       .replicas = options.copies.value_or(default_replicas(options, type)),
                       .wait_for_replicas = options.wait_for_copies,
                       .accepts_loss = options.accept_loss,
                       .stale_reads = options.stale_reads,
                       .remember = options.remember,
                       .restart_on_exception = options.restart_on_exception,
                       .checked_bytes_max = options.checked_bytes_max,
                       .running_max = options.running_max,
                       .states_max = options.states_max,
                       .mailbox_max = options.mailbox_max,
                       .mailbox_bytes_max = node.network_bytes_max / 4,
                       .type = name,
                       .inbox_max = options.inbox_max,
                       .message_attempts = options.message_attempts,
                       .blocks_behind_poison = options.on_poison == poison_policy::block_sender,
                       .has_events = options.events,
                       .restart_after_transaction = options.restart_after_transaction};
  if (options.request_age_max.count() > 0)
    result.request_age_max = clamp_limit(options.request_age_max);
  if (type.provider)
    result.service = type.provider->settings;
  if (is_host)
    result.shard_bytes_max = node.actors_message_bytes_max - overhead;
  if (!is_host || !options.store)
    return result;
  if (!options.remember) // An entity that makes room is no longer remembered.
    result.running_bytes_max = options.running_bytes_max;
  const auto traits = store_traits::of(options.store.get());
  const auto* conditional = traits.conditional;
  result.store = conditional != nullptr ? store_kind::conditional : store_kind::unconditional;
  result.has_groups = traits.transactional != nullptr;
  result.store_name = conditional != nullptr ? conditional->description() : "the custom store";
  result.has_failover = conditional != nullptr && conditional->has_failover();
  if (options.save_after)
    result.save_after = clamp_limit(*options.save_after);
  else // Replicas could only save a load.
    result.replicas = 0;
  return result;
}

/// A node that only sends has no state either, and leaves refusals to the hosts.
bool tolerates_split(const entity_kind_type& type, const entity_config& config) {
  return !type.make || !type.is_portable || config.is_write_through();
}

entity_kind_type move_factory_to(decltype(entity_kind_type::make)& factory, entity_kind_type type) {
  if (type.make)
    factory = std::exchange(type.make, std::cref(factory));
  return type;
}

std::uint64_t random_origin(const caf::actor_system& sys) {
  return std::max<std::uint64_t>(detail::timing_seed(sys), 1);
}

caf::mailbox_element_ptr for_region(entity_message&& message) {
  return entity_envelope::address(entity_envelope::addressee::region, std::move(message));
}

std::unique_ptr<entity_payload> make_envelope(caf::actor_system& sys,
                                              caf::mailbox_element_ptr element, bool may_be_seen,
                                              trace_context trace) {
  std::shared_ptr<const detail::keyed_call> call;
  if (const auto& content = element->content();
      content.size() == 2 && compat::holds_at<keyed_request>(content, 1)) {
    const auto& request = content.get_as<keyed_request>(1);
    call = std::make_shared<detail::keyed_call>(
        with_equivalent_hashes(sys, request.call(), request.message));
  }
  auto envelope = std::make_unique<entity_envelope>(std::move(element), may_be_seen);
  envelope->call = std::move(call);
  envelope->trace = std::move(trace);
  return envelope;
}

/// As the last stage of a request, it makes the response pass through this node.
class response_forwarder final : public compat::response_stage {
public:
  explicit response_forwarder(caf::actor_config& cfg) : response_stage(cfg) {}

  void on_response(caf::mailbox_element_ptr response, detail::execution_unit* ctx) override {
    answer_request(*response, nullptr, compat::take_content(*response), ctx);
  }
};

/// A client can get responses only from the members that it has connected to.
void keep_response_route(remoting& wire, entity_envelope& message) {
  auto& request = message.element();
  const auto link = message.is_request() ? wire.find_peer(request.sender->node()) : nullptr;
  if (link && wire.is_client(*link))
    compat::push_stage<response_forwarder>(wire.system(), request);
}

} // namespace

shard_region::shard_region(caf::actor_system& sys, std::string name, entity_kind_type type,
                           const entity_options& options, region_features& features,
                           std::shared_ptr<detail::host_wakeups> host_wakeups)
    : system_(sys),
      module_(*entity_services::of(sys)),
      features_(features),
      name_(std::move(name)),
      type_(move_factory_to(factory_, std::move(type))),
      config_(entity_config_for(*module_.status(), name_, options, type_)),
      has_virtual_clock_(is_deterministic(sys)),
      subscriptions_(features.make_subscriptions(sys, *this)),
      reports_(sys, name_, type_, config_),
      monitor_(sys, name_, reports_, config_.request_age_max.has_value()),
      storage_(*this, options.store, module_.status()->cluster_name),
      are_wakeups_paused_(module_.status()->wakeups_paused),
      core_(std::make_unique<entity_core>(
          config_,
          policy_of(*module_.status(), options.needs_majority, tolerates_split(type_, config_)),
          random_origin(sys), std::move(host_wakeups))) {
  core_->set_wakeups_paused(are_wakeups_paused_ || !storage_.may_wake());
  if (core_->needs_majority())
    compat::tell(module_.membership(), enable_voting{});
}

shard_region::~shard_region() = default;

void shard_region::open(support_actors actors, std::shared_ptr<store_executor> executor,
                        shard_region* sender) {
  reports_.set_manager(actors.manager);
  auto release = [self = shared_from_this()](shard_region*) mutable {
    const auto region = std::move(self); // `retained_` keeps this deleter.
    region->storage().json().reset();
    region->store().release();
    if (region->type_.schema)
      region->type_.schema->release_conversions();
  };
  // No other thread knows this region before `attach`.
  retained_ = retained_until_close_ = std::shared_ptr<shard_region>{this, std::move(release)};
  routes first{std::move(actors), {}, {}};
  std::unique_ptr<entity_core> sender_core; // is destroyed without the lock
  std::unique_lock<std::mutex> sender_guard;
  if (sender != nullptr) {
    sender_guard = std::unique_lock{sender->mutex_};
    sender_core = std::move(sender->core_);
    if (sender_core) {
      core_->take_over(*sender_core, now());
      first.gates = sender->routes_->gates;
      first.proxies = sender->routes_->proxies;
    }
  }
  routes_ = std::make_shared<const routes>(std::move(first));
  if (executor)
    storage_.attach(std::move(executor));
  if (sender != nullptr) {
    sender->replacement_ = shared_from_this();
    sender->is_replaced_ = true;
    sender->executor_.is_running = false;
    sender->executor_done_.notify_all();
  }
}

void shard_region::pause() {
  std::unique_lock guard{mutex_};
  await_executor(guard);
  executor_.is_running = true;
  executor_.wants_relief = false;
}

void shard_region::close() {
  std::unique_lock guard{mutex_};
  await_executor(guard);
  // Their destructors may send messages.
  const auto retained = std::move(retained_until_close_);
  const auto factory = std::exchange(factory_, nullptr);
  const auto core = std::move(core_);
  const auto known = std::move(routes_);
  const auto entities = std::move(entities_);
  guard.unlock();
  if (const auto buffered = core ? core->buffered_one_way() : 0; buffered > 0)
    wire().losses().add(name_ + ": still buffered when this program terminated", buffered);
  if (const auto running = type_.provider ? type_.provider->close() : 0; running > 0)
    reports_.warn(std::to_string(running)
                  + " calls of its function have not returned; their results no longer count, and "
                    "the next host repeats the calls");
  reports_.set_manager({});
  subscriptions_->close();
  waiters_.release(std::nullopt);
  for (const auto& entity : entities)
    if (entity.actor)
      compat::send_exit(entity.actor, caf::exit_reason::kill);
}

remoting& shard_region::wire() const {
  return *module_.directory()->wire();
}

time_point shard_region::now() const {
  return system_.clock().now();
}

duration shard_region::time_of_day() const {
  return has_virtual_clock_ ? detail::virtual_time_of_day(now())
                            : std::chrono::system_clock::now().time_since_epoch();
}

caf::strong_actor_ptr shard_region::proxy() {
  const std::lock_guard guard{mutex_};
  return routes_ ? routes_->own.proxy : nullptr;
}

std::string shard_region::original_name() {
  const std::lock_guard guard{mutex_};
  return original_name_;
}

void shard_region::set_original_name(const std::string& name) {
  const std::lock_guard guard{mutex_};
  original_name_ = name;
}

node_id shard_region::own_id() const {
  return module_.status()->node_id;
}

// -- inputs ---------------------------------------------------------------------------------------

void shard_region::receive(caf::mailbox_element_ptr element, detail::execution_unit* ctx) {
  const auto& content = element->content();
  if (compat::holds_only<caf::exit_msg>(content))
    return; // The proxy outlives the actors that are linked to it.
  const bool has_header = content.size() > 1 && compat::holds_at<entity_header>(content, 0);
  entity_message message;
  trace_context trace;
  if (has_header) {
    message.header = content.get_as<entity_header>(0);
  } else if (const auto key = type_.key_of(content)) {
    message.header.key.append(reinterpret_cast<const char*>(key->data()), key->size());
    message.header.may_be_seen = may_be_seen(*element);
    trace = detail::trace_scope::current();
  } else if (content.size() > 1 && content.match_element<traced_header>(0)) {
    message.header = content.get_as<traced_header>(0).header;
    trace = detail::decode_context(content.get_as<traced_header>(0).context);
  } else {
    return wire().give_up(*element, to_caf(key.error()));
  }
  if (has_header && entity_envelope::in(*element) != nullptr) // It could not be sent.
    message = entity_envelope::unwrap(std::move(element));
  else
    message.payload =
        make_envelope(system_, std::move(element), message.header.may_be_seen, std::move(trace));
  // A tool that knows an id only as bytes sends a header without an origin or a number.
  const bool is_new = message.header.origin == 0 && !message.header.is_inherited();
  route(std::move(message), is_new, ctx);
}

void shard_region::send(std::string key, caf::mailbox_element_ptr element,
                        detail::execution_unit* ctx, trace_context trace) {
  const bool is_seen = may_be_seen(*element);
  route({{std::move(key), 0, 0, 0, is_seen},
         make_envelope(system_, std::move(element), is_seen, std::move(trace))},
        true, ctx);
}

void shard_region::route(entity_message&& message, bool is_new, detail::execution_unit* ctx) {
  const auto input = [&](entity_core& core, time_point at) {
    if (is_new)
      core.send(std::move(message.header.key), std::move(message.payload), at);
    else
      core.receive(std::move(message), at);
  };
  drive(ctx, input);
  if (message.payload && is_replaced_)
    replacement_->drive(ctx, input);
  if (message.payload)
    wire().give_up(*for_region(std::move(message)),
                   to_caf({errc::already_stopped, "this program is terminating"}));
}

void shard_region::recall(const message_recall& request, const caf::strong_actor_ptr& origin,
                          detail::execution_unit* ctx) {
  const auto link = origin ? wire().find_peer(origin->node()) : nullptr;
  std::optional<std::vector<entity_message>> recalled;
  if (link)
    drive(ctx, [&](entity_core& core, time_point) { recalled = core.recall(request); });
  if (!recalled)
    return;
  for (auto& message : *recalled) // Only their origin can have given them a context.
    origin->enqueue(address_with_context(std::move(message)), ctx);
  link->proxy_of(remoting::gate_number, {})
      ->enqueue(compat::make_trailing(nullptr, caf::make_message(control_header{name_, {}},
                                                                 recall_ack{request.number})),
                ctx);
}

void shard_region::refresh(entity_view view, detail::execution_unit* ctx) {
  std::shared_ptr<const routes> previous; // is released without the lock
  bool is_stopped = false;
  bool needs_majority = false;
  decide([&](const entity_core& core, time_point) {
    previous = routes_;
    is_stopped = core.is_stopped();
    needs_majority = core.needs_majority();
  });
  if (!previous)
    return;
  if (is_stopped)
    view.hosts = published_entity_stats(cluster::of(system_), name_).value_or(view.hosts);
  if (needs_majority && view.living().size() < view.membership->members.size()) {
    std::set<node_id> with_gate;
    for (const auto& entry : view.living())
      with_gate.insert(entry.member.id);
    view.gaps = detail::find_state_gaps(cluster::of(system_), wire(), *view.membership, with_gate);
  }
  // The last host coordinates while it leaves, because its entities may wait for transactions.
  const bool is_last =
      is_admitted_ && std::ranges::none_of(view.reachable, &placement_member::is_host);
  is_admitted_ = is_last || std::ranges::any_of(view.reachable, [&](const placement_member& entry) {
                   return entry.is_host && entry.member.id == view.membership->self.id;
                 });
  const auto is_member = [&](const node_id& id) { return view.find_member(id) != nullptr; };
  const auto& index = module_.directory()->index();
  const auto next = std::make_shared<routes>(*previous);
  next->gates.update(*index.find(gate_name), is_member);
  next->proxies.update(*index.find(region_name(name_)), is_member);
  drive(ctx, [&](entity_core& core, time_point at) {
    routes_ = next;
    timers_.erase(timers_.begin(), timers_.upper_bound(at));
    view.wall_offset = time_of_day() - now().time_since_epoch();
    core.set_view(view, at);
    core.tick(at);
    if (config_.has_store())
      storage_.set_members(*view.membership, !core.is_stopped() && core.owner({}) != nullptr);
  });
}

bool shard_region::tick(bool expects_growth, detail::execution_unit* ctx) {
  bool has_ticked = false;
  drive(ctx, [&](entity_core& core, time_point at) {
    has_ticked = core.keep_view(time_of_day() - now().time_since_epoch(), at);
    if (!has_ticked)
      return;
    if (expects_growth)
      core.expect_growth(at);
    timers_.erase(timers_.begin(), timers_.upper_bound(at));
    core.tick(at);
  });
  return has_ticked;
}

void shard_region::begin_leave(duration limit, detail::execution_unit* ctx) {
  drive(ctx, [&](entity_core& core, time_point at) {
    (void)reports_.take_dropped_states();
    core.begin_leave(limit, at);
  });
}

bool shard_region::is_empty() {
  const std::lock_guard guard{mutex_};
  return !core_ || (core_->is_empty() && !executor_.is_running && core_->pending_actions() == 0);
}

std::size_t shard_region::finish_leave(detail::execution_unit* ctx) {
  std::size_t count = 0;
  drive(ctx, [&](entity_core& core, time_point) {
    count = core.finish_leave() + reports_.take_dropped_states();
  });
  return count;
}

std::size_t shard_region::resume_parked(const std::optional<std::string>& key,
                                        detail::execution_unit* ctx) {
  std::size_t count = 0;
  drive(ctx, [&](entity_core& core, time_point at) { count = core.resume_parked(key, at); });
  return count;
}

void shard_region::set_wakeups_paused(bool is_paused, detail::execution_unit* ctx) {
  are_wakeups_paused_ = is_paused;
  update_wakeups(ctx);
}

void shard_region::update_wakeups(detail::execution_unit* ctx) {
  drive(ctx, [this](entity_core& core, time_point) {
    core.set_wakeups_paused(are_wakeups_paused_ || !storage_.may_wake());
  });
}

void shard_region::shed(const std::string& key, const caf::mailbox_element& message,
                        request_failure kind, const error& reason) {
  ++shed_;
  const auto signature = compat::signature_of(message.content());
  monitor_.count_failure(kind, key, reason.text, &signature);
  const detail::trace_scope untraced{{}}; // The requester may send for other requests.
  wire().give_up(message, to_caf(detail::with_prefix(reports_.label(key), reason)));
}

// -- queries --------------------------------------------------------------------------------------

expected<void> shard_region::check_wakeups_supported() const {
  if (config_.store != store_kind::unconditional)
    return {};
  return fail(errc::invalid_state, "the store cannot find entities that have to be activated; "
                                   "derive it from conditional_store");
}

expected<void> shard_region::admit_subscription(const std::string& topic, std::size_t topics) {
  return check_wakeups_supported().and_then([&] {
    return module_.topics()->admit_entity_subscription(topic, entity_relay_role(name_), topics);
  });
}

local_keys shard_region::list_keys(shard_id first, const std::optional<std::string>& after,
                                   std::size_t limit) {
  const std::lock_guard guard{mutex_};
  return core_ ? core_->list_keys(first, after, limit) : local_keys{};
}

std::optional<node_id> shard_region::owner(const std::string& key) {
  const std::lock_guard guard{mutex_};
  const auto* member = core_ ? core_->owner(key) : nullptr;
  return member == nullptr ? std::nullopt : std::optional{member->id};
}

std::vector<parked_entity> shard_region::parked() {
  const std::lock_guard guard{mutex_};
  return core_ ? core_->parked() : std::vector<parked_entity>{};
}

entity_census shard_region::stats() {
  std::unique_lock guard{mutex_};
  are_stats_current_ = true;
  auto result = core_ ? core_->stats() : entity_census{};
  const auto* row = core_ ? core_->failing_row() : nullptr;
  const auto failing_row = row != nullptr ? std::optional{*row} : std::nullopt;
  guard.unlock();
  result.kind = name_;
  result.member = own_id();
  result.refused += shed_;
  reports_.add_to(result);
  const auto failure = storage_.status().failure;
  result.store_failing = failure.empty() ? 0 : 1;
  if (result.problem.empty())
    result.problem = failure;
  else if (failing_row && failure.empty())
    result.problem += "; the row of the entity " + reports_.printed_id(*failing_row) + " fails";
  return result;
}

// -- the executor ---------------------------------------------------------------------------------

void shard_region::await_executor(std::unique_lock<std::mutex>& guard) {
  ++executor_.successors;
  executor_done_.wait(guard, [this] { return !executor_.is_running; });
  --executor_.successors;
}

void shard_region::flush(detail::execution_unit* ctx) {
  assert(executing_regions == 0);
  std::unique_lock guard{mutex_};
  await_executor(guard);
  execute(guard, ctx);
}

bool shard_region::become_executor(std::unique_lock<std::mutex>& guard) {
  if (executor_.is_running) {
    const bool needs_help = executor_.wants_relief || core_->pending_actions() > backlog_max;
    if (!needs_help || executing_regions > 0)
      return false;
    await_executor(guard);
  }
  executor_.is_running = core_ != nullptr;
  executor_.wants_relief = false;
  return executor_.is_running;
}

void shard_region::execute(std::unique_lock<std::mutex>& guard, detail::execution_unit* ctx) {
  if (!core_ || !become_executor(guard))
    return;
  ++executing_regions;
  const detail::trace_scope untraced{{}}; // The actions belong to any thread's requests.
  for (std::size_t batches = 1; core_->pending_actions() > 0; ++batches) {
    auto actions = core_->take_actions();
    {
      const auto known = routes_;
      guard.unlock();
      for (auto& action : actions)
        std::visit([&](auto& alternative) { run(alternative, {*known, ctx}); }, action);
    }
    actions.clear(); // Their destructors may send messages.
    guard.lock();
    assert(executor_.is_running && core_);
    core_->recycle_actions(std::move(actions));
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
    compat::tell(manager, caf::timespan{deadline.time_since_epoch()}, caf::put_atom{});
  if (needs_stats)
    compat::tell(manager, caf::timespan{(now() + stats_delay).time_since_epoch()},
                 caf::update_atom{});
}

// -- actions: messages ----------------------------------------------------------------------------

void shard_region::run(entity_action::send_control& action, const action_context& context) {
  const auto* gate = context.to.gates.find(action.to.id);
  if (gate == nullptr)
    return;
  const caf::timespan delay = action.delay_max;
  if (module_.entities().control().send(*gate, name_, std::move(action), context.unit))
    compat::tell(context.to.own.manager, delay, caf::flush_atom{});
}

void shard_region::run(entity_action::forward& action, const action_context& context) {
  auto& envelope = static_cast<entity_envelope&>(*action.message.payload);
  if (action.message.header.is_inherited())
    keep_response_route(wire(), envelope);
  const auto* region = context.to.proxies.find(action.to.id);
  const auto address = envelope.trace ? address_with_context : for_region;
  if (region == nullptr)
    decide([&](entity_core& core, time_point at) { core.receive(std::move(action.message), at); });
  else if ((*region)->local)
    (*region)->local->enqueue(address(std::move(action.message)), context.unit);
  else
    remote_proxy::of(handle_of(**region))
        .enqueue_for(context.to.own.proxy.get(), address(std::move(action.message)), context.unit);
}

caf::strong_actor_ptr shard_region::handle_of(const listed_actor& region) {
  auto& cached = region_handles_[region.hash % region_handles_.size()];
  auto handle = cached.lock();
  if (!handle || handle->id() != region.id || handle->node() != region.link->node()
      || has_ended(*handle->get())) {
    handle = region.link->proxy_of(region.id, {});
    cached = caf::weak_actor_ptr{handle.get()};
  }
  return handle;
}

/// A recall goes to the gate, because the buffered messages may have filled the proxy's quota.
void shard_region::run(entity_action::recall& action, const action_context& context) {
  if (const auto* gate = context.to.gates.find(action.from.id); gate != nullptr)
    (*gate)->handle()->enqueue(
        compat::make_trailing(context.to.own.proxy, caf::make_message(control_header{name_, {}},
                                                                      std::move(action.request))),
        context.unit);
  else
    decide([&](entity_core& core, time_point at) {
      core.recall_acknowledged(action.request.number, at);
    });
}

void shard_region::run(entity_action::reject& action, const action_context&) {
  {
    const auto& envelope = static_cast<entity_envelope&>(*action.message.payload);
    const detail::trace_scope scope{envelope.trace}; // For the log.
    monitor_.count_failure(envelope.call != nullptr ? attempt_failure_kind_of(action.reason, false)
                                                    : failure_kind_of(action.reason),
                           action.message.header.key, action.reason.text, nullptr);
  }
  trace_rejection(*this, action.message, action.reason);
  wire().give_up(*for_region(std::move(action.message)),
                 to_caf(detail::with_prefix(detail::type_text(name_) + ": ", action.reason)));
}

// -- actions: activations -------------------------------------------------------------------------

void shard_region::run(entity_action::activate& action, const action_context&) {
  std::vector<std::string> topics;
  if (wake_times_of(action.state).on_adoption())
    topics = decode_record(action.state).value_or(entity_record{}).topics;
  if (!topics.empty())
    subscriptions_->adopt(action.key, std::move(topics));
  else if (action.was_subscribed)
    subscriptions_->set(action.key, {});
  entities_.resize(std::max(entities_.size(), std::size_t{action.index} + 1));
  auto& entity = entities_[action.index];
  assert(!entity.activation);
  entity.activation = features_.activate(shared_from_this(), action);
}

const shard_region::hosted_entity& shard_region::start(activation_index index,
                                                       detail::execution_unit* ctx) {
  auto& entity = entities_[index];
  if (!std::exchange(entity.is_started, true))
    if (const auto thrown =
            thrown_by([&] { entity.actor = type_.make(system_, entity.activation); }))
      entity.activation->failed_to_spawn(*thrown, ctx);
  return entity;
}

void shard_region::run(entity_action::deliver& action, const action_context& context) {
  if (auto& unstarted = entities_[action.index]; !unstarted.is_started) {
    unstarted.is_started = true;
    if (action.message.payload->is_command())
      return unstarted.activation->execute_without_actor(std::move(action.message), context.unit);
    if (unstarted.activation->close_if_unsubscribed(action.message, context.unit))
      return;
    unstarted.is_started = false;
    const auto& envelope = static_cast<entity_envelope&>(*action.message.payload);
    unstarted.activation->set_trace_cause(envelope.trace, envelope.arrival);
  }
  const auto& entity = start(action.index, context.unit);
  entity.activation->deliver(entity.actor, std::move(action.message), context.unit);
}

void shard_region::run(entity_action::wake& action, const action_context& context) {
  if (const auto& entity = start(action.index, context.unit); entity.actor)
    entity.activation->wake(entity.actor, std::move(action), context.unit);
}

void shard_region::run(entity_action::passivate& action, const action_context& context) {
  auto& entity = entities_[action.index];
  if (!std::exchange(entity.is_started, true))
    entity.activation->close_without_actor(context.unit);
  else if (entity.actor)
    entity.activation->passivate(entity.actor, action, context.unit);
}

void shard_region::run(entity_action::abandon& action, const action_context& context) {
  entities_[action.index].activation->abandon(action.is_leaving, context.unit);
}

void shard_region::run(entity_action::release_shard& action, const action_context&) {
  subscriptions_->release(action.shard, action.is_revoked);
  reports_.release(action.shard);
  waiters_.release(action.shard);
}

void shard_region::run(entity_action::reap& action, const action_context&) {
  auto& entity = entities_[action.index];
  const auto ended = std::exchange(entity, {}).activation;
  auto [unread, rejection] = ended->take_unread();
  auto successor = ended->make_successor();
  decide([&, &messages = unread, &reason = rejection](entity_core& core, time_point at) {
    if (successor && core.restart(action.key, messages, at)) {
      entity.activation = std::move(successor);
      return;
    }
    if (reason) {
      for (auto& message : std::exchange(messages, {}))
        core.reject(std::move(message), *reason);
      core.failed_to_start(action.key, *reason, at);
    }
    core.reaped(action.key, std::move(messages), at);
  });
}

void shard_region::run(entity_action::respond& action, const action_context& context) {
  auto& output = static_cast<held_output&>(*action.payload);
  if (action.held_since != never && !output.commit_span) {
    const auto released = now();
    monitor_.note_commit(released - action.held_since, released);
  }
  output.complete(action.failure, context.unit);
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
    case loss_cause::store_rollback:
      reason = config_.store_name + " has lost committed changes in " + shards
               + ", as after a restore; other entities may be affected too";
      break;
    case loss_cause::write_conflict:
      reason = reports_.label(action.key.value_or(""))
               + "its unsaved changes were dropped, because " + config_.store_name
               + " has the state of another owner";
  }
  // A write conflict concerns one entity, and a transient state is not meant to last.
  if (!action.key && type_.is_portable)
    reports_.print_loss("states are lost: " + reason);
  reports_.publish(entity_states_lost{{}, name_, std::move(action.shards), std::move(reason)});
}

void shard_region::run(entity_action::report_refusal& action, const action_context&) {
  const auto text = std::to_string(action.shards) + " of " + std::to_string(shard_count)
                    + " shards refuse requests, because the hosts that had their states are gone; "
                    + action.remedy;
  reports_.warn(text);
  reports_.print_loss(text);
}

void shard_region::run(entity_action::warn& action, const action_context&) {
  const detail::trace_scope scope{detail::decode_context(action.trace)};
  if (!action.report.empty())
    return reports_.report_interrupted(*action.key, action.text, action.report);
  if (action.is_refusal)
    return monitor_.report_refusal(*action.key, action.text);
  reports_.warn(action.key ? reports_.label(*action.key) + action.text : action.text);
}

void shard_region::run(entity_action::report_side& action, const action_context&) {
  reports_.publish(side_changed{{}, name_, action.may_run});
}

} // namespace caf_gossip
