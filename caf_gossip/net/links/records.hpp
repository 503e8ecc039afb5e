/// The records of a stream for letters, as they go into a socket and come out of it
/// (docs/internals/wire-format.md). No call waits.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/net/letter_stream.hpp"
#include "caf_gossip/net/links/record_cipher.hpp"
#include "caf_gossip/net/links/tls_channel.hpp"
#include "caf_gossip/wire/compact_envelope.hpp"

namespace caf_gossip::net {

/// Letters, or a piece of the content of a long one.
struct link_record {
  static constexpr std::size_t head_bytes = 8;
  /// Longer contents travel in pieces. Sealed ones are shorter, so that one is opened while the
  /// next is sealed.
  static constexpr std::size_t sealed_piece_bytes = std::size_t{64} << 10U;
  static constexpr std::size_t piece_bytes = std::size_t{256} << 10U;
  /// 2.6 ms at 100 Mbit/s.
  static constexpr std::size_t slow_piece_bytes = std::size_t{32} << 10U;
  /// A batch has at most so many messages, and a read about as many, so that their handlers find
  /// them in the CPU's cache.
  static constexpr std::size_t messages_max = 128;
  /// So many long letters are under way at the same time.
  static constexpr std::size_t lanes_max = 8;
  /// Memory that was just given back is dear to get again. Longer letters give theirs back.
  static constexpr std::size_t spare_bytes_max = std::size_t{4} << 20U;

  /// Room for the head, and the letters behind it.
  wire::bytes front;
  /// Of the piece; 0 = letters.
  std::uint32_t lane = 0;
  std::span<const char> piece;
  /// Where the piece stands, if its letter is gone.
  std::vector<char> content;
  /// The first piece of a long message follows, so the two can share a packet.
  bool is_announcement = false;
  /// The format of the envelopes.
  bool is_compact = false;
};

[[nodiscard]] inline std::span<const std::uint8_t> bytes_in(std::span<const char> what) {
  return {reinterpret_cast<const std::uint8_t*>(what.data()), what.size()};
}

/// Memory that nobody has cleared: it costs nothing before there are bytes for it.
class raw_bytes {
public:
  raw_bytes() = default;
  raw_bytes(raw_bytes&& other) noexcept
      : data_(std::move(other.data_)), size_(std::exchange(other.size_, 0)) {}
  raw_bytes& operator=(raw_bytes&& other) noexcept {
    data_ = std::move(other.data_);
    size_ = std::exchange(other.size_, 0);
    return *this;
  }

  void reserve(std::size_t size) {
    if (size <= size_)
      return;
    data_ = std::make_unique_for_overwrite<std::uint8_t[]>(size);
    size_ = size;
  }
  [[nodiscard]] std::uint8_t* data() const { return data_.get(); }
  [[nodiscard]] std::size_t size() const { return size_; }

private:
  std::unique_ptr<std::uint8_t[]> data_;
  std::size_t size_ = 0;
};

/// Writes one record after the other. Without keys they travel as they are.
class record_writer {
public:
  /// `tls` may be null, and outlives the writer.
  record_writer(int socket, const std::optional<link_keys>& keys, tls_channel* tls);

  [[nodiscard]] bool is_done() const { return unwritten_[0].empty() && unwritten_[1].empty(); }
  /// When it is done, the caller replaces it and calls `begin`.
  [[nodiscard]] link_record& record() { return now_; }
  /// Encrypts the record. Errors: network_error; nothing can be written after that.
  [[nodiscard]] expected<void> begin();
  /// Writes as much of the record as the socket takes. Returns `errno`, or 0.
  [[nodiscard]] int write();

private:
  [[nodiscard]] bool seal();

  const int socket_;
  tls_channel* const tls_;
  std::optional<record_cipher> cipher_;
  link_record now_;
  std::array<std::span<const std::uint8_t>, 2> unwritten_;
  /// The record as TLS records.
  wire::bytes tls_output_;
  /// The encrypted piece that is being written.
  raw_bytes sealed_;
};

/// Makes letters of what comes.
class record_reader {
public:
  /// `tls` may be null, and outlives the reader.
  record_reader(int socket, const std::optional<link_keys>& keys, tls_channel* tls,
                std::size_t message_bytes_max);

  /// Passes on what has arrived, or a part of it if that is much. Returns the number of messages.
  /// Errors: network_error; nothing can be read after that.
  expected<std::size_t> read(letter_reader& to);
  /// Has the other side begun?
  [[nodiscard]] bool has_read() const { return has_read_; }

private:
  struct partial_letter {
    wire::letter what;
    wire::bytes sender_node;
    raw_bytes content;
    /// It is too long for this node. Its pieces are written over each other.
    bool is_skipped = false;
    std::size_t missing = 0;

    /// Where the next bytes belong.
    [[nodiscard]] std::uint8_t* end() const {
      return content.data() + (is_skipped ? 0 : what.bytes - missing);
    }
  };

  /// A piece that is read without a detour.
  struct begun_piece {
    std::uint32_t lane = 0;
    std::size_t missing = 0;
  };

  /// Returns the number of bytes that have arrived in `buffer`, possibly 0.
  [[nodiscard]] expected<std::size_t> receive(std::span<std::uint8_t> buffer) const;
  void deliver(const wire::letter& msg);
  /// Returns how many bytes are used up; nothing if the stream cannot be followed.
  std::optional<std::size_t> take_records(std::span<std::uint8_t> from);
  bool take_letters(std::span<const std::uint8_t> from, bool is_compact);
  bool open(std::span<const std::uint8_t> record, std::uint8_t* to);
  bool take_batch(std::span<std::uint8_t> record);
  bool take_piece(std::uint32_t lane, std::size_t bytes, std::span<const std::uint8_t> record);
  bool advance(std::uint32_t lane, std::size_t bytes);
  bool begin_partial(const wire::letter& what);

  const int socket_;
  tls_channel* const tls_;
  const std::size_t message_bytes_max_;
  std::optional<record_cipher> cipher_;
  /// During `read`.
  letter_reader* to_ = nullptr;
  std::size_t delivered_ = 0;
  /// Bytes that are likely to hold `link_record::messages_max` messages.
  std::size_t read_size_;
  bool has_read_ = false;
  wire::bytes rest_;
  /// What the record in `rest_` lacks; 0 if that is unknown.
  std::size_t record_missing_ = 0;
  wire::detail::compact_decoder decoder_;
  std::map<std::uint32_t, partial_letter> partial_;
  std::size_t partial_bytes_ = 0;
  raw_bytes partial_spare_;
  begun_piece begun_;
};

} // namespace caf_gossip::net
