#include "actors/stores/feed/follower_table.hpp"

#include <algorithm>
#include <atomic>
#include <iterator>
#include <limits>
#include <tuple>
#include <utility>

#include "actors/stores/feed/feed_slice.hpp"
#include "actors/stores/sql/feed_tables.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/message_kind.hpp"

namespace caf_gossip::detail {

namespace {

constexpr auto any_position = std::numeric_limits<std::int64_t>::max();

/// Later releases may add states, which get no events either.
follower_state to_follower_state(std::int64_t column, std::int64_t stamp) {
  if (column < 0 || column > static_cast<std::int64_t>(follower_state::retired))
    return follower_state::incomplete;
  const auto state = static_cast<follower_state>(column);
  // No single position describes a follower whose sources are set aside.
  return state == follower_state::dropped && stamp < 0 ? follower_state::incomplete : state;
}

feed_follower to_follower(const feed_values& row) {
  using column = follower_column;
  const auto now_ms = row[column::now_ms].integer;
  const auto& unread_ms = row[column::first_unread_ms];
  return {row[column::name].bytes,
          row[column::source_type].bytes,
          {row[column::target_type].bytes, row[column::target_key].bytes},
          {row[column::position].integer, row[column::stamp].integer},
          unread_ms.is_null ? std::nullopt
                            : std::optional{std::max<std::int64_t>(now_ms - unread_ms.integer, 0)},
          to_follower_state(row[column::state].integer, row[column::stamp].integer),
          row[column::is_valid].integer != 0,
          row[column::read_up_to].integer,
          now_ms};
}

tl::unexpected<error> follower_error(const std::string& name, const std::string& problem) {
  return fail(errc::invalid_argument, "the follower " + in_quotes(name) + ' ' + problem);
}

tl::unexpected<error> unknown_follower_error(const std::string& name) {
  return follower_error(name, "does not exist; gossipctl feed lists the followers");
}

bool is_follower_name(const std::string& name) {
  const bool has_control = std::ranges::any_of(name, [](unsigned char byte) { return byte < ' '; });
  return !name.empty() && name.size() <= follower_table::name_bytes_max && is_utf8(name)
         && !has_control;
}

/// 0.6.0 may have left several rows for one entity and source type. The active one counts, or else
/// the one that has come furthest.
std::optional<feed_follower> own_row(const std::vector<feed_follower>& rows,
                                     const feed_follower& follower) {
  const auto rank = [](const feed_follower& row) {
    return std::tuple{row.state == follower_state::active, row.cursor.position, row.state};
  };
  std::optional<feed_follower> best;
  for (const auto& row : rows)
    if (row.is_same_as(follower) && (!best || rank(row) > rank(*best)))
      best = row;
  return best;
}

std::string former_name_note(const std::string& name) {
  return std::string{former_name_prefix} + name;
}

std::int64_t to_column(follower_state state) {
  return static_cast<std::int64_t>(state);
}

} // namespace

expected<std::vector<feed_follower>> follower_table::load(const feed_statement& request) const {
  return feed_.tables().execute(request).map([](const feed_result& rows) {
    std::vector<feed_follower> followers;
    std::ranges::transform(rows, std::back_inserter(followers), to_follower);
    return followers;
  });
}

expected<std::vector<feed_follower>> follower_table::list_active() const {
  return load({feed_query::active_followers});
}

expected<std::vector<feed_follower>>
follower_table::load_matching(const feed_follower& follower) const {
  return load({feed_query::matching_followers,
               {follower.name, follower.source_type, follower.target.type, follower.target.key}});
}

expected<std::optional<feed_follower>> follower_table::find(const feed_follower& follower) const {
  return load_matching(follower).map([&](const auto& rows) { return own_row(rows, follower); });
}

expected<feed_follower> follower_table::find_by_name(const std::string& name) const {
  if (!is_utf8(name) || name.starts_with(feed_note_prefix))
    return unknown_follower_error(name);
  return load_matching({name}).and_then([&](const auto& rows) -> expected<feed_follower> {
    const auto named = std::ranges::find(rows, name, &feed_follower::name);
    if (named == rows.end())
      return unknown_follower_error(name);
    return *named;
  });
}

/// The second and third argument of `request` become the cursor at `position`.
expected<bool> follower_table::place(std::int64_t position, feed_statement request) const {
  for (std::optional<feed_cursor> tried;;) {
    const auto slice = read_feed_slice(feed_.tables(), {position});
    if (!slice)
      return tl::unexpected<error>{slice.error()};
    if (tried && tried->position >= slice->start.position) // Otherwise it has just expired.
      return false;
    const auto cursor = slice->cursor_at(position);
    if (!cursor)
      return tl::unexpected<error>{cursor.error()};
    tried = *cursor;
    request.arguments[1] = tried->position;
    request.arguments[2] = tried->stamp;
    if (const auto rows = feed_.tables().execute(request); !rows || !rows->empty())
      return rows.map([](const feed_result&) { return true; });
  }
}

expected<bool> follower_table::insert(const feed_follower& follower, std::int64_t position) const {
  const auto& target = follower.target;
  return first_position(follower, position).and_then([&](std::int64_t first) {
    return place(first, {feed_query::add_follower,
                         {follower.name, 0, 0, follower.source_type, target.type, target.key,
                          std::int64_t{followers_max}}});
  });
}

expected<bool> follower_table::activate(const std::string& name, std::int64_t position,
                                        follower_state lowest, follower_state highest,
                                        std::int64_t read_max) const {
  return place(position,
               {feed_query::place_follower,
                {name, 0, 0, to_column(lowest), to_column(highest), place_note_prefix, read_max}});
}

/// Fails with state_not_found if the follower would lack events that it asks for.
expected<std::int64_t> follower_table::first_position(const feed_follower& follower,
                                                      std::int64_t position) const {
  auto& tables = feed_.tables();
  // A restore has lost a follower that started at the head, `lag_ms` ago.
  if (position == feed_store::at_head && follower.lag_ms)
    return tables.execute({feed_query::last_older_event, {*follower.lag_ms}})
        .map([](const feed_result& earlier) {
          return earlier.empty() ? feed_store::at_start : earlier.front().value().integer;
        });
  if (position != 0)
    return position;
  const auto start = feed_.cursor_at(feed_store::at_start);
  if (!start || start->position == 0)
    return start.map(&feed_cursor::position);
  // Each event commits with a write of its source's row.
  return tables.execute({feed_query::any_row_of_type, {follower.source_type}})
      .and_then([&](const feed_result& sources) -> expected<std::int64_t> {
        if (sources.empty() && !follower.source_type.empty())
          return start->position;
        return fail(errc::state_not_found,
                    "it cannot get the whole history, because the events up to position "
                        + std::to_string(start->position)
                        + " have expired; if its state may lack them, pass accept_partial_history "
                          "or only_new_events");
      });
}

expected<follower_change> follower_table::add(const feed_follower& follower,
                                              std::int64_t position) const {
  const auto& name = follower.name;
  if (!is_follower_name(name))
    return follower_error(
        name, "must have a name of 1 to 255 bytes of UTF-8, without control characters");
  auto rows = feed_.prepare().and_then([&] { return load_matching(follower); });
  if (rows && rows->empty()) {
    if (const auto is_inserted = insert(follower, position); is_inserted.value_or(true))
      return is_inserted.map([](bool) { return follower_change::added; });
    rows = load_matching(follower); // Another host may have been first.
  }
  if (!rows)
    return tl::unexpected<error>{rows.error()};
  if (rows->empty())
    return fail(errc::limit_reached, "the feed has reached the limit of "
                                         + std::to_string(followers_max)
                                         + " followers; run gossipctl feed drop");
  const auto stored = own_row(*rows, follower);
  if (!stored)
    return follower_error(name, "already exists with another source or target; use a new name");
  auto change = revive(*stored, follower, position);
  const bool is_active = stored->state == follower_state::active || change != follower_change::none;
  if (!change || !is_active || stored->name == name)
    return change;
  return feed_.tables()
      .execute({feed_query::rename_follower, {stored->name, name, former_name_note(stored->name)}})
      .map([&](const feed_result& renamed) {
        const bool is_only_renamed = !renamed.empty() && *change == follower_change::none;
        return is_only_renamed ? follower_change::renamed : *change;
      });
}

expected<bool> follower_table::has_state(const row_id& entity) const {
  return feed_.store().load_rows(entity.type, {&entity.key, 1}).map([](const auto& rows) {
    return !rows.empty() && !rows.front().state.empty();
  });
}

expected<follower_change> follower_table::revive(const feed_follower& stored,
                                                 const feed_follower& follower,
                                                 std::int64_t position) const {
  if (stored.state == follower_state::active)
    return follower_change::none;
  const auto is_stored = has_state(stored.target);
  if (!is_stored)
    return tl::unexpected<error>{is_stored.error()};
  // Without a stored state, the entity has either no use for one, or was deleted unnoticed: by
  // 0.6.0, or by `quit()`. Only an operator can tell which.
  const bool is_anew = stored.state == follower_state::retired;
  const bool fits_state =
      *is_stored || position == feed_store::at_head || stored.cursor.position == 0;
  const bool can_resume = stored.state == follower_state::dropped && stored.is_valid && fits_state;
  if (!is_anew && !can_resume)
    return follower_change::none;
  const auto first = is_anew ? first_position(follower, position) : stored.cursor.position;
  if (!first && first.error().code == errc::state_not_found)
    return follower_change::none;
  return first
      .and_then([&](std::int64_t after) {
        return activate(stored.name, after, stored.state, stored.state, any_position);
      })
      .map([&](bool is_activated) {
        if (!is_activated)
          return follower_change::none;
        return is_anew ? follower_change::restarted : follower_change::resumed;
      });
}

/// Refuses the moves that would repeat events, although they need not look like a move back.
expected<void> follower_table::check_move(const feed_follower& follower,
                                          std::int64_t position) const {
  const auto& name = follower.name;
  const auto current = find(follower);
  if (!current)
    return tl::unexpected<error>{current.error()};
  if (*current && (*current)->name != name && (*current)->state == follower_state::active)
    return follower_error(name, "would repeat the events that its entity gets as "
                                    + in_quotes((*current)->name) + "; use another entity id");
  if (position == feed_store::at_head)
    return {};
  if (follower.state == follower_state::active && follower.cursor.stamp < 0 && position > 0)
    return follower_error(name, "has no single position, because one source waits while the others "
                                "go on; retry or discard its event with gossipctl messages");
  if (follower.state < follower_state::incomplete)
    return {};
  const auto is_stored =
      follower.state == follower_state::incomplete ? has_state(follower.target) : false;
  if (!is_stored || (!*is_stored && position <= 0))
    return is_stored.map([](bool) {});
  return follower_error(name, "cannot resume there, because a drop, a purge or a deletion has "
                              "discarded unhandled events or its state; see gossipctl doctor, or "
                              "move it to end to accept the loss");
}

/// Also a follower without a state repeats the calls of its handler.
expected<void> follower_table::check_no_repetition(const feed_follower& follower,
                                                   std::int64_t position) const {
  if (position == feed_store::at_head || follower.state >= follower_state::deleted)
    return {};
  return feed_.cursor_at(position).and_then([&](feed_cursor target) -> expected<void> {
    // While a source is set aside, the other sources are ahead of the cursor.
    if (target.position >= follower.cursor.position && follower.cursor.stamp >= 0)
      return {};
    return follower_error(follower.name,
                          "would get events after position " + std::to_string(target.position)
                              + " a second time, and a move does not reset its state; confirm with "
                                "--repeat (HTTP: ?repeat=true), or rebuild it as "
                                "operate/administration.md says");
  });
}

expected<void> follower_table::move(const std::string& name, std::int64_t position,
                                    bool may_repeat) const {
  return find_by_name(name).and_then([&](const feed_follower& follower) {
    auto lowest = follower_state::active;
    if (position == feed_store::at_resume) { // So a repeated command changes nothing.
      if (follower.state == follower_state::active)
        return follower.is_valid ? expected<void>{} : follower_error(name, "has an invalid cursor");
      position = follower.state >= follower_state::deleted ? 0 : follower.cursor.position;
      lowest = follower_state::dropped;
    }
    return check_move(follower, position)
        .and_then(
            [&] { return may_repeat ? expected<void>{} : check_no_repetition(follower, position); })
        .and_then([&] {
          // A running follower may pass the new position meanwhile.
          return activate(name, position, lowest, follower.state,
                          may_repeat ? any_position : follower.cursor.position);
        })
        .and_then([&](bool is_moved) -> expected<void> {
          if (is_moved)
            return {};
          return follower_error(name, "has changed meanwhile, or the feed has its limit of "
                                          + std::to_string(followers_max) + " followers");
        });
  });
}

expected<void> follower_table::drop(const std::string& name) const {
  const auto named = find_by_name(name);
  if (!named && named.error().code == errc::invalid_argument && is_follower_name(name))
    return feed_.tables()
        .execute({feed_query::remove_row, {former_name_note(name)}})
        .and_then([&](const feed_result& notes) {
          return notes.empty() ? named.map([](const feed_follower&) {}) : expected<void>{};
        });
  return named.and_then([&](const feed_follower& follower) {
    const auto change =
        follower.source_type.empty() ? feed_query::remove_row : feed_query::drop_follower;
    const feed_statement discard{feed_query::discard_copies,
                                 {name, follower.target.type, follower.target.key,
                                  follower.source_type, std::string_view{&payload_prefix::event, 1},
                                  std::int64_t{feed_store::rows_max}}};
    const bool was_dropped =
        follower.state == follower_state::dropped || follower.state == follower_state::incomplete;
    return feed_.tables()
        .execute({change, {name}})
        .and_then([&](const feed_result&) {
          return repeat_feed_write(feed_.tables(), discard, std::atomic<bool>{false});
        })
        .and_then([&](std::size_t discarded) {
          return was_dropped && discarded == 0 ? unknown_follower_error(name) : expected<void>{};
        });
  });
}

expected<std::vector<feed_follower>>
follower_table::load_affected(const row_id& entity, const followed_sources& followed) const {
  auto followers = load({feed_query::followers_of_entity, {entity.type, entity.key}});
  if (followers)
    std::erase_if(*followers, [&](const feed_follower& follower) {
      return std::ranges::count(followed.only_new_events, follower.source_type) > 0;
    });
  return followers;
}

expected<void> follower_table::mark(const feed_follower& follower, follower_state lowest,
                                    follower_state highest, follower_state next) const {
  return feed_.tables()
      .execute({feed_query::mark_followers,
                {follower.target.type, follower.target.key, follower.source_type, to_column(lowest),
                 to_column(highest), to_column(next)}})
      .map([](const feed_result&) {});
}

expected<void> follower_table::begin_deletion(const row_id& entity,
                                              const followed_sources& followed) const {
  using enum follower_state;
  const auto followers = load_affected(entity, followed);
  if (!followers)
    return tl::unexpected<error>{followers.error()};
  for (const auto& follower : *followers)
    if (auto marked = mark(follower, active, retired, incomplete); !marked)
      return marked;
  return {};
}

expected<void> follower_table::end_deletion(const row_id& entity,
                                            const followed_sources& followed) const {
  using enum follower_state;
  const auto followers = load_affected(entity, followed);
  if (!followers)
    return tl::unexpected<error>{followers.error()};
  // A follower that was added or moved meanwhile may have got events before or after the deletion.
  if (std::ranges::count(*followers, active, &feed_follower::state) > 0)
    return begin_deletion(entity, followed);
  for (const auto& follower : *followers) {
    // The operator moves a follower that runs, which must not have begun anew by then.
    const bool is_followed = std::ranges::count(followed.with_history, follower.source_type) > 0;
    if (auto marked = mark(follower, incomplete, incomplete, is_followed ? deleted : retired);
        !marked)
      return marked;
  }
  return {};
}

} // namespace caf_gossip::detail
