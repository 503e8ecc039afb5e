#include "caf_gossip/net/asio/peer.hpp"

#include <algorithm>

#include "caf_gossip/net/asio/sockets.hpp"

namespace caf_gossip::net {

namespace {

/// Time between two questions for the addresses of a name that gets datagrams. The answer is there
/// at once (host_names.hpp).
constexpr std::chrono::seconds names_interval{5};

} // namespace

peer::peer(authority target, peer_host& host, std::chrono::milliseconds patience)
    : target_(std::move(target)),
      host_(host),
      patience_(patience),
      back_off_(host.cfg().backoff_min, host.cfg().backoff_max),
      used_(now()) {}

bool peer::idle(time_point when) const {
  return is_over() && waiting_.empty() && !back_off_.pauses(when);
}

bool peer::fits_datagram(const queued_frame& what) const {
  return what.via == channel::datagram && what.data.size() <= host_.cfg().datagram_bytes_max;
}

void peer::send(queued_frame what, time_point when) {
  used_ = when;
  forget_ended_stream(when);
  const bool by_datagram = fits_datagram(what);
  const bool sent = send_now(what);
  // Datagrams go to the old address meanwhile.
  const bool refresh = by_datagram && when >= believed_until_ && !back_off_.pauses(when);
  if (!sent && !is_trying_ && back_off_.pauses(when)) {
    host_.on_failed(what, {last_failure_.code, "backing off after: " + last_failure_.text});
    return;
  }
  if (!sent)
    wait(std::move(what));
  if (!is_trying_ && (!sent || refresh))
    begin();
}

// Of several addresses only a connection tells which one the peer listens at; until then even
// small frames go by stream.
bool peer::send_now(queued_frame& what) {
  const bool by_datagram = fits_datagram(what) && addresses_.size() <= 1;
  if (by_datagram && addresses_.empty())
    return false;
  if (by_datagram && host_.send_datagram(what, addresses_.front()))
    return true;
  if (!connected())
    return false;
  stream_->send(std::move(what));
  return true;
}

/// A connection whose handshake has failed counts as a failed attempt, so that it is not repeated
/// for every frame.
void peer::forget_ended_stream(time_point when) {
  if (!stream_ || !stream_->closed())
    return;
  if (stream_->was_accepted()) {
    back_off_.succeeded();
  } else {
    back_off_.failed(when, host_.random());
    last_failure_ = {errc::send_failed, stream_->end_reason()};
  }
  stream_.reset();
}

void peer::wait(queued_frame what) {
  const auto from = what.from;
  waiting_.push(std::move(what), from);
}

// -- an attempt ---------------------------------------------------------------------------------

void peer::begin() {
  is_trying_ = true;
  host_.names().find(target_.host,
                     [self = shared_from_this(), attempt = ++attempt_](expected<addresses> found) {
                       if (self->attempt_ == attempt)
                         self->on_found(std::move(found));
                       self->host_.on_turn_done();
                     });
}

void peer::on_found(expected<addresses> found) {
  if (!found) {
    fail_all(found.error());
    return;
  }
  const bool proven = addresses_.size() == 1 && !refused_;
  if (!proven || std::find(found->begin(), found->end(), addresses_.front()) == found->end())
    addresses_ = std::move(*found);
  believed_until_ = now() + names_interval;
  for (auto& item : waiting_.take())
    if (!send_now(item))
      wait(std::move(item));
  is_trying_ = !waiting_.empty();
  if (is_trying_)
    connect();
}

void peer::connect() {
  connector_ =
      connector::start(host_.io(), addresses_, target_.port, patience_,
                       [self = shared_from_this()](expected<connector::tcp::socket> connected) {
                         self->on_connected(std::move(connected));
                         self->host_.on_turn_done();
                       });
}

void peer::on_connected(expected<connector::tcp::socket> connected) {
  connector_.reset();
  if (connected)
    if (const auto allowed = host_.check_server(*connected); !allowed)
      connected = tl::unexpected{allowed.error()};
  refused_ = !connected;
  if (!connected) {
    believed_until_ = time_point::min();
    host_.names().doubt(target_.host);
    fail_all(connected.error());
    return;
  }
  is_trying_ = false;
  boost::system::error_code failure;
  if (const auto where = connected->remote_endpoint(failure).address(); !failure)
    addresses_ = {where};
  stream_ = host_.adopt(std::move(*connected), target_);
  if (stream_->was_accepted())
    back_off_.succeeded();
  stream_->keep(keeps_stream_);
  for (auto& item : waiting_.take())
    stream_->send(std::move(item));
}

/// Only streams for one frame tell what they have found out about the other side.
void peer::fail_all(const error& why) {
  is_trying_ = false;
  const bool is_own = why.code == errc::limit_reached || why.code == errc::network_error;
  last_failure_ = {is_own ? why.code : errc::send_failed, why.text};
  back_off_.failed(now(), host_.random());
  for (const auto& item : waiting_.take())
    host_.on_failed(item, item.via == channel::new_stream ? why : last_failure_);
}

void peer::keep_stream(bool on) {
  keeps_stream_ = on;
  if (connected())
    stream_->keep(on);
}

void peer::close(const std::string& reason) {
  ++attempt_;
  if (const auto open = std::exchange(connector_, nullptr))
    open->stop();
  if (stream_)
    stream_->close(reason);
  fail_all({errc::send_failed, reason});
}

} // namespace caf_gossip::net
