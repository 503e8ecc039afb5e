/// What all hosts of an entity type must agree on, and which host yields when they do not.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/entities/entity_config.hpp"
#include "caf_gossip/entities/placement/field_order.hpp"

namespace caf_gossip {

struct host_profile {
  /// The serialized structure of the entity ids, for example "int64".
  std::string key_type;
  store_kind store = store_kind::none;
  /// Empty unless the store is conditional.
  std::string store_identity{};
  /// Only for messages.
  std::string store_name{};
  /// Published under a key of its own.
  versioned_field_names field_names{};

  friend bool operator==(const host_profile&, const host_profile&) = default;
};

struct profiled_host {
  member_ref member;
  host_profile profile;
  /// It has offered to own shards. Otherwise it is a candidate.
  bool is_hosting = false;
};

/// Treats "int8" and "uint8" alike: `char` is signed on x86-64 and unsigned on ARM, with the same
/// bytes.
[[nodiscard]] bool key_types_match(const std::string& left, const std::string& right);

/// May these two hosts exchange shards in both directions?
[[nodiscard]] bool hosts_agree(const host_profile& left, const host_profile& right);

/// Returns the host whose profile counts, or nullptr if there is none: the oldest one that is
/// hosting. If that has no store, the oldest one with its key type and a store takes its place,
/// also a candidate, so that a rolling restart can add a store.
[[nodiscard]] const profiled_host* reference_host(std::span<const profiled_host> hosts);

/// Names the store of `profile`, so that people can tell it from that of `other`.
[[nodiscard]] std::string store_text(const host_profile& profile, const host_profile& other);

/// Would this host serve other states than the cluster, if it started first? A host without a store
/// that `has_hosted` does not count, because it has made way for the hosts that add the store.
[[nodiscard]] bool has_wrong_store(const host_profile& profile, const host_profile& required,
                                   bool has_hosted);

/// Returns why a host with this profile gets no shards; nothing if it agrees with the reference.
[[nodiscard]] std::optional<std::string> exclusion_reason(const host_profile& profile,
                                                          const profiled_host& reference);

} // namespace caf_gossip
