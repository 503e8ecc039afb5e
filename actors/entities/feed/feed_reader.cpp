#include "actors/entities/feed/feed_reader.hpp"

#include <algorithm>
#include <cassert>
#include <deque>
#include <string_view>
#include <tuple>
#include <utility>

#include "actors/entities/feed/event_pages.hpp"
#include "actors/entities/feed/feed_services.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/node/one_time_requester.hpp"
#include "caf_gossip/entities/feed/feed_schedule.hpp"
#include "seam/errors.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip::detail {

namespace {

bool ends_watch(const error& failure) {
  return failure.code == errc::invalid_argument || failure.code == errc::state_not_found;
}

} // namespace

feed_reader::outgoing_page::outgoing_page(const feed_page& page)
    : next(page.next),
      content(page.events.empty() ? caf::message{} : caf::make_message(to_event_page(page))) {}

void feed_reader::add(event_watch watch) {
  if (last_added_ == 0) {
    subscribe();
    compat::set_down_handler(*this, [this](caf::scheduled_actor*, const caf::down_msg& down) {
      std::erase_if(watches_, [&](const auto& entry) {
        const bool is_down = entry.second.watcher->address() == down.source;
        if (is_down)
          budget_.release(entry.first, clock().now());
        return is_down;
      });
    });
  }
  compat::demonitor(*this, watch.watcher->address()); // All watches of an actor share a monitor.
  compat::monitor(*this, watch.watcher);
  watches_.emplace(++last_added_, std::move(watch));
}

void feed_reader::remove(watch_id id) {
  const auto watcher = watches_.extract(id).mapped().watcher;
  if (std::ranges::none_of(watches_,
                           [&](const auto& entry) { return entry.second.watcher == watcher; }))
    compat::demonitor(*this, watcher->address());
}

void feed_reader::on_exit() {
  for (const auto& [id, watch] : std::exchange(watches_, {}))
    (void)module_.directory()->require_open(watch.watcher); // It terminates with the program.
  feed_actor::on_exit();
}

bool feed_reader::is_in_tail(const event_watch& watch) const {
  return tail_ && tail_->contains(watch.cursor);
}

time_point feed_reader::proceed(time_point now) {
  if (watches_.empty()) {
    tail_.reset();
    tail_due_ = {};
    return never;
  }
  if (now >= tail_due_)
    read_tail();
  if (tail_)
    serve_from_tail();
  const bool has_read = !is_store_down_ && catch_up();
  // The job runs behind the responses that have arrived while the store has blocked this actor.
  if (now >= budget_.next_deadline())
    post<feed_reader>(caf::actor_cast<caf::actor>(this),
                      [now](feed_reader& actor) { actor.end_stalled(now); });
  return continue_at(has_read ? now : std::min(tail_due_, budget_.next_deadline()));
}

void feed_reader::serve_from_tail() {
  // Equal watches share one message.
  std::map<std::tuple<std::int64_t, std::size_t, std::string_view, std::optional<std::string_view>>,
           outgoing_page>
      pages;
  auto slowest = INT64_MAX;
  for (const auto& [id, watch] : watches_) {
    if (!is_in_tail(watch))
      continue;
    if (watch.filter && !watch.awaits_response && watch.cursor != tail_->head()) {
      const auto limit = watch.query.page_size;
      const decltype(pages)::key_type key{watch.cursor->position, limit, watch.filter->type,
                                          watch.filter->key};
      const auto known = pages.find(key);
      const auto page = known != pages.end()
                            ? known->second
                            : outgoing_page{tail_->read(*watch.cursor, *watch.filter, limit)};
      if (!page.content.empty())
        pages.try_emplace(key, page);
      send_page(id, page);
    }
    slowest = std::min(slowest, watch.cursor->position);
  }
  tail_->trim(slowest);
}

void feed_reader::read_tail() {
  auto page = tail_ ? feed_->read(tail_->head(), {}, feed_store::rows_max) : feed_->tail({}, 0);
  const bool has_more = page && tail_ && page->has_more;
  tail_due_ = has_more ? time_point{} : clock().now() + feed_schedule::poll_interval;
  is_store_down_ = !page && !ends_watch(page.error());
  if (is_store_down_)
    return report("the watchers wait", page.error());
  if (!page) // As after a restore. The store checks the cursor of each watch.
    tail_.reset();
  else if (tail_)
    tail_->append(std::move(*page));
  else
    tail_.emplace(page->next);
  for (auto& [id, watch] : watches_)
    watch.awaits_tail = false;
}

bool feed_reader::catch_up() {
  std::deque<watch_id> known;
  std::deque<watch_id> untried; // Any of these may stall.
  for (const auto& [id, watch] : watches_) {
    if (watch.awaits_response || watch.awaits_tail || (watch.filter && is_in_tail(watch)))
      continue;
    (watch.filter || is_in_tail(watch) ? known : untried).push_back(id);
  }
  std::rotate(known.begin(), std::ranges::upper_bound(known, last_read_), known.end());
  // Catching up delays the other watchers by about this time.
  const auto end = clock().now() + feed_schedule::spacing;
  const auto earlier_reads = reads_;
  const bool has_new_watches = !untried.empty();
  bool waits = false;
  while (!known.empty() || !untried.empty()) {
    // Of four reads, one is for the newest untried watch, and one for the oldest.
    const bool is_known = untried.empty() || (!known.empty() && reads_ % 2 == 0);
    const bool is_newest = !is_known && reads_ % 4 < 2;
    auto& queue = is_known ? known : untried;
    const auto id = is_newest ? queue.back() : queue.front();
    queue.erase(is_newest ? queue.end() - 1 : queue.begin());
    if (!read_for(id, has_new_watches)) {
      waits = true;
      continue;
    }
    ++reads_;
    last_read_ = is_known ? id : last_read_;
    if (clock().now() >= end)
      break;
  }
  if (waits && budget_.next_deadline() == never)
    report("watchers that catch up wait",
           {errc::limit_reached, "the mailboxes of ended watches still hold "
                                     + std::to_string(budget_.bytes() >> 20U)
                                     + " MiB of pages; a watcher must not block"});
  return reads_ != earlier_reads;
}

bool feed_reader::read_for(watch_id id, bool has_new_watches) {
  auto& watch = watches_.at(id);
  const auto limit =
      budget_.page_size(watch.query.page_size, watch.watcher->id(), !watch.filter, has_new_watches);
  if (limit == 0 && !is_in_tail(watch))
    return false;
  const auto filter = watch.filter ? *watch.filter : load_event_filter(*store_, watch.query);
  if (filter)
    watch.filter = *filter;
  if (filter && is_in_tail(watch))
    return true;
  const auto page = filter.and_then(
      [&](const feed_filter& loaded) { return feed_->read(watch.cursor, loaded, limit); });
  watch.awaits_tail = !page || !page->has_more;
  if (page) {
    std::size_t bytes = 0;
    for (const auto& row : page->events)
      bytes += sizeof(feed_event) + row.payload.size();
    send_page(id, outgoing_page{*page});
    if (watch.awaits_response)
      budget_.add(id, bytes, clock().now(), watch.watcher->id());
  } else if (ends_watch(page.error())) {
    compat::tell(watch.watcher, watch_failed{page.error().text, page.error().code});
    remove(id);
  } else {
    report("a watcher waits", page.error());
  }
  return true;
}

void feed_reader::end_stalled(time_point now) {
  const auto reason =
      "a page has had no response for " + std::to_string(watch_budget::response_timeout.count())
      + " s, while the watchers of this node hold " + std::to_string(budget_.bytes() >> 20U)
      + " MiB of pages; watch again from the last cursor";
  std::size_t ended = 0;
  for (; const auto id = budget_.take_stalled(now); ++ended) {
    // The response shows that the page has left the mailbox.
    request(*id, caf::make_message(watch_failed{reason, errc::limit_reached}));
    remove(*id);
  }
  module_.entities().feeds().count_stalled_watches(ended);
  if (ended > 0)
    report(std::to_string(ended) + " stalled watches have ended", {errc::limit_reached, reason});
}

void feed_reader::send_page(watch_id id, const outgoing_page& page) {
  auto& watch = watches_.at(id);
  assert(!watch.awaits_response);
  watch.cursor = page.next;
  if (page.content.empty())
    return;
  watch.awaits_response = true;
  request(id, page.content);
}

void feed_reader::request(watch_id id, caf::message content) {
  // Unlike a continuation, it accepts any response.
  const auto receive = [self = caf::actor_cast<caf::actor>(this), id](const caf::message& values) {
    const auto failure =
        values.match_elements<caf::error>() ? values.get_as<caf::error>(0) : caf::error{};
    post<feed_reader>(self, [=](feed_reader& actor) { actor.on_response(id, failure); });
  };
  compat::enqueue(watches_.at(id).watcher, one_time_requester::make(system(), receive),
                  caf::make_message_id(1), std::move(content), nullptr);
}

void feed_reader::on_response(watch_id id, const caf::error& failure) {
  budget_.release(id, clock().now());
  if (!watches_.contains(id))
    return;
  watches_.at(id).awaits_response = false;
  if (failure == caf::sec::unexpected_message)
    report("a watch has ended",
           {errc::wrong_interface, "its actor has no handler for `const event_page&`"});
  if (compat::is_broken_promise(failure))
    compat::tell(
        watches_.at(id).watcher,
        watch_failed{"the watcher has dropped the promise of a page", errc::invalid_state});
  if (failure)
    remove(id);
}

} // namespace caf_gossip::detail
