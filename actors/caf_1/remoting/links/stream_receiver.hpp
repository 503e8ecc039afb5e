/// Pulls the batches of a remote stream, and passes them to a local sink.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "actors/caf_1/remoting/links/stream_endpoint.hpp"
#include "actors/caf_1/remoting/links/stream_messages.hpp"
#include "actors/remoting/flow/stream_window.hpp"

namespace caf_gossip {

/// Its first message is the sink's `caf::stream_open_msg`. Its actor id is the source's flow id.
///
/// A sink of CAF 1.1 discards its buffered batches when the stream closes, and lets a new batch
/// overtake them. So the sink gets one batch at a time. It confirms a batch only by new demand,
/// after every third one, so two empty batches follow each.
///
/// Invariants: at most one pull is in flight; the sink gets the end only after it has confirmed all
/// batches, unless this actor is terminated.
class stream_receiver final : public stream_endpoint {
public:
  stream_receiver(caf::actor_config& cfg, std::shared_ptr<remoting> wire,
                  caf::strong_actor_ptr source);

  [[nodiscard]] const char* name() const override { return "caf_gossip.stream_receiver"; }
  caf::behavior make_behavior() override;
  void on_exit() override;

private:
  void on_tick(bool is_peer_lost) override;
  void on_open(const caf::stream_open_msg& open);
  void on_accepted(const stream_accepted& accepted);
  void on_demand(std::uint32_t batches);
  void on_chunk(stream_chunk chunk);
  void on_down(const caf::down_msg& down);
  void pull();
  /// The stream ends after the batches that have arrived.
  void end_with(const caf::error& failure);
  /// Feeds the sink and pulls, as far as each is due.
  void proceed();
  void feed_sink();
  /// Ends the stream now.
  void finish(const caf::error& failure);

  caf::strong_actor_ptr source_;
  caf::actor sender_;
  /// Null once the sink needs no further message.
  caf::strong_actor_ptr sink_;
  std::uint64_t sink_flow_id_ = 0;
  /// Set by the sink's first demand.
  std::optional<stream_receive_window> window_;
  /// Set when no further batch comes. An empty error is a normal end.
  std::optional<caf::error> end_;
  /// Of the last pull, which the next tick repeats.
  caf::error pull_failure_;
  bool is_pulling_ = false;
  bool is_sink_ready_ = false;
};

} // namespace caf_gossip
