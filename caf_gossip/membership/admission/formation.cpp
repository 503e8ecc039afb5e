#include "caf_gossip/membership/admission/formation.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace caf_gossip {

namespace {

constexpr std::chrono::seconds first_seed_waits{1};
constexpr std::chrono::seconds others_wait{3};

/// A joining node asks at least every few seconds. Who has not been heard for so long is gone.
constexpr std::chrono::seconds forget_after{15};

} // namespace

void formation::start(const std::vector<authority>& seeds, bool is_first_seed, time_point now) {
  stop();
  since_ = now;
  use(seeds, is_first_seed, now);
}

void formation::stop() {
  since_ = never;
  refused_until_.reset();
  seeds_.clear();
  others_.clear();
}

void formation::use(const std::vector<authority>& seeds, bool is_first_seed, time_point now) {
  if (since_ == never)
    return;
  is_first_seed_ = is_first_seed;
  const auto before = std::exchange(seeds_, {});
  for (const auto& seed : seeds) {
    const auto known = before.find(seed);
    seeds_.emplace(seed, known == before.end() ? now + first_seed_waits : known->second);
  }
}

void formation::hold_until(time_point when, time_point now) {
  if (std::exchange(held_until_, when) > when && since_ != never)
    since_ = now; // Only now do the others know whom to ask, too.
}

void formation::is_itself(const authority& seed, bool is_first_seed) {
  no_cluster_at(seed);
  is_first_seed_ = is_first_seed_ || is_first_seed;
}

void formation::no_cluster_at(const authority& seed) {
  if (const auto found = seeds_.find(seed); found != seeds_.end())
    found->second = {};
}

void formation::is_joining(const node_id& other, time_point now) {
  if (since_ != never && (others_.size() < others_max || others_.contains(other)))
    others_.insert_or_assign(other, now);
}

void formation::refused(duration pause_max, time_point now) {
  refused_until_ = now + std::max<duration>(forget_after, 3 * pause_max);
}

bool formation::is_lowest(const node_id& self, time_point now) const {
  bool hears_somebody = false;
  for (const auto& [id, heard_at] : others_) {
    if (heard_at + forget_after < now)
      continue;
    hears_somebody = true;
    if (id < self)
      return false;
  }
  return hears_somebody;
}

time_point formation::seeds_until() const {
  time_point result{};
  for (const auto& [seed, until] : seeds_)
    result = std::max(result, until);
  return result;
}

time_point formation::others_until() const {
  return std::max(since_ + others_wait, refused_until_.value_or(time_point{}));
}

bool formation::is_due(const node_id& self, time_point now) const {
  if (since_ == never || now < held_until_)
    return false;
  if (is_first())
    return now >= seeds_until();
  return now >= others_until() && is_lowest(self, now);
}

time_point formation::next_deadline(time_point now) const {
  if (since_ == never)
    return never;
  if (is_first())
    return std::max({now, held_until_, seeds_until()});
  // Later on, what others send decides.
  const auto next = std::max(held_until_, others_until());
  return now < next ? next : never;
}

} // namespace caf_gossip
