#include "caf_gossip/membership/member_roster.hpp"

#include <cassert>
#include <iterator>
#include <limits>

namespace caf_gossip::detail {

bool may_take_work(const record& member) {
  return (member.status == member_status::up || member.status == member_status::suspect)
         && !has_role(member, test_caller_role);
}

bool member_roster::apply(member_view member) {
  auto previous = present_.extract(member.rec.id);
  const bool is_same_run = previous && previous.mapped().rec.incarnation == member.rec.incarnation;
  if (previous && !is_same_run)
    depart(previous.mapped(), member_status::removed);
  if (const auto status = member.rec.status; is_final(status)) {
    // The record that declares a member dead may be older than its last labels.
    if (is_same_run)
      depart({std::move(previous.mapped().rec), member.since, std::move(member.why)}, status);
    return false;
  }
  const auto& old_attributes = is_same_run ? previous.mapped().rec.attrs : attributes{};
  const bool has_new_labels =
      member.rec.attrs != old_attributes
      && labels_of(member.rec) != (is_same_run ? labels_of(previous.mapped().rec) : label_map{});
  const auto id = member.rec.id;
  present_.emplace(id, std::move(member));
  return has_new_labels;
}

void member_roster::clear() {
  for (auto& [id, member] : std::exchange(present_, {}))
    depart(std::move(member), member_status::removed);
}

void member_roster::depart(member_view member, member_status status) {
  member.rec.status = status;
  run key{member.rec.id, member.rec.incarnation};
  if (departed_.insert_or_assign(key, std::move(member)).second)
    order_.push_back(std::move(key));
  if (order_.size() > departed_max_) {
    departed_.erase(order_.front());
    order_.pop_front();
  }
  assert(order_.size() == departed_.size());
}

const member_view* member_roster::find(const node_id& id, std::uint64_t incarnation) const {
  const auto matches = [&](const member_view& member) {
    return member.rec.id == id && (incarnation == 0 || member.rec.incarnation == incarnation);
  };
  if (const auto found = present_.find(id); found != present_.end() && matches(found->second))
    return &found->second;
  const auto after = departed_.upper_bound(
      {id, incarnation == 0 ? std::numeric_limits<std::uint64_t>::max() : incarnation});
  if (after == departed_.begin())
    return nullptr;
  const auto& newest = std::prev(after)->second;
  return matches(newest) ? &newest : nullptr;
}

std::map<std::string, member_ref> member_roster::oldest_by_role() const {
  std::map<std::string, member_ref> result;
  for (const auto& [id, member] : present_) {
    if (!may_take_work(member.rec))
      continue;
    auto roles = roles_of(member.rec);
    roles.emplace_back();
    for (const auto& role : roles)
      if (auto& oldest = result[role];
          oldest.id.empty() || member.rec.incarnation < oldest.incarnation)
        oldest = ref_of(member.rec);
  }
  return result;
}

} // namespace caf_gossip::detail
