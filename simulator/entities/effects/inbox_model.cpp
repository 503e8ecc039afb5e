#include "simulator/entities/effects/inbox_model.hpp"

#include <algorithm>
#include <cassert>
#include <set>
#include <utility>

#include "caf_gossip/entities/effect_query.hpp"

namespace caf_gossip::test {

void inbox_model::reserve(write_tag tag, std::size_t messages, time_point until) {
  if (messages == 0)
    return;
  const auto first = last_position_ + 1;
  last_position_ += static_cast<std::int64_t>(messages);
  reservations_[tag] = {first, last_position_, until};
}

void inbox_model::insert(const row_id& sender, write_tag tag, const outbox_message& message,
                         wake_time sent_at) {
  const auto reserved = reservations_.find(tag);
  const auto position =
      reserved == reservations_.end() ? ++last_position_ : reserved->second.next++;
  if (reserved != reservations_.end() && position == reserved->second.last)
    reservations_.erase(reserved);
  auto& target = inboxes_[message.receiver];
  target.shard = static_cast<std::uint16_t>(message.shard % scanned_shards);
  target.messages[position] = {
      {position, tag}, sender, message.payload, message_mark::none, has_details ? sent_at : 0};
}

bool inbox_model::contains(const row_id& receiver, inbox_id id) const {
  const auto& messages = messages_of(receiver);
  const auto found = messages.find(id.position);
  return found != messages.end() && found->second.id == id;
}

bool inbox_model::is_unmarked(const row_id& receiver, inbox_id id) const {
  const auto& message = messages_of(receiver).at(id.position);
  return message.mark == message_mark::none && message.evidence == 0 && !message.has_failed();
}

std::vector<inbox_message> inbox_model::all() const {
  std::vector<inbox_message> messages;
  for (const auto& [receiver, content] : inboxes_)
    for (const auto& [position, message] : content.messages)
      messages.push_back(message);
  return messages;
}

std::vector<row_id> inbox_model::receivers() const {
  std::vector<row_id> receivers;
  receivers.reserve(inboxes_.size());
  for (const auto& [receiver, content] : inboxes_)
    receivers.push_back(receiver);
  return receivers;
}

void inbox_model::erase(const row_id& receiver, inbox_id id) {
  auto& messages = inboxes_.at(receiver).messages;
  messages.erase(id.position);
  if (messages.empty())
    inboxes_.erase(receiver);
}

void inbox_model::mark(const mark_change& change) {
  meter_.charge(change.id ? 1 : messages_of(change.receiver).size());
  if (!change.id && inboxes_.contains(change.receiver))
    for (auto& [position, message] : inboxes_.at(change.receiver).messages)
      if (message.mark == message_mark::parked) {
        message.mark = change.mark;
        message.attempts = 0;
        message.evidence = 0;
      }
  if (!change.id || !contains(change.receiver, *change.id))
    return;
  auto& message = inboxes_.at(change.receiver).messages.at(change.id->position);
  message.mark = change.mark;
  if (change.failure && has_details) {
    message.attempts = change.failure->attempts;
    message.evidence = change.failure->evidence;
    if (!change.failure->text.empty())
      message.last_error = change.failure->text;
  }
  if (on_marked)
    on_marked(change.receiver, message);
  if (change.mark == message_mark::parked)
    on_parked(message);
}

void inbox_model::fail_over() {
  ++history_;
  reservations_.clear();
  last_position_ = settled_ = 0;
  for (const auto& [receiver, source] : inboxes_)
    last_position_ = std::max(last_position_, source.messages.rbegin()->first);
}

inbox_page inbox_model::read(const inbox_query& query) {
  assert(query.rows_max > 0);
  if (!has_details && query.with_parked && size_of(query.receiver).parked > 0)
    return {};
  const auto& messages = messages_of(query.receiver);
  const auto limits = query.limits.value_or(inbox_limits{});
  const std::set<row_id> skipped{query.skipped_senders.begin(), query.skipped_senders.end()};
  inbox_page page{.next = settled(), .has_details = has_details};
  std::size_t examined = 0;
  std::size_t bytes = 0;
  auto next = messages.lower_bound(query.from_position.value_or(position_of(query.after) + 1));
  for (; next != messages.end() && page.messages.size() < limits.messages
         && (examined < query.rows_max || !has_details);
       ++next, ++examined) {
    const auto& message = next->second;
    const bool is_parked = message.mark == message_mark::parked && !query.with_parked_payloads;
    if (skipped.contains(message.sender) || (is_parked && !query.with_parked))
      continue;
    bytes += is_parked ? 0 : message.payload.size();
    if (bytes > limits.bytes && (query.limits || !page.messages.empty())) {
      page.next_bytes = message.payload.size();
      break;
    }
    page.messages.push_back(message);
    if (is_parked)
      page.messages.back().payload.clear();
  }
  meter_.charge(std::max<std::size_t>(examined, 1));
  page.has_more = next != messages.end() || (!has_details && !page.messages.empty());
  is_settling_requested_ =
      !query.from_position && next != messages.end() && next->first - 1 > settled_;
  if (next != messages.end())
    page.next.position = std::min(page.next.position, next->first - 1);
  return page;
}

receiver_page inbox_model::scan(const receiver_query& query) {
  assert(query.limit > 0);
  receiver_page page{.floor = settled()};
  auto next = query.after_key ? inboxes_.upper_bound({query.type, *query.after_key})
                              : inboxes_.lower_bound({query.type, {}});
  for (std::size_t examined = 1;
       next != inboxes_.end() && next->first.type == query.type && !page.resume_after;
       ++next, ++examined) {
    const auto& [receiver, source] = *next;
    meter_.charge(1);
    if (examined == query.limit)
      page.resume_after = receiver.key;
    const auto first = source.messages.upper_bound(position_of(query.floor));
    if (first == source.messages.end())
      continue;
    page.floor.position = std::min(page.floor.position, first->first - 1);
    if (query.shards[source.shard])
      page.receivers.push_back(
          {receiver.key, has_details && first->second.mark == message_mark::parked});
  }
  return page;
}

inbox_count inbox_model::count(const count_query& query) {
  assert(query.rows_max > 0);
  const auto& messages = messages_of(query.receiver);
  inbox_count result;
  for (auto next = messages.upper_bound(query.after);
       next != messages.end() && !result.resume_after; ++next) {
    const auto& [position, message] = *next;
    const bool is_parked = message.mark == message_mark::parked;
    ++(is_parked ? result.size.parked : result.size.waiting);
    if (!is_parked && detail::is_sent_earlier(message.sent_at, result.oldest_sent_at))
      result.oldest_sent_at = message.sent_at;
    if (has_details && result.size.waiting + result.size.parked == query.rows_max)
      result.resume_after = position;
  }
  meter_.charge(std::max<std::size_t>(result.size.waiting + result.size.parked, 1));
  return result;
}

inbox_size inbox_model::size_of(const row_id& receiver) const {
  inbox_size size;
  for (const auto& [position, message] : messages_of(receiver))
    ++(message.mark == message_mark::parked ? size.parked : size.waiting);
  return size;
}

const inbox_model::message_map& inbox_model::messages_of(const row_id& receiver) const {
  static const message_map none;
  const auto found = inboxes_.find(receiver);
  return found == inboxes_.end() ? none : found->second.messages;
}

std::int64_t inbox_model::position_of(inbox_cursor cursor) const {
  return cursor.history == history_ ? cursor.position : 0;
}

inbox_cursor inbox_model::settled() {
  std::erase_if(reservations_,
                [this](const auto& item) { return item.second.until < world_.now(); });
  if (std::exchange(is_settling_requested_, false) || !settles_lazily) {
    settled_ = last_position_;
    for (const auto& [tag, reserved] : reservations_)
      settled_ = std::min(settled_, reserved.next - 1);
  }
  return has_details ? inbox_cursor{settled_, history_} : inbox_cursor{};
}

} // namespace caf_gossip::test
