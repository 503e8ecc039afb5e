/// What all hosts of an entity type must agree on, and which host yields when they do not.
#pragma once

#include <optional>
#include <string>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/entities/entity_config.hpp"

namespace caf_gossip {

struct host_profile {
  /// The serialized structure of the entity ids, for example "int64".
  std::string key_type;
  store_kind store = store_kind::none;
  /// Empty unless the store is conditional.
  std::string store_identity{};
  /// Only for messages.
  std::string store_name{};

  friend bool operator==(const host_profile&, const host_profile&) = default;
};

struct profiled_host {
  member_ref member;
  host_profile profile;
  /// It has offered to own shards. Otherwise it is a candidate.
  bool is_hosting = false;
};

/// May these two hosts exchange shards in both directions?
[[nodiscard]] bool hosts_agree(const host_profile& left, const host_profile& right);

/// Returns why `self` must not own shards beside `other`; nothing if they agree or `other` yields.
///
/// A host without a store yields to a host with one, so a rolling restart can add a store.
/// Otherwise a candidate yields to a host, and the younger of two hosts to the older.
[[nodiscard]] std::optional<std::string> exclusion_reason(const profiled_host& self,
                                                          const profiled_host& other);

} // namespace caf_gossip
