/// The actor behind `transport_handle`.
///
/// The frames of a node's two cores do not pass it. Their actors send through the `net::transport`,
/// which is thread-safe, and poll their own inboxes at `frames_arrived`.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <unordered_map>

#include <caf/actor.hpp>
#include <caf/typed_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/messages/type_ids.hpp"
#include "actors/cluster/threads/actor_thread.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/net/transport.hpp"
#include "caf_gossip/transport_actor.hpp"

namespace caf_gossip {

using transport_actor_handle =
    transport_handle::extend<compat::signature<transport_started>,
                             compat::signature<transport_stopped>, compat::signature<frame_sent>,
                             compat::signature<frames_arrived>>;

/// Never blocks its thread: the transport looks up names, flushes and stops in the background.
class transport_actor : public apart<transport_actor_handle::base> {
public:
  /// An actor that belongs to no node has an `owner`, which gets `stop_transport` after its exit.
  /// Only such an actor reads the inbox.
  transport_actor(caf::actor_config& cfg, std::shared_ptr<net::transport> network,
                  std::shared_ptr<actor_thread> thread = nullptr, caf::actor owner = nullptr);

  /// Begins to close the transport.
  void on_exit() override;

protected:
  behavior_type make_behavior() override;

private:
  caf::result<authority> start(const authority& where);
  void started(const expected<authority>& bound);
  caf::result<void> stop(std::chrono::milliseconds flush_for);
  void stopped();
  caf::result<void> transmit(transmit_frame request);
  void on_sent(const frame_sent& report);
  expected<void> add_subscriber(const subscribe_frames& request);
  void set_subscription(subscribe_frames subscription);
  void deliver_frames();
  void deliver(wire::frame frame);

  std::shared_ptr<net::transport> network_;
  caf::actor owner_;
  /// Who waits for a start or a stop, the oldest first.
  std::deque<caf::typed_response_promise<authority>> starting_;
  std::deque<void_promise> stopping_;
  /// By number. The transport's queues limit it.
  std::unordered_map<std::uint64_t, void_promise> sending_;
  std::uint64_t last_send_ = 0;

  subscribe_frames subscription_;
  /// Tells the responses of the present subscriber from those of earlier ones.
  std::uint64_t generation_ = 0;
  /// The rest of one poll. The transport's limits hold while this is not empty.
  std::deque<net::inbound> polled_;
  std::uint64_t unreported_drops_ = 0;
  transport_counters counters_;
};

} // namespace caf_gossip
