/// Offers this node as a host of an entity type, if it agrees with the other hosts.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <caf/actor_control_block.hpp>
#include <caf/fwd.hpp>

#include "actors/entities/admission/admission_verdict.hpp"
#include "actors/entities/admission/key_type_check.hpp"
#include "caf_gossip/actor_directory.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "caf_gossip/entities/placement/host_profile.hpp"

namespace caf_gossip {

class actor_directory;
class shared_gossiper;

/// A host publishes its profile first, and its region only after it has compared that profile with
/// those of all hosts, and its key type with that of the store. Senders count every published
/// region as a host.
///
/// An exclusion outlasts the other hosts: a host without the store must not start entities empty
/// when the hosts with the store are gone. An empty store even remembers it (store_rejection.hpp).
/// Not thread-safe.
class host_admission {
public:
  /// `store_check` is null without a conditional store.
  host_admission(const cluster& node, shared_gossiper& state, actor_directory& directory,
                 std::string type, host_profile profile, actor_interface interface,
                 std::shared_ptr<key_type_check> store_check)
      : node_(node),
        state_(state),
        directory_(directory),
        type_(std::move(type)),
        profile_(std::move(profile)),
        interface_(std::move(interface)),
        store_check_(std::move(store_check)) {}

  /// Publishes or withdraws `region`, and removes from the view's hosts those that this node must
  /// not exchange shards with. Returns false if a profile is missing; call it again soon then.
  bool update(entity_view& view, const caf::strong_actor_ptr& region, bool is_leaving,
              caf::event_based_actor& manager);

  /// With a reason, `update` withdraws the region until this is called without one.
  void set_unfit(std::string reason) { unfit_reason_ = std::move(reason); }

  /// The same without a problem to report.
  void set_paused(bool is_paused) { is_paused_ = is_paused; }

  /// Why this node hosts no shards; empty if it does, or will.
  [[nodiscard]] const std::string& problem() const { return problem_; }

  /// As of the last `update`.
  [[nodiscard]] admission_status status() const;

  /// See `shard_region::original_name`.
  [[nodiscard]] const std::string& original_name() const { return original_name_; }

  /// Is another member about to become a host that can take this host's states?
  [[nodiscard]] bool expects_successor() const;

private:
  void announce_candidacy(bool intends_to_host);
  [[nodiscard]] bool do_all_hosts_agree(const entity_view& view);
  [[nodiscard]] bool agrees_with(const node_id& host) const;
  [[nodiscard]] versioned_field_names field_names_on(const node_id& host) const;
  /// Returns whether all hosts' profiles are known.
  bool compare_profiles(entity_view& view);
  /// Sets `problem_` while it returns false.
  bool fits_store(const entity_view& view, caf::event_based_actor& manager);
  /// Only the agreement of another host ends an exclusion.
  void follow_reference(const profiled_host& reference);
  [[nodiscard]] expected<void> publish_profile(std::string_view key, const host_profile& profile);
  [[nodiscard]] expected<void> publish(std::string_view key, byte_buffer bytes);

  cluster node_;
  shared_gossiper& state_;
  actor_directory& directory_;
  const std::string type_;
  host_profile profile_;
  const actor_interface interface_;
  const std::shared_ptr<key_type_check> store_check_;
  /// Sorted member hashes.
  std::vector<std::uint64_t> agreeing_hosts_;
  bool is_published_ = false;
  bool is_candidate_ = false;
  bool is_paused_ = false;
  bool is_excluded_ = false;
  bool has_hosted_ = false;
  /// This node has not joined, or has been neither published nor given a `problem_` since.
  bool is_undecided_ = true;
  /// `problem_` says that a cluster has rejected the store in the past.
  bool was_store_rejected_ = false;
  /// Names the cluster's store while this host is excluded for having the wrong store.
  std::optional<std::string> required_store_;
  std::string unfit_reason_;
  std::string problem_;
  std::string original_name_ = type_;
};

/// Do the other hosts exclude this node for its settings? A host without a store that has made way
/// for hosts with one does not count, because that would stall their rollout.
[[nodiscard]] bool is_misconfigured(const cluster& node, const std::string& type, bool has_store);

/// Has this node been neither admitted nor excluded as a host of the type?
[[nodiscard]] bool awaits_admission(const cluster& node, const std::string& type);

/// Errors: wrong_interface if a known host of this type has another key type.
[[nodiscard]] expected<void> check_key_type(const cluster& node, actor_directory& directory,
                                            const std::string& type, const std::string& key_type);

/// See `region_store::inbox_database`.
[[nodiscard]] expected<std::string> published_inbox_database(const cluster& node,
                                                             const std::string& type);

} // namespace caf_gossip
