/// A stream that carries letters over a socket. docs/wire-format.md describes its records.
///
/// Whoever sends writes, too, as far as the socket takes it. The first letter after a while leaves
/// at once; those that follow wait for each other, so that one call of the system takes many.
#pragma once

#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/net/letter_stream.hpp"
#include "caf_gossip/net/links/reading_threads.hpp"
#include "caf_gossip/net/links/record_cipher.hpp"

namespace caf_gossip::net {

/// What all streams of a node have in common: their bounds, and what waits.
struct link_budget {
  link_budget() = default;
  explicit link_budget(const letter_config& cfg)
      : message_bytes_max(cfg.message_bytes_max),
        waiting_bytes_max(cfg.waiting_bytes_max),
        all_waiting_bytes_max(cfg.all_waiting_bytes_max) {}

  std::size_t message_bytes_max = letter_config{}.message_bytes_max;
  std::size_t waiting_bytes_max = letter_config{}.waiting_bytes_max;
  std::size_t all_waiting_bytes_max = letter_config{}.all_waiting_bytes_max;
  std::atomic<std::size_t> waiting{0};
};

class link final : public letter_stream, public std::enable_shared_from_this<link> {
public:
  /// For notices, while all links together are at their bound.
  static constexpr std::size_t notice_reserve_bytes = std::size_t{1} << 20U;

  /// Longer contents travel in pieces. Sealed ones are shorter, so that one is opened while the
  /// next is sealed.
  static constexpr std::size_t sealed_piece_bytes = std::size_t{64} << 10U;
  static constexpr std::size_t piece_bytes = std::size_t{256} << 10U;
  /// So many long letters are under way at the same time.
  static constexpr std::size_t lanes_max = 8;

  /// Takes the socket. Without keys, records travel as they are. Only who `has_called` may write
  /// before it has read something, because the other side still reads frames until then.
  /// `trust` answers `is_trusted`, on any thread; empty = always.
  link(std::shared_ptr<boost::asio::io_context> io, int socket,
       const std::optional<link_keys>& keys, bool has_called, std::shared_ptr<link_budget> budget,
       reading_threads* threads = nullptr, std::function<bool()> trust = {});
  ~link() override;
  link(const link&) = delete;
  link& operator=(const link&) = delete;

  /// Begins to read.
  void start(std::shared_ptr<letter_reader> reader);

  expected<bool> send(wire::letter what, std::vector<char>& content) override;
  void flush() override;
  void later(std::function<void()> what) override;
  void close(const std::string& why) override;
  [[nodiscard]] bool is_trusted() const override { return !trust_ || trust_(); }

private:
  /// Sender and target.
  using pair = std::pair<std::uint64_t, std::uint64_t>;

  /// A letter that has to wait for its pieces, or for those of the one before it.
  struct waiting_letter {
    wire::letter what;
    wire::bytes sender_node;
    std::vector<char> content;
    /// Of the bytes that may wait.
    std::size_t place = 0;
    std::size_t written = 0;
    bool is_announced = false;
    /// Each is written when no letter refers to it any more.
    std::vector<std::shared_ptr<const wire::bytes>> followers{};
  };

  struct lane {
    std::uint32_t number = 0;
    /// It begins when so many batches were taken, which may hold earlier letters of its pair.
    std::uint64_t after_batches = 0;
    std::deque<waiting_letter> letters;
  };
  using lanes = std::map<pair, lane>;

  /// What is being written: the bytes of the record, and those that stand elsewhere.
  struct record {
    wire::bytes head;
    std::span<const char> tail;
    std::size_t written = 0;
    /// Where the tail stands, if the letter is gone.
    std::vector<char> content;

    [[nodiscard]] bool is_done() const { return written == head.size() + tail.size(); }
  };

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

  using guard = std::unique_lock<std::mutex>;

  expected<void> take_place(std::size_t bytes, bool is_notice);
  void give_back_place(std::size_t bytes);
  void append(std::span<const std::uint8_t> letter);
  void append_behind_lanes(const wire::letter& what, std::span<const std::uint8_t> packed);
  void write(guard& lock);
  bool next_record(guard& lock);
  void next_piece(guard& lock);
  bool start_lanes();
  void end_letter(lanes::iterator of, std::size_t bytes);
  void finish(wire::bytes& head, std::span<const char> content, std::uint32_t lane);
  [[nodiscard]] std::ptrdiff_t transmit() const;
  void wait_for_room();

  void read();
  void on_readable();
  /// Returns how many bytes are used up; nothing if the stream cannot be followed.
  std::optional<std::size_t> take_records(std::span<std::uint8_t> from);
  bool take_letters(std::span<const std::uint8_t> from);
  bool open(std::span<const std::uint8_t> record, std::uint8_t* to);
  bool take_batch(std::span<std::uint8_t> record);
  bool take_piece(std::uint32_t lane, std::size_t bytes, std::span<const std::uint8_t> record);
  bool advance(std::uint32_t lane, std::size_t bytes);
  bool begin_partial(const wire::letter& what);
  void end(const std::string& why);

  const std::shared_ptr<boost::asio::io_context> io_;
  boost::asio::posix::stream_descriptor socket_;
  const int descriptor_;
  const std::shared_ptr<link_budget> budget_;
  reading_threads* const threads_;
  const std::function<bool()> trust_;

  std::mutex mutex_;
  std::unique_ptr<record_cipher> seal_;
  std::deque<wire::bytes> batches_;
  std::uint64_t batches_taken_ = 0;
  std::vector<wire::bytes> spares_;
  std::vector<char> long_spare_;
  /// The encrypted piece that is being written.
  raw_bytes sealed_;
  lanes lanes_;
  std::uint32_t last_lane_ = 0;
  /// Those with a letter under way, and the others.
  std::deque<lanes::iterator> started_;
  std::deque<lanes::iterator> unstarted_;
  std::size_t started_bytes_ = 0;
  bool is_turn_of_lanes_ = false;
  record now_;
  std::size_t waiting_ = 0;
  std::size_t reserve_used_ = 0;
  bool is_quiet_;
  bool is_writing_ = false;
  bool is_full_ = false;
  bool is_woken_ = false;
  bool is_closed_ = false;
  std::string why_closed_;
  time_point last_write_{};

  // Of the thread that reads.
  std::unique_ptr<record_cipher> open_;
  std::shared_ptr<letter_reader> reader_;
  wire::bytes rest_;
  std::map<std::uint32_t, partial_letter> partial_;
  std::size_t partial_bytes_ = 0;
  raw_bytes partial_spare_;
  begun_piece begun_;
};

} // namespace caf_gossip::net
