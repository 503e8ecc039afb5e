/// An `inbox_table` with a model of its store and its entities. A step of 10 ms has one query, the
/// turns that can run, and one commit.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/entities/inbox/inbox_table.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

/// The first character of a payload selects the handler: 'T' throws, 'U' is unknown, 'C' crashes
/// the host, and the store refuses 'R'. 'W' waits for a response, 'K' then crashes, and 'H' crashes
/// while it waits.
struct inbox_host {
  using source = detail::inbox_table::source;

  inbox_host() { restart(); }

  /// A new process finds the stored messages.
  void restart() {
    waiting_.clear();
    consumed_.clear();
    running_.clear();
    table.emplace(settings, actions, lock, limits);
    for (const auto& [key, messages] : stored)
      table->note(key, source::scan, true, now);
  }

  inbox_message& insert(const std::string& sender, const std::string& payload,
                        const std::string& key = "a") {
    ++position;
    return stored[key][position] = {{position}, {"t", sender}, payload};
  }
  inbox_message& add(const std::string& sender, const std::string& payload,
                     const std::string& key = "a") {
    table->note(key, source::hint, false, now);
    return insert(sender, payload, key);
  }
  /// Gives each of these receivers its messages, as if a scan had found them.
  void add_backlog(std::size_t receivers, std::size_t each, const std::string& payload) {
    for (std::size_t key = 0; key < receivers; ++key) {
      for (std::size_t count = 0; count < each; ++count)
        insert("x", payload, std::to_string(key));
      table->note(std::to_string(key), source::scan, false, now);
    }
  }

  /// Returns how many inboxes the query has read.
  std::size_t serve() {
    if (!table->has_lookups())
      return 0;
    detail::effect_query query;
    table->fill(query, now);
    if (on_query)
      on_query(query);
    expected<detail::effect_rows> rows;
    for (const auto& change : query.marks)
      if (!is_store_down)
        apply(change);
    for (const auto& inbox : query.inboxes)
      rows->inboxes.push_back(read(inbox));
    if (is_store_down)
      rows = fail(errc::timeout, "is down");
    table->finish(rows, now);
    return query.inboxes.size();
  }

  /// Returns the first characters of the payloads whose handlers have started.
  std::string pass(duration span) {
    for (const auto end = now + span; now < end; now += 10ms) {
      serve();
      while (!waiting_.empty() && waiting_.begin()->first <= now) {
        const auto key = waiting_.extract(waiting_.begin()).mapped();
        if (running_.at(key).is_suspect && kind_of(key) != 'H')
          table->continues(key);
        else
          conclude(key);
      }
      for (auto inbox = next(); inbox; inbox = next())
        if (auto action = table->begin(inbox->key, now))
          run(*action);
      if (commits)
        for (const auto& [key, messages] : std::exchange(consumed_, {}))
          commit(key, messages);
    }
    return std::exchange(log_, {});
  }
  [[nodiscard]] bool delivers(char kind, duration span) {
    return pass(span).find(kind) != std::string::npos;
  }

  [[nodiscard]] std::size_t count(message_mark mark) const {
    std::size_t result = 0;
    for (const auto& [key, messages] : stored)
      for (const auto& [place, message] : messages)
        result += message.mark == mark ? 1U : 0U;
    return result;
  }
  [[nodiscard]] inbox_message& first() { return stored.at("a").begin()->second; }
  [[nodiscard]] const detail::delayed_messages& delayed(detail::delay_reason reason) const {
    return table->report().delayed.at(static_cast<std::size_t>(reason));
  }

  inbox_page read(const inbox_query& query) {
    const auto& messages = stored[query.receiver.key];
    inbox_page page{.has_details = has_details};
    auto next = messages.upper_bound(query.after.history == history ? query.after.position : 0);
    if (query.from_position)
      next = messages.lower_bound(*query.from_position);
    auto left = *query.limits;
    for (std::size_t rows = 0;
         next != messages.end() && left.messages > 0 && (rows < query.rows_max || !has_details);
         ++next, ++rows, ++examined) {
      const auto& message = next->second;
      if ((message.mark == message_mark::parked && !query.with_parked)
          || std::ranges::binary_search(query.skipped_senders, message.sender))
        continue;
      if (message.payload.size() > left.bytes) {
        page.next_bytes = message.payload.size();
        break;
      }
      left = {left.messages - 1, left.bytes - message.payload.size()};
      page.messages.push_back(message);
    }
    page.has_more = next != messages.end();
    const auto end = page.has_more ? next->first : position + 1;
    if (has_details)
      page.next = {std::min(end, unsettled.value_or(end)) - 1, history};
    return page;
  }

  entity_config settings;
  detail::delivery_limits limits;
  entity_actions actions;
  std::shared_ptr<detail::wakeup_lock> lock = std::make_shared<detail::wakeup_lock>();
  std::optional<detail::inbox_table> table;
  std::map<std::string, std::map<std::int64_t, inbox_message>> stored;
  std::int64_t position = 0;
  /// The first position whose commit is still running.
  std::optional<std::int64_t> unsettled;
  std::uint64_t history = 1;
  /// Otherwise it is a user's store, which also has no cursor.
  bool has_details = true;
  bool is_store_down = false;
  bool commits = true;
  bool conflicts = false;
  std::function<void(const std::string& key, const inbox_message&)> on_commit;
  /// May advance `now`, as a slow store does.
  std::function<void(const detail::effect_query&)> on_query;
  duration response_time = 1s;
  std::size_t examined = 0;
  std::size_t crashes = 0;
  time_point now{1h};

private:
  void apply(const mark_change& change) {
    auto& messages = stored[change.receiver.key];
    if (!change.id) {
      for (auto& [place, message] : messages)
        if (message.mark == message_mark::parked)
          message = {message.id, message.sender, message.payload};
    } else if (const auto found = messages.find(change.id->position); found != messages.end()) {
      found->second.mark = change.mark;
      if (!change.failure || !has_details)
        return;
      found->second.attempts = change.failure->attempts;
      found->second.evidence = change.failure->evidence;
      found->second.last_error = change.failure->text;
    }
  }

  std::optional<detail::inbox_table::ready_inbox> next() {
    auto inbox = table->next_ready(now);
    return inbox ? inbox : table->next_starting();
  }
  [[nodiscard]] char kind_of(const std::string& key) const {
    return running_.at(key).message->payload.at(0);
  }

  void run(const entity_action::deliver_durable& action) {
    if (!action.message)
      return conclude(action.key);
    running_[action.key] = action;
    const char kind = (log_ += kind_of(action.key)).back();
    if (kind != 'W' && kind != 'K' && kind != 'H')
      return conclude(action.key);
    waiting_.emplace(now + response_time, action.key);
    if (action.is_suspect)
      table->awaits(action.key);
  }

  void conclude(const std::string& key) {
    using enum detail::delay_reason;
    const char kind = kind_of(key);
    if (kind == 'C' || kind == 'K' || kind == 'H') {
      ++crashes;
      return restart();
    }
    if (kind == 'T' || kind == 'U')
      return table->handled(key, failure_, kind == 'T' ? handler_failed : unknown_message, now);
    consumed_[key].push_back(*running_.at(key).message);
    table->handled(key, std::nullopt, handler_failed, now);
  }

  void commit(const std::string& key, const std::vector<inbox_message>& messages) {
    if (conflicts || std::ranges::count(messages, "R", &inbox_message::payload) > 0) {
      std::erase_if(waiting_, [&](const auto& response) { return response.second == key; });
      return table->discarded(key, conflicts ? nullptr : &failure_, now);
    }
    for (const auto& message : messages) {
      if (on_commit)
        on_commit(key, message);
      stored[key].erase(message.id.position);
    }
    table->committed(key, messages.size(), now);
  }

  const error failure_{errc::entity_failed, "failed"};
  std::map<std::string, entity_action::deliver_durable> running_;
  std::multimap<time_point, std::string> waiting_;
  std::map<std::string, std::vector<inbox_message>> consumed_;
  std::string log_;
};

} // namespace caf_gossip::test
