/// The followers of a feed, and their life: added, renamed, moved, dropped, deleted and resumed.
/// Docs: internals/protocol/feed.md.
///
/// A row belongs to an entity and a source type, and its name is a label. Invariant: the entity's
/// state and inbox have each event up to the cursor of an active row once, unless an operator has
/// skipped or repeated events.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/stores/feed/feed_store.hpp"

namespace caf_gossip::detail {

struct feed_statement;

/// What `follower_table::add` has done.
enum class follower_change : std::uint8_t {
  none,
  added,
  renamed,
  /// It was dropped, and continues at its cursor.
  resumed,
  /// Its entity was deleted, so it begins like a new follower.
  restarted,
};

/// The source types that a host's program follows with one entity.
struct followed_sources {
  std::vector<std::string> with_history{};
  /// These make no claim about earlier events, so they go on after a deletion.
  std::vector<std::string> only_new_events{};
};

/// Thread-safe, without state. It has the errors of `feed_store`, and must not outlive its store.
class follower_table {
public:
  /// The statements contain this number.
  static constexpr std::size_t followers_max = 1000;
  static constexpr std::size_t name_bytes_max = 255;

  explicit follower_table(feed_store feed) : feed_(std::move(feed)) {}

  /// Those that get events, with the consumers outside the cluster.
  expected<std::vector<feed_follower>> list_active() const;
  /// Returns the row of the entity and source type of `follower`, in any state.
  expected<std::optional<feed_follower>> find(const feed_follower& follower) const;

  /// A new follower gets the events behind `position`, so 0 fails once its history has expired. An
  /// existing follower takes the name, and resumes if that repeats and skips no event. Otherwise it
  /// stays inactive, which is no error, so that the rollback of a program starts.
  expected<follower_change> add(const feed_follower& follower, std::int64_t position) const;
  /// Without `may_repeat`, it fails if the follower would get an event for the second time since
  /// its entity was created.
  expected<void> move(const std::string& name, std::int64_t position,
                      bool may_repeat = false) const;
  /// Also discards the events in its inbox. A former name of a follower is only forgotten.
  expected<void> drop(const std::string& name) const;

  // An operator's deletion calls both, before it empties the entity's inbox and after its last
  // step. They stop the entity's followers, which count as incomplete without the second call.

  expected<void> begin_deletion(const row_id& entity, const followed_sources& followed) const;
  expected<void> end_deletion(const row_id& entity, const followed_sources& followed) const;

private:
  expected<std::vector<feed_follower>> load(const feed_statement& request) const;
  expected<std::vector<feed_follower>> load_matching(const feed_follower& follower) const;
  expected<feed_follower> find_by_name(const std::string& name) const;
  /// These three return false if the table has changed since it was read, or is full.
  expected<bool> insert(const feed_follower& follower, std::int64_t position) const;
  /// It moves no cursor back that has passed `read_max`.
  expected<bool> activate(const std::string& name, std::int64_t position, follower_state lowest,
                          follower_state highest, std::int64_t read_max) const;
  expected<bool> place(std::int64_t position, feed_statement request) const;
  expected<std::int64_t> first_position(const feed_follower& follower, std::int64_t position) const;
  expected<follower_change> revive(const feed_follower& stored, const feed_follower& follower,
                                   std::int64_t position) const;
  expected<bool> has_state(const row_id& entity) const;
  expected<void> check_move(const feed_follower& follower, std::int64_t position) const;
  expected<void> check_no_repetition(const feed_follower& follower, std::int64_t position) const;
  /// Without those that a deletion spares.
  expected<std::vector<feed_follower>> load_affected(const row_id& entity,
                                                     const followed_sources& followed) const;
  /// Changes the state if it is in the range from `lowest` to `highest`.
  expected<void> mark(const feed_follower& follower, follower_state lowest, follower_state highest,
                      follower_state next) const;

  feed_store feed_;
};

} // namespace caf_gossip::detail
