#include "caf_gossip/tables/subscriptions.hpp"

#include <utility>

namespace caf_gossip::data {

expected<subscription_id> subscriptions::add(bool with_snapshot) {
  if (all_.size() >= limits_.subscriptions_max)
    return fail(errc::limit_reached, "the table has reached its limit of "
                                         + std::to_string(all_.size()) + " subscriptions");
  all_[++last_id_].cursor = with_snapshot ? 0 : scan_end;
  return last_id_;
}

void subscriptions::on_change(std::string_view key) {
  for (auto& [id, subscriber] : all_) {
    if (subscriber.cursor == 0 || subscriber.keys.contains(key))
      continue;
    subscriber.keys.emplace(key);
    subscriber.bytes += row_overhead_bytes + key.size();
    if (subscriber.bytes > limits_.subscription_bytes_max) {
      subscriber = {};
      ++restarts_;
    }
  }
}

std::optional<change_batch> subscriptions::next_batch(subscription_id id, const table_state& state,
                                                      unix_time wall) {
  const auto found = all_.find(id);
  if (found == all_.end() || !found->second.has_batch())
    return std::nullopt;
  auto& subscriber = found->second;
  if (subscriber.cursor != scan_end) {
    auto listed = list_entries(state, subscriber.cursor, wall);
    const bool is_first = std::exchange(subscriber.cursor, listed.next) == 0;
    return change_batch{is_first, listed.next == scan_end, std::move(listed.entries), {}};
  }
  change_batch batch{false, true, {}, {}};
  for (std::size_t bytes = 0; bytes < entry_page_bytes && !subscriber.keys.empty();) {
    auto key = std::move(subscriber.keys.extract(subscriber.keys.begin()).value());
    subscriber.bytes -= row_overhead_bytes + key.size();
    bytes += row_overhead_bytes + key.size();
    if (auto current = find_entry(state, key, wall)) {
      bytes += current->value.size();
      batch.changed.push_back(std::move(*current));
    } else {
      batch.removed.push_back(std::move(key));
    }
  }
  return batch;
}

} // namespace caf_gossip::data
