/// Which actors can be found under which names, and who wants to know when that changes.
#pragma once

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include <caf/actor_addr.hpp>
#include <caf/actor_control_block.hpp>
#include <caf/node_id.hpp>

#include "actors/remoting/links/peer_connection.hpp"
#include "caf_gossip/actor_directory.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/caf_version.hpp"

namespace caf_gossip {

/// One actor under one name.
struct listed_actor {
  std::string name;
  member_ref member;
  /// As in `published_actor`.
  std::uint64_t id = 0;
  actor_interface interface;
  /// An actor of this node. For others it is empty, and `link` makes the handle when it is needed.
  caf::strong_actor_ptr local;
  std::shared_ptr<peer_connection> link;
  /// The same on all nodes.
  std::uint64_t hash = 0;
  /// For the `caf.gate` of another node its `remoting_revision`; for a transaction its generation.
  std::uint8_t revision = 0;
  /// Only for a transaction; see `coordinator_candidate`.
  std::uint64_t database_number = 0;

  [[nodiscard]] caf::strong_actor_ptr handle() const {
    return local ? local : link->proxy_of(id, interface);
  }

  [[nodiscard]] bool accepts(const actor_interface& messages) const {
    return std::ranges::includes(interface, messages);
  }

  /// Its member runs a release that this node cannot work with.
  [[nodiscard]] bool is_refused() const { return link && link->is_blocked(); }

  /// Passes on what `chooser` has got, which gets it back if the member leaves before it was sent.
  void send(caf::mailbox_element_ptr what, detail::execution_unit* ctx,
            caf::actor_control_block* chooser) const;
};

using listed_actor_ptr = std::shared_ptr<const listed_actor>;

/// An actor of this node has no link, one of another has no local handle.
[[nodiscard]] listed_actor_ptr make_listed(std::string name, member_ref member, std::uint64_t id,
                                           actor_interface interface, caf::strong_actor_ptr local,
                                           std::shared_ptr<peer_connection> link,
                                           std::uint8_t revision = 0,
                                           std::uint64_t database_number = 0);

using actor_listing = std::vector<listed_actor_ptr>;

/// Returns a name that no actor can have, so that a wait for it is a timer of `owner`.
[[nodiscard]] inline std::string timer_name(caf::actor_id owner) {
  return '\n' + std::to_string(owner);
}

/// Each change takes logarithmic time, plus a message to each watcher of its name.
///
/// Threads: any. Under `mutex_` it makes proxies and sends messages to watchers, so the locks of
/// the connections come after it. Waiters are called without it.
///
/// Invariants: no name has an empty entry. No waiter waits for a name that has an entry. `watched_`
/// mirrors `watchers_`, and `deadlines_` mirrors `waiters_`.
class name_index {
public:
  /// All watchers of names together.
  static constexpr std::size_t watchers_max = 4096;
  /// Requests wait here only if no more do. Routers always do, each once.
  static constexpr std::size_t waiters_max = 65536;

  void add(const listed_actor_ptr& what);
  void remove(const listed_actor_ptr& what, actor_down_cause why);

  /// Returns the actors with this name; those of this node come first. Never null.
  [[nodiscard]] std::shared_ptr<const actor_listing> find(std::string_view name) const;

  /// Sends `actor_up` for each actor of that name to `who`, and what changes from now on. Errors:
  /// limit_reached.
  expected<void> watch(const std::string& name, const caf::strong_actor_ptr& who);
  void unwatch(const caf::actor_addr& who);
  /// Forgets all watchers, and returns them.
  std::vector<caf::strong_actor_ptr> release_watchers();
  /// Ends all present and later waits as if their time were over.
  void cancel_waits();
  /// Forgets everything, and from now on those who come to wait.
  void close();

  /// Gets whether there is an actor now; if not, the time is over.
  using call = std::function<void(bool is_listed)>;

  /// Calls `then` once: at once if there is an actor with this name, or else from `add` or
  /// `expire`. Returns whether `next_deadline` has become earlier.
  bool await(const std::string& name, time_point deadline, call then);
  void expire(time_point now);
  /// Forgets the waiters for a name, without calling them.
  void cancel_waits_for(const std::string& name);
  [[nodiscard]] bool has_room_for_waiter() const;
  /// When the next of them has waited for too long; `never` when nobody waits.
  [[nodiscard]] time_point next_deadline() const;

  /// Waits until `done`, which is called under no lock, at once and after every change. Gives up
  /// after `cancel_waits`.
  bool wait_until(const std::function<bool()>& done,
                  std::chrono::steady_clock::time_point deadline) const;

  /// Names that somebody has published.
  [[nodiscard]] std::size_t size() const;

private:
  struct named_actors {
    /// By rank: local actors are negative, the newest first, and remote ones follow in order.
    std::map<std::int64_t, listed_actor_ptr> actors;
    std::unordered_map<const listed_actor*, std::int64_t> ranks;
    /// Null after a change, until the next `find`.
    mutable std::shared_ptr<const actor_listing> listing;
  };

  /// The id and the node of an actor. The default sorts first.
  using watcher_key = std::pair<caf::actor_id, caf::node_id>;
  /// A name, and a number that keeps the order of arrival.
  using waiter_key = std::pair<std::string, std::uint64_t>;

  struct waiter {
    time_point deadline{};
    call then;
  };

  struct text_hash {
    using is_transparent = void;
    std::size_t operator()(std::string_view text) const {
      return std::hash<std::string_view>{}(text);
    }
  };

  /// The caller of these two holds the lock.
  [[nodiscard]] call take_waiter(std::map<waiter_key, waiter>::iterator position);
  [[nodiscard]] bool holds_invariants() const;

  mutable std::mutex mutex_;
  mutable std::condition_variable changed_;
  std::unordered_map<std::string, named_actors, text_hash, std::equal_to<>> names_;
  /// By name and actor.
  std::map<std::pair<std::string, watcher_key>, caf::strong_actor_ptr> watchers_;
  std::multimap<watcher_key, std::string> watched_;
  std::map<waiter_key, waiter> waiters_;
  std::set<std::pair<time_point, waiter_key>> deadlines_;
  bool are_waits_cancelled_ = false;
  bool is_closed_ = false;
  std::uint64_t changes_ = 0;
  std::uint64_t last_waiter_ = 0;
};

} // namespace caf_gossip
