#include "caf_gossip/net/links/records.hpp"

#include <sys/socket.h>
#include <sys/uio.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>

namespace caf_gossip::net {

namespace {

/// In front of each record: how many bytes follow, without the tag, and the lane of a piece; 0 =
/// letters.
struct record_head {
  static constexpr std::uint32_t compact_flag = 1U << 31U;

  std::uint32_t length = 0;
  std::uint32_t lane = 0;

  [[nodiscard]] bool is_compact() const { return lane == 0 && (length & compact_flag) != 0; }
  [[nodiscard]] std::size_t bytes() const { return is_compact() ? length - compact_flag : length; }
};
constexpr std::size_t head_bytes = sizeof(record_head);
static_assert(head_bytes == link_record::head_bytes);

constexpr std::size_t record_bytes_max = link_record::piece_bytes;
constexpr std::size_t read_bytes = std::size_t{512} << 10U;
constexpr std::size_t read_bytes_min = std::size_t{4} << 10U;
/// TLS decrypts only whole records.
constexpr std::size_t tls_record_bytes = std::size_t{16} << 10U;
constexpr int reads_in_a_row = 4;

} // namespace

// -- writing --------------------------------------------------------------------------------------

record_writer::record_writer(int socket, const std::optional<link_keys>& keys, tls_channel* tls)
    : socket_(socket), tls_(tls) {
  if (keys)
    cipher_.emplace(keys->sending, true, keys->bytes_per_key);
}

expected<void> record_writer::begin() {
  const auto bytes = now_.front.size() - head_bytes + now_.piece.size();
  const record_head head{static_cast<std::uint32_t>(bytes)
                             | (now_.is_compact ? record_head::compact_flag : 0),
                         now_.lane};
  std::memcpy(now_.front.data(), &head, head_bytes);
  if (cipher_ && !seal())
    return fail(errc::network_error, "OpenSSL cannot encrypt a record");
  if (tls_ == nullptr) {
    unwritten_ = {std::span{now_.front}, bytes_in(now_.piece)};
    return {};
  }
  return tls_->encrypt({now_.front, bytes_in(now_.piece)}).map([this](wire::bytes&& output) {
    tls_output_ = std::move(output);
    unwritten_[0] = tls_output_;
  });
}

bool record_writer::seal() {
  auto& cipher = cipher_.value();
  auto& front = now_.front;
  if (now_.piece.empty()) {
    const auto letters = front.size() - head_bytes;
    front.resize(head_bytes + letters + record_cipher::tag_bytes);
    const std::span all{front};
    return cipher.seal(all.first(head_bytes), all.subspan(head_bytes, letters),
                       all.subspan(head_bytes));
  }
  const auto plaintext = bytes_in(now_.piece);
  const auto size = plaintext.size() + record_cipher::tag_bytes;
  sealed_.reserve(size);
  now_.piece = {reinterpret_cast<const char*>(sealed_.data()), size};
  return cipher.seal(front, plaintext, {sealed_.data(), size});
}

int record_writer::write() {
  std::array<iovec, 2> parts{};
  for (std::size_t i = 0; i < parts.size(); ++i)
    parts[i] = {const_cast<std::uint8_t*>(unwritten_[i].data()), unwritten_[i].size()};
  msghdr msg{};
  msg.msg_iov = parts.data();
  msg.msg_iovlen = parts.size();
  const auto sent =
      ::sendmsg(socket_, &msg, MSG_DONTWAIT | MSG_NOSIGNAL | (now_.is_announcement ? MSG_MORE : 0));
  if (sent < 0)
    return errno;
  const auto in_front = std::min(static_cast<std::size_t>(sent), unwritten_[0].size());
  unwritten_[0] = unwritten_[0].subspan(in_front);
  unwritten_[1] = unwritten_[1].subspan(static_cast<std::size_t>(sent) - in_front);
  return 0;
}

// -- reading --------------------------------------------------------------------------------------

record_reader::record_reader(int socket, const std::optional<link_keys>& keys, tls_channel* tls,
                             std::size_t message_bytes_max)
    : socket_(socket), tls_(tls), message_bytes_max_(message_bytes_max), read_size_(read_bytes) {
  if (keys)
    cipher_.emplace(keys->receiving, false, keys->bytes_per_key);
}

expected<std::size_t> record_reader::receive(std::span<std::uint8_t> buffer) const {
  const auto size = ::recv(socket_, buffer.data(), buffer.size(), MSG_DONTWAIT);
  if (size > 0)
    return static_cast<std::size_t>(size);
  if (size < 0 && (errno == EAGAIN || errno == EINTR))
    return std::size_t{0};
  return fail(errc::network_error,
              size == 0 ? "connection closed by the peer" : std::strerror(errno));
}

expected<std::size_t> record_reader::read(letter_reader& to) {
  to_ = &to;
  delivered_ = 0;
  // Streams that have nothing to read need no buffers.
  thread_local std::vector<std::uint64_t> shared(read_bytes / sizeof(std::uint64_t));
  const std::span buffer{reinterpret_cast<std::uint8_t*>(shared.data()), read_bytes};
  if (tls_ != nullptr) {
    auto size = receive(buffer.first(
        std::min(record_bytes_max, std::max({read_size_, record_missing_, tls_record_bytes}))));
    if (!size)
      return size;
    tls_->add_input(buffer.first(*size));
  }
  std::copy(rest_.begin(), rest_.end(), buffer.begin());
  auto have = rest_.size();
  std::size_t consumed = 0;
  // TLS must be drained, because the socket does not signal what is buffered there.
  for (int reads = 0;
       tls_ != nullptr || (reads < reads_in_a_row && delivered_ < link_record::messages_max / 2);
       ++reads) {
    const bool is_piece = begun_.missing > 0;
    const auto room = is_piece
                          ? std::span{partial_[begun_.lane].end(), begun_.missing}
                          : buffer.subspan(have, std::min(std::max(read_size_, record_missing_),
                                                          read_bytes - have));
    auto size = tls_ != nullptr ? tls_->decrypt(room) : receive(room);
    if (!size)
      return size;
    if (*size == 0)
      break;
    if (is_piece) {
      begun_.missing -= *size;
      consumed += *size;
      (void)advance(begun_.lane, *size);
      continue;
    }
    have += *size;
    const auto used = take_records(buffer.first(have));
    if (!used)
      return fail(errc::network_error, "invalid record stream");
    have -= *used;
    consumed += *used;
    if (*used > 0)
      std::memmove(buffer.data(), buffer.data() + *used, have);
    if (*size < room.size())
      break;
  }
  rest_.assign(buffer.begin(), buffer.begin() + static_cast<std::ptrdiff_t>(have));
  // With a few messages to spare, a full batch needs a single read.
  constexpr auto messages = link_record::messages_max + link_record::messages_max / 16;
  read_size_ = std::clamp(delivered_ > 0 ? consumed / delivered_ * messages : 2 * read_size_,
                          read_bytes_min, read_bytes);
  return delivered_;
}

void record_reader::deliver(const wire::letter& msg) {
  ++delivered_;
  to_->on_letter(msg);
}

std::optional<std::size_t> record_reader::take_records(std::span<std::uint8_t> from) {
  const auto tag_bytes = cipher_ ? record_cipher::tag_bytes : 0;
  std::size_t used = 0;
  record_missing_ = 0;
  while (from.size() - used >= head_bytes) {
    const auto rest = from.subspan(used);
    record_head head;
    std::memcpy(&head, rest.data(), head_bytes);
    if (head.bytes() > record_bytes_max)
      return std::nullopt;
    const auto size = head_bytes + head.bytes() + tag_bytes;
    if (rest.size() < size && (head.lane == 0 || cipher_)) {
      record_missing_ = size - rest.size();
      break;
    }
    const bool is_sound = head.lane == 0 ? take_batch(rest.first(size))
                                         : take_piece(head.lane, head.bytes(),
                                                      rest.first(std::min(size, rest.size())));
    if (!is_sound)
      return std::nullopt;
    used += std::min(size, rest.size());
    has_read_ = true;
  }
  return used;
}

bool record_reader::open(std::span<const std::uint8_t> record, std::uint8_t* to) {
  const auto tag_at = record.size() - record_cipher::tag_bytes;
  return cipher_->open(record.first(head_bytes), record.subspan(head_bytes, tag_at - head_bytes),
                       to, record.subspan(tag_at));
}

bool record_reader::take_batch(std::span<std::uint8_t> record) {
  record_head head;
  std::memcpy(&head, record.data(), head_bytes);
  const auto content = record.subspan(head_bytes, head.bytes());
  if (cipher_ && !open(record, content.data()))
    return false;
  if (head.is_compact())
    return take_letters(content, true);
  // Letters are aligned. The place of the head is free, so there is room to shift them.
  const auto shift = reinterpret_cast<std::uintptr_t>(content.data()) % sizeof(std::uint64_t);
  std::memmove(content.data() - shift, content.data(), content.size());
  return take_letters({content.data() - shift, content.size()}, false);
}

bool record_reader::take_letters(std::span<const std::uint8_t> from, bool is_compact) {
  while (!from.empty()) {
    const auto next = is_compact ? decoder_.take(from) : wire::take_letter(from);
    if (!next)
      return false;
    if (next->is_whole())
      deliver(*next);
    else if (!begin_partial(*next))
      return false;
  }
  return true;
}

bool record_reader::begin_partial(const wire::letter& what) {
  if (partial_.size() >= link_record::lanes_max || partial_.contains(what.lane))
    return false;
  auto& added = partial_[what.lane];
  added.what = what;
  added.sender_node.assign(what.sender_node.begin(), what.sender_node.end());
  added.missing = what.bytes;
  added.content = std::move(partial_spare_);
  added.is_skipped = partial_bytes_ + what.bytes > message_bytes_max_;
  added.content.reserve(added.is_skipped ? record_bytes_max : what.bytes);
  if (!added.is_skipped)
    partial_bytes_ += what.bytes;
  return true;
}

/// Without keys the end of a piece may still be on its way. It is read to its place then.
bool record_reader::take_piece(std::uint32_t lane, std::size_t bytes,
                               std::span<const std::uint8_t> record) {
  const auto at = partial_.find(lane);
  if (at == partial_.end() || bytes == 0 || bytes > at->second.missing)
    return false;
  auto* const to = at->second.end();
  if (cipher_)
    return open(record, to) && advance(lane, bytes);
  const auto begun = record.subspan(head_bytes);
  std::copy(begun.begin(), begun.end(), to);
  begun_ = {lane, bytes - begun.size()};
  return begun.empty() || advance(lane, begun.size());
}

bool record_reader::advance(std::uint32_t lane, std::size_t bytes) {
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
  deliver(letter);
  if (const auto size = whole.content.size();
      size > partial_spare_.size() && size <= link_record::spare_bytes_max)
    partial_spare_ = std::move(whole.content);
  return true;
}

} // namespace caf_gossip::net
