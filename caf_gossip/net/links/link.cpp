#include "caf_gossip/net/links/link.hpp"

#include <boost/asio/post.hpp>

#include <sys/socket.h>

#include <cerrno>
#include <chrono>
#include <cstddef>

#include "caf_gossip/net/asio/sockets.hpp"

namespace caf_gossip::net {

namespace {

namespace asio = boost::asio;

/// The first letter after such a pause does not wait for others.
constexpr std::chrono::microseconds pause_before_alone{20};
/// The same while letters wait for a `flush`. A write takes as long as ten of them.
constexpr std::chrono::microseconds pause_in_a_burst{100};
/// An actor that sends more than this in one turn does not keep it all in memory.
constexpr std::size_t unwritten_bytes_max = std::size_t{256} << 10U;

} // namespace

link::link(std::shared_ptr<asio::io_context> io, int socket, const std::optional<link_keys>& keys,
           bool has_called, const std::shared_ptr<link_budget>& budget, reading_threads* threads,
           std::function<bool()> trust)
    : io_(std::move(io)),
      socket_(*io_, socket),
      threads_(threads),
      trust_(std::move(trust)),
      queue_(budget, keys ? link_record::sealed_piece_bytes : link_record::piece_bytes, has_called),
      is_quiet_(!has_called),
      out_(socket, keys),
      in_(socket, keys, budget->message_bytes_max) {
  // Letters are never repeated, so they outlast what a member can outlast without being dead.
  end_when_stuck(socket, std::chrono::seconds{10});
}

void link::start(std::shared_ptr<letter_reader> reader) {
  reader_ = std::move(reader);
  asio::post(*io_, [self = shared_from_this()] {
    self->read();
    self->flush();
  });
}

// -- sending --------------------------------------------------------------------------------------

expected<bool> link::send(wire::letter what, std::vector<char>& content) {
  const auto packed = queue_.pack(what, content);
  if (!packed)
    return tl::unexpected{packed.error()};
  guard lock{mutex_};
  if (why_closed_)
    return fail(errc::send_failed, "the connection has ended");
  if (auto added = queue_.add(what, *packed, content); !added) {
    lock.unlock();
    // Then requests fail, and the next connection asks again which actors have ended.
    if (what.is_notice)
      close(added.error().text);
    return tl::unexpected{added.error()};
  }
  if (is_writing_ || is_quiet_)
    return false;
  if (queue_.bytes() > unwritten_bytes_max
      || now() - last_write_ > (is_woken_ ? pause_in_a_burst : pause_before_alone)) {
    write(lock);
    return false;
  }
  return !std::exchange(is_woken_, true);
}

void link::flush() {
  guard lock{mutex_};
  write(lock);
}

void link::later(std::function<void()> what) {
  asio::post(*io_, std::move(what));
}

/// One thread writes. What others add meanwhile it takes along.
void link::write(guard& lock) {
  if (is_writing_ || is_quiet_)
    return;
  is_writing_ = true;
  is_woken_ = false;
  int failure = 0; // Whoever reads learns of it, unless it is EAGAIN.
  while (!why_closed_ && (failure == 0 || failure == EINTR)) {
    const bool is_new = out_.is_done();
    if (is_new && !queue_.next(out_.record()))
      break;
    lock.unlock();
    if (is_new)
      out_.begin();
    failure = out_.write();
    lock.lock();
  }
  last_write_ = now();
  is_writing_ = failure == EAGAIN;
  if (is_writing_) // Two sides that wait for each other here would stop both nodes.
    asio::post(*io_, [self = shared_from_this()] { self->wait_for_room(); });
}

void link::wait_for_room() {
  socket_.async_wait(asio::posix::stream_descriptor::wait_write,
                     [self = shared_from_this()](const boost::system::error_code&) {
                       guard lock{self->mutex_};
                       self->is_writing_ = false;
                       self->write(lock);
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
  if (const auto taken = in_.read(*reader_); !taken)
    return end(taken.error().text);
  if (is_quiet_ && in_.has_read()) {
    guard lock{mutex_};
    is_quiet_ = false;
    write(lock);
  }
  const auto rest = reader_->on_turn_done();
  read();
  if (rest && threads_ != nullptr)
    threads_->do_long(*rest);
  else if (rest)
    rest->run();
}

// -- the end --------------------------------------------------------------------------------------

void link::close(const std::string& why) {
  const guard lock{mutex_};
  if (why_closed_)
    return;
  why_closed_ = why;
  // Whoever reads wakes up. The descriptor stays until nobody uses it.
  ::shutdown(socket_.native_handle(), SHUT_RDWR);
}

void link::end(const std::string& why) {
  close(why);
  if (const auto reader = std::exchange(reader_, nullptr))
    reader->on_end(why_closed_.value_or(why));
}

} // namespace caf_gossip::net
