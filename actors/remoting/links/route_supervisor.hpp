/// Keeps a working route to each connected member: sends heartbeats, opens relayed connections, and
/// moves traffic back to the direct connection. It carries out what `route_planner` decides.
///
/// It belongs to the directory actor and has no lock. It plans routes only between members that
/// understand relay frames (`peer_connection::relay_identity`). Its ticks also drive the
/// `connection_watchdog`.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "actors/remoting/flow/dial_queue.hpp"
#include "actors/remoting/links/connection_watchdog.hpp"
#include "actors/remoting/links/peer_connection.hpp"
#include "actors/remoting/links/relayed_stream.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "actors/remoting/relay/route_planner.hpp"
#include "actors/remoting/relay/search_budget.hpp"
#include "caf_gossip/base/time.hpp"

namespace caf_gossip {

class route_supervisor {
public:
  using link_ptr = std::shared_ptr<peer_connection>;
  using link_handler = std::function<void(const link_ptr&)>;

  /// `call` makes one attempt at a direct connection. `on_leaving` gets a member that has refused a
  /// relayed connection because it leaves. `is_host` says whether this node hosts entities.
  route_supervisor(std::shared_ptr<remoting> wire, const detail::dial_queue<link_ptr>& dials,
                   link_handler call, link_handler on_leaving, std::function<bool()> is_host,
                   detail::connection_watchdog watchdog)
      : wire_(std::move(wire)),
        dials_(dials),
        call_(std::move(call)),
        on_leaving_(std::move(on_leaving)),
        is_host_(std::move(is_host)),
        watchdog_(std::move(watchdog)) {}

  /// Call it whenever a connection has changed, and at the time that it returns.
  [[nodiscard]] time_point poll(time_point now);
  /// Tries a direct connection, unless there is one or an attempt has started recently.
  void dial(const link_ptr& link);

private:
  using stream_list = std::vector<std::shared_ptr<relayed_stream>>;

  struct peer {
    route_planner planner;
    /// The ticks until `dial` may try again.
    unsigned dial_pause = 0;
    /// The last relayed connection that was active, and its relay.
    std::uint64_t last_circuit = 0;
    std::weak_ptr<peer_connection> last_relay{};
    /// The ticks that its ping has waited for the budget.
    unsigned deferred_ticks = 0;
    /// The same for its search for a relay.
    unsigned deferred_searches = 0;
  };

  /// The connections to one member.
  struct routes {
    route_planner::status status;
    stream_list active;
    /// Attempts of this node, and the first of them that the peer has accepted.
    stream_list attempts;
    std::shared_ptr<relayed_stream> accepted;
    /// Where the traffic belongs: a direct connection, or else a relay that does not leave.
    std::shared_ptr<net::letter_stream> preferred;
  };

  /// Reaps the streams that are finished, and returns the others by their peer.
  std::map<link_ptr, stream_list> collect_streams();
  [[nodiscard]] static routes routes_of(const peer_connection& link, const stream_list& streams);
  /// Does what needs no tick: commits and hands over.
  void advance(const link_ptr& link, const stream_list& streams);
  void tick_all(const std::vector<link_ptr>& links, std::map<link_ptr, stream_list>& streams,
                std::size_t budget);
  /// Returns whether the member needs a round of the search for a relay.
  bool tick(const link_ptr& link, const stream_list& streams, bool is_host);
  /// Reopens a relayed connection that has closed for being idle. Messages wait for that, so it
  /// needs no budget. Returns the relay, or nothing if the member has had none or it leaves.
  link_ptr ask_last_relay(const link_ptr& link, const routes& current);
  void ask(const link_ptr& relay, const link_ptr& link, const routes& current);
  void search(const link_ptr& link, const routes& current, const link_ptr& already_asked);
  void commit(const link_ptr& link, const routes& current, relay_frame_type type);
  peer& peer_of(const link_ptr& link);

  const std::shared_ptr<remoting> wire_;
  const detail::dial_queue<link_ptr>& dials_;
  const link_handler call_;
  const link_handler on_leaving_;
  const std::function<bool()> is_host_;
  detail::connection_watchdog watchdog_;
  /// At most one entry for each member. A tick removes those that are gone.
  std::map<link_ptr, peer> peers_;
  detail::search_budget search_budget_;
  time_point next_tick_ = never;
};

} // namespace caf_gossip
