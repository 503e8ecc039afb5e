/// What the protocols of one replica share.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/random.hpp"
#include "caf_gossip/base/seat_view.hpp"
#include "caf_gossip/tables/holder_rules.hpp"
#include "caf_gossip/tables/outcome.hpp"
#include "caf_gossip/tables/peer_set.hpp"
#include "caf_gossip/tables/table_state.hpp"

namespace caf_gossip::data {

struct replica_context {
  replica_context(table_options settings, std::uint64_t seed, table_state::key_observer observer)
      : options(std::move(settings)),
        random(seed),
        state(options.kind, options.limits, random.bits(), std::move(observer)) {}

  const table_options options;
  random_source random;
  table_state state;
  peer_set peers;
  /// The incarnation of `self` is 0 until the node has joined.
  detail::table_members members;
  /// The holders of this table in the last voter set that this node knew to be established.
  std::optional<detail::holding_view> entry;
  /// The time of the input that is being handled.
  moment at;
  bool is_loaded = false;
  /// The replica has all writes that were confirmed before it last lacked a quorum.
  bool is_caught_up = false;
  /// Why the replica has refused rows, until a pull from their sender succeeds.
  std::optional<std::string> lack_of_room;
  /// As in `message_header`.
  std::uint32_t replicas = 0;
  std::uint64_t synced_version = 0;
  bool is_forced = false;
  /// As in `journal_record`.
  std::uint64_t lineage = 0;
  table_statistics counted;
  outcome effects;

  [[nodiscard]] std::uint64_t version() const { return entry ? entry->version : 0; }
  /// The voter set cannot list the holders, because a member runs 0.8.0.
  [[nodiscard]] bool is_legacy() const {
    return !entry && (!members.old_peers.empty() || (members.seats && members.seats->is_legacy));
  }
  [[nodiscard]] bool is_self(const detail::holder_view& holder) const {
    return holder.is_present() && holder.member.id == members.self.id;
  }
  /// The holders have gone on without this replica, and may have pruned tombstones.
  [[nodiscard]] bool is_outdated() const {
    return !is_caught_up && entry && entry->lineage == lineage && !is_listed(*entry, members.self);
  }
  /// A replica that is no holder may be outdated, so it has to catch up before others take its
  /// rows.
  [[nodiscard]] bool is_source(const peer& other) const {
    return other.has_history()
           && (!entry || is_listed(*entry, other.member) || other.is_forced
               || (other.is_loaded() && other.version >= entry->version));
  }
  /// A pull from it loads the table, whatever the voter set says.
  [[nodiscard]] bool is_authority(const peer& other) const {
    return other.is_loaded()
           && (other.is_forced || (!entry && members.old_peers.contains(other.member.id)));
  }

  void prune_writers() { state.prune_writers(peers.writers()); }

  void send(std::vector<member_ref> receivers, payload body) {
    if (receivers.empty())
      return;
    const bool has_all_rows = is_loaded && is_caught_up && !lack_of_room;
    const auto phase = has_all_rows ? replica_phase::loaded : replica_phase::loading;
    effects.messages.push_back({std::move(receivers),
                                {{options.name, options.kind, phase, options.is_durable, replicas,
                                  at.wall, state.writer(), version(), synced_version, is_forced},
                                 std::move(body)}});
  }
};

} // namespace caf_gossip::data
