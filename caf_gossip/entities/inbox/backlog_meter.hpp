/// Measures the backlog of the running shards. A *measurement* takes one page of receivers after
/// the other, and counts their inboxes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/effect_query.hpp"
#include "caf_gossip/entities/inbox/inbox_counter.hpp"

namespace caf_gossip::detail {

struct inbox_backlog {
  /// Further entities with parked messages are listed when these have been resumed.
  static constexpr std::size_t listed_max = 10'000;

  inbox_size total{};
  /// The entity with the most waiting messages, and their number.
  std::string longest_key{};
  std::size_t longest = 0;
  std::map<std::string, std::size_t> parked{};
  /// The receiver of the oldest waiting message, and its `inbox_message::sent_at`.
  std::string oldest_key{};
  std::int64_t oldest_sent_at = 0;
  /// The numbers are lower bounds from an unfinished measurement.
  bool is_partial = false;
  /// Why listing, counting or the deletion of expired receipts has failed at its last attempt.
  std::string failure{};
  /// An entity with a report of interrupted work.
  std::optional<std::string> interrupted_key{};
};

class backlog_meter {
public:
  [[nodiscard]] bool is_measuring() const { return after_key_ || !counter_.empty(); }
  /// Whether the next step is `add_page`, with the receivers behind `after_key`.
  [[nodiscard]] bool needs_page() const { return counter_.empty(); }
  [[nodiscard]] const std::optional<std::string>& after_key() const { return after_key_; }
  void add_page(const std::string& type, const receiver_page& page);

  void fill(effect_query& query, time_point now) { counter_.fill(query, now); }
  /// Returns the receivers that have both parked and waiting messages.
  std::vector<std::string> finish(const expected<effect_rows>& rows, time_point now);

  /// Of the last measurement, until the present one has counted more.
  [[nodiscard]] const inbox_backlog& backlog() const { return backlog_; }
  void forget_parked(const std::string& key);
  void set_failure(const std::string& text) { backlog_.failure = text; }

private:
  void publish();

  std::optional<std::string> after_key_;
  inbox_counter counter_;
  inbox_backlog counting_;
  inbox_backlog backlog_;
};

} // namespace caf_gossip::detail
