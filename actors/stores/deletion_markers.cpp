#include "actors/stores/deletion_markers.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <limits>
#include <map>
#include <optional>
#include <thread>
#include <utility>
#include <vector>

#include "actors/entities/serialization/stored_messages.hpp"
#include "actors/stores/monitored_call.hpp"
#include "caf_gossip/detail/group_support.hpp"
#include "caf_gossip/entities/call_queue_key.hpp"
#include "caf_gossip/entities/request_format.hpp"
#include "caf_gossip/entities/work_report.hpp"

namespace caf_gossip::detail {

namespace {

/// A retry keeps the last error, so an operator can still deliver a parked return.
bool is_new_return(const inbox_message& message) {
  return is_returned(message.payload) && !message.has_failed();
}

/// Purges one page of markers.
class marker_sweep {
public:
  marker_sweep(transactional_store& store, inbox_admin& inboxes, const std::string& type,
               const std::atomic<bool>& is_cancelled, purge_report& outcome)
      : store_(store),
        inboxes_(inboxes),
        type_(type),
        is_cancelled_(is_cancelled),
        outcome_(outcome) {}

  /// The pages are no snapshot. But a message that the search for senders misses has been consumed,
  /// so the later search for returns finds its return.
  expected<void> run(std::vector<deletion_marker> markers) {
    for (const auto& marker : markers) {
      is_needed_[marker.key_hash] = false;
      deleted_at_[marker.key_hash] = marker.deleted_at();
    }
    const auto types = inboxes_.list_types({}, std::numeric_limits<int>::max());
    if (!types)
      return tl::unexpected<error>{types.error()};
    for (const auto& type : *types)
      if (auto done = for_each_page(type, &marker_sweep::find_senders); !done)
        return done;
    if (auto done = for_each_page(type_, &marker_sweep::discard_returns); !done || is_cancelled_)
      return done;
    std::erase_if(markers, [this](const auto& marker) { return is_needed_[marker.key_hash]; });
    return inboxes_.remove_markers(type_, markers);
  }

private:
  using page_step = expected<void> (marker_sweep::*)(const std::string&,
                                                     const std::vector<inbox_row>&);

  /// Lets entities use the store, whose locks are not fair.
  static constexpr std::chrono::milliseconds page_pause{2};

  expected<void> for_each_page(const std::string& type, page_step step) {
    for (inbox_range range{type}; !is_cancelled_; std::this_thread::sleep_for(page_pause)) {
      auto done = inboxes_.read(range).and_then([&](const inbox_rows& page) {
        range.after = page.next;
        return (this->*step)(type, page.rows);
      });
      if (!done || !range.after)
        return done;
    }
    return {};
  }

  expected<void> find_senders(const std::string& type, const std::vector<inbox_row>& rows) {
    std::vector<inbox_edit> calls;
    for (const auto& row : rows) {
      if (row.sender.type != type_ || is_work_report(row.payload))
        continue;
      const auto marker = is_needed_.find(key_hash(row.sender.key));
      if (marker == is_needed_.end())
        continue;
      // Only a host of the service would consume the withdrawal of a discarded call.
      const bool belongs_to_call = is_request(row.payload) || is_withdrawal(row.payload);
      // A later call is of a recreated entity, which may have quit since.
      const bool precedes_deletion = row.sent_at <= deleted_at_.at(marker->first);
      if (type.starts_with(service_type_prefix) && belongs_to_call && precedes_deletion)
        calls.push_back({row, inbox_edit::action::discard});
      else
        marker->second = true;
    }
    return calls.empty() ? expected<void>{} : withdraw(type, std::move(calls));
  }

  /// The calls get no response, because that would name the entity again.
  expected<void> withdraw(const std::string& service, std::vector<inbox_edit> calls) {
    std::vector<std::string> callers;
    callers.reserve(calls.size());
    for (const auto& call : calls)
      callers.push_back(call.row.sender.key);
    // After the read, so that a recreated entity keeps its calls.
    const auto tags = with_count(store_.load_tags(type_, callers), callers.size());
    if (!tags)
      return tl::unexpected<error>{tags.error()};
    std::vector<inbox_edit> edits;
    for (std::size_t index = 0; index < calls.size(); ++index)
      if (is_epoch_tag((*tags)[index]))
        edits.push_back(std::move(calls[index]));
      else
        is_needed_[key_hash(callers[index])] = true;
    if (edits.empty())
      return {};
    return inboxes_.edit(service, edits).map([&](const std::vector<bool>& is_applied) {
      for (std::size_t index = 0; index < edits.size(); ++index)
        if (!is_applied[index]) { // It has got its response meanwhile.
          is_needed_[key_hash(edits[index].row.sender.key)] = true;
        } else if (is_request(edits[index].row.payload)) {
          ++outcome_.withdrawn_calls;
          ++outcome_.discarded_messages;
        }
    });
  }

  expected<void> discard_returns(const std::string&, const std::vector<inbox_row>& rows) {
    std::vector<inbox_edit> edits;
    std::optional<std::string> checked_key;
    for (const auto& row : rows) {
      // A response that arrives after the deletion becomes a report.
      if ((!is_returned(row.payload) && !is_work_report(row.payload))
          || !is_needed_.contains(key_hash(row.key)))
        continue;
      // Each page checks again, because the entity may have been recreated meanwhile.
      if ((row.is_parked || purged_key_ == row.key)
          && std::exchange(checked_key, row.key) != row.key) {
        const auto tags = store_.load_tags(type_, {&row.key, 1});
        if (!tags)
          return tl::unexpected<error>{tags.error()};
        // Absent, and not written for a grace period.
        purged_key_ = is_epoch_tag(tags->front()) ? checked_key : std::nullopt;
      }
      // With `block_sender`, further returns wait behind the parked ones.
      if (purged_key_ == row.key && (row.is_parked || !row.has_failed()))
        edits.push_back({row, inbox_edit::action::discard, row.is_parked});
      else
        is_needed_[key_hash(row.key)] = true;
    }
    if (edits.empty())
      return {};
    return inboxes_.edit(type_, edits).map([this](const std::vector<bool>& is_applied) {
      outcome_.discarded_messages += static_cast<std::size_t>(std::ranges::count(is_applied, true));
    });
  }

  transactional_store& store_;
  inbox_admin& inboxes_;
  const std::string& type_;
  const std::atomic<bool>& is_cancelled_;
  purge_report& outcome_;
  /// By the key hashes of the markers.
  std::map<std::string, bool> is_needed_;
  std::map<std::string, std::int64_t> deleted_at_;
  /// The last receiver whose returns are discarded.
  std::optional<std::string> purged_key_;
};

} // namespace

expected<std::set<row_id>> find_deleted(transactional_store& store,
                                        const std::set<row_id>& entities,
                                        const std::set<row_id>& presumed) {
  std::set<row_id> deleted;
  if (entities.empty())
    return deleted;
  std::vector<receipt_key> lookups;
  lookups.reserve(entities.size());
  for (const auto& entity : entities)
    lookups.push_back({entity, std::string{deletion_marker::receipt_id}});
  const auto markers = with_count(store.load_receipts(lookups), lookups.size());
  if (!markers)
    return tl::unexpected<error>{markers.error()};
  std::map<std::string, std::vector<std::string>> marked;
  for (std::size_t index = 0; index < lookups.size(); ++index)
    if ((*markers)[index] || presumed.contains(lookups[index].entity))
      marked[lookups[index].entity.type].push_back(lookups[index].entity.key);
  for (const auto& [type, keys] : marked) {
    const auto rows = with_count(store.load_rows(type, keys), keys.size());
    if (!rows)
      return tl::unexpected<error>{rows.error()};
    for (std::size_t index = 0; index < keys.size(); ++index)
      if ((*rows)[index].state.empty())
        deleted.insert({type, keys[index]});
  }
  return deleted;
}

expected<void> park_after_deletions(transactional_store& store,
                                    std::span<const inbox_query> queries,
                                    std::span<inbox_page> pages) {
  std::set<row_id> receivers;
  std::set<row_id> presumed;
  for (std::size_t index = 0; index < pages.size(); ++index)
    for (const auto& message : pages[index].messages)
      if (is_new_return(message)) {
        receivers.insert(queries[index].receiver);
        if (is_deferred_return(message.payload))
          presumed.insert(queries[index].receiver);
      }
  const auto deleted = find_deleted(store, receivers, presumed);
  if (!deleted)
    return tl::unexpected<error>{deleted.error()};
  std::vector<mark_change> marks;
  for (std::size_t index = 0; index < pages.size(); ++index) {
    const bool is_deleted = deleted->contains(queries[index].receiver);
    for (auto& message : pages[index].messages)
      if (const bool is_refusal = is_withheld(message.payload) && !message.has_failed();
          is_refusal || (is_deleted && is_new_return(message))) {
        message.mark = message_mark::parked;
        message.last_error = is_refusal
                                 ? "the receiver was deleted with an open promise, so the request "
                                   "may have taken effect; a retry delivers this refusal"
                                 : "returned to a deleted entity; a retry creates the entity";
        marks.push_back({queries[index].receiver, message.id, message.mark,
                         message_failure{.text = message.last_error}});
      }
    // A parked event was read without its payload, and must stay to hold its source.
    if (!marks.empty() && !queries[index].with_parked && !queries[index].with_parked_payloads)
      std::erase_if(pages[index].messages, [](const auto& message) {
        return message.mark == message_mark::parked && !message.payload.empty();
      });
  }
  return marks.empty() ? expected<void>{} : store.mark_messages(marks);
}

expected<void> purge_markers(transactional_store& store, inbox_admin& inboxes,
                             const std::string& type, const std::atomic<bool>& is_cancelled,
                             purge_report& outcome) {
  for (deletion_marker after; !is_cancelled;) {
    auto markers = inboxes.list_markers(type, after);
    if (!markers || markers->empty())
      return markers.map([](const auto&) {});
    after = markers->back();
    marker_sweep sweep{store, inboxes, type, is_cancelled, outcome};
    if (auto done = sweep.run(std::move(*markers)); !done)
      return done;
  }
  return {};
}

} // namespace caf_gossip::detail
