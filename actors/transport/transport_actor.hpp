/// Opens and closes the transport for the gossiper.
///
/// It is not on the way of the data. The actors of the two cores send through the `net::transport`,
/// which is thread-safe, and poll their own inboxes at `frames_arrived`, so that frames are never
/// copied into messages.
#pragma once

#include <deque>
#include <memory>

#include <caf/typed_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

#include "actors/actor_thread.hpp"
#include "actors/error.hpp"
#include "actors/type_ids.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/net/transport.hpp"

namespace caf_gossip {

using transport_handle =
    caf::typed_actor<compat::signature<bind_transport, authority>,
                     compat::signature<stop_transport>, compat::signature<transport_started>,
                     compat::signature<transport_stopped>>;

/// Never blocks its thread: the transport looks up names, flushes and stops in the background.
class transport_actor : public apart<transport_handle::base> {
public:
  transport_actor(caf::actor_config& cfg, std::shared_ptr<net::transport> network,
                  std::shared_ptr<actor_thread> thread = nullptr);

  /// Begins to close the transport.
  void on_exit() override;

protected:
  behavior_type make_behavior() override;

private:
  caf::result<authority> start(const authority& where);
  void started(const expected<authority>& bound);
  caf::result<void> stop(std::chrono::milliseconds flush_for);
  void stopped();

  std::shared_ptr<net::transport> network_;
  /// Who waits for a start or a stop, the oldest first.
  std::deque<caf::typed_response_promise<authority>> starting_;
  std::deque<void_promise> stopping_;
};

} // namespace caf_gossip
