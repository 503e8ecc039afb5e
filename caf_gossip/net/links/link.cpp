#include "caf_gossip/net/links/link.hpp"

#include <boost/asio/post.hpp>

#include <sys/socket.h>
#include <sys/uio.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstring>

#include "caf_gossip/net/asio/sockets.hpp"

namespace caf_gossip::net {

namespace {

namespace asio = boost::asio;

/// In front of each record: how many bytes follow, without the tag, and the lane of a piece; 0 =
/// letters.
struct record_head {
  std::uint32_t bytes = 0;
  std::uint32_t lane = 0;
};
constexpr std::size_t head_bytes = sizeof(record_head);

/// A batch is closed when it has so many bytes.
constexpr std::size_t batch_bytes = std::size_t{128} << 10U;
constexpr std::size_t record_bytes_max = link::piece_bytes;
constexpr std::size_t read_bytes = std::size_t{512} << 10U;
constexpr int reads_in_a_row = 4;

/// Memory that was just given back is dear to get again. Longer letters give theirs back.
constexpr std::size_t spares_max = 8;
constexpr std::size_t long_spare_max = std::size_t{4} << 20U;

/// The first letter after such a pause does not wait for others.
constexpr std::chrono::microseconds pause_before_alone{20};
/// The same while letters wait for a `flush`. A write takes as long as ten of them.
constexpr std::chrono::microseconds pause_in_a_burst{100};
/// An actor that sends more than this in one turn does not keep it all in memory.
constexpr std::size_t unwritten_bytes_max = std::size_t{256} << 10U;

/// What a letter takes besides its content.
constexpr std::size_t envelope_bytes = 96;

std::span<const std::uint8_t> as_bytes(std::span<const char> what) {
  return {reinterpret_cast<const std::uint8_t*>(what.data()), what.size()};
}

} // namespace

link::link(std::shared_ptr<asio::io_context> io, int socket, const std::optional<link_keys>& keys,
           bool has_called, std::shared_ptr<link_budget> budget, reading_threads* threads,
           std::function<bool()> trust)
    : io_(std::move(io)),
      socket_(*io_, socket),
      descriptor_(socket),
      budget_(std::move(budget)),
      threads_(threads),
      trust_(std::move(trust)),
      is_quiet_(!has_called) {
  // Letters are never repeated, so they outlast what a member can outlast without being dead.
  end_when_stuck(socket, std::chrono::seconds{10});
  if (keys) {
    seal_ = std::make_unique<record_cipher>(keys->sending, true);
    open_ = std::make_unique<record_cipher>(keys->receiving, false);
  }
  if (has_called)
    batches_.emplace_back(head_bytes); // The other side waits for it.
}

link::~link() {
  budget_->waiting -= waiting_;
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
  what.bytes = content.size();
  if (content.size() > budget_->message_bytes_max)
    return fail(errc::limit_reached, "a message has " + std::to_string(content.size())
                                         + " bytes; allowed are "
                                         + std::to_string(budget_->message_bytes_max));
  const bool is_short = content.size() <= sealed_piece_bytes;
  std::span<const std::uint8_t> packed;
  auto size = content.size() + envelope_bytes;
  if (is_short) {
    what.content = as_bytes(content);
    packed = wire::pack(what);
    size = wire::aligned_size(packed.size());
  }
  guard lock{mutex_};
  if (auto place = take_place(size, what.is_notice); !place) {
    lock.unlock();
    // Then requests fail, and the next connection asks again which actors have ended.
    if (what.is_notice)
      close(place.error().text);
    return tl::unexpected{place.error()};
  }
  const pair between{what.sender, what.target};
  if (is_short && (what.is_last || what.kind == wire::letter_kind::ended)) {
    append_behind_lanes(what, packed);
  } else if (is_short && (lanes_.empty() || !lanes_.contains(between))) {
    append(packed);
  } else {
    const auto [at, is_new] = lanes_.try_emplace(between);
    if (is_new) {
      at->second.number = ++last_lane_;
      at->second.after_batches = batches_taken_ + batches_.size();
      unstarted_.push_back(at);
    }
    wire::bytes node{what.sender_node.begin(), what.sender_node.end()};
    what.content = {};
    at->second.letters.push_back(
        {what, std::move(node), std::exchange(content, std::move(long_spare_)), size});
    content.clear();
  }
  if (is_writing_ || is_full_ || is_quiet_)
    return false;
  if (waiting_ > unwritten_bytes_max
      || now() - last_write_ > (is_woken_ ? pause_in_a_burst : pause_before_alone)) {
    write(lock);
    return false;
  }
  return !std::exchange(is_woken_, true);
}

expected<void> link::take_place(std::size_t bytes, bool is_notice) {
  if (is_closed_)
    return fail(errc::send_failed, "the connection has ended");
  const auto too_many = [](std::size_t most, const char* where) {
    return fail(errc::limit_reached, "as many bytes as allowed wait for " + std::string{where}
                                         + " already: " + std::to_string(most));
  };
  // One long letter may be beyond the bounds by itself.
  const auto is_over = [&](std::size_t used, std::size_t most) {
    if (is_notice)
      most = std::max(most, budget_->message_bytes_max) + most / 4;
    return waiting_ > 0 && used + bytes > most;
  };
  if (is_over(waiting_, budget_->waiting_bytes_max))
    return too_many(budget_->waiting_bytes_max, "the actors of this member");
  // Members that do not read must not end the connections to others.
  if (!is_over(budget_->waiting, budget_->all_waiting_bytes_max))
    reserve_used_ = 0;
  else if (is_notice && reserve_used_ + bytes <= notice_reserve_bytes)
    reserve_used_ += bytes;
  else
    return too_many(budget_->all_waiting_bytes_max, "the actors of all members");
  waiting_ += bytes;
  budget_->waiting += bytes;
  return {};
}

void link::give_back_place(std::size_t bytes) {
  waiting_ -= bytes;
  budget_->waiting -= bytes;
}

void link::append(std::span<const std::uint8_t> letter) {
  if (batches_.empty() || batches_.back().size() + letter.size() > batch_bytes) {
    auto& added = batches_.emplace_back();
    if (!spares_.empty()) {
      added = std::move(spares_.back());
      spares_.pop_back();
    }
    added.resize(head_bytes);
  }
  auto& batch = batches_.back();
  batch.insert(batch.end(), letter.begin(), letter.end());
  batch.resize(head_bytes + wire::aligned_size(batch.size() - head_bytes));
}

/// The end of an actor follows all that it has sent.
void link::append_behind_lanes(const wire::letter& what, std::span<const std::uint8_t> packed) {
  const auto follower = std::make_shared<const wire::bytes>(packed.begin(), packed.end());
  for (auto& [between, one] : lanes_)
    if (what.is_last || between.first == what.target)
      one.letters.back().followers.push_back(follower);
  if (follower.use_count() == 1)
    append(packed);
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
  if (is_writing_ || is_full_ || is_quiet_)
    return;
  is_writing_ = true;
  is_woken_ = false;
  while (!is_closed_ && (!now_.is_done() || next_record(lock))) {
    lock.unlock();
    const auto sent = transmit();
    const int failure = sent < 0 ? errno : 0;
    lock.lock();
    if (sent > 0)
      now_.written += static_cast<std::size_t>(sent);
    else if (failure == EAGAIN) {
      // Two sides that wait for each other here would stop both nodes.
      is_full_ = true;
      asio::post(*io_, [self = shared_from_this()] { self->wait_for_room(); });
      break;
    } else if (failure != EINTR) {
      break; // Whoever reads learns of it.
    }
  }
  last_write_ = now();
  is_writing_ = false;
}

std::ptrdiff_t link::transmit() const {
  const auto in_head = std::min(now_.written, now_.head.size());
  const auto in_tail = now_.written - in_head;
  std::array<iovec, 2> parts{
      iovec{const_cast<std::uint8_t*>(now_.head.data()) + in_head, now_.head.size() - in_head},
      iovec{const_cast<char*>(now_.tail.data()) + in_tail, now_.tail.size() - in_tail}};
  msghdr what{};
  what.msg_iov = parts.data();
  what.msg_iovlen = parts.size();
  return ::sendmsg(descriptor_, &what, MSG_DONTWAIT | MSG_NOSIGNAL);
}

void link::wait_for_room() {
  socket_.async_wait(asio::posix::stream_descriptor::wait_write,
                     [self = shared_from_this()](const boost::system::error_code&) {
                       guard lock{self->mutex_};
                       self->is_full_ = false;
                       self->write(lock);
                     });
}

/// Short letters and pieces of long ones take turns.
bool link::next_record(guard& lock) {
  if (now_.head.capacity() > 0 && now_.tail.empty() && spares_.size() < spares_max)
    spares_.push_back(std::move(now_.head));
  if (const auto size = now_.content.capacity();
      size > long_spare_.capacity() && size <= long_spare_max)
    long_spare_ = std::move(now_.content);
  now_ = {};
  const bool has_long = start_lanes();
  if (batches_.empty() && !has_long)
    return false;
  if (batches_.empty() || (has_long && is_turn_of_lanes_)) {
    is_turn_of_lanes_ = false;
    next_piece(lock);
    return true;
  }
  is_turn_of_lanes_ = true;
  now_.head = std::move(batches_.front());
  batches_.pop_front();
  ++batches_taken_;
  if (batches_.empty())
    reserve_used_ = 0;
  give_back_place(now_.head.size() - head_bytes);
  lock.unlock();
  finish(now_.head, {}, 0);
  lock.lock();
  return true;
}

/// The next letter of a lane begins when there is room for it on the other side. Returns whether
/// any is under way.
bool link::start_lanes() {
  while (!unstarted_.empty() && started_.size() < lanes_max) {
    const auto next = unstarted_.front();
    const auto size = next->second.letters.front().content.size();
    if (next->second.after_batches > batches_taken_
        || (!started_.empty() && started_bytes_ + size > budget_->message_bytes_max))
      break;
    started_bytes_ += size;
    started_.push_back(next);
    unstarted_.pop_front();
  }
  return !started_.empty();
}

void link::next_piece(guard& lock) {
  const auto at = started_.front();
  started_.pop_front();
  started_.push_back(at);
  auto& first = at->second.letters.front();
  if (!first.is_announced) {
    first.is_announced = true;
    first.what.sender_node = first.sender_node;
    first.what.lane = at->second.number;
    const bool is_short = first.content.size() <= sealed_piece_bytes;
    if (is_short)
      first.what.content = as_bytes(first.content);
    const auto packed = wire::pack(first.what);
    now_.head.resize(head_bytes);
    now_.head.insert(now_.head.end(), packed.begin(), packed.end());
    now_.head.resize(head_bytes + wire::aligned_size(packed.size()));
    if (is_short)
      end_letter(at, first.content.size());
    lock.unlock();
    finish(now_.head, {}, 0);
    lock.lock();
    return;
  }
  const auto all = std::span<const char>{first.content};
  const auto most = seal_ ? sealed_piece_bytes : piece_bytes;
  const auto piece = all.subspan(first.written, std::min(most, all.size() - first.written));
  first.written += piece.size();
  const auto number = at->second.number;
  lock.unlock(); // Nobody else touches the first letter of a lane.
  now_.head.resize(head_bytes);
  finish(now_.head, piece, number);
  lock.lock();
  if (first.written < all.size())
    return;
  const auto bytes = first.content.size();
  now_.content = std::move(first.content); // It has to live until it is written.
  end_letter(at, bytes);
}

void link::end_letter(lanes::iterator of, std::size_t bytes) {
  auto& letters = of->second.letters;
  started_bytes_ -= bytes;
  give_back_place(letters.front().place);
  for (const auto& follower : letters.front().followers)
    if (follower.use_count() == 1)
      append(*follower);
  letters.pop_front();
  std::erase(started_, of);
  if (letters.empty())
    lanes_.erase(of);
  else
    unstarted_.push_back(of);
}

/// Completes the record that begins in `head` and has `content` behind that.
void link::finish(wire::bytes& head, std::span<const char> content, std::uint32_t lane) {
  const auto letters = head.size() - head_bytes;
  const record_head front{static_cast<std::uint32_t>(letters + content.size()), lane};
  std::memcpy(head.data(), &front, head_bytes);
  if (!seal_) {
    now_.tail = content;
  } else if (content.empty()) {
    head.resize(head_bytes + letters + record_cipher::tag_bytes);
    const std::span all{head};
    seal_->seal(all.first(head_bytes), all.subspan(head_bytes, letters), all.subspan(head_bytes));
  } else {
    const auto size = content.size() + record_cipher::tag_bytes;
    sealed_.reserve(sealed_piece_bytes + record_cipher::tag_bytes);
    seal_->seal(head, as_bytes(content), {sealed_.data(), size});
    now_.tail = {reinterpret_cast<const char*>(sealed_.data()), size};
  }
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
  // Streams that have nothing to read need no buffers.
  thread_local std::vector<std::uint64_t> shared(read_bytes / sizeof(std::uint64_t));
  const std::span buffer{reinterpret_cast<std::uint8_t*>(shared.data()), read_bytes};
  std::copy(rest_.begin(), rest_.end(), buffer.begin());
  auto have = rest_.size();
  for (int i = 0; i < reads_in_a_row; ++i) {
    const bool is_piece = begun_.missing > 0;
    const auto room = is_piece ? begun_.missing : buffer.size() - have;
    auto* const to = is_piece ? partial_[begun_.lane].end() : buffer.data() + have;
    const auto size = ::recv(descriptor_, to, room, MSG_DONTWAIT);
    if (size < 0 && (errno == EAGAIN || errno == EINTR))
      break;
    if (size <= 0)
      return end(size == 0 ? "closed by the other side" : std::strerror(errno));
    if (is_piece) {
      begun_.missing -= static_cast<std::size_t>(size);
      (void)advance(begun_.lane, static_cast<std::size_t>(size));
      continue;
    }
    have += static_cast<std::size_t>(size);
    const auto used = take_records(buffer.first(have));
    if (!used)
      return end("it cannot be followed");
    have -= *used;
    std::memmove(buffer.data(), buffer.data() + *used, have);
    if (static_cast<std::size_t>(size) < room)
      break;
  }
  rest_.assign(buffer.begin(), buffer.begin() + static_cast<std::ptrdiff_t>(have));
  const auto rest = reader_->on_turn_done();
  read();
  if (rest && threads_ != nullptr)
    threads_->do_long(*rest);
  else if (rest)
    rest->run();
}

std::optional<std::size_t> link::take_records(std::span<std::uint8_t> from) {
  const auto tag_bytes = open_ ? record_cipher::tag_bytes : 0;
  std::size_t used = 0;
  while (from.size() - used >= head_bytes) {
    const auto rest = from.subspan(used);
    record_head head;
    std::memcpy(&head, rest.data(), head_bytes);
    if (head.bytes > record_bytes_max)
      return std::nullopt;
    const auto size = head_bytes + head.bytes + tag_bytes;
    if (rest.size() < size && (head.lane == 0 || open_))
      break;
    const bool is_sound =
        head.lane == 0 ? take_batch(rest.first(size))
                       : take_piece(head.lane, head.bytes, rest.first(std::min(size, rest.size())));
    if (!is_sound)
      return std::nullopt;
    used += std::min(size, rest.size());
    if (is_quiet_) {
      guard lock{mutex_};
      is_quiet_ = false;
      write(lock);
    }
  }
  return used;
}

bool link::open(std::span<const std::uint8_t> record, std::uint8_t* to) {
  const auto tag_at = record.size() - record_cipher::tag_bytes;
  return open_->open(record.first(head_bytes), record.subspan(head_bytes, tag_at - head_bytes), to,
                     record.subspan(tag_at));
}

bool link::take_batch(std::span<std::uint8_t> record) {
  record_head head;
  std::memcpy(&head, record.data(), head_bytes);
  const auto content = record.subspan(head_bytes, head.bytes);
  if (open_ && !open(record, content.data()))
    return false;
  // Letters are aligned. The place of the head is free, so there is room to shift them.
  const auto shift = reinterpret_cast<std::uintptr_t>(content.data()) % sizeof(std::uint64_t);
  std::memmove(content.data() - shift, content.data(), content.size());
  return take_letters({content.data() - shift, content.size()});
}

bool link::take_letters(std::span<const std::uint8_t> from) {
  while (!from.empty()) {
    const auto next = wire::take_letter(from);
    if (!next)
      return false;
    if (next->is_whole())
      reader_->on_letter(*next);
    else if (!begin_partial(*next))
      return false;
  }
  return true;
}

bool link::begin_partial(const wire::letter& what) {
  if (partial_.size() >= lanes_max || partial_.contains(what.lane))
    return false;
  auto& added = partial_[what.lane];
  added.what = what;
  added.sender_node.assign(what.sender_node.begin(), what.sender_node.end());
  added.missing = what.bytes;
  added.content = std::move(partial_spare_);
  added.is_skipped = partial_bytes_ + what.bytes > budget_->message_bytes_max;
  added.content.reserve(added.is_skipped ? record_bytes_max : what.bytes);
  if (!added.is_skipped)
    partial_bytes_ += what.bytes;
  return true;
}

/// Without keys the end of a piece may still be on its way. It is read to its place then.
bool link::take_piece(std::uint32_t lane, std::size_t bytes, std::span<const std::uint8_t> record) {
  const auto at = partial_.find(lane);
  if (at == partial_.end() || bytes == 0 || bytes > at->second.missing)
    return false;
  auto* const to = at->second.end();
  if (open_)
    return open(record, to) && advance(lane, bytes);
  const auto begun = record.subspan(head_bytes);
  std::copy(begun.begin(), begun.end(), to);
  begun_ = {lane, bytes - begun.size()};
  return begun.empty() || advance(lane, begun.size());
}

bool link::advance(std::uint32_t lane, std::size_t bytes) {
  const auto at = partial_.find(lane);
  at->second.missing -= bytes;
  if (at->second.missing > 0)
    return true;
  auto whole = std::move(at->second);
  partial_.erase(at);
  auto letter = whole.what;
  letter.sender_node = whole.sender_node;
  if (!whole.is_skipped) {
    letter.content = {whole.content.data(), letter.bytes};
    partial_bytes_ -= letter.bytes;
  }
  reader_->on_letter(letter);
  if (const auto size = whole.content.size();
      size > partial_spare_.size() && size <= long_spare_max)
    partial_spare_ = std::move(whole.content);
  return true;
}

// -- the end --------------------------------------------------------------------------------------

void link::close(const std::string& why) {
  const guard lock{mutex_};
  if (std::exchange(is_closed_, true))
    return;
  why_closed_ = why;
  // Whoever reads wakes up. The descriptor stays until nobody uses it.
  ::shutdown(descriptor_, SHUT_RDWR);
}

void link::end(const std::string& why) {
  close(why);
  if (const auto reader = std::exchange(reader_, nullptr))
    reader->on_end(why_closed_);
}

} // namespace caf_gossip::net
