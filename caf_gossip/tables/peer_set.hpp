/// The other members, and what each has last reported about a table and its clock.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "caf_gossip/tables/outcome.hpp"

namespace caf_gossip::data {

struct peer {
  member_ref member;
  /// The other fields are valid once a message has arrived.
  bool is_known = false;
  replica_phase phase = replica_phase::absent;
  bool has_other_kind = false;
  bool is_durable = false;
  std::uint32_t replicas = 0;
  writer_id writer = 0;
  std::uint64_t version = 0;
  std::uint64_t synced_version = 0;
  bool is_forced = false;
  /// The peer's wall clock minus the own monotonic clock, so a step of the own wall clock shows
  /// at once.
  std::chrono::milliseconds clock_offset{};

  [[nodiscard]] unix_time wall_at(time_point now) const;
  [[nodiscard]] bool has_other_clock(moment at) const;
  [[nodiscard]] bool has_replica() const {
    return is_known && phase >= replica_phase::loading && !has_other_kind;
  }
  [[nodiscard]] bool may_have_replica() const { return !is_known || has_replica(); }
  [[nodiscard]] bool is_loaded() const { return has_replica() && phase == replica_phase::loaded; }
  /// The peer was loaded before, so it may have rows that no other member has.
  [[nodiscard]] bool has_history() const { return has_replica() && replicas > 0; }
};

class peer_set {
public:
  /// Returns the ids of the peers that are gone or have another incarnation.
  std::vector<node_id> assign(const std::vector<member_ref>& members);
  /// Returns the sender, or null if it is no member.
  const peer* observe(const member_ref& sender, const message_header& header, table_kind own_kind,
                      time_point now);
  /// Remembers the own clock if peers have given it a majority.
  void confirm_clock(moment at);

  [[nodiscard]] const std::map<node_id, peer>& all() const { return peers_; }
  /// Returns null unless this incarnation is a peer.
  [[nodiscard]] const peer* find(const member_ref& member) const;
  [[nodiscard]] std::vector<member_ref> select(const std::function<bool(const peer&)>& keep) const;
  /// Counts this node, and each peer that may have a replica.
  [[nodiscard]] std::uint32_t replicas() const;
  [[nodiscard]] std::set<writer_id> writers() const;
  /// Returns the number of peers whose clocks disagree with the own clock.
  [[nodiscard]] std::size_t other_clocks(moment at) const;
  /// Tells whether a majority of the known clocks, including the own clock, agree with it.
  [[nodiscard]] bool has_clock_majority(moment at) const;
  /// Also holds in a tie, if the own clock has not jumped since it was last confirmed.
  [[nodiscard]] bool trusts_clock(moment at) const;

private:
  void sort_offsets();

  std::map<node_id, peer> peers_;
  /// Of the known peers, sorted, because each read of a set consults them.
  std::vector<std::chrono::milliseconds> offsets_;
  std::optional<std::chrono::milliseconds> confirmed_offset_;
};

} // namespace caf_gossip::data
