/// The header of the library caf_gossip::cluster: loading the module, the facade for membership and
/// shared state, and all events. cluster.hpp adds remote actors and entities.
#pragma once

#include <chrono>
#include <concepts>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <caf/fwd.hpp>

#include "caf_gossip/actor_handles.hpp"
#include "caf_gossip/any_actor.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/seed_function.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/consensus_handle.hpp"
#include "caf_gossip/detail/caf_typed_streams.hpp"
#include "caf_gossip/detail/inspect.hpp"
#include "caf_gossip/durations.hpp"
#include "caf_gossip/event_selection.hpp"
#include "caf_gossip/membership/event.hpp"
#include "caf_gossip/membership/readiness.hpp"
#include "caf_gossip/membership/snapshot.hpp"
#include "caf_gossip/start_with.hpp"
#include "caf_gossip/state/event.hpp"
#include "caf_gossip/state_access.hpp"
#include "caf_gossip/time_of_day.hpp"
#include "caf_gossip/views.hpp"

#if CAF_GOSSIP_CAF_1
#  include <caf/actor_system_module.hpp>
#  include <caf/version.hpp>
#else
#  include <caf/group.hpp>
#endif

namespace caf_gossip {

namespace net {
struct transport_stats;
}

#if CAF_GOSSIP_CAF_1
/// The module, for `CAF_MAIN(caf_gossip::member_module)` and
/// `cfg.load<caf_gossip::member_module>()`. Both do what `load_cluster` does. CAF calls these
/// functions.
struct member_module : caf::actor_system_module {
  static void init_global_meta_objects();
  static void check_abi_compatibility(caf::version::abi_token token);
  static void add_module_options(caf::actor_system_config& cfg);
  static caf::actor_system_module* make(caf::actor_system& sys);
};
#endif

/// Adds the module for membership and shared state, its options and its message types to a
/// configuration. Call it before `cfg.parse`. Harmless when repeated, and beside `load`.
///
/// Without `load`, the node runs with `gossip.actors-enabled=false`, and the calls and routes for
/// remote actors and entities return `disabled`.
void load_cluster(caf::actor_system_config& cfg);

/// Adds seeds that the program finds, for example with a cloud's API. Loads the module like
/// `load_cluster`, and replaces an earlier function.
///
/// `function` is called as often as DNS seeds are looked up, on a thread of its own and one call at
/// a time. It may block, but the node's shutdown waits for it. After an error or an exception, the
/// last addresses stay in use. The test kit does not call it.
void set_seed_function(caf::actor_system_config& cfg, seed_function function);

/// Reads the configuration file and the command line, as `cfg.parse` does, which loses settings of
/// a file without a word. Call it after `load`. Errors: invalid_config, saying what is wrong in
/// which line, and what is allowed.
[[nodiscard]] expected<void> parse(caf::actor_system_config& cfg, int argc, char** argv);

/// Returns what is wrong when `cfg.parse` has failed: for an unknown option of the group gossip
/// with the one that was probably meant, for a file with line and column.
[[nodiscard]] std::string explain(const caf::error& parse_error);

/// A light handle; copies speak of the same node. It must not outlive the actor system.
///
/// Calls that only read, and everything about state (state_access.hpp), never wait and may be
/// called from anywhere, event handlers included.
/// Commands and questions send a message and wait for its answer, so they are not for the
/// handlers of actors: these send the messages of messages.hpp to `gossiper()` and `membership()`.
/// Each returns `timeout` when no answer came within its limit, and `not_started` when the module
/// is not loaded.
class member_access : public state_access {
public:
  static member_access of(caf::actor_system& sys) { return {sys, module_of(sys)}; }

  // -- commands -----------------------------------------------------------------------------------

  /// Binds, starts to join and returns; `await_joined` waits for the rest. Where the setting
  /// `autostart` has begun to start the node, the first call joins that start and returns its
  /// result. Errors: already_started, invalid_config, network_error.
  [[nodiscard]] expected<void> start(detail::any_duration limit);
  [[nodiscard]] expected<void> start() override { return start(std::chrono::seconds{15}); }

  /// Leaves the cluster gracefully, within `shutdown-timeout`. A later `start` begins a new
  /// incarnation. Errors: not_started, already_stopped, invalid_state if entity states were neither
  /// migrated nor saved, and timeout if the shutdown is still in progress after `limit`.
  expected<void> stop(detail::any_duration limit);
  /// Waits for as long as the settings allow the shutdown to take, and for at least 30 s.
  expected<void> stop() override;

  /// Asks the node at this authority to let this node in. So two clusters that never knew each
  /// other become one. Returns before that has happened. Errors: invalid_state, not_started.
  [[nodiscard]] expected<void> join(const authority& who);
  /// Declares a member dead. Errors: unknown_authority, invalid_transition, invalid_state.
  [[nodiscard]] expected<void> down(const authority& who);
  /// Stops counting a lost member for the majority (docs/internals/protocol/voting.md). If that
  /// member still runs, two sides of a partition can run. Errors: unknown_authority (no such seat),
  /// invalid_state (the member is active, or this node has an incomplete voter set).
  [[nodiscard]] expected<void> remove_voter(const authority& address);
  /// Keeps an authority out for `ttl`, 0 = for `quarantine-ttl-max`, whoever else lets it in.
  [[nodiscard]] expected<void> quarantine(const authority& who, std::string reason,
                                          detail::any_duration ttl = {});
  [[nodiscard]] expected<void> clear_quarantine(const authority& who);
  /// Reads the file with the keys of the cluster now; without this call, it is read every minute.
  /// Errors: invalid_config. The keys of before stay in use.
  [[nodiscard]] expected<void> reload_keys();

  /// Changes a setting until the process ends, for example "suspicion-timeout" to "10s".
  /// docs/reference/configuration.md tells which can change. Errors: invalid_config; invalid_state
  /// for those that cannot.
  [[nodiscard]] expected<void> change_setting(std::string name, std::string value);

  /// Removes labels of this node, and then sets others, in one update. They last until the process
  /// ends. Errors: invalid_argument; limit_reached above `labels_bytes_max`; invalid_state for a
  /// client and while the node leaves. Nothing has changed then.
  [[nodiscard]] expected<void> change_labels(label_map set, std::vector<std::string> remove = {});

  // -- waiting ------------------------------------------------------------------------------------

  /// Waits until this node is up, and has the roster, the state of all members of the moment in
  /// which it came, and their actors for `find`. `members` lists them then. Errors: timeout, saying
  /// what is missing, and why a seed has refused this node; invalid_config if this node hosts an
  /// entity type with another store than the cluster.
  [[nodiscard]] expected<void> await_joined(detail::any_duration limit) const;

  /// Waits until every peer has this node's view of who is in, and everything that this node has
  /// published. Errors: timeout, saying how many of how many have it.
  [[nodiscard]] expected<void> await_converged(detail::any_duration limit) const;

  /// Waits until `holds`, which is called at once, and again after changes of the state. It is not
  /// called under a lock. Errors: timeout.
  [[nodiscard]] expected<void> await_state(const std::function<bool(const member_access&)>& holds,
                                           detail::any_duration limit) const;

  // -- consensus ----------------------------------------------------------------------------------

  /// Watches whether all active members, this one included, come to the same T under some keys.
  /// `extract` makes it of a member's values; see `make_consensus_check`. Evaluated at once and
  /// after every change, by an actor: neither `extract` nor `tell` is called in here. There is no
  /// agreement while the node does not run; the check stays.
  ///
  /// `tell` gets the value when agreement is reached or moves, and nothing when it is lost, once
  /// each. It may call everything here but commands and `wait`. The callbacks of different checks
  /// run concurrently. What `tell` throws, or `extract`, is told as gossip_input_refused.
  ///
  /// Errors: not_started, invalid_config, invalid_argument (a bad key, no key), limit_reached (1024
  /// checks). Nothing is registered then.
  template <consensus_value T = std::uint64_t, class Extract>
  [[nodiscard]] expected<consensus_handle<T>>
  register_consensus_check(std::vector<std::string> keys, Extract extract,
                           consensus_callback<T> tell = {}) {
    return add_check<T>(make_consensus_check<T>(std::move(keys), std::move(extract)),
                        std::move(tell));
  }

  /// The same for one key.
  template <consensus_value T = std::uint64_t, std::convertible_to<std::string_view> Key,
            class Extract>
  [[nodiscard]] expected<consensus_handle<T>>
  register_consensus_check(const Key& key, Extract extract, consensus_callback<T> tell = {}) {
    return add_check<T>(make_consensus_check<T>(key, std::move(extract)), std::move(tell));
  }

  /// Never waits. An unknown id changes nothing.
  void remove_consensus_check(std::uint64_t id);

  [[nodiscard]] consensus_stats consensus() const;

  // -- reading -----------------------------------------------------------------------------------

  [[nodiscard]] std::shared_ptr<const membership_snapshot> snapshot() const;
  /// The members of the last applied topology, sorted by id, self included.
  [[nodiscard]] std::vector<member_ref> members() const;
  /// Those of them that have this role (`gossip.roles`).
  [[nodiscard]] std::vector<member_ref> members(std::string_view role) const;
  /// The active members that have all these labels, and this role unless it is empty.
  [[nodiscard]] std::vector<member_view> members_with(const label_map& labels,
                                                      std::string_view role = {}) const;
  /// Returns the last record of a member, also after it has left or died. `labels_of(view.rec)`,
  /// `roles_of` and `zone_of` read it. The incarnation 0 selects the newest one.
  [[nodiscard]] std::optional<member_view> member(const node_id& id,
                                                  std::uint64_t incarnation = 0) const;
  /// The same for the incarnation that an event names.
  [[nodiscard]] std::optional<member_view> member(const member_ref& run) const {
    return member(run.id, run.incarnation);
  }
  /// The up or suspect member that was admitted first, of those with this role unless it is empty.
  [[nodiscard]] std::optional<member_ref> oldest(std::string_view role = {}) const;
  /// The member that owns a key by consistent hashing, of the up and suspect members with all these
  /// labels; nothing if there is none. The result depends only on the key and their node ids.
  [[nodiscard]] std::optional<member_ref> owner_of(std::string_view key,
                                                   const label_map& labels = {}) const;
  [[nodiscard]] member_ref self() const;
  /// Is this node up, with everything that `await_joined` waits for?
  [[nodiscard]] bool is_joined() const;
  /// Should this node get work? It should once it has joined, while it has contact to its cluster,
  /// and until it begins to leave.
  [[nodiscard]] bool is_ready() const { return !why_not_ready(); }
  /// Returns the reason and what to do, for people; nothing if the node is ready.
  [[nodiscard]] std::optional<not_ready_reason> why_not_ready() const;
  [[nodiscard]] gossip_phase phase() const;
  [[nodiscard]] expected<gossiper_status> status() const;
  /// Where operators reach this node by HTTP, as "HOST:PORT" or "unix:PATH"
  /// (`gossip.admin-address`); nothing if they do not.
  [[nodiscard]] std::optional<std::string> admin_address() const;
  /// Include <caf_gossip/net/transport.hpp> to use it.
  [[nodiscard]] expected<net::transport_stats> network() const;

  // -- questions ----------------------------------------------------------------------------------
  // They ask the membership actor, so they wait like commands.

  [[nodiscard]] expected<std::vector<quarantine_view>> quarantined() const;
  /// The settings in use.
  [[nodiscard]] expected<setting_values> settings() const;
  /// Errors: disabled.
  [[nodiscard]] expected<membership_metrics> metrics() const;

  // -- actors -------------------------------------------------------------------------------------

#if !CAF_GOSSIP_CAF_1
  /// The group that carries the same events, for `self->join(...)`: from now on, without what was
  /// before. A system without the module has none.
  [[nodiscard]] caf::group events() const;
#endif
  /// Sends an actor the events of membership/event.hpp and state/event.hpp as messages, in order
  /// and each once, after what `first` asks for. Updates of state come to those only who ask for
  /// them with `subscribe_state`. The subscription ends with the actor or by `unsubscribe`.
  ///
  /// `~actor_system` waits for every actor that was not spawned `caf::hidden`. leaving.hpp has what
  /// ends them.
  void subscribe(const any_actor& who, start_with first = start_with::live) const {
    subscribe_to(who, first, {});
  }
  /// The same for events of these types only. Further calls add types.
  template <class Event, class... Events>
  void subscribe(const any_actor& who, start_with first = start_with::live) const {
    subscribe_to(who, first, only<Event, Events...>());
  }
  void unsubscribe(const any_actor& who) const;
  [[nodiscard]] gossiper_handle gossiper() const;
  [[nodiscard]] membership_coordinator_handle membership() const;
  [[nodiscard]] event_stream_handle event_stream() const;
  /// Include <caf_gossip/messages.hpp> to use it.
  [[nodiscard]] node_actor_handle node_actor() const;
  /// Include <caf_gossip/transport_actor.hpp> to use it.
  [[nodiscard]] node_transport_handle transport() const;

protected:
  member_access(caf::actor_system& sys, cluster_module* owner) : state_access(sys, owner) {}

  /// nullptr when the module is not loaded.
  static cluster_module* module_of(caf::actor_system& sys);

private:
  friend class leave_on_return;

  template <class T>
  expected<consensus_handle<T>> add_check(consensus_check check, consensus_callback<T> tell) {
    std::function<void(const std::any&)> erased;
    if (tell)
      erased = [tell = std::move(tell)](const std::any& now) {
        tell(now.has_value() ? std::optional<T>{std::any_cast<const T&>(now)} : std::nullopt);
      };
    return register_check(std::move(check), std::move(erased)).map([](consensus_registration done) {
      return consensus_handle<T>{std::move(done)};
    });
  }

  expected<consensus_registration> register_check(consensus_check check,
                                                  std::function<void(const std::any&)> tell);

  void subscribe_to(const any_actor& who, start_with first, const event_selection& which) const;

  [[nodiscard]] error why_not_converged(std::chrono::milliseconds limit) const;
};

} // namespace caf_gossip
