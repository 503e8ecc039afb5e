/// Finds out when an entity has handled the responses that are in its inbox now. The reminders of
/// an entity with open requests wait for that. Rules: docs/internals/protocol/durable-requests.md.
///
/// A probe *searches* the whole inbox for responses, and then *polls* from the first response to
/// the last, until each is consumed, parked, failing, or behind a failing message.
///
/// Invariants:
/// * Each read of a probe begins after its start, so the result depends on no hint and no scan.
/// * A probe polls for no response that has come after its search, so new messages cannot prolong
///   the polling.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/effect_query.hpp"
#include "caf_gossip/entities/entity_config.hpp"
#include "caf_gossip/entities/inbox/inbox_table.hpp"
#include "caf_gossip/entities/shard.hpp"

namespace caf_gossip::detail {

class response_probe {
public:
  /// The reminders of further entities wait, and count as overflows.
  static constexpr std::size_t probes_max = 16'384;
  /// The pause between two polls doubles, so a reminder waits at most twice as long as needed.
  static constexpr std::chrono::milliseconds poll_min{5};
  static constexpr std::chrono::milliseconds poll_max{500};
  /// A message that stays open so long counts as failing, because it may wait for the reminder.
  static constexpr std::chrono::minutes open_message_max{1};

  struct result {
    std::string key;
    /// The responses that were stored before this time of day are handled.
    wake_time handled_until = 0;
  };

  /// The references must outlive this object.
  response_probe(const entity_config& config, inbox_table& inboxes)
      : config_(config), inboxes_(inboxes) {}

  /// Keeps the entity's running probe, if there is one. Returns false at the limit.
  [[nodiscard]] bool start(const std::string& key, wake_time time_of_day, time_point now);
  /// The shard's probes end without a result.
  void release(shard_id shard);

  [[nodiscard]] bool is_running(const std::string& key) const {
    return probes_.contains({shard_of(key, config_.shards), key});
  }
  [[nodiscard]] time_point next_read() const { return due_.empty() ? never : due_.begin()->first; }
  void fill(effect_query& query, time_point now);
  /// Returns the entities that have a response to handle. Their hints may be lost.
  [[nodiscard]] std::vector<std::string> finish(const expected<effect_rows>& rows, time_point now);
  [[nodiscard]] std::vector<result> take_results() { return std::exchange(results_, {}); }

private:
  /// Most inboxes are empty, so a page starts small, and grows while the inbox continues.
  static constexpr std::size_t rows_min = 8;
  static constexpr std::size_t rows_max = 2048;
  /// Of payloads, for each row that a read may examine.
  static constexpr std::size_t row_bytes = 1024;

  enum class next_step : std::uint8_t { read, poll, end };

  struct probe {
    wake_time started_at = 0;
    /// `never` while it is being read.
    time_point due = never;
    std::optional<std::int64_t> from_position{};
    /// The positions of the responses that the search has found.
    std::optional<std::int64_t> first_response{};
    std::int64_t last_response = 0;
    bool is_polling = false;
    /// Parked messages have filled a page, so only their positions lead past them.
    bool reads_parked = false;
    std::size_t rows = rows_min;
    /// Of the message that did not fit into the last page.
    std::size_t next_bytes = 0;
    duration pause = poll_min;
    /// The message that the activation has had at each poll since then.
    std::int64_t open_position = 0;
    time_point open_since = never;
  };
  using probe_map = std::map<std::pair<shard_id, std::string>, probe>;

  [[nodiscard]] probe_map::iterator find(const std::string& key);
  void schedule(probe_map::iterator target, time_point due);
  [[nodiscard]] next_step examine(const std::string& key, probe& state, const inbox_page& page);
  [[nodiscard]] bool is_awaited(const std::string& key, const inbox_message& message) const;
  [[nodiscard]] bool is_stalled(const std::string& key, probe& state, time_point now) const;

  const entity_config& config_;
  inbox_table& inboxes_;
  probe_map probes_;
  std::set<std::pair<time_point, std::string>> due_;
  std::vector<result> results_;
  /// The query in flight: the keys, and the index of each read.
  std::vector<std::pair<std::string, std::size_t>> reading_;
};

} // namespace caf_gossip::detail
