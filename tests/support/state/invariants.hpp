/// The invariants of the key/value plane, which hold whatever the network does.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/state/event.hpp"
#include "caf_gossip/state/gossiper.hpp"

namespace caf_gossip::test {

/// All entries that members have sent about themselves. One object for all nodes.
class state_accounting {
public:
  /// A node has set one of its keys. Values are unique. `life` counts the starts of nodes with an
  /// empty store.
  void wrote(const node_id& owner, const std::string& stored_key, const std::string& value,
             std::uint64_t life);
  /// Sets the life that an incarnation belongs to. Incarnations are unique.
  void lives(std::uint64_t incarnation, std::uint64_t life) { lives_[incarnation] = life; }

  /// Checks a message that leaves a node. Remembers the entries of the sender. Entries of others
  /// must be entries that their owners have sent. The message must be within its bounds.
  void check_message(const member_ref& from, const gossip_state& what, const config& cfg,
                     std::vector<std::string>& violations);
  /// Checks that the owner wrote this value under this key, in the life of this incarnation.
  void check_update(const gossip_update& what, std::uint64_t incarnation,
                    std::vector<std::string>& violations) const;

private:
  struct written {
    node_id owner;
    std::string key;
    std::uint64_t life = 0;
  };
  using version = std::tuple<node_id, std::uint64_t, std::string, std::uint64_t>;

  void check_entry(bool is_own, const version& which, const gossip_key_value& what,
                   std::vector<std::string>& violations);

  std::map<std::string, written> written_;
  std::map<std::uint64_t, std::uint64_t> lives_;
  std::map<version, std::pair<byte_buffer, bool>> said_;
};

/// Checks one gossiper from its start on. It needs every outcome in order.
class state_invariants {
public:
  /// Sets the members whose state is expected from now on.
  void follow(const std::vector<member_ref>& topology);

  /// Appends every violated invariant to `violations` as a sentence.
  void check(const gossiper& core, const std::vector<state_event>& events,
             const state_accounting& queue_accounting, std::vector<std::string>& violations);

  /// The present values according to the reported updates, by member and stored key.
  struct shown {
    byte_buffer value;
    std::uint64_t sequence_number = 0;
  };
  using view = std::map<std::pair<node_id, std::string>, shown>;
  [[nodiscard]] const view& reported() const { return reported_; }

private:
  void accept(const gossip_update& what, const state_accounting& queue_accounting,
              std::vector<std::string>& violations);
  void fold(const gossip_update& what, const std::string& stored_key);
  void drop(const node_id& id);

  std::map<node_id, std::uint64_t> members_;
  /// The highest blocked incarnation of each member.
  std::map<node_id, std::uint64_t> blocked_;
  /// The highest sequence number by member and stored key.
  std::map<std::pair<node_id, std::string>, std::uint64_t> sequences_;
  view reported_;
  std::uint64_t incarnation_ = 0;
  std::uint64_t own_sequence_ = 0;
  std::uint64_t revision_ = 0;
};

} // namespace caf_gossip::test
