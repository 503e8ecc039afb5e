/// The shell of one entity type on one node: feeds the core, and executes its actions.
///
/// Threads: any thread with an input decides under `mutex_`, and acts outside it. One thread at a
/// time is the *executor*, which executes the actions of all threads in order. Other threads leave
/// their actions to it and return. An executor that has been busy for long is relieved by the next
/// thread, which also bounds the backlog.
///
/// Lock order: `entity_activation::mutex_`, then `mutex_`. Nothing is sent, serialized or spawned
/// under `mutex_`, except that `open` wakes a store worker. No code of the user runs under it.
///
/// The type and the settings never change. If a node hosts a type that it has only sent to so far,
/// a *replacement* takes over the proxy and the pending messages.
#pragma once

#include <array>
#include <atomic>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <caf/actor.hpp>
#include <caf/actor_control_block.hpp>
#include <caf/fwd.hpp>

#include "actors/cluster/messages/messages.hpp"
#include "actors/entities/admission/admission_verdict.hpp"
#include "actors/entities/monitoring/entity_monitor.hpp"
#include "actors/entities/monitoring/region_reports.hpp"
#include "actors/entities/region/region_store.hpp"
#include "actors/entities/region/region_subscriptions.hpp"
#include "actors/entities/region/reply_waiters.hpp"
#include "actors/entities/region/route_table.hpp"
#include "actors/entities/serialization/initial_states.hpp"
#include "actors/remoting/directory/name_index.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/entities/activation/local_keys.hpp"
#include "caf_gossip/entities/census.hpp"
#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/entity_config.hpp"
#include "caf_gossip/entities/entity_message.hpp"
#include "caf_gossip/entities/host_wakeups.hpp"
#include "caf_gossip/entity_options.hpp"
#include "caf_gossip/trace_context.hpp"

namespace caf_gossip {

class remoting;
class entity_services;
class hosted_activation;
class region_features;
class entity_core;
struct entity_view;

class shard_region final : public std::enable_shared_from_this<shard_region> {
public:
  /// An executor asks for relief after this many batches, or with this many actions waiting.
  static constexpr std::size_t executor_batches_max = 16;
  static constexpr std::size_t backlog_max = 4096;

  struct support_actors {
    /// Takes the messages of users and of other regions.
    caf::strong_actor_ptr proxy;
    /// Follows the membership and sets the timers.
    caf::actor manager;
  };

  shard_region(caf::actor_system& sys, std::string name, entity_kind_type type,
               const entity_options& options, region_features& features,
               std::shared_ptr<detail::host_wakeups> host_wakeups);
  ~shard_region();

  /// Before all other calls. `executor` is null without a store. `sender` is null, or the paused
  /// region that this one replaces.
  void open(support_actors actors, std::shared_ptr<store_executor> executor, shard_region* sender);
  /// Waits for the executor. Actions then accumulate until the `open` of the replacement.
  void pause();
  /// Returns the replacement if there is one, and otherwise this region.
  [[nodiscard]] shard_region& current() { return is_replaced_ ? *replacement_ : *this; }
  /// Returns a pointer to this region that also keeps the store and the state conversions usable.
  /// They are released with the last such pointer after `close`; then this returns null. They can
  /// hold actors that hold the proxy, so they must not live as long as the region.
  [[nodiscard]] std::shared_ptr<shard_region> retain() const { return retained_.lock(); }
  /// Kills all activations, and drops the factory and every reference to this object. Later inputs
  /// are ignored.
  void close();

  /// Calls `input(core, now)` under the lock. Call `execute` afterwards, without holding a lock.
  template <class F>
  void decide(const F& input) {
    if (const std::lock_guard guard{mutex_}; core_)
      input(*core_, now());
  }
  void execute(detail::execution_unit* ctx) {
    std::unique_lock guard{mutex_};
    execute(guard, ctx);
  }
  /// Both in one.
  template <class F>
  void drive(detail::execution_unit* ctx, const F& input) {
    std::unique_lock guard{mutex_};
    if (core_)
      input(*core_, now());
    execute(guard, ctx);
  }

  /// Returns when all actions so far have run. The caller holds no lock, and is no executor.
  void flush(detail::execution_unit* ctx);

  /// A message has come to the proxy.
  void receive(caf::mailbox_element_ptr element, detail::execution_unit* ctx);
  void receive(const member_ref& from, const detail::entity_notice& notice,
               detail::execution_unit* ctx);
  /// Sends to an entity wherever it is. The first value of the element stands in for the id.
  void send(std::string key, caf::mailbox_element_ptr element, detail::execution_unit* ctx,
            trace_context trace = {});
  /// The proxy `origin` of another process recalls its messages.
  void recall(const message_recall& request, const caf::strong_actor_ptr& origin,
              detail::execution_unit* ctx);
  /// The members have changed, or time has passed.
  void refresh(entity_view view, detail::execution_unit* ctx);
  /// Only time has passed. Returns false if the region needs `refresh` instead.
  [[nodiscard]] bool tick(bool expects_growth, detail::execution_unit* ctx);

  void begin_leave(duration limit, detail::execution_unit* ctx);
  [[nodiscard]] bool is_empty();
  /// Returns how many states the leave has neither handed over nor saved.
  [[nodiscard]] std::size_t finish_leave(detail::execution_unit* ctx);

  /// Of this host.
  [[nodiscard]] std::vector<parked_entity> parked();
  /// Without a key, all parked entities of this host. Returns how many.
  std::size_t resume_parked(const std::optional<std::string>& key, detail::execution_unit* ctx);
  void set_wakeups_paused(bool is_paused, detail::execution_unit* ctx);
  [[nodiscard]] bool are_wakeups_paused() const { return are_wakeups_paused_; }
  /// Tells the core whether the operator and the store allow wakeups.
  void update_wakeups(detail::execution_unit* ctx);

  /// Fails a message that an activation does not take or no longer runs, and counts it.
  void shed(const std::string& key, const caf::mailbox_element& message, request_failure kind,
            const error& reason);
  /// Of the unread messages of all activations (`detail::mailbox_load::memory`).
  [[nodiscard]] std::atomic<std::size_t>& mailbox_memory() { return mailbox_memory_; }
  /// Set while this host gives up its shards, because it alone cannot use the store.
  [[nodiscard]] std::atomic<bool>& is_unfit() { return is_unfit_; }
  /// False while this node is excluded, unfit or leaving, and before its admission.
  [[nodiscard]] bool is_admitted() const { return is_admitted_; }
  [[nodiscard]] admission_verdict& verdict() { return verdict_; }

  /// Errors: invalid_state, if the store cannot find the entities that need a wakeup.
  [[nodiscard]] expected<void> check_wakeups_supported() const;
  /// `topics` includes the new one.
  [[nodiscard]] expected<void> admit_subscription(const std::string& topic, std::size_t topics);

  [[nodiscard]] local_keys list_keys(shard_id first, const std::optional<std::string>& after,
                                     std::size_t limit);
  /// Since 1970. It follows a virtual clock.
  [[nodiscard]] duration time_of_day() const;
  /// Empty after `close`.
  [[nodiscard]] caf::strong_actor_ptr proxy();
  [[nodiscard]] node_id own_id() const;
  [[nodiscard]] time_point now() const;
  [[nodiscard]] caf::actor_system& system() const { return system_; }
  /// Only for the jobs of `storage`, except for its counters.
  [[nodiscard]] store_adapter& store() { return storage_.adapter(); }
  [[nodiscard]] region_store& storage() { return storage_; }
  [[nodiscard]] entity_monitor& monitor() { return monitor_; }
  [[nodiscard]] region_subscriptions& subscriptions() { return *subscriptions_; }
  [[nodiscard]] region_reports& reports() { return reports_; }
  [[nodiscard]] reply_waiters& waiters() { return waiters_; }
  [[nodiscard]] initial_states& defaults() { return defaults_; }
  [[nodiscard]] std::optional<node_id> owner(const std::string& key);
  /// After this call, the next input makes the manager call it again a moment later.
  [[nodiscard]] entity_census stats();
  [[nodiscard]] entity_services& services() const { return module_; }
  [[nodiscard]] remoting& wire() const;
  [[nodiscard]] const std::string& name() const { return name_; }
  /// The name before any `gossip_store rename`, from which idempotency keys derive. It is set
  /// before this host gets shards.
  [[nodiscard]] std::string original_name();
  void set_original_name(const std::string& name);
  [[nodiscard]] const entity_kind_type& type() const { return type_; }
  [[nodiscard]] const entity_config& config() const { return config_; }

private:
  /// Immutable, so that the executor can read it without the lock.
  struct routes {
    support_actors own;
    /// Those of a leaving member stay until it is gone.
    detail::route_table gates;
    detail::route_table proxies;
  };

  struct hosted_entity {
    std::shared_ptr<hosted_activation> activation;
    /// Spawned for the first message. Empty if the activation has terminated without it.
    caf::strong_actor_ptr actor;
    bool is_started = false;
  };

  /// What an action needs besides itself.
  struct action_context {
    const routes& to;
    detail::execution_unit* unit;
  };

  void execute(std::unique_lock<std::mutex>& guard, detail::execution_unit* ctx);
  /// Returns false if the present executor will execute the caller's actions.
  bool become_executor(std::unique_lock<std::mutex>& guard);
  void await_executor(std::unique_lock<std::mutex>& guard);
  /// Unlocks.
  void request_timers(std::unique_lock<std::mutex>& guard);
  /// Passes a message to the core or the replacement, or rejects it after `close`.
  void route(entity_message&& message, bool is_new, detail::execution_unit* ctx);
  /// Returns the handle of another node's region, if possible without a lock.
  [[nodiscard]] caf::strong_actor_ptr handle_of(const listed_actor& region);
  const hosted_entity& start(activation_index index, detail::execution_unit* ctx);

  void run(entity_action::send_control& action, const action_context& context);
  void run(entity_action::forward& action, const action_context& context);
  void run(entity_action::recall& action, const action_context& context);
  void run(entity_action::reject& action, const action_context& context);
  void run(entity_action::activate& action, const action_context& context);
  void run(entity_action::deliver& action, const action_context& context);
  void run(entity_action::wake& action, const action_context& context);
  void run(entity_action::release_shard& action, const action_context& context);
  void run(entity_action::passivate& action, const action_context& context);
  void run(entity_action::reap& action, const action_context& context);
  void run(entity_action::respond& action, const action_context& context);
  void run(entity_action::abandon& action, const action_context& context);
  template <class StoreAction>
  void run(StoreAction& action, const action_context&) {
    storage_.run(action);
  }
  void run(entity_action::report_loss& action, const action_context& context);
  void run(entity_action::warn& action, const action_context& context);
  void run(entity_action::report_refusal& action, const action_context& context);
  void run(entity_action::report_side& action, const action_context& context);

  // region_effects.cpp
  void run(entity_action::replay& action, const action_context& context);
  void run(entity_action::deliver_durable& action, const action_context& context);
  void run(entity_action::suspend& action, const action_context& context);
  void run(entity_action::resume& action, const action_context& context);
  void run(entity_action::notify& action, const action_context& context);
  void run(entity_action::hint& action, const action_context& context);
  void run(entity_action::start_call& action, const action_context& context);

  caf::actor_system& system_;
  entity_services& module_;
  region_features& features_;
  const std::string name_;
  /// Only for the executor. `type_.make` refers to it.
  decltype(entity_kind_type::make) factory_;
  const entity_kind_type type_;
  const entity_config config_;
  const bool has_virtual_clock_;
  const std::unique_ptr<region_subscriptions> subscriptions_;
  region_reports reports_;
  entity_monitor monitor_;
  reply_waiters waiters_;
  initial_states defaults_;
  region_store storage_;
  std::atomic<bool> are_wakeups_paused_;
  std::atomic<bool> is_unfit_ = false;
  std::atomic<bool> is_admitted_ = false;
  admission_verdict verdict_{type_.make != nullptr};
  std::atomic<std::size_t> mailbox_memory_ = 0;
  std::atomic<std::uint64_t> shed_ = 0;
  /// Set once, by `open`.
  std::weak_ptr<shard_region> retained_;
  /// Set once, before `is_replaced_`.
  std::shared_ptr<shard_region> replacement_;
  std::atomic<bool> is_replaced_ = false;

  /// Only for the executor. By activation index.
  std::vector<hosted_entity> entities_;

  /// Only for the executor. A cache of handles, indexed by `listed_actor::hash`.
  std::array<caf::weak_actor_ptr, 64> region_handles_;

  /// Guards everything below.
  std::mutex mutex_;
  std::condition_variable executor_done_;
  /// Empty after `close`.
  std::unique_ptr<entity_core> core_;
  std::shared_ptr<const routes> routes_;
  std::shared_ptr<shard_region> retained_until_close_;
  struct {
    bool is_running = false;
    bool wants_relief = false;
    std::size_t successors = 0;
  } executor_;
  /// There has been no input since the last call of `stats`.
  bool are_stats_current_ = true;
  /// CAF's timers cannot be cancelled.
  std::set<time_point> timers_;
  std::string original_name_ = name_;
};

} // namespace caf_gossip
