#include "caf_gossip/net/links/link.hpp"

#include <boost/asio/post.hpp>

#include <sys/socket.h>

#include <cassert>
#include <cerrno>
#include <chrono>
#include <cstddef>

#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/net/asio/sockets.hpp"

namespace caf_gossip::net {

namespace {

namespace asio = boost::asio;

/// Messages are never repeated, so they outlast what a member can outlast without being dead.
constexpr std::chrono::seconds link_stall_limit{10};
/// A small message cannot overtake what the kernel holds: 10 ms at 100 Mbit/s.
constexpr int kernel_unsent_bytes_max = 128 << 10;
/// The kernel has room again when half of those bytes are sent. Below 250 Mbit/s that takes longer.
constexpr std::chrono::milliseconds slow_network_wait{2};
/// A thread that has written so many records leaves the rest to the reader thread.
constexpr int records_in_a_row = 64;

} // namespace

link::link(std::shared_ptr<asio::io_context> io, int socket, const std::optional<link_keys>& keys,
           bool has_called, const std::shared_ptr<link_budget>& budget, link_options options)
    : io_(std::move(io)),
      socket_(*io_, socket),
      threads_(options.threads),
      timer_(std::move(options.timer)),
      trust_(std::move(options.trust)),
      tls_(options.tls ? std::make_unique<tls_channel>(std::move(options.tls)) : nullptr),
      queue_(budget, keys || tls_ ? link_record::sealed_piece_bytes : link_record::piece_bytes,
             has_called, options.is_compact),
      stall_(socket, link_stall_limit),
      state_(has_called ? write_state::idle : write_state::muted),
      out_(socket, keys, tls_.get()),
      in_(socket, keys, tls_.get(), budget->message_bytes_max),
      stall_timer_(*io_) {
  limit_unsent_bytes(socket, kernel_unsent_bytes_max);
}

void link::start(std::shared_ptr<letter_reader> reader) {
  reader_ = std::move(reader);
  asio::post(*io_, [self = shared_from_this()] {
    self->check_stall_later();
    self->read();
    self->flush();
  });
}

// -- sending --------------------------------------------------------------------------------------

expected<bool> link::send(wire::letter what, std::vector<char>& content) {
  if (auto checked = queue_.check_size(content.size()); !checked)
    return tl::unexpected{checked.error()};
  guard lock{mutex_};
  if (close_reason_)
    return fail(errc::send_failed, "the connection is closed");
  if (auto added = queue_.add(what, content); !added) {
    lock.unlock();
    // Then requests fail, and the next connection asks again which actors have ended.
    if (what.is_notice)
      close(added.error().text);
    return tl::unexpected{added.error()};
  }
  if (state_ == write_state::muted || state_ == write_state::blocked)
    return false;
  const auto next = policy_.on_queued(queue_.bytes(), policy_.needs_time() ? now() : time_point{});
  if (next == write_policy::action::write)
    write(lock);
  else if (next != write_policy::action::none)
    schedule_flush();
  return next == write_policy::action::defer
         || (next == write_policy::action::defer_to_timer && !timer_);
}

void link::schedule_flush() {
  if (!timer_ || std::exchange(is_flush_scheduled_, true))
    return;
  timer_->schedule([weak = weak_from_this()] {
    if (const auto self = weak.lock()) {
      guard lock{self->mutex_};
      self->is_flush_scheduled_ = false;
      self->write(lock);
    }
  });
}

void link::flush() {
  guard lock{mutex_};
  write(lock);
}

void link::later(std::function<void()> task) {
  asio::post(*io_, [self = shared_from_this(), task = std::move(task)] {
    if (const auto thrown = thrown_by(task))
      self->close("sending a message has thrown: " + *thrown);
  });
}

/// If another thread is writing, that thread takes the queued messages along.
void link::write(guard& lock) {
  assert(lock.owns_lock());
  policy_.on_write_started(now());
  if (state_ != write_state::idle || close_reason_)
    return;
  state_ = write_state::writing;
  const bool is_blocked = write_records(lock);
  assert(state_ == write_state::writing);
  state_ = is_blocked ? write_state::blocked : write_state::idle;
  if (is_blocked) // Two sides that wait for each other here would stop both nodes.
    asio::post(*io_, [self = shared_from_this()] { self->wait_for_room(); });
}

bool link::write_records(guard& lock) {
  for (int i = 0; i < records_in_a_row; ++i) {
    const bool is_new = out_.is_done();
    if (close_reason_
        || (is_new
            && (policy_.may_leave_queued(queue_.bytes())
                || !queue_.next(out_.record(), is_network_slow_))))
      return false;
    if (stall_.arm())
      asio::post(*io_, [self = shared_from_this()] { self->check_stall_later(); });
    lock.unlock();
    const auto begun = is_new ? out_.begin() : expected<void>{};
    if (!begun)
      close(begun.error().text);
    const int failure = begun ? out_.write() : 0;
    lock.lock();
    policy_.on_write_finished(now());
    if (failure != 0 && failure != EINTR)
      return failure == EAGAIN; // The reader learns of other failures.
  }
  return true;
}

void link::wait_for_room() {
  socket_.async_wait(asio::posix::stream_descriptor::wait_write,
                     [self = shared_from_this(), since = now()](const boost::system::error_code&) {
                       guard lock{self->mutex_};
                       assert(self->state_ == write_state::blocked);
                       ++self->backlog_progress_;
                       self->is_network_slow_ = now() - since > slow_network_wait;
                       self->state_ = write_state::idle;
                       self->write(lock);
                       if (self->state_ == write_state::idle)
                         self->is_network_slow_ = false;
                     });
}

void link::check_stall_later() {
  if (!reader_)
    return; // `end` has cancelled the timer.
  stall_timer_.expires_after(stall_timeout::check_interval);
  stall_timer_.async_wait([self = shared_from_this()](const boost::system::error_code& cancelled) {
    const guard lock{self->mutex_};
    if (!cancelled && (self->state_ == write_state::writing || !self->stall_.try_disarm()))
      self->check_stall_later();
  });
}

// -- reading --------------------------------------------------------------------------------------

void link::read() {
  socket_.async_wait(asio::posix::stream_descriptor::wait_read,
                     [self = shared_from_this()](const boost::system::error_code& failure) {
                       if (failure)
                         self->end(failure.message());
                       else
                         self->on_readable();
                     });
}

void link::on_readable() {
  expected<std::unique_ptr<letter_work>> work;
  // Decoding and routing run code of the application.
  if (const auto thrown = thrown_by([&] { work = read_messages(); }))
    return end("receiving a message has thrown: " + *thrown);
  if (!work)
    return end(work.error().text);
  read();
  if (*work && threads_ != nullptr)
    threads_->do_long(**work);
  else if (*work)
    (*work)->run();
  policy_.on_processed(now());
}

expected<std::unique_ptr<letter_work>> link::read_messages() {
  const auto started = now();
  const bool is_first = !in_.has_read();
  const auto messages = in_.read(*reader_);
  if (!messages)
    return tl::unexpected{messages.error()};
  if (is_first && in_.has_read()) {
    guard lock{mutex_};
    if (state_ == write_state::muted)
      state_ = write_state::idle;
    write(lock);
  }
  policy_.on_received(*messages, started);
  return reader_->on_turn_done();
}

// -- the end --------------------------------------------------------------------------------------

void link::close(const std::string& reason) {
  const guard lock{mutex_};
  if (close_reason_)
    return;
  close_reason_ = reason;
  // Whoever reads wakes up. The descriptor stays until nobody uses it.
  ::shutdown(socket_.native_handle(), SHUT_RDWR);
}

void link::end(const std::string& reason) {
  close(reason);
  stall_timer_.cancel();
  if (const auto reader = std::exchange(reader_, nullptr))
    (void)thrown_by([&] { reader->on_end(close_reason_.value_or(reason)); });
}

} // namespace caf_gossip::net
