/// How a client knows the state: it copies the store of one member, its upstream.
///
/// The client says how far it has come, and the upstream sends what has arrived there since. So the
/// upstream remembers nothing. Whatever this misses (a removal whose tombstone is forgotten,
/// entries of a member that the client did not know yet) shows in the hashes of the two stores. If
/// they stay different, the client reads everything again, and drops what has not come.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/base/upstream_lag.hpp"
#include "caf_gossip/state/message.hpp"
#include "caf_gossip/state/store/state_context.hpp"
#include "caf_gossip/state/store/state_store.hpp"

namespace caf_gossip {

/// How far a client has come with the store of its upstream.
struct mirror_position {
  /// As in state_store.hpp; 0 = at the beginning.
  std::uint64_t watermark = 0;
  /// The hash of the upstream's store when the client had all of it; 0 = there is more.
  std::uint64_t hash = 0;

  friend bool operator==(const mirror_position&, const mirror_position&) = default;
};

struct mirror_page {
  gossip_state state;
  mirror_position next;
};

class state_mirror final : public state_protocol {
public:
  explicit state_mirror(state_context& node) : node_(node) {}

  // -- on a member ------------------------------------------------------------------------------

  /// Returns what follows a watermark, for a client whose store has this hash.
  [[nodiscard]] mirror_page page_after(std::uint64_t watermark, std::uint64_t hash) const;

  // -- on a client ------------------------------------------------------------------------------

  /// Only the entries of these members are kept.
  void set_members(const std::vector<member_ref>& members);
  /// Begins with the store of another member; empty = there is none.
  void follow(const node_id& upstream);
  /// Takes the page that follows `position`.
  void take(const mirror_page& page);
  /// Compares the hashes if it is time. Returns whether `position` has changed.
  bool tick();
  void clear() override;

  [[nodiscard]] const mirror_position& position() const { return position_; }
  /// When `tick` is due. Whoever talks to the upstream calls it, because it may have to ask again.
  [[nodiscard]] time_point compare_at() const { return compare_at_; }
  /// Has this client had all that an upstream has?
  [[nodiscard]] bool is_whole() const { return is_whole_; }

private:
  void compare();

  state_context& node_;
  node_id upstream_;
  time_point begun_{};
  mirror_position position_;
  /// The entries of before that the upstream has not sent, by member and stored key.
  std::set<std::pair<node_id, std::string>> unconfirmed_;
  time_point compare_at_ = never;
  duration patience_ = upstream_lag_max;
  bool is_whole_ = false;
};

} // namespace caf_gossip
