/// Keeps each topic that has subscribers on a client subscribed at one member, its gateway.
///
/// The gateway forwards the topic to an inbox on the client. When the gateway leaves, or its
/// connection closes, the client closes the inbox and subscribes a new one at another member.
/// Sequence numbers filter out what the earlier gateway has already delivered.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include <caf/actor_control_block.hpp>
#include <caf/fwd.hpp>

#include "actors/remoting/directory/name_index.hpp"
#include "actors/remoting/messages/topic_messages.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/net/letter_stream.hpp"

namespace caf_gossip {

class actor_directory;
class topic_channel;
class topic_registry;

/// Only for the directory actor. The inboxes run in the threads of the connections.
class client_subscriptions {
public:
  /// After a refusal the next member is asked this much later.
  static constexpr std::chrono::milliseconds retry_delay{250};
  /// A topic that has no gateway for this long is reported. So is a client without an upstream.
  static constexpr std::chrono::seconds warning_delay{3};

  using response_handler = std::function<void(const expected<void>&)>;
  /// Sends the request to a gate. Later it calls the handler, and then `poll`.
  using requester =
      std::function<void(const caf::strong_actor_ptr&, client_subscription, response_handler)>;

  client_subscriptions(std::shared_ptr<topic_registry> registry,
                       std::shared_ptr<actor_directory> directory, requester request);
  ~client_subscriptions();
  client_subscriptions(const client_subscriptions&) = delete;
  client_subscriptions& operator=(const client_subscriptions&) = delete;

  /// Call it when subscribers, gates or connections have changed. Returns the next deadline.
  time_point poll(time_point now);

private:
  class duplicate_filter;

  struct session {
    std::shared_ptr<duplicate_filter> filter;
    /// These three are set while a request is open or has succeeded.
    caf::strong_actor_ptr inbox;
    listed_actor_ptr gate;
    std::weak_ptr<net::letter_stream> stream;
    std::uint64_t attempts = 0;
    time_point retry_at{};
    /// `never` once the subscription is confirmed or reported.
    time_point warn_at = never;
    bool is_confirmed = false;
    std::optional<std::string> refusal;
  };

  void update_topics(time_point now);
  void subscribe(const std::string& topic, session& current, const actor_listing& gateways);
  void handle_response(const std::string& topic, caf::actor_id inbox, const expected<void>& result);
  void disconnect(session& current, time_point now);

  const std::shared_ptr<topic_registry> registry_;
  const std::shared_ptr<actor_directory> directory_;
  const requester request_;
  std::map<std::string, session> sessions_;
  time_point next_scan_{};
};

} // namespace caf_gossip
