/// What is known of one member, and the order that decides which of two records is newer.
///
/// The order is total, so keeping the greater of two records is a join-semilattice: merging is
/// commutative, associative and idempotent, and it does not matter in which order, how often or
/// over which way records arrive.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "caf_gossip/base/labels.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/shared_value.hpp"
#include "caf_gossip/membership/members/member_status.hpp"

namespace caf_gossip {

/// The attribute with the roles of a member, separated by commas.
inline constexpr const char* roles_attribute = "roles";
/// The attribute with the zone of a member (`gossip.zone`).
inline constexpr const char* zone_attribute = "zone";
/// The attribute of a member that has opened a replicated table, or has a journal of one.
inline constexpr const char* tables_attribute = "tables";

/// Free texts that a node says about itself (role, zone, version, ...).
using attributes = std::map<std::string, std::string>;

inline constexpr std::size_t attributes_max = 16;
inline constexpr std::size_t attribute_bytes_max = 128;

struct record {
  node_id id;
  authority address;
  /// One run of the node. A higher one replaces everything known of a lower one.
  std::uint64_t incarnation = 0;
  /// Raised only by the node itself, to refute a suspicion or to say something new.
  std::uint64_t version = 0;
  member_status status = member_status::joining;
  attributes attrs;

  friend bool operator==(const record&, const record&) = default;
};

/// Orders records of one node id by: incarnation; then how far the member is on its way out
/// (joining, then up and suspect, then leaving, then dead, then removed), because a death is
/// final whatever the version (SWIM 4.2: "confirm" overrides every "alive" and "suspect"); then
/// version; then status, suspect over up; then address and attributes, a tie-break that only
/// counts when two different nodes claim to be one.
///
/// Deviation: SWIM orders suspect and alive by incarnation only. Here a restart has its own
/// number, and `version` takes the place of SWIM's incarnation.
[[nodiscard]] std::strong_ordering compare(const record& lhs, const record& rhs);

/// Tells whether two different records claim the same incarnation, version and status: they can
/// only come from two nodes that use one name.
[[nodiscard]] bool in_conflict(const record& lhs, const record& rhs);

[[nodiscard]] member_ref ref_of(const record& what);

[[nodiscard]] record with_status(record what, member_status status);

[[nodiscard]] bool has_role(const record& what, std::string_view role);
[[nodiscard]] std::vector<std::string> roles_of(const record& member);

/// Returns the labels of a member. One of 0.6.0 or earlier has none.
[[nodiscard]] label_map labels_of(const record& member);
/// Does the member have each of these labels?
[[nodiscard]] bool has_labels(const record& member, const label_map& wanted);

namespace detail {

/// Replaces the labels by these texts of `format_labels`.
void write_labels(record& member, const std::vector<std::string>& texts);

} // namespace detail

/// Returns the zone of a member, as a view into the record. Empty = the unnamed zone, which all
/// members without `gossip.zone` share. The zone of an incarnation never changes.
[[nodiscard]] std::string_view zone_of(const record& member);

/// Returns a content hash that is equal on every node.
[[nodiscard]] std::uint64_t hash_of(const record& what);

/// Tells whether every field is within its bounds.
[[nodiscard]] bool is_valid(const record& what);

/// Returns a generous estimate of the record's size on the wire; the exact size is the codec's
/// business.
[[nodiscard]] std::size_t estimated_bytes(const record& what);

/// Returns "id#incarnation@host:port v3 suspect".
[[nodiscard]] std::string to_string(const record& what);

/// Returns the hash by which an id is placed on the ring.
[[nodiscard]] std::uint64_t hash_of_id(const node_id& id);
[[nodiscard]] std::uint64_t hash_of(const authority& where);

/// A record with its hashes, shared by the table and all messages that carry it.
class shared_record {
public:
  /// Holds nothing: only to be assigned to.
  shared_record() = default;
  shared_record(record what);

  [[nodiscard]] explicit operator bool() const { return static_cast<bool>(held_); }
  [[nodiscard]] const record& operator*() const { return held_->rec; }
  [[nodiscard]] const record* operator->() const { return &held_->rec; }

  [[nodiscard]] std::uint64_t id_hash() const { return held_->id_hash; }
  [[nodiscard]] std::uint64_t address_hash() const { return held_->address_hash; }
  /// The content hash: `hash_of` the record.
  [[nodiscard]] std::uint64_t hash() const { return held_->hash; }

  friend bool operator==(const shared_record& lhs, const shared_record& rhs) {
    if (lhs.held_.is(rhs.held_))
      return true;
    return lhs && rhs && lhs.hash() == rhs.hash() && *lhs == *rhs;
  }

private:
  struct hashed {
    record rec;
    std::uint64_t id_hash = 0;
    std::uint64_t address_hash = 0;
    std::uint64_t hash = 0;
  };

  shared_value<hashed> held_;
};

using shared_records = std::vector<shared_record>;

} // namespace caf_gossip
