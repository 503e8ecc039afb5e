#include "actors/caf_1/remoting/links/stream_sender.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include <caf/system_messages.hpp>

#include "seam/errors.hpp"

namespace caf_gossip {

stream_sender::stream_sender(caf::actor_config& cfg, std::shared_ptr<remoting> wire,
                             caf::strong_actor_ptr source)
    : stream_endpoint(cfg, std::move(wire)), source_(std::move(source)) {}

caf::behavior stream_sender::make_behavior() {
  return {
      [this](const stream_subscribe& request) { on_subscribe(request); },
      [this](stream_pull pull) { on_pull(pull); },
      [this](caf::forward_atom, const caf::stream_ack_msg& ack) { on_ack(ack); },
      [this](caf::forward_atom, const caf::stream_batch_msg& msg) { on_batch(msg.content); },
      [this](caf::forward_atom, const caf::stream_close_msg&) { on_source_ended({}); },
      [this](caf::forward_atom, const caf::stream_abort_msg& msg) { on_source_ended(msg.reason); },
      [this](const caf::down_msg& down) {
        if (down.source == source_->address())
          on_source_ended(caf::make_error(caf::sec::stream_aborted, "the source has terminated"));
        else
          on_receiver_lost();
      },
  };
}

void stream_sender::on_exit() {
  cancel_source();
  source_ = nullptr;
  subscription_ = {};
  pull_ = {};
  stream_endpoint::on_exit();
}

void stream_sender::on_subscribe(const stream_subscribe& request) {
  // A larger chunk would delay the sink's first item, and be more to repeat.
  constexpr std::size_t preferred_bytes = std::size_t{1} << 20U;
  chunk_bytes_max_ = static_cast<std::size_t>(std::min<std::uint64_t>(
      {preferred_bytes, remote().codec().bytes_max() / 2, request.message_bytes_max / 2}));
  monitor_until_exit(current_sender());
  monitor_until_exit(source_);
  subscription_ = make_response_promise();
  compat::tell(source_, caf::stream_open_msg{request.stream_id, ctrl(), id()});
}

void stream_sender::on_ack(const caf::stream_ack_msg& ack) {
  flow_id_ = ack.source_flow_id;
  if (!has_receiver_)
    return quit();
  subscription_.deliver(
      stream_accepted{caf::actor_cast<caf::actor>(this), ack.max_items_per_batch});
  start_ticks();
}

void stream_sender::on_pull(stream_pull pull) {
  note_contact();
  auto promise = make_response_promise();
  const auto demand = window_.on_pull(pull);
  if (!demand)
    return promise.deliver(
        caf::make_error(caf::sec::protocol_error, "the pull is outside the stream's window"));
  pull_ = std::move(promise);
  if (*demand > 0 && flow_id_)
    compat::tell(source_, caf::stream_demand_msg{*flow_id_, *demand});
  if (end_ || window_.can_respond())
    send_chunk();
}

void stream_sender::on_batch(const caf::async::batch& batch) {
  if (end_)
    return;
  std::vector<char> bytes;
  std::uint64_t fingerprint = 0;
  if (const auto failure = remote().codec().encode_checked(caf::make_message(stream_items{batch}),
                                                           bytes, fingerprint)) {
    remote().give_up(*current_mailbox_element(), failure);
    cancel_source();
    return on_source_ended(failure);
  }
  window_.push({{bytes.begin(), bytes.end()}, fingerprint});
  send_chunk();
}

void stream_sender::on_source_ended(const caf::error& failure) {
  if (end_)
    return;
  flow_id_.reset();
  std::vector<char> bytes;
  const bool is_portable = !failure || !remote().encode(caf::make_message(failure), bytes);
  end_ = is_portable ? failure
                     : compat::with_context(failure, caf::make_message(compat::render(failure)));
  if (subscription_.pending()) {
    subscription_.deliver(stream_accepted{caf::actor_cast<caf::actor>(this), 1});
    start_ticks();
  }
  if (has_receiver_)
    send_chunk();
  else
    quit();
}

/// A subscription can be cancelled only after the source has acknowledged it.
void stream_sender::on_receiver_lost() {
  has_receiver_ = false;
  if (!subscription_.pending())
    quit();
}

void stream_sender::on_tick(bool is_peer_lost) {
  if (is_peer_lost)
    quit(caf::sec::connection_timeout);
  else
    send_chunk();
}

void stream_sender::cancel_source() {
  if (const auto flow_id = std::exchange(flow_id_, std::nullopt))
    compat::tell(source_, caf::stream_cancel_msg{*flow_id});
}

void stream_sender::send_chunk() {
  if (!pull_.pending())
    return;
  auto batches = window_.response(chunk_bytes_max_);
  const bool is_last = end_ && batches.size() == window_.size();
  pull_.deliver(stream_chunk{std::move(batches), is_last, is_last ? *end_ : caf::error{}});
}

} // namespace caf_gossip
