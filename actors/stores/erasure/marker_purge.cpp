#include "actors/stores/erasure/marker_purge.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <limits>
#include <map>
#include <optional>
#include <thread>
#include <utility>
#include <vector>

#include "actors/stores/monitored_call.hpp"
#include "caf_gossip/detail/group_support.hpp"
#include "caf_gossip/entities/call_queue_key.hpp"
#include "caf_gossip/entities/request_format.hpp"
#include "caf_gossip/entities/work_report.hpp"

namespace caf_gossip::detail {

namespace {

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
