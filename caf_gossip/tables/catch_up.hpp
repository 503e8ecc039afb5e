/// Decides when a replica has all confirmed writes, and keeps the table's entry in the voter set up
/// to date.
///
/// A replica *catches up* when it starts, when its node rejoins, and when it regains a quorum. It
/// *syncs* when the holders change. Both take a pull from half of the holders, each of which must
/// already know the present version of the entry: a write that was confirmed under an earlier
/// version then precedes that pull.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "caf_gossip/tables/inbound.hpp"
#include "caf_gossip/tables/journal_queue.hpp"

namespace caf_gossip::data {

class catch_up {
public:
  catch_up(replica_context& context, inbound& pulls, const journal_queue& journal)
      : context_(context), inbound_(pulls), journal_(journal) {}

  /// The journal has a torn tail, or could not be read. So the table is not new.
  void report_damage() { is_damaged_ = true; }
  /// No earlier pull counts any more.
  void restart();
  /// Call it after each change of the members.
  void follow_members();
  /// An operator gives up the rows of the absent holders.
  void force();

  /// Returns what the replica waits for, or nothing if it has all confirmed writes.
  [[nodiscard]] std::optional<std::string> obstacle() const;
  /// Can the members on this side end the wait?
  [[nodiscard]] bool has_quorum() const;
  /// Call it after the journal has got the replica's changes. Returns whether the replica has just
  /// synced.
  bool sync();
  /// Tells the inbound side whether to pull from each holder.
  [[nodiscard]] bool needs_pulls() const;
  [[nodiscard]] std::optional<detail::table_wish> wish() const;

private:
  /// Returns the holders, of which those count as gone that are here without a copy.
  [[nodiscard]] detail::holding_view known_entry() const;
  [[nodiscard]] bool has_pulled_quorum(bool is_entry_fresh) const;
  [[nodiscard]] std::optional<std::string> obstacle_without_entry() const;
  [[nodiscard]] bool must_sync() const;

  replica_context& context_;
  inbound& inbound_;
  const journal_queue& journal_;
  bool is_damaged_ = false;
  /// The entry that the operator has overridden.
  std::optional<std::uint64_t> forced_version_;
  /// The version for which the pulls are complete, and the record that must be stored for it.
  std::uint64_t pulled_version_ = 0;
  std::uint64_t pulled_record_ = 0;
};

} // namespace caf_gossip::data
