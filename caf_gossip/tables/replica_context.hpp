/// What the protocols of one replica share.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/random.hpp"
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
  /// The time of the input that is being handled.
  moment at;
  bool is_loaded = false;
  /// Why the replica has refused rows, until a pull succeeds.
  std::optional<std::string> lack_of_room;
  /// As in `message_header`.
  std::uint32_t replicas = 0;
  table_statistics counted;
  outcome effects;

  [[nodiscard]] bool is_ready() const { return is_loaded && !lack_of_room; }

  void prune_writers() { state.prune_writers(peers.writers()); }

  void send(std::vector<member_ref> receivers, payload body) {
    if (receivers.empty())
      return;
    const auto phase = is_ready() ? replica_phase::loaded : replica_phase::loading;
    effects.messages.push_back({std::move(receivers),
                                {{options.name, options.kind, phase, options.is_durable, replicas,
                                  at.wall, state.writer()},
                                 std::move(body)}});
  }
};

} // namespace caf_gossip::data
