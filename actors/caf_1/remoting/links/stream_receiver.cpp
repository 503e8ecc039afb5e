#include "actors/caf_1/remoting/links/stream_receiver.hpp"

#include <string>
#include <utility>

#include <caf/action.hpp>
#include <caf/system_messages.hpp>

#include "actors/caf_1/cluster/serialization/content_reader.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/caf_error.hpp"
#include "seam/errors.hpp"

namespace caf_gossip {

namespace {

/// A sink that expects batches of this size renews its demand as early as CAF allows.
constexpr std::uint32_t largest_batch_items = std::uint32_t{1} << 31U;
/// That is after so many batches.
constexpr int batches_per_demand = 3;

caf::error aborted_stream(const std::string& reason) {
  return caf::make_error(caf::sec::stream_aborted, reason);
}

/// A sink skips items of an unexpected type, so the type must have arrived with a stream. It does
/// not if a program serializes a typed stream without caf_typed_streams.hpp.
caf::error check_stream_items(const caf::message& content) {
  if (!content.match_elements<stream_items>())
    return caf::sec::protocol_error;
  const auto& batch = content.get_as<stream_items>(0).batch;
  if (batch.empty() || content_reader::has_read_stream_of(batch.item_type()))
    return {};
  return caf::make_error(caf::sec::type_clash,
                         "the source emits " + in_quotes(caf::query_type_name(batch.item_type()))
                             + ", but its stream did not name that type; include "
                               "<caf_gossip/cluster.hpp> where the programs register their types");
}

} // namespace

stream_receiver::stream_receiver(caf::actor_config& cfg, std::shared_ptr<remoting> wire,
                                 caf::strong_actor_ptr source)
    : stream_endpoint(cfg, std::move(wire)), source_(std::move(source)) {}

caf::behavior stream_receiver::make_behavior() {
  return {
      [this](caf::forward_atom, const caf::stream_open_msg& open) { on_open(open); },
      [this](caf::forward_atom, const caf::stream_demand_msg& msg) { on_demand(msg.demand); },
      [this](caf::forward_atom, const caf::stream_cancel_msg&) {
        sink_ = nullptr;
        quit();
      },
      [this](caf::ok_atom) {
        if (!window_)
          finish(aborted_stream("the sink has not accepted the stream"));
      },
      [this](const caf::down_msg& down) { on_down(down); },
  };
}

void stream_receiver::on_exit() {
  if (const auto sink = std::exchange(sink_, nullptr))
    compat::tell(sink,
                 caf::stream_abort_msg{sink_flow_id_, aborted_stream("this node has stopped")});
  source_ = nullptr;
  sender_ = nullptr;
  stream_endpoint::on_exit();
}

void stream_receiver::on_open(const caf::stream_open_msg& open) {
  sink_ = open.sink;
  sink_flow_id_ = open.sink_flow_id;
  monitor_until_exit(sink_);
  compat::request(this, source_, caf::infinite,
                  stream_subscribe{open.id, remote().codec().bytes_max()})
      .then([this](const stream_accepted& accepted) { on_accepted(accepted); },
            [this](const caf::error& failure) {
              finish(failure ? failure : caf::error{caf::sec::invalid_stream});
            });
}

/// The sink responds to each acknowledgment with a demand, of which the first shows the size of its
/// buffer. A sink that has cancelled meanwhile sends none, so the action reports its turn.
void stream_receiver::on_accepted(const stream_accepted& accepted) {
  if (!accepted.sender || accepted.batch_items_max == 0)
    return finish(caf::make_error(caf::sec::protocol_error,
                                  "the stream has no sender, or a batch size of 0"));
  sender_ = accepted.sender;
  monitor_until_exit(caf::actor_cast<caf::strong_actor_ptr>(sender_));
  start_ticks();
  for (const auto items : {accepted.batch_items_max, largest_batch_items})
    compat::tell(sink_, caf::stream_ack_msg{source_, sink_flow_id_, id(), items});
  compat::tell(sink_, caf::make_action([self = caf::strong_actor_ptr{ctrl()}] {
                 compat::tell(self, caf::ok_atom_v);
               }));
}

void stream_receiver::on_demand(std::uint32_t batches) {
  if (window_)
    is_sink_ready_ = true;
  else
    window_.emplace(batches);
  proceed();
}

void stream_receiver::on_down(const caf::down_msg& down) {
  if (down.source != sender_.address()) {
    sink_ = nullptr;
    return quit();
  }
  end_with(aborted_stream("the source's node is gone, or has given up the stream: "
                          + compat::render(down.reason)));
}

void stream_receiver::on_tick(bool is_peer_lost) {
  if (!is_peer_lost)
    return pull();
  end_with(aborted_stream("the source's node has not responded for "
                          + std::to_string((silent_ticks_max * tick_interval).count()) + " s"
                          + (pull_failure_ ? ": " + from_caf(pull_failure_).text : "")));
}

/// A pull without credit shows that this end is alive.
void stream_receiver::pull() {
  if (end_ || std::exchange(is_pulling_, true))
    return;
  compat::request(this, sender_, caf::infinite, window_ ? window_->next_pull() : stream_pull{})
      .then([this](stream_chunk& chunk) { on_chunk(std::move(chunk)); },
            [this](const caf::error& failure) {
              is_pulling_ = false;
              pull_failure_ = failure;
            });
}

void stream_receiver::on_chunk(stream_chunk chunk) {
  note_contact();
  is_pulling_ = false;
  pull_failure_ = {};
  if (end_ || !window_)
    return;
  if (!window_->push(std::move(chunk.batches)))
    end_with(caf::make_error(caf::sec::protocol_error, "the source has exceeded its credit"));
  else if (chunk.is_last)
    end_with(chunk.failure);
  else
    proceed();
}

void stream_receiver::end_with(const caf::error& failure) {
  if (!end_)
    end_ = failure;
  proceed();
}

void stream_receiver::proceed() {
  if (is_sink_ready_)
    feed_sink();
  if (sink_ && window_ && window_->should_pull() && !pull_failure_)
    pull();
}

void stream_receiver::feed_sink() {
  const auto batch = window_->pop();
  if (!batch) {
    if (end_)
      finish(*end_);
    return;
  }
  const auto content = remote().codec().decode_checked(batch->bytes, batch->fingerprint, [this] {
    const auto peer = remote().find_peer(source_->node());
    return peer ? peer->peer_id() : node_id{};
  });
  if (const auto failure = content ? check_stream_items(*content) : content.error()) {
    ++remote().counters().messages_refused;
    return finish(failure);
  }
  is_sink_ready_ = false;
  compat::tell(sink_, caf::stream_batch_msg{sink_flow_id_, content->get_as<stream_items>(0).batch});
  for (int sent = 1; sent < batches_per_demand; ++sent)
    compat::tell(sink_, caf::stream_batch_msg{sink_flow_id_, {}});
}

void stream_receiver::finish(const caf::error& failure) {
  const auto sink = std::exchange(sink_, nullptr);
  if (failure)
    compat::tell(sink, caf::stream_abort_msg{sink_flow_id_, failure});
  else
    compat::tell(sink, caf::stream_close_msg{sink_flow_id_});
  quit();
}

} // namespace caf_gossip
