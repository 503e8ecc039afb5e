#include "actors/entities/feed/feed_reader.hpp"

#include <algorithm>
#include <cassert>
#include <string_view>
#include <tuple>
#include <utility>

#include "actors/entities/feed/event_pages.hpp"
#include "actors/entities/feed/feed_schedule.hpp"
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
        return entry.second.watcher->address() == down.source;
      });
    });
  }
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
  return watch.filter && tail_ && tail_->contains(watch.cursor);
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
  // Catching up delays the other watchers by about this time.
  const auto end = clock().now() + feed_schedule::spacing;
  std::size_t page_bytes = 0;
  for (const auto& [id, watch] : watches_)
    page_bytes += watch.page_bytes;
  bool has_read = false;
  while (!is_store_down_ && (!has_read || clock().now() < end) && catch_up_next(page_bytes))
    has_read = true;
  return continue_at(has_read ? now : tail_due_);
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
    if (!watch.awaits_response && watch.cursor != tail_->head()) {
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

bool feed_reader::catch_up_next(std::size_t& page_bytes) {
  const auto needs_store = [this](const auto& entry) {
    return !entry.second.awaits_response && !entry.second.awaits_tail && !is_in_tail(entry.second);
  };
  auto next = std::find_if(watches_.upper_bound(last_read_), watches_.end(), needs_store);
  if (next == watches_.end())
    next = std::ranges::find_if(watches_, needs_store);
  if (next == watches_.end())
    return false;
  if (page_bytes >= page_bytes_max) {
    report("a watcher waits",
           {errc::limit_reached, "other watchers have not responded to "
                                     + std::to_string(page_bytes) + " bytes of pages"});
    return false;
  }
  last_read_ = next->first;
  auto& watch = next->second;
  const auto filter = watch.filter ? *watch.filter : load_event_filter(*store_, watch.query);
  const auto page = filter.and_then([&](const feed_filter& loaded) {
    watch.filter = loaded;
    return feed_->read(watch.cursor, loaded,
                       page_bytes < page_bytes_max / 2 ? watch.query.page_size : 1);
  });
  watch.awaits_tail = !page || !page->has_more;
  if (page) {
    for (const auto& row : page->events)
      watch.page_bytes += sizeof(feed_event) + row.payload.size();
    page_bytes += watch.page_bytes;
    send_page(last_read_, outgoing_page{*page});
  } else if (ends_watch(page.error())) {
    compat::tell(watch.watcher, watch_failed{page.error().text, page.error().code});
    remove(last_read_);
  } else {
    report("a watcher waits", page.error());
  }
  return true;
}

void feed_reader::send_page(watch_id id, const outgoing_page& page) {
  auto& watch = watches_.at(id);
  assert(!watch.awaits_response);
  watch.cursor = page.next;
  if (page.content.empty())
    return;
  watch.awaits_response = true;
  // Unlike a continuation, it accepts any response.
  const auto receive = [self = caf::actor_cast<caf::actor>(this), id](caf::mailbox_element& reply) {
    const auto& content = reply.content();
    const auto failure =
        content.match_elements<caf::error>() ? content.get_as<caf::error>(0) : caf::error{};
    if (reply.mid.is_response())
      post<feed_reader>(self, [=](feed_reader& actor) { actor.on_response(id, failure); });
  };
  compat::enqueue(watch.watcher, function_actor::make(system(), receive), caf::make_message_id(1),
                  page.content, nullptr);
}

void feed_reader::on_response(watch_id id, const caf::error& failure) {
  if (!watches_.contains(id))
    return;
  watches_.at(id).awaits_response = false;
  watches_.at(id).page_bytes = 0;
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
