/// How a client knows the state: it copies the store of one member, its guide.
///
/// The client says how far it has come, and the guide sends what has arrived there since. So the
/// guide remembers nothing. Whatever this misses (a removal whose tombstone is forgotten, entries
/// of a member that the client did not know yet) shows in the hashes of the two stores. If they
/// stay different, the client reads everything again, and drops what has not come.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/guide_lag.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/state/message.hpp"
#include "caf_gossip/state/outcome.hpp"
#include "caf_gossip/state/store/state_store.hpp"

namespace caf_gossip {

/// How far a client has come with the store of its guide.
struct mirror_position {
  /// As in state_store.hpp; 0 = at the beginning.
  std::uint64_t watermark = 0;
  /// The hash of the guide's store when the client had all of it; 0 = there is more.
  std::uint64_t hash = 0;

  friend bool operator==(const mirror_position&, const mirror_position&) = default;
};

struct mirror_page {
  gossip_state state;
  mirror_position next;
};

class state_mirror {
public:
  /// `store` and `sink` must outlive this object.
  state_mirror(const config& cfg, state_store& store, outcome_sink& sink)
      : page_bytes_(cfg.state_message_bytes_max), store_(store), sink_(sink) {}

  // -- on a member ------------------------------------------------------------------------------

  /// Returns what follows a watermark, for a client whose store has this hash.
  [[nodiscard]] mirror_page page_after(std::uint64_t watermark, std::uint64_t hash) const;

  // -- on a client ------------------------------------------------------------------------------

  /// Only the entries of these members are kept.
  void set_members(const std::vector<member_ref>& members, time_point now);
  /// Begins with the store of another member; empty = there is none.
  void follow(const node_id& guide, time_point now);
  /// Takes the page that follows `position`.
  void take(const mirror_page& page, time_point now);
  /// Compares the hashes if it is time. Returns whether `position` has changed.
  bool tick(time_point now);
  void clear();

  [[nodiscard]] const mirror_position& position() const { return position_; }
  [[nodiscard]] time_point next_deadline() const { return compare_at_; }
  /// Has this client had all that a guide has?
  [[nodiscard]] bool is_whole() const { return is_whole_; }

private:
  void compare(time_point now);

  std::size_t page_bytes_;
  state_store& store_;
  outcome_sink& sink_;
  node_id guide_;
  time_point begun_{};
  mirror_position position_;
  /// The entries of before that the guide has not sent, by member and stored key.
  std::set<std::pair<node_id, std::string>> unconfirmed_;
  time_point compare_at_ = never;
  duration patience_ = guide_lag_max;
  bool is_whole_ = false;
};

} // namespace caf_gossip
