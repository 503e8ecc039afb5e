/// Follows every accepted frame until its outcome is known, and collects what `poll` will return.
/// Only the I/O thread uses it.
#pragma once

#include <string>
#include <vector>

#include "caf_gossip/net/queues/counters.hpp"
#include "caf_gossip/net/queues/inbound_queue.hpp"
#include "caf_gossip/net/queues/outbox.hpp"
#include "caf_gossip/net/queues/requests.hpp"

namespace caf_gossip::net {

/// What happens to a well-formed frame, whichever way it came.
struct reception {
  enum class action {
    /// The frame goes to its inbox.
    deliver,
    /// The frame answers a request and goes to the inbox that waits for it.
    deliver_answer,
    /// The frame is from another cluster, or an outdated node asks for the member list. As the rate
    /// limit allows, the transport responds with `identity::refusal_of`.
    refuse,
    /// The frame is a reject of another cluster that answers nothing. The transport only counts it:
    /// rejects are never answered.
    ignore,
  };

  action what = action::ignore;
  inbox whose = inbox::membership;

  [[nodiscard]] bool is_delivered() const {
    return what == action::deliver || what == action::deliver_answer;
  }
};

class queue_accounting {
public:
  queue_accounting(outbox& outgoing, inbound_queue& incoming, counters& numbers,
                   std::chrono::milliseconds request_timeout)
      : outbox_(outgoing),
        inbound_(incoming),
        counters_(numbers),
        request_timeout_(request_timeout) {}

  /// Starts the clock of a request.
  void accept(queued_frame& what, time_point now);

  /// The operating system has the frame. `connection` is 0 for datagrams.
  void written(const queued_frame& what, std::uint64_t connection);

  /// The frame will not be sent. Reports it unless it was a request that has its outcome.
  void failed(const queued_frame& what, const std::string& reason, errc code = errc::send_failed);

  /// Nobody waits for the frame any more: it is counted as failed, and nobody hears of it.
  void dropped(const queued_frame& what);

  /// Requests that were written to a connection get no answer when it is lost.
  void lost(std::uint64_t connection, const std::string& reason);

  /// The stream to a watched peer has ended.
  void ended(const authority& target);

  /// Decides what happens to a frame, counts it, and removes the request that it answers. An answer
  /// comes from the target of the request, or over the stream that was opened to it (`stream_to`,
  /// nullptr when it came another way). Frames of other clusters are never delivered, except for
  /// the reject that answers a request: it tells a joiner why it is refused.
  reception classify(const wire::frame& what, const std::string& cluster_name,
                     const authority* stream_to);

  /// Collects a frame of so many bytes for an inbox.
  void deliver(wire::frame what, std::size_t bytes, const reception& how);

  /// A stream belongs to the actors from now on.
  void released(link_opened what) { batch_.push_back({std::move(what), 0, inbox::links}); }

  /// Reports the requests whose time is over.
  void expire(time_point now);

  [[nodiscard]] time_point next_deadline() const { return requests_.next_deadline(); }

  /// Returns the requests by channel::new_stream that got their outcome since the last call.
  [[nodiscard]] std::vector<request_table::ticket> take_ended_probes() {
    return requests_.take_ended_probes();
  }

  /// Hands everything collected to the inbound queue: one wake per batch.
  void publish();

  /// From now on outcomes are counted as discarded and not reported.
  void discard();

private:
  [[nodiscard]] std::optional<inbox> answered_by(const envelope& what, const authority* stream_to);
  void report(const authority& target, std::uint64_t correlation, inbox whose, errc code,
              const std::string& reason);

  outbox& outbox_;
  inbound_queue& inbound_;
  counters& counters_;
  std::chrono::milliseconds request_timeout_;
  request_table requests_;
  std::vector<arrival> batch_;
  bool discarding_ = false;
};

} // namespace caf_gossip::net
