#include "actors/entities/entity_types.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include <caf/actor_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/exit_reason.hpp>
#include <caf/make_actor.hpp>

#include "actors/directory/actor_directory.hpp"
#include "actors/directory/published_actor.hpp"
#include "actors/entities/admission/host_admission.hpp"
#include "actors/entities/admission/key_type_check.hpp"
#include "actors/entities/entity_services.hpp"
#include "actors/entities/inspection/entity_inspector.hpp"
#include "actors/entities/region/entity_peers.hpp"
#include "actors/entities/region/region_manager.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/error.hpp"
#include "actors/messages/entity_messages.hpp"
#include "actors/stores/storage_worker.hpp"
#include "actors/type_ids.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/conditional_store.hpp"
#include "seam/actors.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

/// The handle that users hold and hosts publish. It has no mailbox, and does not terminate with an
/// actor that is linked to it.
class region_proxy final : public compat::mailboxless_actor {
public:
  region_proxy(caf::actor_config& cfg, std::shared_ptr<shard_region> region)
      : compat::mailboxless_actor(cfg), region_(std::move(region)) {}

  void on_enqueue(caf::mailbox_element_ptr element, compat::execution_unit* ctx) override {
    region_->receive(std::move(element), ctx);
  }
  [[nodiscard]] std::set<std::string> message_types() const override {
    return region_->type().interface;
  }
  [[nodiscard]] const char* name() const override { return "caf_gossip.region_proxy"; }

private:
  const std::shared_ptr<shard_region> region_;
};

expected<void> check_entity_options(const config& node, const std::string& name,
                                    const entity_kind_type& type, const entity_options& options) {
  const auto invalid = [&](const std::string& text) {
    return fail(errc::invalid_argument, "entity type " + in_quotes(name) + ": " + text);
  };
  if (name.empty() || !check_actor_name(name) || !check_actor_name(region_name(name)))
    return invalid("the name must have 1 to 242 bytes and no control characters");
  if (options.idle.count() <= 0 || options.wait.count() <= 0 || options.handoff_timeout.count() <= 0
      || options.save_after.count() < 0)
    return invalid(
        "`idle`, `wait` and `handoff_timeout` must be 1ms or more, and `save_after` 0ms or more");
  if (constexpr auto least = 2 * shard_placement::batch_bytes;
      type.make && node.actors_message_bytes_max < least)
    return invalid("a host needs a gossip.actors-message-bytes-max of " + std::to_string(least)
                   + " or more");
  if (options.running_max == 0 || options.states_max == 0)
    return invalid("`running_max` and `states_max` must be 1 or more");
  if (type.make && !type.is_portable && (options.copies > 0 || options.store))
    return invalid("`copies` and `store` need a state that has an `inspect`");
  if (type.make && options.remember && options.store
      && dynamic_cast<const conditional_store*>(options.store.get()) == nullptr)
    return invalid("`remember` needs no store, or one that derives from conditional_store");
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

std::optional<host_profile> profile_of(const shard_region& region, const entity_options& options) {
  if (!region.type().make)
    return std::nullopt;
  const auto* conditional = dynamic_cast<const conditional_store*>(options.store.get());
  return host_profile{region.type().key_type, region.config().store,
                      conditional != nullptr ? conditional->identity() : "",
                      printable(region.config().store_name)};
}

std::shared_ptr<key_type_check> store_check_of(const shard_region& region,
                                               const entity_options& options,
                                               const caf::actor& worker) {
  auto store = std::dynamic_pointer_cast<conditional_store>(options.store);
  if (!store || !region.type().make)
    return nullptr;
  return std::make_shared<key_type_check>(
      std::move(store), host_key_type{region.name(), region.type().key_type, region.type().is_key},
      worker);
}

} // namespace

expected<caf::strong_actor_ptr> entity_types::add(caf::actor_system& sys, const std::string& name,
                                                  entity_kind_type type,
                                                  const entity_options& options) {
  auto& module = *entity_services::of(sys);
  if (const auto valid = check_entity_options(*module.status(), name, type, options).and_then([&] {
        return check_against_hosts(sys, *module.directory(), *this, name, type);
      });
      !valid)
    return tl::unexpected<error>{valid.error()};
  const std::lock_guard guard{mutex_};
  if (const auto known = types_.find(name); known != types_.end()) {
    if (type.make)
      return fail(errc::already_started,
                  "this node already has the entity type " + in_quotes(name));
    return check_interface(name, known->second.region->type().interface, type.interface).map([&] {
      return known->second.proxy;
    });
  }
  const auto region = std::make_shared<shard_region>(sys, name, std::move(type), options);
  const auto worker = region->config().has_store() ? spawn_storage_worker(sys) : caf::actor{};
  caf::actor_config cfg;
  auto proxy = caf::make_actor<region_proxy, caf::strong_actor_ptr>(sys.next_actor_id(), sys.node(),
                                                                    &sys, cfg, region);
  const auto manager = sys.spawn<region_manager, caf::hidden + caf::lazy_init>(
      region, proxy, worker, profile_of(*region, options),
      store_check_of(*region, options, worker));
  region->open({proxy, manager, worker});
  // So `owner` knows the hosts at once.
  region->refresh(current_entity_view(cluster::of(sys), *module.directory(), name), nullptr);
  types_.emplace(name, entry{region, proxy, manager});
  module.add(manager);
  if (worker)
    module.add(worker);
  compat::tell(manager, caf::tick_atom{});
  return proxy;
}

std::shared_ptr<shard_region> entity_types::find(const std::string& name) const {
  const std::lock_guard guard{mutex_};
  const auto found = types_.find(name);
  return found == types_.end() ? nullptr : found->second.region;
}

caf::actor entity_types::hosting_manager(const std::string& name) const {
  const std::lock_guard guard{mutex_};
  const auto found = types_.find(name);
  const bool is_hosted = found != types_.end() && found->second.region->type().make;
  return is_hosted ? found->second.manager : caf::actor{};
}

caf::actor entity_types::inspector(caf::actor_system& sys) {
  const std::lock_guard guard{mutex_};
  if (auto* module = entity_services::of(sys); module != nullptr && !inspector_ && !is_cleared_) {
    inspector_ = spawn_entity_inspector(sys, module->directory());
    module->add(inspector_);
  }
  return inspector_;
}

std::vector<entity_types::entry> entity_types::all() const {
  std::vector<entry> result;
  const std::lock_guard guard{mutex_};
  result.reserve(types_.size());
  for (const auto& [name, known] : types_)
    result.push_back(known);
  return result;
}

std::optional<not_ready_reason> entity_types::why_not_ready(const cluster& node) const {
  for (const auto& known : all()) {
    const auto& name = known.region->name();
    if (is_misconfigured(node, name, known.region->config().has_store()))
      return not_ready_reason{"this node cannot host the entity type " + in_quotes(name)
                                  + ", because the other hosts use another store or key type",
                              "run gossipctl entities, and restart this node with their settings"};
    if (known.region->config().store == store_kind::conditional && awaits_admission(node, name))
      return not_ready_reason{"this node does not host the entity type " + in_quotes(name)
                                  + " yet, because it has not verified its key type in the store",
                              "run gossipctl entities, and check the database"};
  }
  return std::nullopt;
}

expected<void> entity_types::finish_leave(compat::execution_unit* ctx) const {
  std::string counts;
  for (const auto& known : all())
    if (const auto count = known.region->finish_leave(ctx); count > 0)
      counts += (counts.empty() ? "" : ", ") + std::to_string(count) + " of type "
                + in_quotes(known.region->name());
  if (counts.empty())
    return {};
  return fail(errc::invalid_state,
              "the node has stopped, but entity states were neither handed over nor saved: "
                  + counts
                  + "; they are treated as after a crash. A leave needs a reachable host or a "
                    "working store, and enough time (gossip.shutdown-timeout, "
                    "gossip.leave-timeout)");
}

void entity_types::clear() {
  std::map<std::string, entry> released;
  std::unique_lock guard{mutex_};
  released.swap(types_);
  is_cleared_ = true;
  const auto inspector = std::exchange(inspector_, nullptr);
  guard.unlock();
  if (inspector)
    compat::send_exit(inspector);
}

} // namespace caf_gossip
