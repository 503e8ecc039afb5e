#include "actors/entities/types/type_registry.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include <caf/event_based_actor.hpp>
#include <caf/exit_reason.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/entities/activation/entity_activation.hpp"
#include "actors/entities/admission/host_admission.hpp"
#include "actors/entities/admission/key_type_check.hpp"
#include "actors/entities/hosts/entity_peers.hpp"
#include "actors/entities/hosts/stats_collector.hpp"
#include "actors/entities/inspection/entity_inspector.hpp"
#include "actors/entities/keyed/call_retrier.hpp"
#include "actors/entities/messages/entity_messages.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/region/json_projection.hpp"
#include "actors/entities/region/region_proxy.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/services/call_starter.hpp"
#include "actors/entities/subscriptions/entity_subscriptions.hpp"
#include "actors/entities/types/region_manager.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "actors/stores/store_backend.hpp"
#include "actors/stores/store_executor.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/text/type_label.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/conditional_store.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "seam/actors.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

expected<void> check_entity_options(const config& node, const std::string& name,
                                    const entity_kind_type& type, const entity_options& options) {
  const auto invalid = [&](const std::string& text) {
    return fail(errc::invalid_argument, "entity type " + in_quotes(name) + ": " + text);
  };
  if (name.empty() || !check_actor_name(name) || !check_actor_name(region_name(name)))
    return invalid("the name must have 1 to 242 bytes and no control characters");
  if (options.idle.count() <= 0 || options.wait.count() <= 0 || options.handoff_timeout.count() <= 0
      || (options.save_after && options.save_after->count() < 0))
    return invalid(
        "`idle`, `wait` and `handoff_timeout` must be 1ms or more, and `save_after` 0ms or more");
  if (constexpr auto least = 2 * shard_placement::batch_bytes;
      type.make && node.actors_message_bytes_max < least)
    return invalid("a host needs a gossip.actors-message-bytes-max of " + std::to_string(least)
                   + " or more");
  if (options.running_max == 0 || options.states_max == 0)
    return invalid("`running_max` and `states_max` must be 1 or more");
  if (options.message_attempts == 0)
    return invalid("`message_attempts` must be 1 or more");
  if (options.inbox_max == 0)
    return invalid("`inbox_max` must be 1 or more");
  if (options.mailbox_max == 0 || options.running_bytes_max == 0
      || options.request_age_max.count() < 0)
    return invalid("`mailbox_max` and `running_bytes_max` must be 1 or more, and `request_age_max` "
                   "0ms or more");
  if (type.make && !type.is_portable && (options.copies > 0U || options.store))
    return invalid("`copies` and `store` need a state that has an `inspect`");
  if (type.make && options.remember && options.store
      && store_traits::of(options.store.get()).conditional == nullptr)
    return invalid("`remember` needs no store, or one that derives from conditional_store");
  if (type.make && options.store && !options.save_after
      && store_traits::of(options.store.get()).conditional == nullptr)
    return invalid("its store offers only write-behind, so a crash loses acknowledged writes; "
                   "derive the store from conditional_store, or accept that with `save_after`");
  return {};
}

/// A node that only sends must fit the hosts that it knows.
expected<void> check_against_hosts(caf::actor_system& sys, actor_directory& directory,
                                   const entity_types& types, const std::string& name,
                                   const entity_kind_type& type) {
  if (type.make || directory.index().find(region_name(name))->empty())
    return {};
  const auto known = types.find(name);
  const bool is_checked =
      type.key_type.empty() || (known && known->type().key_type == type.key_type);
  return directory.find(region_name(name), type.interface).and_then([&](const auto&) {
    return is_checked ? expected<void>{}
                      : check_key_type(cluster::of(sys), directory, name, type.key_type);
  });
}

/// Until this node hosts the type, its typed handles may name different parts of the interface.
expected<void> admit_handle(entity_types::entry& known, const actor_interface& wanted) {
  if (known.is_hosted || known.promised.empty() || wanted.empty())
    return check_interface(known.region->name(), known.promised, wanted);
  known.promised.insert(wanted.begin(), wanted.end());
  return {};
}

/// The handles that were taken before must work with the factory.
expected<void> admit_factory(const entity_types::entry& known, const entity_kind_type& type) {
  const auto& name = known.region->name();
  if (known.is_hosted)
    return fail(errc::already_started, "this node already has the entity type " + in_quotes(name));
  const auto mismatch = [&](const std::string& text) {
    return fail(errc::wrong_interface, "the factory of the entity type " + in_quotes(name)
                                           + " does not fit an earlier handle: " + text);
  };
  if (const auto& key_type = known.region->type().key_type;
      !key_types_match(key_type, type.key_type))
    return mismatch("it has the key type " + type.key_type + ", not " + key_type);
  if (const auto fits = check_interface(name, type.interface, known.promised); !fits)
    return mismatch(fits.error().text);
  return {};
}

std::optional<host_profile> profile_of(const shard_region& region, const entity_options& options) {
  if (!region.type().make)
    return std::nullopt;
  const auto* conditional = store_traits::of(options.store.get()).conditional;
  return host_profile{region.type().key_type, region.config().store,
                      conditional != nullptr ? conditional->identity() : "",
                      printable(region.config().store_name), region.type().field_names};
}

std::shared_ptr<key_type_check> store_check_of(const std::shared_ptr<shard_region>& region,
                                               const entity_options& options) {
  auto store = conditional_store_of(options.store);
  const auto& type = region->type();
  if (!store || !type.make)
    return nullptr;
  return std::make_shared<key_type_check>(
      std::move(store), host_key_type{region->name(), type.key_type, type.is_key, type.field_names},
      region->store().monitor(), [&storage = region->storage()](std::function<void()> job) {
        storage.submit(std::move(job));
      });
}

} // namespace

type_registry::type_registry()
    : transactions_([this](shard_region& region) {
        const std::lock_guard guard{mutex_};
        return executor_for(region.system(), region.store(), true);
      }),
      stats_(std::make_shared<detail::stats_collector>()) {}

expected<caf::strong_actor_ptr> type_registry::add(caf::actor_system& sys, const std::string& name,
                                                   entity_kind_type type,
                                                   const entity_options& options) {
  auto& module = *entity_services::of(sys);
  if (const auto valid = check_entity_options(*module.status(), name, type, options).and_then([&] {
        return check_against_hosts(sys, *module.directory(), *this, name, type);
      });
      !valid)
    return tl::unexpected<error>{valid.error()};
  const bool can_have_effects =
      type.make && store_traits::of(options.store.get()).transactional != nullptr;
  const auto compared =
      can_have_effects ? databases_.add(conditional_store_of(options.store)) : expected<void>{};
  if (!compared && compared.error().code == errc::invalid_argument)
    return fail(errc::invalid_argument,
                "entity type " + in_quotes(name) + ": " + compared.error().text);
  if (options.events && type.make)
    if (const auto ready = feeds_.add_source(sys, name, type, options); !ready)
      return fail(ready.error().code, "entity type " + in_quotes(name) + ": " + ready.error().text);
  const bool keeps_json = options.store_json && type.make;
  if (keeps_json)
    if (const auto ready = detail::json_projection::prepare(name, options.store.get()); !ready)
      return tl::unexpected<error>{ready.error()};
  std::unique_lock guard{mutex_};
  std::optional<entry> sender;
  if (const auto known = types_.find(name); known != types_.end()) {
    if (!type.make)
      return admit_handle(known->second, type.interface).map([&] { return known->second.proxy; });
    if (const auto admitted = admit_factory(known->second, type); !admitted)
      return tl::unexpected<error>{admitted.error()};
    sender = known->second;
  }
  region_features& features = *this;
  const auto region =
      std::make_shared<shard_region>(sys, name, std::move(type), options, features, host_wakeups_);
  if (keeps_json)
    region->storage().keep_json(options.store);
  auto proxy = sender ? sender->proxy : make_region_proxy(region);
  const auto manager = sys.spawn<region_manager, caf::hidden + caf::lazy_init>(
      region, proxy, profile_of(*region, options), store_check_of(region, options));
  module.add(manager);
  const entry added{region, proxy, manager, region->type().interface,
                    region->type().make != nullptr};
  auto executor =
      region->config().has_store() ? executor_for(sys, region->store(), false) : nullptr;
  if (sender) {
    replace(guard, *sender, added, std::move(executor));
  } else {
    region->open({proxy, manager}, std::move(executor), nullptr);
    // So `owner` knows the hosts at once.
    region->refresh(current_entity_view(cluster::of(sys), *module.directory(), name), nullptr);
    types_.emplace(name, added);
  }
  if (!compared) // An outage does not fail a registration.
    region->reports().warn(compared.error().text);
  if (auto* const store = store_traits::of(options.store.get()).batching)
    for (const auto& warning : store->take_warnings())
      region->reports().warn(warning);
  compat::tell(manager, caf::tick_atom{});
  return proxy;
}

void type_registry::replace(std::unique_lock<std::mutex>& guard, const entry& sender,
                            const entry& hosted, std::shared_ptr<store_executor> executor) {
  const auto& name = hosted.region->name();
  types_.at(name) = {sender.region, sender.proxy, sender.manager, hosted.promised, true};
  guard.unlock(); // The sender's executor may need the lock.
  sender.region->pause();
  guard.lock();
  hosted.region->open({hosted.proxy, hosted.manager}, std::move(executor), sender.region.get());
  if (!is_cleared_)
    types_.at(name) = hosted;
  guard.unlock();
  hosted.region->services().retire(sender.manager);
}

std::shared_ptr<store_executor> type_registry::executor_for(caf::actor_system& sys,
                                                            const store_adapter& store,
                                                            bool is_for_transactions) {
  const bool is_shared = is_for_transactions || store.traits().batching != nullptr;
  const auto* const key = store.traits().conditional;
  if (const auto known = shared_executors_.find(key); is_shared && known != shared_executors_.end())
    if (auto executor = known->second.lock())
      return executor;
  auto& module = *entity_services::of(sys);
  auto executor =
      std::make_shared<store_executor>(sys, store.backend(), is_for_transactions ? 2U : 1U);
  for (auto& worker : executor->start())
    module.add(store_workers_.emplace_back(std::move(worker)));
  if (is_shared)
    shared_executors_[key] = executor;
  return executor;
}

std::shared_ptr<shard_region> type_registry::find(const std::string& name) const {
  const std::lock_guard guard{mutex_};
  const auto found = types_.find(name);
  return found == types_.end() ? nullptr : found->second.region;
}

caf::actor type_registry::hosting_manager(const std::string& name) const {
  const std::lock_guard guard{mutex_};
  const auto found = types_.find(name);
  const bool is_hosted = found != types_.end() && found->second.region->type().make;
  return is_hosted ? found->second.manager : caf::actor{};
}

caf::actor type_registry::retrier(caf::actor_system& sys) {
  const std::lock_guard guard{mutex_};
  if (retrier_ || is_closed_)
    return retrier_;
  if (auto* module = entity_services::of(sys)) {
    retrier_ = sys.spawn<call_retrier, caf::hidden>(module->directory());
    module->add(retrier_);
  }
  return retrier_;
}

caf::actor type_registry::inspector(caf::actor_system& sys) {
  const std::lock_guard guard{mutex_};
  if (auto* module = entity_services::of(sys); module != nullptr && !inspector_ && !is_cleared_) {
    inspector_ = spawn_entity_inspector(sys, module->directory());
    module->add(inspector_);
  }
  return inspector_;
}

std::vector<entity_types::entry> type_registry::all() const {
  std::vector<entry> result;
  const std::lock_guard guard{mutex_};
  result.reserve(types_.size());
  for (const auto& [name, known] : types_)
    result.push_back(known);
  return result;
}

std::optional<not_ready_reason> type_registry::why_not_ready(const cluster& node) const {
  for (const auto& known : all()) {
    const auto& name = known.region->name();
    const auto service = detail::service_name(name);
    const auto subject =
        service ? "service " + in_quotes(*service) : "entity type " + in_quotes(name);
    if (is_misconfigured(node, name, known.region->config().has_store()))
      return not_ready_reason{
          "this node cannot host the " + subject
              + ", because the other hosts use another store, key type or field order",
          "run gossipctl entities, and restart this node with their settings"};
    if (const auto refusal = known.region->verdict().get().refusal)
      return not_ready_reason{"this node cannot host the " + subject + " with its store",
                              refusal->text};
    if (known.region->is_unfit())
      return not_ready_reason{"this node has given up the " + subject
                                  + ", because it alone cannot use the store",
                              "check its network and credentials; it returns by itself"};
    if (known.region->config().store == store_kind::conditional && awaits_admission(node, name))
      return not_ready_reason{
          "this node does not host the " + subject
              + " yet, because it has not verified its key type and field order in the store",
          "run gossipctl entities, and check the database"};
  }
  return std::nullopt;
}

expected<void> type_registry::await_admission(std::chrono::milliseconds limit) const {
  const auto deadline = std::chrono::steady_clock::now() + clamp_limit(limit);
  expected<void> result;
  for (const auto& known : all()) {
    const auto status = known.region->verdict().await(deadline);
    const auto subject = detail::type_text(known.region->name());
    if (result && status.is_pending)
      result = fail(errc::timeout, subject
                                       + ": this node has joined, but has not compared its store "
                                         "with that of the cluster yet; check the database");
    else if (status.refusal && !status.is_pending
             && (result || result.error().code == errc::timeout))
      result = fail(status.refusal->code, subject + ": " + status.refusal->text);
  }
  return result;
}

void type_registry::close() {
  std::unique_lock guard{mutex_};
  is_closed_ = true;
  const auto retrier = std::exchange(retrier_, nullptr);
  guard.unlock();
  if (retrier)
    compat::send_exit(retrier);
  transactions_.clear();
  feeds_.clear();
  for (const auto& known : all())
    compat::send_exit(known.manager);
  guard.lock();
  const auto workers = std::exchange(store_workers_, {});
  shared_executors_.clear();
  guard.unlock();
  for (const auto& worker : workers)
    compat::send_exit(worker);
}

void type_registry::clear() {
  close();
  stats_->stop();
  control_.close();
  std::map<std::string, entry> released;
  std::unique_lock guard{mutex_};
  released.swap(types_);
  is_cleared_ = true;
  const auto inspector = std::exchange(inspector_, nullptr);
  guard.unlock();
  if (inspector)
    compat::send_exit(inspector);
}

std::unique_ptr<region_subscriptions> type_registry::make_subscriptions(caf::actor_system& sys,
                                                                        shard_region& region) {
  return std::make_unique<entity_subscriptions>(sys, region);
}

std::shared_ptr<hosted_activation> type_registry::activate(std::shared_ptr<shard_region> region,
                                                           entity_action::activate& action) {
  return std::make_shared<entity_activation>(std::move(region), std::move(action.key),
                                             std::move(action.state), std::move(action.items));
}

void type_registry::start_call(shard_region& region, entity_action::start_call&& action) {
  start_call_attempt(region, std::move(action));
}

void type_registry::loans_granted(const std::string& type,
                                  const std::vector<detail::loan_ref>& loans) {
  transactions_.granted(type, loans);
}

} // namespace caf_gossip
