/// The calls of `follow` on this host, which decide what happens to the events in its inboxes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <caf/fwd.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/commit_group.hpp"

namespace caf_gossip::detail {

struct followed_sources;

/// As in `feed_event::name`.
using event_names = std::set<std::string, std::less<>>;

/// One call of `follow`.
struct follow_rules {
  std::string name;
  /// Empty = all events.
  event_names wanted{};
  bool skips_unhandled = false;
  bool needs_history = true;
  /// The store's identity, within which `name` is unique.
  std::string database{};
};

enum class event_action : std::uint8_t { handle, wait, wait_for_type, skip, skip_and_warn };

/// Thread-safe; calls nothing under `mutex_`. The feed's limit on followers bounds it, because an
/// entry needs a follower that the database has accepted.
class follow_table {
public:
  /// For each call of `follow`. Reports stay in the inbox, which must keep its capacity for events.
  static constexpr std::size_t quit_reports_max = 16;

  /// Fails if an earlier call has the same name for another entity or source type, or the reverse.
  /// The database would take that for a rename.
  [[nodiscard]] expected<void> check_unique(const row_id& follower, const std::string& source_type,
                                            const follow_rules& rules) const;
  /// Replaces the rules of an earlier call.
  void add(const row_id& follower, const std::string& source_type, follow_rules rules);

  /// Returns `handle`, `skip`, `wait` if this host does not follow the event's source type, or
  /// `wait_for_type` for an unlisted event of an unregistered type, which may have been renamed.
  [[nodiscard]] event_action before_handler(const caf::actor_system& sys, const row_id& follower,
                                            const inbox_message& event) const;
  /// No handler has matched the message, which need not be an event. Never returns `handle`.
  [[nodiscard]] event_action without_handler(const row_id& follower,
                                             const inbox_message& message) const;
  /// The entity deletes itself. Returns the names of the followers that need a report.
  [[nodiscard]] std::vector<std::string> note_quit(const row_id& entity);
  [[nodiscard]] followed_sources sources_of(const row_id& entity) const;

private:
  struct entry {
    follow_rules rules;
    std::size_t quits = 0;
  };

  /// Needs the lock. Returns null if this host does not follow.
  [[nodiscard]] const follow_rules* find(const row_id& follower,
                                         const std::string& source_type) const;

  mutable std::mutex mutex_;
  /// By follower and source type.
  std::map<row_id, std::map<std::string, entry>> entries_;
};

} // namespace caf_gossip::detail
