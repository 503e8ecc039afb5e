#include "caf_gossip/membership/following/following.hpp"

#include <utility>

#include "caf_gossip/base/upstream_lag.hpp"

namespace caf_gossip {

void following::follow(const node_id& upstream, const std::vector<record>& members) {
  if (std::exchange(upstream_, upstream) != upstream) {
    upstream_since_ = node_.now;
    listed_.clear();
  }
  informed_until_ = never;
  const auto before = std::exchange(listed_, {});
  for (const auto& one : members)
    if (is_valid(one) && one.id != node_.self.id && listed_.size() < node_.cfg.members_max)
      listed_.emplace(one.id, one);
  round();
  for (const auto& death : unlisted()) {
    if (before.contains(death->id))
      believe(death);
    else
      deaths_.check(death->id, death, why());
  }
}

void following::lose_upstream() {
  if (has_upstream())
    informed_until_ = node_.now + upstream_lag_max;
  upstream_.clear();
  listed_.clear();
}

void following::round() {
  if (!has_upstream()) {
    if (node_.members.table().active_count() == 0) // It may have been this host that was away.
      node_.members.forget_all_tombstones();
    return;
  }
  std::erase_if(listed_, [this](const auto& one) { return !take(one.second); });
  if (node_.now >= upstream_since_ + upstream_lag_max)
    for (const auto& death : unlisted())
      believe(death);
}

void following::unreachable(const authority& where) {
  if (const auto* entry = node_.members.table().find(where); entry != nullptr && !has_upstream())
    deaths_.check(entry->rec->id, with_status(*entry->rec, member_status::dead), why());
}

bool following::take(const shared_record& said) {
  if (!node_.trust.is_authentic(*said))
    return false;
  const auto* known = node_.members.table().find(said->id);
  if (known != nullptr && compare(*said, *known->rec) <= 0) {
    // A member need not refute what only a former upstream has suspected.
    if (is_active(said->status) && said->incarnation == known->rec->incarnation
        && node_.members.mark_heard(said->id, said->status != member_status::suspect, why()))
      return true;
    const bool lives_after_all = is_final(known->rec->status) && is_active(said->status)
                                 && node_.now >= known->how->since + upstream_lag_max;
    if (!lives_after_all)
      return true;
    node_.members.forget_all_tombstones();
  }
  believe(said);
  return true;
}

void following::believe(const shared_record& said) {
  if (!deaths_.holds_back(said, why()))
    node_.members.apply(said, why(), upstream_);
}

shared_records following::unlisted() const {
  shared_records result;
  node_.members.table().visit([&](const member_entry& entry) {
    if (is_active(entry.rec->status) && !listed_.contains(entry.rec->id))
      result.emplace_back(with_status(*entry.rec, member_status::dead));
  });
  return result;
}

bool following::is_informed() const {
  return node_.now < informed_until_ && node_.members.table().active_count() > 0;
}

void following::clear() {
  lose_upstream();
  informed_until_ = {};
}

} // namespace caf_gossip
