#include "caf_gossip/entities/erasure/erasure_search.hpp"

#include <algorithm>
#include <array>
#include <cassert>
#include <iterator>

#include "caf_gossip/entities/call_queue_key.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/message_kind.hpp"
#include "caf_gossip/entities/stored_call.hpp"
#include "caf_gossip/entities/work_report.hpp"

namespace caf_gossip::detail {

expected<void> erasure_search::run() {
  using enum searched_table;
  constexpr std::array order{events, followers, inboxes, records, inboxes};
  for (const auto& table : order) {
    const bool is_counted = table != inboxes || &table == &order.back();
    const auto on_page = [&](const auto& rows) { return examine(table, rows, is_counted); };
    if (auto done = source_.scan(table, on_page); !done)
      return done;
  }
  is_complete_ = true;
  return {};
}

bool erasure_search::may_remove(const std::string& key_hash) const {
  const bool is_tracked = !overflow_ || key_hash < *overflow_;
  return is_complete_ && is_tracked && !named_hashes_.contains(key_hash);
}

expected<void> erasure_search::examine(searched_table table, const std::vector<searched_row>& rows,
                                       bool is_counted) {
  mentions_.clear();
  for (const auto& row : rows)
    if (table == searched_table::events)
      add(row, row.owner, remnant_kind::stateless_event, false);
    else if (table == searched_table::followers)
      add(row, row.owner, remnant_kind::follower, true);
    else if (table == searched_table::inboxes)
      add_message(row);
    else if (auto added = add_record(row); !added)
      return added;
  if (auto done = drop_undeleted(); !done)
    return done;
  for (const searched_row* previous = nullptr; const auto& found : mentions_) {
    if (found.status == row_status::old_tombstone)
      keep_tombstone(found.key);
    // A message counts once, but each call in a record counts.
    const bool is_new_row = std::exchange(previous, found.row) != found.row;
    if (is_counted && (is_new_row || table == searched_table::records))
      ++remnants_[{found.kind, found.row->owner.type}];
  }
  return {};
}

void erasure_search::add(const searched_row& row, const row_id& entity, remnant_kind kind,
                         bool is_addressee) {
  const bool has_type = entity.type == type_.name || type_.former_names.contains(entity.type);
  if (has_type && !is_call_queue(entity.key))
    mentions_.push_back({&row, entity.key, kind, is_addressee});
}

void erasure_search::add_message(const searched_row& row) {
  if (is_work_report(row.bytes))
    return add(row, row.owner, remnant_kind::report, false);
  add(row, row.owner, remnant_kind::received_message, true);
  if (is_event(row.bytes))
    add(row, row.sender, remnant_kind::unread_event, false);
  else
    add(row, row.sender,
        is_call_queue(row.owner.key) ? remnant_kind::open_call : remnant_kind::sent_message, false);
  if (const auto call = decode_stored_call(row.bytes))
    add(row, {call->type, call->target}, remnant_kind::incoming_call, true);
}

expected<void> erasure_search::add_record(const searched_row& row) {
  const auto record = decode_record(row.bytes);
  if (!record)
    return fail(record.error().code, "cannot search a record of the type " + row.owner.type + ": "
                                         + record.error().text);
  for (const auto& request : record->calls.requests)
    add(row, request.receiver, remnant_kind::incoming_call, true);
  for (const auto& mark : decode_work_marks(record->unfinished))
    if (const auto call = decode_stored_call(mark.message); call && mark.receiver)
      add(row, {call->type, call->target}, remnant_kind::incoming_call, true);
  return source_.tokens_of(row.owner, record->calls).map([&](const token_map& tokens) {
    for (const auto& [token, caller] : tokens)
      // The token of a message that cannot return has only the type of its sender.
      if (caller.kind != caller_kind::ordinary || !caller.context.empty())
        add(row, caller.entity, remnant_kind::reply_token, false);
  });
}

expected<void> erasure_search::drop_undeleted() {
  if (mentions_.empty())
    return {};
  std::vector<std::string> keys;
  std::ranges::transform(mentions_, std::back_inserter(keys), &mention::key);
  std::ranges::sort(keys);
  keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
  return source_.look_up(keys).map([&](const std::vector<row_status>& statuses) {
    assert(statuses.size() == keys.size());
    for (auto& found : mentions_)
      found.status = statuses[static_cast<std::size_t>(std::ranges::lower_bound(keys, found.key)
                                                       - keys.begin())];
    // Earlier releases have removed tombstones that rows still name.
    std::erase_if(mentions_, [](const mention& found) {
      const bool is_new = found.status == row_status::absent && found.is_addressee;
      // The grace period of its `entity_deleted` may not have ended.
      const bool is_recent_event =
          found.status == row_status::new_tombstone && found.kind == remnant_kind::stateless_event;
      return found.status == row_status::live || is_new || is_recent_event;
    });
  });
}

void erasure_search::keep_tombstone(const std::string& key) {
  if (auto key_hash = source_.hash(key); !overflow_ || key_hash < *overflow_)
    named_hashes_.insert(std::move(key_hash));
  if (named_hashes_.size() > type_.named_max)
    overflow_ = std::move(named_hashes_.extract(std::prev(named_hashes_.end())).value());
}

} // namespace caf_gossip::detail
