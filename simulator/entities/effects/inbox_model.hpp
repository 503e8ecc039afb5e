/// The inbox table of the simulated store, with the contract of `transactional_store`.
///
/// A writer takes its positions before it commits, so messages appear out of order. The table
/// leaves out all rows that a cursor or a floor allows it to, so a wrong cursor strands a message.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "simulator/entities/effects/store_meter.hpp"
#include "simulator/simulator.hpp"

namespace caf_gossip::test {

class inbox_model {
public:
  /// By position.
  using message_map = std::map<std::int64_t, inbox_message>;

  /// Of each type. A turn names one of the production shards, of which this is a divisor.
  static constexpr std::size_t shards = 8;
  static_assert(shard_count % shards == 0);

  /// Both must outlive this object.
  inbox_model(const simulator& world, store_meter& meter) : world_(world), meter_(meter) {}

  /// Takes positions for the messages of a write that may commit until `until`. No cursor passes
  /// them before then.
  void reserve(write_tag tag, std::size_t messages, time_point until);
  void insert(const row_id& sender, write_tag tag, const outbox_message& message,
              wake_time sent_at);
  [[nodiscard]] bool contains(const row_id& receiver, inbox_id id) const;
  /// The message must exist.
  [[nodiscard]] bool is_unmarked(const row_id& receiver, inbox_id id) const;
  void erase(const row_id& receiver, inbox_id id);
  void mark(const mark_change& change);
  /// Begins a new history, which assigns the positions of consumed messages again.
  void fail_over();

  [[nodiscard]] inbox_page read(const inbox_query& query);
  [[nodiscard]] receiver_page scan(const receiver_query& query);
  [[nodiscard]] inbox_count count(const count_query& query);
  /// For checks, so it costs no time.
  [[nodiscard]] inbox_size size_of(const row_id& receiver) const;
  [[nodiscard]] std::vector<inbox_message> all() const;
  [[nodiscard]] std::vector<row_id> receivers() const;
  [[nodiscard]] const message_map& messages_of(const row_id& receiver) const;

  /// The number of shards that the queries of `scan` distinguish; a divisor of `shard_count`.
  std::size_t scanned_shards = shards;
  /// Otherwise it has no cursors and stores no failures, like a user's own store.
  bool has_details = true;
  /// As in PostgreSQL, cursors stay behind until one of them has held back a read.
  bool settles_lazily = false;
  std::function<void(const inbox_message&)> on_parked;
  /// Optional.
  std::function<void(const row_id& receiver, const inbox_message&)> on_marked;

private:
  struct inbox {
    /// As the senders have named it.
    std::uint16_t shard = 0;
    message_map messages;
  };
  struct reservation {
    std::int64_t next = 0;
    std::int64_t last = 0;
    time_point until{};
  };

  [[nodiscard]] std::int64_t position_of(inbox_cursor cursor) const;
  /// No further message commits up to here.
  [[nodiscard]] inbox_cursor settled();

  const simulator& world_;
  store_meter& meter_;
  /// No inbox is empty.
  std::map<row_id, inbox> inboxes_;
  std::map<write_tag, reservation> reservations_;
  std::int64_t last_position_ = 0;
  std::int64_t settled_ = 0;
  bool is_settling_requested_ = false;
  std::uint64_t history_ = 1;
};

} // namespace caf_gossip::test
