/// What a member does for clients: it keeps the question of each until there is something new.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>

#include "actors/cluster/membership/shared_view.hpp"
#include "actors/cluster/state/shared_gossiper.hpp"
#include "actors/remoting/clients/notes.hpp"
#include "actors/remoting/links/peer_connection.hpp"
#include "actors/remoting/links/remoting.hpp"

namespace caf_gossip {

/// For one thread at a time.
class client_upstream {
public:
  /// `wake` lets somebody call `look` soon. Any thread may call it.
  client_upstream(std::shared_ptr<remoting> wire, std::shared_ptr<const shared_view> view,
                  std::shared_ptr<shared_gossiper> state, std::function<void()> wake);

  /// Takes a note. `look` follows.
  void receive(const std::shared_ptr<peer_connection>& from, const byte_buffer& note);
  /// Answers the questions for which there is something new.
  void look();
  /// Tells all clients, also those that follow another member.
  void tell_death(const node_id& who) const;

private:
  std::shared_ptr<remoting> wire_;
  std::shared_ptr<const shared_view> view_;
  std::shared_ptr<shared_gossiper> state_;
  /// The hash of the state that all who wait have; 0 = nobody waits.
  std::shared_ptr<std::atomic<std::uint64_t>> told_;
  std::shared_ptr<wake_up> wake_;
  /// At most `clients-max`.
  std::map<std::shared_ptr<peer_connection>, client_question> waiting_;
};

} // namespace caf_gossip
