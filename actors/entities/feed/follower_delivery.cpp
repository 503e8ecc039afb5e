#include "actors/entities/feed/follower_delivery.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "actors/stores/feed/feed_slice.hpp"
#include "actors/stores/feed/follower_table.hpp"
#include "actors/stores/inbox_admin.hpp"
#include "actors/stores/sql/feed_tables.hpp"
#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/entities/feed/follower_place.hpp"
#include "caf_gossip/entities/shard.hpp"

namespace caf_gossip::detail {

namespace {

class follower_delivery {
public:
  follower_delivery(const feed_store& feed, feed_follower follower, std::size_t inbox_max)
      : feed_(feed),
        follower_(std::move(follower)),
        inbox_max_(inbox_max),
        place_(follower_.cursor) {}

  expected<feed_progress> run() {
    auto done = load_place().and_then([this] { return measure_inbox(); });
    // A long count has to pay for more than one page.
    const auto pages = 1 + progress_.counted_rows / counted_rows_per_page;
    bool is_at_head = false;
    for (std::size_t page = 0; done && page < pages && !is_outdated_; ++page) {
      if (const auto after = place_.catch_up_after(allowance_))
        done = copy_page(*after, (allowance_.events + 1) / 2).map([](bool) {});
      if (done && !is_at_head)
        done = copy_page(place_.lead().position, allowance_.events).map([&](bool reaches_head) {
          is_at_head = reaches_head;
        });
    }
    progress_.has_more = !is_at_head || is_outdated_ || place_.has_set_aside();
    return done.map([this] { return progress_; });
  }

private:
  /// Messages in the inbox of a follower that keeps up: two full pages.
  static constexpr std::size_t window_max = 2 * feed_store::rows_max;
  /// The part of the window that one source may have in a stalled inbox.
  static constexpr std::size_t share_divisor = 8;
  /// An older message probably holds its source's later events, which must not block other sources.
  static constexpr std::int64_t stall_ms = 10'000;
  static constexpr std::size_t counted_rows_per_page = 10'000;

  expected<void> load_place() {
    if (follower_.cursor.stamp >= 0)
      return {};
    const auto name = std::string{place_note_prefix} + std::to_string(-follower_.cursor.stamp);
    return feed_.tables()
        .execute({feed_query::read_note, {name}})
        .and_then([this](const feed_result& notes) -> expected<void> {
          const auto place = notes.empty()
                                 ? std::nullopt
                                 : follower_place::decode(notes.front()[note_column::text].bytes);
          if (!place)
            return fail(errc::invalid_state, "caf_gossip_followers lacks the note with its place; "
                                             "if this persists, rebuild the follower");
          place_ = *place;
          return {};
        });
  }

  /// Other senders keep half of the inbox.
  expected<void> measure_inbox() {
    const auto half = std::max<std::size_t>(inbox_max_ / 2, 1);
    const auto window = std::clamp<std::size_t>(inbox_max_ / 16, 1, window_max);
    const count_query query{follower_.target, 0, half};
    const auto counts = feed_.store().count_inboxes({&query, 1});
    if (!counts)
      return tl::unexpected<error>{counts.error()};
    const auto& [size, oldest_sent_at, resume_after] = counts->front();
    const bool is_stalled =
        size.parked > size.interrupted || message_age(oldest_sent_at, follower_.now_ms) > stall_ms;
    if (!is_stalled) {
      allowance_.events = window - std::min(window, size.waiting);
      return {};
    }
    progress_.counted_rows = size.waiting + size.parked;
    allowance_.events = half - std::min(half, progress_.counted_rows);
    if (allowance_.events == 0)
      return {};
    allowance_.share = std::max<std::size_t>(window / share_divisor, 1);
    return feed_.tables()
        .execute({feed_query::count_copies,
                  {follower_.target.type, follower_.target.key, follower_.source_type,
                   static_cast<std::int64_t>(half)}})
        .map([this](const feed_result& sources) {
          for (const auto& source : sources)
            allowance_.copies[hash_of_source(source[copies_column::source_key].bytes)] +=
                static_cast<std::size_t>(source[copies_column::count].integer);
        });
  }

  /// Copies up to `events_max` events. Returns whether the page has reached the head of the feed.
  expected<bool> copy_page(std::int64_t after, std::size_t events_max) {
    if (events_max == 0 || is_outdated_)
      return false;
    const bool may_skip = place_.has_set_aside() || allowance_.share != SIZE_MAX;
    const auto slice = read_feed_slice(feed_.tables(),
                                       {.after = after,
                                        .limit = may_skip ? feed_store::rows_max : events_max,
                                        .has_payloads = false},
                                       {follower_.source_type});
    // Only the lead has a stamp to compare.
    const auto valid = slice.and_then([&](const feed_slice& found) {
      const bool is_lead = after == place_.lead().position;
      return found.check(is_lead ? place_.lead() : found.origin.value_or(feed_cursor{after, -1}));
    });
    const bool is_done = valid && slice->events.empty() && after == place_.lead().position;
    if (!valid || is_done)
      return valid.map([] { return true; });
    const auto reserved = allowance_.events - events_max;
    allowance_.events = events_max;
    const auto end = slice->is_complete ? slice->head : slice->events.back().cursor;
    const auto previous = place_;
    const auto selected = place_.advance(after, slice->events, end, allowance_);
    allowance_.events += reserved;
    if (place_ == previous)
      return selected.end == slice->head;
    return commit(after, selected).map([&] { return selected.end == slice->head; });
  }

  /// With sources set aside, the row has the floor, which holds back expiry and erasure. Its
  /// negative stamp names the note.
  feed_cursor row_cursor(const std::string& note) const {
    if (note.empty())
      return place_.lead();
    const auto token = content_hash{}
                           .add(follower_.source_type)
                           .add(follower_.target.type)
                           .add(follower_.target.key)
                           .add(note)
                           .finish();
    return {place_.floor(), -1 - static_cast<std::int64_t>(token >> 2U)};
  }

  expected<void> commit(std::int64_t after, const follower_place::selection& selected) {
    std::string skipped = ",";
    for (const auto position : selected.skipped)
      skipped += std::to_string(position) + ',';
    const auto note = place_.has_set_aside() ? place_.encode() : "";
    const auto previous = std::exchange(follower_.cursor, row_cursor(note));
    const auto& [type, key] = follower_.target;
    return feed_.tables()
        .execute({feed_query::copy_events,
                  {follower_.name, type, key, std::int64_t{shard_of(key, shard_count)},
                   follower_.source_type, after, selected.end.position, selected.end.stamp,
                   previous.position, previous.stamp, follower_.cursor.position,
                   follower_.cursor.stamp, skipped, place_note_prefix, note}})
        .map([&](const feed_result& copies) {
          progress_.events += copies.size();
          progress_.skipped += selected.skipped.size();
          is_outdated_ = copies.size() < selected.events;
        });
  }

  const feed_store& feed_;
  /// Its cursor is that of the row, as of the last commit.
  feed_follower follower_;
  const std::size_t inbox_max_;
  follower_place place_;
  inbox_allowance allowance_;
  feed_progress progress_;
  /// Another writer has changed the row.
  bool is_outdated_ = false;
};

} // namespace

expected<feed_progress> deliver_events(const feed_store& feed, const feed_follower& follower,
                                       std::size_t inbox_max) {
  return follower_table{feed}.find(follower).and_then(
      [&](std::optional<feed_follower> stored) -> expected<feed_progress> {
        if (!stored || !stored->has_work() || stored->source_type.empty())
          return feed_progress{};
        return follower_delivery{feed, std::move(*stored), inbox_max}.run();
      });
}

} // namespace caf_gossip::detail
