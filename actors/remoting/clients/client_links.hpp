/// The shell of the `client_sync` of a client: tells it of the links to the members, and carries
/// out what it wants.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <utility>

#include "actors/cluster/membership/shared_view.hpp"
#include "actors/cluster/state/shared_gossiper.hpp"
#include "actors/remoting/links/peer_connection.hpp"
#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/planes/client_sync.hpp"

namespace caf_gossip {

/// For one thread at a time. `look` follows each of the other calls.
class client_links {
public:
  /// Tells the membership, and calls the function when the view shows it.
  using informer = std::function<void(follow_upstream, std::function<void()>)>;

  client_links(config cfg, std::shared_ptr<const shared_view> view,
               std::shared_ptr<shared_gossiper> state, informer inform)
      : core_(std::move(cfg)),
        view_(std::move(view)),
        state_(std::move(state)),
        inform_(std::move(inform)) {}

  void add(const node_id& who, const std::shared_ptr<peer_connection>& link);
  void remove(const node_id& who);
  void receive(const std::shared_ptr<peer_connection>& from, const byte_buffer& note);
  /// Returns when it wants to look again.
  time_point look();

private:
  client_sync core_;
  std::shared_ptr<const shared_view> view_;
  std::shared_ptr<shared_gossiper> state_;
  informer inform_;
  std::map<node_id, std::shared_ptr<peer_connection>> links_;
};

} // namespace caf_gossip
