#include "actors/entities/region/region_reports.hpp"

namespace caf_gossip {

void region_reports::set_unreadable(const std::string& key, const std::string& reason) {
  const std::lock_guard guard{mutex_};
  if (unreadable_.size() < unreadable_max || unreadable_.contains(key))
    unreadable_[key] = reason;
  has_unreadable_ = true;
}

void region_reports::clear_unreadable(const std::string& key) {
  if (!has_unreadable_)
    return;
  const std::lock_guard guard{mutex_};
  unreadable_.erase(key);
  has_unreadable_ = !unreadable_.empty();
}

std::string region_reports::unreadable_reason(const std::string& key) const {
  const std::lock_guard guard{mutex_};
  const auto found = unreadable_.find(key);
  return found == unreadable_.end() ? std::string{} : found->second;
}

void region_reports::release(shard_id shard) {
  const std::lock_guard guard{mutex_};
  std::erase_if(unreadable_,
                [shard](const auto& item) { return shard_of(item.first, shard_count) == shard; });
  has_unreadable_ = !unreadable_.empty();
}

std::optional<std::uint64_t> region_reports::add_missed(std::size_t count, time_point now) {
  const std::lock_guard guard{mutex_};
  missed_ += count;
  if (now < next_log_)
    return std::nullopt;
  next_log_ = now + log_interval;
  return missed_;
}

void region_reports::add_to(entity_stats& stats) const {
  const std::lock_guard guard{mutex_};
  stats.unreadable = unreadable_.size();
  stats.dropped = missed_;
}

} // namespace caf_gossip
