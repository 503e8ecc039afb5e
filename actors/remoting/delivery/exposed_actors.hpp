/// The actors of this node that others can reach: those that it has given away.
///
/// Others know such an actor by a random number. So nobody can guess one that was not given away.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <unordered_map>
#include <utility>

#include <caf/actor_control_block.hpp>
#include <caf/fwd.hpp>
#include <caf/node_id.hpp>

#include "actors/cluster/serialization/node_identity.hpp"
#include "actors/remoting/flow/byte_count.hpp"
#include "caf_gossip/net/secret_numbers.hpp"
#include "seam/links/counted_message.hpp"

namespace caf_gossip {

/// Thread-safe. Its mutex is a leaf.
class exposed_actors final : public handle_numbers,
                             public std::enable_shared_from_this<exposed_actors> {
public:
  explicit exposed_actors(caf::actor_system& sys);

  /// The messages that wait in the mailbox of an actor.
  using load = std::shared_ptr<compat::unread_messages>;

  struct entry {
    caf::strong_actor_ptr who;
    load waiting;
    /// Nodes that want to know when it ends.
    std::set<caf::node_id> watchers;
    bool is_linked = false;
  };

  /// Tells a node that an actor has ended.
  using report =
      std::function<void(const caf::node_id& whom, std::uint64_t who, const caf::error&)>;

  /// Before any actor is given away.
  void on_end(report tell) { tell_ = std::move(tell); }

  /// Returns the number of an actor, which is found until it ends. 0 for none. `number` is one that
  /// all nodes know; 0 = a secret one, which stays the same after the end of the actor.
  std::uint64_t give(const caf::strong_actor_ptr& actor, std::uint64_t number = 0);
  /// The same without a lock, if this thread's last message had the same local sender.
  [[nodiscard]] std::uint64_t give_sender(const caf::strong_actor_ptr& sender);
  /// The first half of `give`, for an actor that is linked to an actor of another node, which may
  /// ask for the exit reason only after the exit. It takes no lock of CAF.
  struct reservation {
    std::uint64_t number = 0;
    /// The caller must call `observe_exit`, now or later.
    bool is_new = false;
  };
  [[nodiscard]] reservation reserve_linked(const caf::strong_actor_ptr& actor);
  void observe_exit(const caf::strong_actor_ptr& actor);
  /// Returns why such an actor has ended; `unknown` for others, and after `reasons_max` more.
  [[nodiscard]] caf::error reason_of(std::uint64_t number) const;
  static constexpr std::size_t reasons_max = 65'536;

  struct found {
    caf::strong_actor_ptr who;
    load waiting;
  };
  [[nodiscard]] found find(std::uint64_t number) const;
  /// Returns false if there is no such actor.
  bool watch(std::uint64_t number, const caf::node_id& by);
  /// That node is gone.
  void unwatch(const caf::node_id& by);

  /// Lets go of an actor, so that it ends when nobody else holds it.
  void forget(caf::actor_id who);
  void forget_all();

  [[nodiscard]] std::uint64_t number_for(caf::actor_id who) override;
  [[nodiscard]] std::optional<caf::actor_id> id_for(std::uint64_t number) override;
  [[nodiscard]] const node_bytes& node() const override { return own_; }
  [[nodiscard]] const caf::node_id& wire_node() const override { return wire_node_; }

  [[nodiscard]] std::size_t size() const;

private:
  /// Neither 0 nor a number that all nodes know has it.
  static constexpr std::uint64_t secret_bit = 2;

  /// The id of a local actor. The ids of the middleman's proxies are not unique, so they are
  /// hashed.
  [[nodiscard]] caf::actor_id key_of(const caf::strong_actor_ptr& actor) const;
  reservation reserve(const caf::strong_actor_ptr& actor, std::uint64_t number, bool is_linked);
  void ended(caf::actor_id who, const caf::error& why);
  entry take(caf::actor_id who, std::uint64_t& number, const caf::error* why = nullptr);
  /// The caller holds the lock.
  void keep_reason(std::uint64_t number, const caf::error& why);

  caf::actor_system& system_;
  const node_bytes own_;
  const caf::node_id wire_node_;
  const std::shared_ptr<byte_count> unread_ = std::make_shared<byte_count>();
  report tell_;
  /// Changes with each `forget`. Unique in the process.
  std::atomic<std::uint64_t> generation_;
  mutable std::mutex mutex_;
  net::secret_numbers secrets_;
  std::unordered_map<std::uint64_t, entry> by_number_;
  std::unordered_map<caf::actor_id, std::uint64_t> numbers_;
  std::unordered_map<std::uint64_t, caf::error> reasons_;
  /// The oldest first.
  std::deque<std::uint64_t> ended_;
};

} // namespace caf_gossip
