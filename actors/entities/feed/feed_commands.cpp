#include "actors/entities/feed/feed_commands.hpp"

#include <algorithm>
#include <charconv>
#include <memory>
#include <set>
#include <string_view>

#include "actors/entities/feed/event_pages.hpp"
#include "actors/entities/hosts/host_directory.hpp"
#include "actors/entities/hosts/published_stats.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/stores/feed/feed_store.hpp"
#include "actors/stores/feed/follower_table.hpp"
#include "actors/stores/inbox_admin.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities/feed/event_format.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip::detail {

namespace {

constexpr std::string_view feed_report_key = "caf.feed";
constexpr std::size_t published_followers_max = 32;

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
        const auto now_ms = region.time_of_day() / std::chrono::milliseconds{1};
        auto count = counts.begin();
        report.unnumbered_seconds = message_age(count->oldest_sent_at, now_ms).value_or(0) / 1000;
        for (const auto& follower : status->followers) {
          const bool is_entity = !follower.source_type.empty();
          const auto inbox = is_entity ? *++count : inbox_count{};
          // A stuck follower has no unread event until its inbox is full.
          const auto lag_ms =
              std::max(follower.lag_ms, message_age(inbox.oldest_sent_at, follower.now_ms));
          const auto position =
              is_entity && follower.is_valid ? follower.read_up_to : follower.cursor.position;
          report.followers.push_back({follower.name, follower.source_type, follower.target.type,
                                      position, lag_ms.value_or(0) / 1000, inbox.size.waiting,
                                      inbox.size.parked});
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
    const bool may_repeat = request.operation == feed_operation::move_and_repeat;
    const bool is_move = may_repeat || request.operation == feed_operation::move;
    if (!is_move && request.operation != feed_operation::drop)
      return {};
    if (region.now() >= deadline)
      return fail(errc::timeout, "the store is too slow; the follower is unchanged");
    return is_move ? follower_table{feed}.move(request.follower, request.position, may_repeat)
                   : follower_table{feed}.drop(request.follower);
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
  if (request.position == feed_store::at_resume)
    return "an operator has resumed " + subject;
  return "an operator has moved " + subject + " to "
         + (request.position == feed_store::at_start ? "the start"
            : request.position == feed_store::at_head
                ? "the end, " + std::to_string(before.head) + " or later"
                : std::to_string(request.position));
}

/// An empty report withdraws the previous report.
void publish_feed_report(shard_region& region, feed_report report) {
  auto node = cluster::of(region.system());
  const auto total = report.followers.size();
  bool is_published = false;
  // A small `state-value-bytes-max` leaves fewer followers.
  for (auto limit = published_followers_max; limit > 0 && !is_published && !report.database.empty();
       limit /= 2) {
    report.followers.resize(std::min(total, limit));
    report.omitted_followers = total - report.followers.size();
    is_published = publish_if_changed(node, feed_report_key, region.name(),
                                      to_bytes(report).value_or(byte_buffer{}));
  }
  if (!is_published)
    publish_if_changed(node, feed_report_key, region.name(), std::nullopt);
}

} // namespace

void execute_feed_request(shard_region& region, inspection_jobs& jobs, const feed_request& request,
                          const std::function<void(expected<feed_response>)>& finish) {
  const auto feed =
      feed_store::of(region.config().has_store() ? region.store().transactional() : nullptr);
  if (!feed)
    return finish(fail(errc::disabled, feed.error().text));
  const auto response = std::make_shared<feed_response>();
  jobs.run(
      [&region, feed, request, response,
       deadline = region.now() + clamp_limit(request.timeout) / 2] {
        return run_feed_request(region, *feed, request, deadline, *response);
      },
      [&region, request, response, finish](const expected<void>& result) {
        if (result && !request.follower.empty())
          region.reports().note_operator_action(follower_change_text(request, response->report));
        finish(result.map([&] { return std::move(*response); }));
      });
}

void report_feed(shard_region& region, inspection_jobs& jobs, std::function<void()> done) {
  const auto finish = [&region, done = std::move(done)](expected<feed_response> response) {
    publish_feed_report(region, response ? std::move(response->report) : feed_report{});
    done();
  };
  // No gossip says which types have events, so the only known rival is a type with a report.
  std::optional<reporter_id> published;
  for (const auto& [host, report] : published_feeds(cluster::of(region.system())))
    if (report.database == region.store().identity())
      published = {report.type, host};
  const auto rivals = [&] { return std::set{published ? published->first : region.name()}; };
  if (host_directory::of(region.system()).reports_for(region.name(), rivals)
      || stands_in({region.name(), region.own_id()}, region.owner(""), published))
    execute_feed_request(region, jobs, {}, finish);
  else
    finish({});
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
