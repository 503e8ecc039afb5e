#include "actors/entities/inspection/feed_commands.hpp"

#include <algorithm>
#include <charconv>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include <caf/event_based_actor.hpp>

#include "actors/entities/feed/event_pages.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/region/published_stats.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/stores/feed_store.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities/event_format.hpp"
#include "caf_gossip/typed_state.hpp"
#include "seam/sending.hpp"

namespace caf_gossip::detail {

namespace {

constexpr std::string_view feed_report_key = "caf.feed";

expected<feed_report> make_feed_report(shard_region& region, const feed_store& feed) {
  const auto status = feed.status();
  if (!status || !status->exists)
    return status.map([](const feed_status&) { return feed_report{}; });
  std::vector<count_query> inboxes{{feed_receiver()}};
  for (const auto& follower : status->followers)
    if (!follower.source_type.empty())
      inboxes.push_back({follower.target});
  return region.store().transactional()->count_inboxes(inboxes).map(
      [&](const std::vector<inbox_count>& counts) {
        feed_report report{region.store().identity(), region.name(), status->start.position,
                           status->head.position};
        auto count = counts.begin();
        if (const std::chrono::milliseconds sent{count->oldest_sent_at}; sent.count() > 0)
          report.unnumbered_seconds =
              std::max<std::int64_t>((region.time_of_day() - sent) / std::chrono::seconds{1}, 0);
        for (const auto& follower : status->followers) {
          const auto inbox = follower.source_type.empty() ? inbox_size{} : (++count)->size;
          report.followers.push_back({follower.name, follower.source_type, follower.target.type,
                                      follower.cursor.position, follower.lag_ms.value_or(0) / 1000,
                                      inbox.waiting, inbox.parked});
        }
        std::ranges::stable_sort(report.followers, std::greater{}, &follower_report::lag_seconds);
        return report;
      });
}

/// The store completes a batch of any size, which might not fit into a message.
event_page to_operator_page(feed_page rows, const feed_request& request) {
  std::size_t count = 0;
  for (std::size_t bytes = 0; count < rows.events.size() && bytes < feed_store::bytes_max; ++count)
    bytes += rows.events[count].payload.size();
  count = std::min<std::size_t>(count, request.limit);
  if (request.operation == feed_operation::read && count < rows.events.size()) {
    rows.events.resize(count);
    rows.next = rows.events.back().cursor;
    rows.has_more = true;
  }
  auto page = to_event_page(rows);
  for (auto& event : page.events)
    event.bytes.clear();
  return page;
}

expected<std::optional<feed_cursor>> find_operator_cursor(const feed_store& feed,
                                                          const std::string& text) {
  std::int64_t position = -1;
  const auto* const end = text.data() + text.size();
  if (std::from_chars(text.data(), end, position).ptr == end && position >= 0)
    return feed.cursor_at(position).map([](feed_cursor cursor) { return std::optional{cursor}; });
  return parse_event_query({.after = text}).map_error([&](const error& failure) {
    return error{failure.code, "cannot read after " + in_quotes(text)
                                   + "; expected start, a position, or a cursor"};
  });
}

expected<event_page> read_for_operator(entity_store& store, const feed_store& feed,
                                       const feed_request& request) {
  const event_query query{"", request.type,
                          request.id.empty() ? id_filter{} : id_filter{request.id}, request.limit};
  const auto after = parse_event_query(query).and_then(
      [&](const auto&) { return find_operator_cursor(feed, request.after); });
  return after.and_then([&](const auto&) { return load_event_filter(store, query); })
      .and_then([&](const feed_filter& filter) {
        return request.operation == feed_operation::tail ? feed.tail(filter, request.limit)
                                                         : feed.read(*after, filter, request.limit);
      })
      .map([&](feed_page rows) { return to_operator_page(std::move(rows), request); });
}

/// Runs on a thread of the store.
expected<void> run_feed_request(shard_region& region, const feed_store& feed,
                                const feed_request& request, time_point deadline,
                                feed_response& response) {
  if (request.operation == feed_operation::tail || request.operation == feed_operation::read)
    return read_for_operator(*region.store().transactional(), feed, request)
        .map([&](event_page page) { response.page = std::move(page); });
  return make_feed_report(region, feed).and_then([&](feed_report before) -> expected<void> {
    response.report = std::move(before);
    if (request.operation != feed_operation::move && request.operation != feed_operation::drop)
      return {};
    if (region.now() >= deadline)
      return fail(errc::timeout, "the store is too slow; the follower is unchanged");
    return request.operation == feed_operation::move
               ? feed.move_follower(request.follower, request.position)
               : feed.drop_follower(request.follower);
  });
}

std::string follower_change_text(const feed_request& request, const feed_report& before) {
  auto subject = "the follower " + in_quotes(request.follower);
  if (const auto follower =
          std::ranges::find(before.followers, request.follower, &follower_report::name);
      follower != before.followers.end())
    subject += " at position " + std::to_string(follower->position);
  if (request.operation == feed_operation::drop)
    return "an operator has dropped " + subject;
  return "an operator has moved " + subject + " to "
         + (request.position == feed_store::at_start ? "the start"
            : request.position == feed_store::at_head
                ? "the end, " + std::to_string(before.head) + " or later"
                : std::to_string(request.position));
}

} // namespace

void feed_commands::execute(const feed_request& request,
                            const std::function<void(expected<feed_response>)>& finish) {
  const auto feed =
      feed_store::of(region_.config().has_store() ? region_.store().transactional() : nullptr);
  if (!feed)
    return finish(fail(errc::disabled, feed.error().text));
  const auto response = std::make_shared<feed_response>();
  jobs_.run(
      [&region = region_, feed, request, response,
       deadline = region_.now() + clamp_limit(request.timeout) / 2] {
        return run_feed_request(region, *feed, request, deadline, *response);
      },
      [this, request, response, finish](const expected<void>& result) {
        if (result && !request.follower.empty())
          region_.reports().note_operator_action(follower_change_text(request, response->report));
        finish(result.map([&] { return std::move(*response); }));
      });
}

void feed_commands::schedule() {
  const auto poll = [this] {
    if (is_responsible())
      execute({}, std::bind_front(&feed_commands::publish_and_schedule, this));
    else
      publish_and_schedule({});
  };
  compat::send_after(&manager_, &manager_, poll_interval, directory_call{poll});
}

/// Any key selects one host of a type. Among the types of a database, the first one reports.
bool feed_commands::is_responsible() const {
  return region_.owner("") == region_.own_id()
         && std::ranges::none_of(published_feeds(cluster::of(region_.system())),
                                 [&](const auto& published) {
                                   return published.second.database == region_.store().identity()
                                          && published.second.type < region_.name();
                                 });
}

void feed_commands::publish_and_schedule(expected<feed_response> response) {
  auto node = cluster::of(region_.system());
  auto report = response ? std::move(response->report) : feed_report{};
  const auto total = report.followers.size();
  bool is_published = false;
  // A small `state-value-bytes-max` leaves fewer followers.
  for (auto limit = published_followers_max; limit > 0 && !is_published && !report.database.empty();
       limit /= 2) {
    report.followers.resize(std::min(total, limit));
    report.omitted_followers = total - report.followers.size();
    is_published = publish_if_changed(node, feed_report_key, region_.name(),
                                      to_bytes(report).value_or(byte_buffer{}));
  }
  if (!is_published)
    publish_if_changed(node, feed_report_key, region_.name(), std::nullopt);
  schedule();
}

std::vector<std::pair<node_id, feed_report>> published_feeds(const state_access& node) {
  std::vector<std::pair<node_id, feed_report>> feeds;
  std::set<std::string> seen;
  for (const auto& [type, hosts] :
       node.get_merged_map_state(feed_report_key).value_or(merged_map{}))
    for (const auto& [host, bytes] : hosts)
      if (auto report = from_bytes<feed_report>(bytes);
          report && seen.insert(report->database).second)
        feeds.emplace_back(host, std::move(*report));
  return feeds;
}

} // namespace caf_gossip::detail
