#include "caf_gossip/net/asio/connector.hpp"

#include <boost/asio/error.hpp>
#include <boost/asio/post.hpp>

#include <chrono>
#include <string>

#include "caf_gossip/net/asio/cloexec.hpp"
#include "caf_gossip/net/asio/sockets.hpp"

namespace caf_gossip::net {

namespace {

namespace asio = boost::asio;

using failure_code = boost::system::error_code;

/// What a failed call says about the other side, or about this one.
errc meaning_of(const failure_code& failure) {
  if (failure == asio::error::connection_refused)
    return errc::connection_refused;
  if (const auto own = own_cause(failure); own != errc::none)
    return own;
  const bool silent = failure == asio::error::timed_out || failure == asio::error::host_unreachable
                      || failure == asio::error::network_unreachable;
  return silent ? errc::unreachable : errc::send_failed;
}

/// TCP connects a socket to itself when the kernel picks the target port for it.
bool is_connected_to_itself(const asio::ip::tcp::socket& which) {
  failure_code failure;
  return which.local_endpoint(failure) == which.remote_endpoint(failure) && !failure;
}

} // namespace

std::shared_ptr<connector> connector::start(asio::io_context& io, const addresses& to,
                                            std::uint16_t port, std::chrono::milliseconds limit,
                                            handler done) {
  auto result = std::make_shared<connector>(io, to, port, limit, std::move(done));
  result->call_next();
  return result;
}

connector::connector(asio::io_context& io, const addresses& to, std::uint16_t port,
                     std::chrono::milliseconds limit, handler done)
    : io_(io),
      port_(port),
      limit_(limit),
      pause_(duration{limit} / static_cast<std::int64_t>(rounds * to.size())),
      done_(std::move(done)),
      timer_(io) {
  for (const auto& where : to)
    addresses_.push_back({where, std::nullopt});
}

/// Keeps the pause also when this thread is late: a call without time to answer proves nothing.
void connector::call_next() {
  if (!find_next_call()) {
    finish(fail(errc::unreachable,
                "no connection within " + std::to_string(limit_.count()) + " ms" + reason_));
    return;
  }
  if (calls_.size() == calls_max)
    calls_.erase(calls_.begin());
  const auto call = next_call_++;
  arm();
  auto& socket = calls_.try_emplace(call, io_).first->second;
  const tcp::endpoint target{addresses_[call % addresses_.size()].where, port_};
  const auto done = [self = shared_from_this(), call](const failure_code& failure) {
    if (self->calls_.contains(call))
      self->on_connected(call, failure);
  };
  if (const auto failure = open_cloexec(socket, target.protocol()))
    asio::post(io_, [done, failure] { done(failure); });
  else
    socket.async_connect(target, done);
}

/// Skips addresses that need no further call. Returns whether one is left.
bool connector::find_next_call() {
  const auto end = rounds * addresses_.size();
  while (next_call_ < end && addresses_[next_call_ % addresses_.size()].failure)
    ++next_call_;
  return next_call_ < end;
}

void connector::on_connected(std::size_t call, const failure_code& failure) {
  auto socket = std::move(calls_.at(call));
  calls_.erase(call);
  auto& where = addresses_[call % addresses_.size()];
  const auto code = failure ? meaning_of(failure) : errc::none;
  if (code == errc::unreachable) {
    reason_ = ": " + failure.message();
    if (next_call_ < addresses_.size())
      call_next(); // the others of the name need not wait for it
  } else if (failure) {
    failed_for_good(where, {code, failure.message()});
  } else if (is_connected_to_itself(socket)) {
    failed_for_good(where, {errc::connection_refused, "connection refused"});
  } else {
    finish(std::move(socket));
  }
}

/// A member that has moved may listen at an address that does not answer. Therefore a refusal
/// counts only when all addresses have answered.
void connector::failed_for_good(target_address& where, error why) {
  where.failure = std::move(why);
  const error* most = nullptr;
  for (const auto& [address, failure] : addresses_) {
    if (!failure) {
      if (next_call_ < addresses_.size())
        call_next();
      return;
    }
    if (most == nullptr || failure->code == errc::connection_refused)
      most = &*failure;
  }
  finish(tl::unexpected{*most});
}

void connector::finish(expected<tcp::socket> result) {
  const auto done = std::move(done_);
  stop();
  done(std::move(result));
}

void connector::stop() {
  done_ = nullptr;
  calls_.clear();
  timer_.cancel();
}

void connector::arm() {
  timer_.expires_after(pause_);
  timer_.async_wait([self = shared_from_this(), set = ++timer_set_](const failure_code& cancelled) {
    if (!cancelled && self->done_ && self->timer_set_ == set)
      self->call_next();
  });
}

} // namespace caf_gossip::net
