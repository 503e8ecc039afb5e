/// The memory of a node in its `state-dir`: who it was, and where its cluster was.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <caf/event_based_actor.hpp>
#include <caf/stateful_actor.hpp>

#include "actors/cluster/events/event_stream_actor.hpp"
#include "actors/cluster/membership/saved_state/saved_node.hpp"
#include "actors/cluster/membership/saved_state/state_folder.hpp"
#include "actors/cluster/membership/shared_view.hpp"
#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/net/keys/node_keys.hpp"
#include "caf_gossip/net/secret_numbers.hpp"

namespace caf_gossip {

class saved_state {
public:
  /// Other members that are remembered.
  static constexpr std::size_t members_max = 64;
  /// Keys of other nodes that are remembered: those of members first, then of those that went last.
  static constexpr std::size_t keys_max = 1024;

  /// Opens the folder and reads what the node with this configuration has saved. What is of no use
  /// is set aside, and `problem` says why. So is the name of a node on another machine than
  /// `machine`, or in a copy of its directory. Errors: invalid_state when another node uses the
  /// folder; invalid_config when it cannot be used.
  static expected<std::shared_ptr<saved_state>>
  open(const config& cfg, unix_time now, const std::string& machine = net::this_machine());

  /// Returns what stands in the file, as far as it is of use for this node.
  [[nodiscard]] const saved_node& last() const { return last_; }
  [[nodiscard]] const state_folder& folder() const { return folder_; }
  /// Returns why this node could not read everything; empty = nothing was wrong.
  [[nodiscard]] const std::string& problem() const { return problem_; }

  /// Writes to the disk, unless it has the same already. Errors: invalid_state; nothing has changed
  /// then.
  expected<void> save(saved_node what);

  /// Makes the next start take a new identity. Thread-safe. Errors: invalid_state.
  [[nodiscard]] expected<void> mark_as_duplicate() const;

private:
  explicit saved_state(state_folder folder) : folder_(std::move(folder)) {}

  void recall(const config& cfg, unix_time now, const std::string& machine, bool is_copy);
  void check_origin(const config& cfg, const std::string& machine, bool is_copy);

  state_folder folder_;
  saved_node last_;
  bool is_saved_ = false;
  /// The file could not be read, so it must not be replaced.
  bool is_left_alone_ = false;
  std::string problem_;
};

/// Returns the keys of other nodes as they are saved: at most `keys_max`, each with the time since
/// when its node has been no member. `before` are those that were saved last.
[[nodiscard]] std::map<node_id, saved_key>
keys_with_times(const std::map<node_id, std::string>& digits,
                const std::vector<member_view>& members, const std::map<node_id, saved_key>& before,
                unix_time now);

/// Returns the keys for the settings of this node; nothing for security-trust=keys. The own key is
/// made at the first start and stays in `identity.key`; `identity.pub` has the line for the lists
/// of the other nodes. The keys of those that the last run knew are known, unless they have been
/// gone for longer than `tombstone-ttl`. Errors: invalid_config or invalid_state, when a file
/// cannot be read or written.
[[nodiscard]] expected<std::shared_ptr<net::node_keys>>
open_node_keys(const config& cfg, saved_state& saved, unix_time now);

/// For a node whose id is generated and stored: when another process takes the id, the state
/// directory is a copy that `open` could not recognize, such as one on a cloned disk. Marks it as a
/// duplicate. Subscribe it to the node's events.
caf::behavior duplicate_watch(caf::event_based_actor* self,
                              const std::shared_ptr<saved_state>& saved,
                              const std::shared_ptr<const shared_view>& view);

struct state_saver_name {
  static inline const char* name = "caf_gossip.state_saver";
};

/// Looks every second whether there is something new to save. What cannot be saved is a
/// security_warning, repeated every minute. Blocks while it writes, so it needs a thread of its
/// own. `keys` is null if the members do not sign.
caf::behavior state_saver(caf::stateful_actor<state_saver_name>* self,
                          const std::shared_ptr<saved_state>& to,
                          const std::shared_ptr<const shared_view>& view,
                          event_stream_actor_handle events,
                          const std::shared_ptr<const net::node_keys>& keys);

} // namespace caf_gossip
