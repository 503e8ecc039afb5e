/// The state of the cluster for everybody: no call waits for an actor or for the network.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <caf/fwd.hpp>

#include "caf_gossip/any_actor.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/durations.hpp"
#include "caf_gossip/start_with.hpp"
#include "caf_gossip/state/gossiper_interface.hpp"
#include "caf_gossip/state/liveness/member_heartbeat.hpp"
#include "caf_gossip/state/metrics.hpp"
#include "caf_gossip/state/store/map_codec.hpp"
#include "caf_gossip/typed_state.hpp"
#include "caf_gossip/views.hpp"

namespace caf_gossip {

class cluster_module;
class shared_gossiper;
struct actor_statistics;

namespace detail {
class library_state;
} // namespace detail

/// Thread-safe; every call may be made from the handlers of actors too. Besides the errors that are
/// named, all return `not_started` when the module is not loaded or the node was never started,
/// `already_stopped` from `stop` on, and `invalid_config` when the configuration could not be read.
class state_access : public gossiper_interface {
public:
  // -- gossiper_interface -------------------------------------------------------------------------

  [[nodiscard]] expected<gossip_values> get_state(std::string_view key) const override;
  [[nodiscard]] expected<void> set_state(std::string_view key, byte_buffer value) override;
  /// Waits for the store, for `request-timeout` at the most.
  [[nodiscard]] expected<void> set_state_request(std::string_view key, byte_buffer value) override;
  [[nodiscard]] expected<void> set_map_state(std::string_view key, std::string_view map_key,
                                             byte_buffer value) override;
  [[nodiscard]] expected<std::optional<byte_buffer>>
  get_map_state(std::string_view key, std::string_view map_key) const override;
  [[nodiscard]] expected<void> remove_map_state(std::string_view key,
                                                std::string_view map_key) override;
  [[nodiscard]] expected<std::vector<std::string>>
  get_map_keys(std::string_view key) const override;
  [[nodiscard]] expected<std::vector<node_id>> get_blocked_members() const override;

  // -- more of bytes ------------------------------------------------------------------------------

  /// The key is removed by itself after `ttl`, unless it is set again. Errors: invalid_argument
  /// for less than 1 ms.
  [[nodiscard]] expected<void> set_state(std::string_view key, byte_buffer value,
                                         detail::any_duration ttl);
  /// Like `set_map_state`, but the entry is removed after `ttl`, unless it is set again.
  [[nodiscard]] expected<void> set_map_entry(std::string_view key, std::string_view map_key,
                                             byte_buffer value, detail::any_duration ttl);
  /// Removes a value of this node, or a whole map. Removing what is not there changes nothing.
  [[nodiscard]] expected<void> remove_state(std::string_view key);
  /// What one member has. Errors: unknown_authority (no such member), state_not_found.
  [[nodiscard]] expected<gossip_key_value> get_state(const node_id& member,
                                                     std::string_view key) const;
  /// The maps of all members under a key as one: by key within the map, then by member.
  [[nodiscard]] expected<merged_map> get_merged_map_state(std::string_view key) const;
  /// The same for one key within the map. Its cost does not depend on the size of the map.
  [[nodiscard]] expected<merged_map> get_merged_map_state(std::string_view key,
                                                          std::string_view map_key) const;

  // -- values of any type -------------------------------------------------------------------------

  /// Sets a value of a type that CAF can inspect. Errors: invalid_argument, also for a value that
  /// holds an actor handle or a `caf::message`, because no other node could read it; limit_reached.
  template <class T>
  [[nodiscard]] expected<void> set(std::string_view key, const T& value) {
    return encode(value).and_then(
        [&](byte_buffer bytes) { return set_state(key, std::move(bytes)); });
  }

  /// The value is removed after `ttl`, unless it is set again.
  template <class T>
  [[nodiscard]] expected<void> set(std::string_view key, const T& value, detail::any_duration ttl) {
    return encode(value).and_then(
        [&](byte_buffer bytes) { return set_state(key, std::move(bytes), ttl); });
  }

  /// Sets one entry of this node's map; `remove_map_state` removes it. Errors: those of `set`, and
  /// invalid_state when there is a plain value under the key.
  template <class T>
  [[nodiscard]] expected<void> set_entry(std::string_view key, std::string_view map_key,
                                         const T& value) {
    return encode(value).and_then(
        [&](byte_buffer bytes) { return set_map_state(key, map_key, std::move(bytes)); });
  }

  /// The entry is removed after `ttl`, unless it is set again.
  template <class T>
  [[nodiscard]] expected<void> set_entry(std::string_view key, std::string_view map_key,
                                         const T& value, detail::any_duration ttl) {
    return encode(value).and_then(
        [&](byte_buffer bytes) { return set_map_entry(key, map_key, std::move(bytes), ttl); });
  }

  /// What every member has under a key. A member whose value is not a T is left out and counted as
  /// `undecodable`, so that it cannot hide the others; `get<T>(key, member)` tells what is wrong.
  template <class T>
  [[nodiscard]] expected<std::map<node_id, T>> get(std::string_view key) const {
    auto values = get_state(key);
    if (!values)
      return tl::unexpected<error>{values.error()};
    std::map<node_id, T> result;
    for (const auto& [id, value] : *values)
      if (auto decoded = decode<T>(value.value))
        result.emplace(id, std::move(*decoded));
    return result;
  }

  /// What one member has under a key. Errors: unknown_authority, state_not_found, invalid_argument
  /// naming the member when its value is not a T.
  template <class T>
  [[nodiscard]] expected<T> get(std::string_view key, const node_id& member) const {
    auto value = get_state(member, key);
    if (!value)
      return tl::unexpected<error>{value.error()};
    auto result = decode<T>(value->value);
    if (!result)
      return fail(result.error().code, member + ": " + result.error().text);
    return result;
  }

  /// What every member has under one key within a map. It costs one lookup for each member. Values
  /// that are not a T are left out and counted, as in `get`.
  template <class T>
  [[nodiscard]] expected<std::map<node_id, T>> get_entry(std::string_view key,
                                                         std::string_view map_key) const {
    return get_merged_map_state(key, map_key).map([this](const merged_map& entries) {
      return entries.empty() ? std::map<node_id, T>{} : decode_all<T>(entries.begin()->second);
    });
  }

  /// The same for all keys within a map. It copies the maps of all members.
  template <class T>
  [[nodiscard]] expected<std::map<std::string, std::map<node_id, T>>>
  get_entries(std::string_view key) const {
    return get_merged_map_state(key).map([this](const merged_map& entries) {
      std::map<std::string, std::map<node_id, T>> result;
      for (const auto& [map_key, values] : entries)
        if (auto decoded = decode_all<T>(values); !decoded.empty())
          result.emplace_hint(result.end(), map_key, std::move(decoded));
      return result;
    });
  }

  /// Values so far that were not of the type they were read as.
  [[nodiscard]] std::uint64_t undecodable() const;

  // -- blocking -----------------------------------------------------------------------------------

  /// Exchanges no state any more with the incarnations that these members have now. Errors:
  /// unknown_authority, invalid_argument (this node itself); nobody is blocked then.
  [[nodiscard]] expected<void> block_members(const std::vector<node_id>& ids);
  /// Errors: unknown_authority (not blocked).
  [[nodiscard]] expected<void> unblock_member(const node_id& id);
  /// Whom this node has blocked and why, sorted by id; empty when it does not run.
  [[nodiscard]] std::vector<blocked_view> blocks() const;

  // -- reading -----------------------------------------------------------------------------------

  [[nodiscard]] caf_gossip::state_metrics state_metrics() const;
  /// This node's writes so far, heartbeats included.
  [[nodiscard]] std::uint64_t own_sequence() const;
  /// How many peers have everything that this node has published.
  [[nodiscard]] caf_gossip::state_holders state_holders() const;

  // -- what this node says of itself --------------------------------------------------------------

  /// Takes the counts of actors in the heartbeats from elsewhere than from the actors that were
  /// spawned by name; an empty function goes back to these. It is called in every gossip round.
  /// When it throws, the last counts stay and a gossip_input_refused tells of it.
  void set_actor_counter(std::function<member_heartbeat()> from);
  /// The counts in the last heartbeat of each member. Include <caf_gossip/messages.hpp> to use it.
  [[nodiscard]] expected<caf_gossip::actor_statistics> actor_statistics() const;

  // -- subscriptions ------------------------------------------------------------------------------

  /// Sends an actor the gossip_updates of one key of the other members, entries of a map included,
  /// and a `shutdown` when this node stops. A second subscription to the same key changes nothing,
  /// and an update that concerns several subscriptions of one actor comes once. It ends with the
  /// actor or by `unsubscribe_state`. Errors: invalid_argument, for start_with::replay or a key
  /// that no member can have; limit_reached, beyond 4 096 subscriptions of this node.
  [[nodiscard]] expected<void> subscribe_state(const any_actor& who, const std::string& key,
                                               start_with first = start_with::live) const {
    return subscribe_to(who, key, false, first, nullptr);
  }
  /// The same for all keys that begin with `prefix`; an empty one means all keys.
  [[nodiscard]] expected<void> subscribe_prefix(const any_actor& who, const std::string& prefix,
                                                start_with first = start_with::live) const {
    return subscribe_to(who, prefix, true, first, nullptr);
  }

  /// The same with a `state_changed<T>` for each update. Values of another type are left out and
  /// counted as `undecodable`.
  template <class T>
  [[nodiscard]] expected<void> subscribe_state(const any_actor& who, const std::string& key,
                                               start_with first = start_with::live) const {
    return subscribe_to(who, key, false, first, decode_update<T>);
  }
  template <class T>
  [[nodiscard]] expected<void> subscribe_prefix(const any_actor& who, const std::string& prefix,
                                                start_with first = start_with::live) const {
    return subscribe_to(who, prefix, true, first, decode_update<T>);
  }

  /// Sends `entries_changed`: a snapshot, and then the changes of all members, this node included.
  /// A subscriber that falls too far behind gets a new snapshot. Each subscription has batches of
  /// its own. Errors: invalid_argument, for a key that no member can have; limit_reached, beyond
  /// 256 such subscriptions of this node.
  [[nodiscard]] expected<void> subscribe_state(const any_actor& subscriber, const std::string& key,
                                               in_batches_t) const {
    return subscribe_to_batches(subscriber, key, false);
  }
  [[nodiscard]] expected<void> subscribe_prefix(const any_actor& subscriber,
                                                const std::string& prefix, in_batches_t) const {
    return subscribe_to_batches(subscriber, prefix, true);
  }

  void unsubscribe_state(const any_actor& who) const;
  /// Each ends one subscription, and keeps the actor's others.
  void unsubscribe_key(const any_actor& subscriber, std::string key) const;
  void unsubscribe_prefix(const any_actor& subscriber, std::string prefix) const;

protected:
  state_access(caf::actor_system& sys, cluster_module* owner) : system_(&sys), module_(owner) {}

  /// Errors: not_started without the module, invalid_config when it could not be configured.
  [[nodiscard]] expected<void> require_module() const;
  /// nullptr when the module is not loaded or could not be configured.
  [[nodiscard]] shared_gossiper* shared() const;
  [[nodiscard]] caf::actor_system& system() const { return *system_; }
  /// nullptr when the module is not loaded.
  [[nodiscard]] cluster_module* owner() const { return module_; }

private:
  friend struct state_flow_access;
  friend class detail::library_state;

  /// Without `decoder` the subscriber gets the gossip_updates themselves.
  [[nodiscard]] expected<void> subscribe_to(const any_actor& who, std::string key, bool is_prefix,
                                            start_with first, update_decoder decoder) const;
  [[nodiscard]] expected<void> subscribe_to_batches(const any_actor& subscriber, std::string key,
                                                    bool is_prefix) const;
  void count_undecodable() const;
  [[nodiscard]] expected<void>
  require_no_message(const std::function<caf::error(caf::serializer&)>& write) const;

  template <class T>
  expected<byte_buffer> encode(const T& value) const {
    auto bytes = to_bytes(value);
    if constexpr (serializable<T>) {
      const auto write = [&](caf::serializer& sink) { return detail::apply(sink, value); };
      if (const auto checked = bytes ? require_no_message(write) : expected<void>{}; !checked)
        return tl::unexpected<error>{checked.error()};
    }
    return bytes;
  }

  template <class T>
  expected<T> decode(const byte_buffer& bytes) const {
    auto result = from_bytes<T>(bytes);
    if (!result)
      count_undecodable();
    return result;
  }

  template <class T>
  std::map<node_id, T> decode_all(const std::map<node_id, byte_buffer>& values) const {
    std::map<node_id, T> result;
    for (const auto& [id, bytes] : values)
      if (auto decoded = decode<T>(bytes))
        result.emplace_hint(result.end(), id, std::move(*decoded));
    return result;
  }

  caf::actor_system* system_;
  cluster_module* module_;
};

} // namespace caf_gossip
