/// Subscribes to a local stream for a remote sink, and responds to its pulls.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>

#include <caf/response_promise.hpp>

#include "actors/caf_1/remoting/links/stream_endpoint.hpp"
#include "actors/caf_1/remoting/links/stream_messages.hpp"
#include "actors/remoting/flow/stream_window.hpp"

namespace caf_gossip {

/// Its first message is the `stream_subscribe`. It outlives the source, because the last chunk may
/// be pulled again, and terminates with its `stream_receiver`.
class stream_sender final : public stream_endpoint {
public:
  stream_sender(caf::actor_config& cfg, std::shared_ptr<remoting> wire,
                caf::strong_actor_ptr source);

  [[nodiscard]] const char* name() const override { return "caf_gossip.stream_sender"; }
  caf::behavior make_behavior() override;
  void on_exit() override;

private:
  void on_tick(bool is_peer_lost) override;
  void on_subscribe(const stream_subscribe& request);
  void on_ack(const caf::stream_ack_msg& ack);
  void on_pull(stream_pull pull);
  void on_batch(const caf::async::batch& batch);
  void on_source_ended(const caf::error& failure);
  void on_receiver_lost();
  void cancel_source();
  void send_chunk();

  caf::strong_actor_ptr source_;
  /// Set while the source has this subscription.
  std::optional<std::uint64_t> flow_id_;
  /// Set when no further batch comes. An empty error is a normal end.
  std::optional<caf::error> end_;
  std::size_t chunk_bytes_max_ = 0;
  bool has_receiver_ = true;
  caf::response_promise subscription_;
  caf::response_promise pull_;
  stream_send_window window_;
};

} // namespace caf_gossip
