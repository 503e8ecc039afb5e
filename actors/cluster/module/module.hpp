/// The cluster module: what an actor system loads to become a node. Users load it by
/// `load_cluster`, or with its extensions by `load`.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <mutex>
#include <typeinfo>
#include <vector>

#include <caf/actor_system.hpp>

#include "actors/cluster/admin/admin_endpoint.hpp"
#include "actors/cluster/events/event_stream_actor.hpp"
#include "actors/cluster/extension/extension.hpp"
#include "actors/cluster/gossiper/consensus/consensus_registry.hpp"
#include "actors/cluster/gossiper/gossiper_actor.hpp"
#include "actors/cluster/membership/membership_coordinator_actor.hpp"
#include "actors/cluster/membership/saved_state/saved_state.hpp"
#include "actors/cluster/membership/shared_view.hpp"
#include "actors/cluster/state/actor_counter.hpp"
#include "actors/cluster/state/shared_gossiper.hpp"
#include "actors/cluster/threads/supervisor.hpp"
#include "actors/cluster/transport/transport_actor.hpp"
#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/seed_function.hpp"
#include "caf_gossip/net/keys/node_keys.hpp"
#include "seam/event_group.hpp"
#include "seam/module/binding.hpp"

namespace caf_gossip {

class cluster_module;
class death_tracker;
class exit_watchdog;

/// Makes the network of a node. The default makes an Asio transport.
using transport_factory = std::function<std::shared_ptr<net::transport>(const config&)>;

/// Adds extensions to a module, the lowest layer first.
using extension_factory = std::function<void(cluster_module& owner, extension_list& extensions)>;

/// What loading leaves in the configuration.
struct module_factory {
  /// Empty for the default network.
  transport_factory make_transport{};
  /// Empty for the cluster layer alone.
  extension_factory add_extensions{};
  /// May be empty.
  seed_function find_seeds{};

  /// For a repeated load. The empty fields of `later` change nothing.
  void merge(const module_factory& later);

  compat::module_base* operator()(caf::actor_system& sys) const;
};

/// The settings of the default network.
[[nodiscard]] net::transport_config network_settings(const config& cfg);

/// The default network.
[[nodiscard]] std::shared_ptr<net::transport> make_asio_transport(const config& cfg);

/// Spawning this name returns the gossiper of the system.
inline constexpr const char* gossiper_factory_name = "gossip";
[[nodiscard]] caf::actor_factory_result find_gossiper(caf::actor_system& sys,
                                                      const caf::message& arguments);

/// Each version of CAF defines it.
void load_module(caf::actor_system_config& cfg, const module_factory& factory);

/// Owns the actors of this library. They are hidden: they do not keep the system alive, and end
/// with it. Nothing here throws; what goes wrong is kept as `status`.
class cluster_module final : public compat::module_base {
public:
  cluster_module(caf::actor_system& sys, module_factory made_by);

  /// Returns the module of a system, or nullptr when none is loaded.
  static cluster_module* of(caf::actor_system& sys);

  // -- called by the actor system -----------------------------------------------------------------

  void init(caf::actor_system_config& cfg) override;
  void start() override;
  /// Leaves the cluster within `shutdown_limit`, then ends all actors and closes all sockets.
  void stop() override;
  /// What the end of `main` needs before the actor system waits for its actors: leaves, and ends
  /// those that watch the cluster or are published in it. So does `stop`. Both may end the
  /// process; see `exit_watchdog`. Errors: those of `supervisor::result`, which are printed
  /// already.
  expected<void> finish();

  // -- for the facade -----------------------------------------------------------------------------

  /// Errors: invalid_config, when the configuration could not be read; nothing runs then.
  [[nodiscard]] const expected<config>& status() const { return settings_; }
  /// How long a caller has to wait for a graceful shutdown. Requires valid settings.
  [[nodiscard]] std::chrono::milliseconds shutdown_limit() const;
  [[nodiscard]] const compat::event_group& events() const { return events_; }
  [[nodiscard]] const gossiper_actor_handle& gossiper() const { return gossiper_; }
  [[nodiscard]] const membership_actor_handle& membership() const { return membership_; }
  [[nodiscard]] const transport_handle& transport() const { return transport_; }
  [[nodiscard]] const node_actor_handle& node_actor() const { return node_actor_; }
  [[nodiscard]] supervisor& supervision() const { return *supervisor_; }
  [[nodiscard]] const event_stream_actor_handle& event_stream() const { return stream_; }
  /// Nothing when the configuration could not be read.
  [[nodiscard]] const std::shared_ptr<net::transport>& network() const { return network_; }
  [[nodiscard]] const std::shared_ptr<shared_view>& view() const { return view_; }
  /// Nothing when the configuration could not be read.
  [[nodiscard]] const std::shared_ptr<shared_gossiper>& state() const { return state_; }
  [[nodiscard]] const std::shared_ptr<actor_counter>& counter() const { return counter_; }
  [[nodiscard]] const std::shared_ptr<subscription_quota>& subscriptions() const {
    return subscriptions_;
  }
  /// Nothing when the configuration could not be read.
  [[nodiscard]] const std::shared_ptr<consensus_registry>& consensus() const { return consensus_; }
  /// Its address is empty if the settings want none. Errors: why it could not be opened.
  [[nodiscard]] const expected<admin_endpoint>& admin() const { return admin_; }

  /// Reads all files with keys again. Errors: invalid_config; the keys of before stay in use.
  [[nodiscard]] expected<void> reload_keys() const;

  // -- for extensions -----------------------------------------------------------------------------

  [[nodiscard]] const extension_list& extensions() const { return extensions_; }
  /// Returns the extension of exactly this class, or nullptr.
  template <class Extension>
  [[nodiscard]] Extension* find() const {
    for (const auto& layer : extensions_)
      if (auto& candidate = *layer; typeid(candidate) == typeid(Extension))
        return static_cast<Extension*>(&candidate);
    return nullptr;
  }

  [[nodiscard]] caf::actor_system& system() const { return system_; }
  /// Null when the members do not sign.
  [[nodiscard]] const std::shared_ptr<net::node_keys>& keys() const { return keys_; }
  [[nodiscard]] const std::shared_ptr<exit_watchdog>& watchdog() const { return watchdog_; }
  /// Runs the network and the node's own actors. Null on CAF's test scheduler.
  [[nodiscard]] const std::shared_ptr<actor_thread>& node_thread() const { return node_thread_; }
  /// For the actors that must run while all workers are busy. Null on CAF's test scheduler.
  [[nodiscard]] const std::shared_ptr<actor_thread>& service_thread() const {
    return service_thread_;
  }

  /// Only in `extension::start`. The delegate gets `prepare_leave` before this node leaves, has to
  /// call `shared_gossiper::followed`, and terminates before the gossiper.
  void set_delegate(caf::actor actor) { delegate_ = std::move(actor); }
  [[nodiscard]] const caf::actor& delegate() const { return delegate_; }

  /// Ends an actor with the module. The node fails if it terminates earlier, except by `retire`.
  void add(caf::actor who);
  /// Like `add`, but `finish` terminates it too. For an actor that keeps objects of the program,
  /// which may hold actors that `~actor_system` waits for. It must drop them in `on_exit`.
  void add_until_finish(const caf::actor& actor);
  /// Terminates an actor of `add`.
  void retire(const caf::actor& actor) const;
  /// All actors of this library, in the order in which they end.
  [[nodiscard]] std::vector<caf::strong_actor_ptr> actors() const;

private:
  void recall_last_run();
  void open_keys();
  void spawn_actors(const config& cfg);
  /// Returns the table actor.
  caf::actor add_tables(const config& cfg);
  /// Null without a state directory.
  [[nodiscard]] std::shared_ptr<const state_folder> folder() const;
  void supervise_core_actors();
  void open_admin(const config& cfg);
  void open_log(const config& cfg);
  /// Publishes that something did not start.
  void report(const error& why);
  /// Sends an actor all events, from the first one on, and ends it with the module.
  void add_listener(const caf::actor& who);
  void leave_and_dismiss();
  void leave();
  void dismiss_users();
  void release_program_objects();
  void stop_extensions(stop_phase phase);
  [[nodiscard]] expected<void> reload_key_files() const;
  /// In the order in which they end.
  [[nodiscard]] std::vector<caf::strong_actor_ptr> added_actors() const;
  [[nodiscard]] std::vector<caf::strong_actor_ptr> core_actors() const;
  void end_all(const std::vector<caf::strong_actor_ptr>& actors);

  /// The first member, so that it also covers the destructors of the others. Set by `start`.
  std::shared_ptr<exit_watchdog> watchdog_;
  caf::actor_system& system_;
  const module_factory factory_;
  expected<config> settings_;
  /// Nothing without the setting `state-dir`.
  std::shared_ptr<saved_state> saved_;
  /// The node id is generated and kept in `saved_`, and the node is free to take another one.
  bool has_generated_id_ = false;
  /// Nothing when the members do not sign.
  std::shared_ptr<net::node_keys> keys_;
  /// Nothing unless this node verifies signatures.
  std::shared_ptr<entry_verifier> verifier_;
  std::shared_ptr<shared_view> view_;
  std::shared_ptr<actor_counter> counter_;
  const std::shared_ptr<subscription_quota> subscriptions_ = std::make_shared<subscription_quota>();
  std::shared_ptr<shared_gossiper> state_;
  std::shared_ptr<consensus_registry> consensus_;
  compat::event_group events_;
  std::shared_ptr<actor_thread> node_thread_;
  /// Who subscribes to state may get very much of it.
  std::shared_ptr<actor_thread> events_thread_;
  std::shared_ptr<actor_thread> service_thread_;
  event_stream_actor_handle stream_;
  std::shared_ptr<net::transport> network_;
  transport_handle transport_;
  membership_actor_handle membership_;
  gossiper_actor_handle gossiper_;
  node_actor_handle node_actor_;
  const std::shared_ptr<supervisor> supervisor_ = std::make_shared<supervisor>();
  /// With valid settings, the replicated tables come first.
  extension_list extensions_;
  bool has_full_library_ = false;
  caf::actor delegate_;
  std::shared_ptr<net::https_certificate> admin_certificate_;
  expected<admin_endpoint> admin_;
  mutable std::mutex mutex_;
  std::vector<caf::strong_actor_ptr> added_;
  std::vector<caf::strong_actor_ptr> added_until_finish_;
  /// Null when the configuration could not be read.
  std::shared_ptr<death_tracker> deaths_;
};

} // namespace caf_gossip
