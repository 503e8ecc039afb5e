#include "caf_gossip/entities/placement/shard_ancestry.hpp"

#include <algorithm>

namespace caf_gossip::detail {

shard_ancestry::shard_ancestry(const shard_content& content)
    : bases_(content.history), gap_epoch_(content.gap_epoch) {
  bases_.push_back(content.base);
}

shard_ancestry::shard_ancestry(const claimed_shard& claim) : bases_(claim.history) {
  if (!bases_.empty() && bases_.back().epoch == 0) {
    gap_epoch_ = bases_.back().changes;
    bases_.pop_back();
  }
  bases_.push_back(claim.base);
}

/// No copy has the epoch 0, so that marks the last entry as the gap.
std::vector<shard_version> shard_ancestry::announced_history(const shard_content& content) {
  auto history = content.history;
  history.push_back({0, content.gap_epoch});
  return history;
}

std::optional<shard_version> shard_ancestry::last_of(std::uint64_t epoch) const {
  const auto found = std::ranges::find(bases_, epoch, &shard_version::epoch);
  return found == bases_.end() ? std::nullopt : std::optional{*found};
}

bool shard_ancestry::includes(shard_version change) const {
  const auto last = last_of(change.epoch);
  return last && change <= *last;
}

/// A lone base, without a history, proves nothing.
bool shard_ancestry::is_unbroken_since(const shard_content& copy, std::uint64_t epoch) const {
  return gap_epoch_ == copy.gap_epoch && bases_.size() > 1 && copy.gap_epoch <= epoch
         && epoch < bases_.front().epoch;
}

} // namespace caf_gossip::detail
