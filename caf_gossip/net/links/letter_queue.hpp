/// The letters that wait for one stream: how many may wait, and in which order they are written.
///
/// Short letters go in batches. A long one has a lane, in which the later letters of its pair wait
/// behind it, and its pieces take turns with the batches. An anonymous letter waits for all lanes
/// to its target, in a *shared lane*, which takes all later letters to that target until it is
/// empty.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/net/letter_stream.hpp"
#include "caf_gossip/net/links/records.hpp"
#include "caf_gossip/wire/compact_envelope.hpp"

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

class letter_queue {
public:
  /// For notices, while all links together are at their bound.
  static constexpr std::size_t notice_reserve_bytes = std::size_t{1} << 20U;

  /// With `greets` the first record is one without letters.
  letter_queue(std::shared_ptr<link_budget> budget, std::size_t piece_bytes, bool greets,
               bool is_compact);
  ~letter_queue() { budget_->waiting -= waiting_; }
  letter_queue(const letter_queue&) = delete;
  letter_queue& operator=(const letter_queue&) = delete;

  /// Call it before `add`. It needs no lock. Errors: limit_reached.
  [[nodiscard]] expected<void> check_size(std::size_t content_bytes) const;
  /// May take `content`. Errors: limit_reached.
  expected<void> add(wire::letter& what, std::vector<char>& content);
  /// Replaces a record that is written by the next one. Its piece stays valid until the next call.
  /// Returns false, and leaves an empty record, if no letter waits. On a slow network
  /// pieces are short, because a short letter has to wait for the piece before it.
  [[nodiscard]] bool next(link_record& written, bool is_network_slow);

  [[nodiscard]] std::size_t bytes() const { return waiting_; }

private:
  /// The target, and the sender. A shared lane has none, so it is the first lane of its target.
  using pair = std::pair<std::uint64_t, std::optional<std::uint64_t>>;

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
    std::vector<std::shared_ptr<const waiting_letter>> followers{};
  };

  struct batch {
    wire::bytes record;
    /// The sum over its letters.
    std::size_t place = 0;
  };

  struct lane {
    std::uint32_t number = 0;
    /// It begins when so many batches were taken, which may hold earlier letters of its pair.
    std::uint64_t after_batches = 0;
    std::deque<waiting_letter> letters;
  };
  using lanes = std::map<pair, lane>;

  expected<void> take_place(std::size_t bytes, bool is_notice);
  void give_back_place(std::size_t bytes);
  /// At least the bytes of a short letter in a batch.
  [[nodiscard]] std::size_t place_of(const wire::letter& envelope) const;
  void append(const wire::letter& envelope, std::size_t place);
  void append(const waiting_letter& waiting);
  [[nodiscard]] pair lane_for(const wire::letter& envelope) const;
  [[nodiscard]] bool has_sender_lanes(std::uint64_t target) const;
  void append_behind_lanes(const wire::letter& what, std::size_t place);
  void reuse(link_record& written);
  bool start_lanes();
  void next_piece(link_record& result, std::size_t bytes_max);
  void end_letter(lanes::iterator of, std::size_t bytes);
  void pop_letter(lane& from);
  /// Moves the short letters at its front into batches. Returns whether the lane remains.
  bool resume_lane(lanes::iterator resumed);

  const std::shared_ptr<link_budget> budget_;
  const std::size_t piece_bytes_;
  std::size_t waiting_ = 0;
  std::size_t reserve_used_ = 0;
  /// Only for batches, because an announcement may overtake them.
  std::optional<wire::detail::compact_encoder> encoder_;
  std::deque<batch> batches_;
  std::size_t messages_in_last_batch_ = 0;
  std::uint64_t batches_taken_ = 0;
  std::vector<wire::bytes> spares_;
  std::vector<char> long_spare_;
  lanes lanes_;
  std::uint32_t last_lane_ = 0;
  /// Those with a letter under way, and the others.
  std::deque<lanes::iterator> started_;
  std::deque<lanes::iterator> unstarted_;
  std::size_t started_bytes_ = 0;
  /// Since the last piece.
  std::size_t batch_bytes_in_turn_ = 0;
  bool is_turn_of_lanes_ = false;
};

} // namespace caf_gossip::net
