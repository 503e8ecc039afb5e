#include "caf_gossip/membership/death_list.hpp"

#include <algorithm>
#include <cassert>
#include <tuple>

namespace caf_gossip {

namespace {

bool is_successor_of(const member_ref& member, const member_ref& earlier) {
  const bool shares_id_or_address = member.id == earlier.id || member.address == earlier.address;
  return member.incarnation > earlier.incarnation && shares_id_or_address;
}

bool are_same_roles(const std::vector<std::string>& lhs, const std::vector<std::string>& rhs) {
  return std::ranges::is_permutation(lhs, rhs);
}

bool is_open_death(const death_record& entry) {
  return entry.state == death_state::open;
}

} // namespace

void death_list::learn(const member_status_changed& change, const record& last_record) {
  const auto now = change.stamp.observed_at;
  while (!vacancies_.empty() && now - vacancies_.front().since > restart_time_max)
    vacancies_.pop_front();
  if (is_active(change.to))
    return on_active(change, last_record);
  std::optional<unix_time> suspected_at;
  if (const auto found = members_.find(change.member.id);
      found != members_.end() && found->second.ref.incarnation == change.member.incarnation) {
    suspected_at = found->second.suspected_at;
    if (found->second.was_up && change.to != member_status::dead)
      vacancies_.push_back({std::move(found->second.roles), now});
    members_.erase(found);
  }
  if (change.to == member_status::dead) {
    on_death(change, last_record);
    if (suspected_at)
      replace_by_spare(change.member.id, *suspected_at, now);
    return;
  }
  if (change.from != member_status::leaving)
    departures_.push_back(change.member);
  if (departures_.size() > deaths_max)
    departures_.pop_front();
  if (vacancies_.size() > deaths_max)
    vacancies_.pop_front();
  if (const auto found = deaths_.find(change.member.id);
      found != deaths_.end() && found->second.member.incarnation <= change.member.incarnation)
    end(found->second, death_state::resolved, now);
  enforce_limits();
}

void death_list::forget_members() {
  members_.clear();
  vacancies_.clear();
}

void death_list::on_active(const member_status_changed& change, const record& last_record) {
  const auto& member = change.member;
  const auto now = change.stamp.observed_at;
  is_declared_dead_ = is_declared_dead_ && member.id != self_;
  auto& known = members_[member.id];
  if (known.ref != member) {
    // It was only out of reach. An ended record would hide its real death later.
    if (const auto found = deaths_.find(member.id);
        found != deaths_.end() && found->second.member.incarnation == member.incarnation) {
      deaths_.erase(found);
      replacement_numbers_.erase(member.id);
    }
    known = {member, roles_of(last_record), !resolve_predecessors(member, now)};
  }
  if (change.to == member_status::suspect)
    known.suspected_at = known.suspected_at.value_or(now);
  else
    known.suspected_at.reset();
  const bool comes_up = change.to != member_status::joining && !std::exchange(known.was_up, true);
  if (comes_up && known.is_new && !fill_vacancy(known.roles)) {
    // A node that joins sees all earlier members arrive.
    const auto self = members_.find(self_);
    const bool is_later =
        self != members_.end() && member.incarnation > self->second.ref.incarnation;
    if (is_later && !replace_one(known.roles, zone_of(last_record), now))
      known.spare_since = now;
  }
  enforce_limits();
}

void death_list::on_death(const member_status_changed& change, const record& last_record) {
  const auto now = change.stamp.observed_at;
  if (change.member.id == self_) {
    // This node was cut off, so it has taken living members and leaves for deaths.
    is_declared_dead_ = true;
    deaths_.clear();
    replacement_numbers_.clear();
  } else if (!is_client_) {
    const auto roles = roles_of(last_record);
    const auto vacancies = static_cast<std::uint64_t>(std::ranges::count_if(
        vacancies_, [&](const vacancy& place) { return are_same_roles(place.roles, roles); }));
    merge({.member = change.member,
           .cluster_size = group_size(roles, now) + vacancies + 1,
           .died_at = now,
           .why = change.why,
           .zone = std::string{zone_of(last_record)},
           .roles = roles,
           .labels = labels_of(last_record)},
          now);
  }
}

void death_list::merge(const death_record& reported, unix_time now) {
  const auto& id = reported.member.id;
  const auto member = members_.find(id);
  if (is_declared_dead_
      || (member != members_.end()
          && member->second.ref.incarnation == reported.member.incarnation))
    return;
  const auto [found, is_new] = deaths_.try_emplace(id, reported);
  auto& entry = found->second;
  if (!is_new && !supersedes(reported, entry))
    return;
  if (entry.member.incarnation != reported.member.incarnation) {
    entry = reported;
    replacement_numbers_.erase(id);
  }
  if (is_open_death(reported))
    entry.cluster_size = reported.cluster_size;
  else
    end(entry, reported.state, reported.ended_at);
  if (is_resolved(entry.member))
    end(entry, death_state::resolved, now);
  enforce_limits();
}

void death_list::dismiss(const node_id& id, std::uint64_t incarnation, unix_time now) {
  const auto found = deaths_.find(id);
  if (found == deaths_.end() || found->second.member.incarnation > incarnation)
    return;
  end(found->second, death_state::dismissed, now);
  enforce_limits();
}

void death_list::drop_unreported(const std::function<bool(const node_id&)>& is_reported) {
  if (is_client_)
    std::erase_if(deaths_, [&](const auto& item) {
      return is_open_death(item.second) && !is_reported(item.first);
    });
}

void death_list::expire(unix_time now) {
  std::erase_if(deaths_, [&](const auto& item) {
    return !is_open_death(item.second) && item.second.ended_at < now - retention_;
  });
  std::erase_if(replacement_numbers_,
                [&](const auto& item) { return !deaths_.contains(item.first); });
}

bool death_list::resolve_predecessors(const member_ref& member, unix_time now) {
  bool has_predecessor = false;
  for (auto& [id, entry] : deaths_)
    if (entry.state != death_state::resolved && is_successor_of(member, entry.member)) {
      end(entry, death_state::resolved, now);
      has_predecessor = true;
    }
  return has_predecessor;
}

bool death_list::fill_vacancy(const role_list& roles) {
  const auto found = std::ranges::find_if(
      vacancies_, [&](const vacancy& place) { return are_same_roles(place.roles, roles); });
  if (found == vacancies_.end())
    return false;
  vacancies_.erase(found);
  return true;
}

/// If another node has reported this replacement already, the cluster has no member to spare.
bool death_list::replace_one(const role_list& roles, std::string_view zone, unix_time now) {
  auto candidates = open();
  std::stable_partition(candidates.begin(), candidates.end(),
                        [&](const death_record& entry) { return entry.zone == zone; });
  for (const auto& candidate : candidates)
    if (are_same_roles(candidate.roles, roles)
        && group_size(roles, candidate.died_at) > candidate.cluster_size) {
      end(deaths_.at(candidate.member.id), death_state::replaced, now);
      return true;
    }
  return false;
}

void death_list::replace_by_spare(const node_id& dead, unix_time suspected_at, unix_time now) {
  const auto death = deaths_.find(dead);
  if (death == deaths_.end() || is_client_)
    return;
  const auto spare = std::ranges::find_if(members_, [&](const auto& item) {
    return item.second.spare_since > suspected_at
           && are_same_roles(item.second.roles, death->second.roles);
  });
  if (spare == members_.end())
    return;
  spare->second.spare_since.reset();
  end(death->second, death_state::replaced, now);
  enforce_limits();
}

void death_list::end(death_record& entry, death_state state, unix_time now) {
  if (state <= entry.state)
    return;
  if (state == death_state::replaced)
    replacement_numbers_[entry.member.id] = ++replacements_;
  else
    replacement_numbers_.erase(entry.member.id);
  if (state == death_state::dismissed && dismissed_.size() < deaths_max)
    dismissed_.push_back(entry.member.id);
  entry = {entry.member, state, 0, entry.died_at, now, entry.why, {}, entry.roles};
}

void death_list::enforce_limits() {
  if (deaths_.size() <= deaths_max)
    return;
  for (const bool is_open : {true, false}) {
    std::vector<std::pair<unix_time, const node_id*>> by_age;
    for (const auto& [id, entry] : deaths_)
      if (is_open_death(entry) == is_open)
        by_age.emplace_back(is_open ? entry.died_at : entry.ended_at, &id);
    while (by_age.size() > deaths_max) {
      const auto oldest = std::min_element(
          by_age.begin(), by_age.end(), [](auto lhs, auto rhs) { return lhs.first < rhs.first; });
      replacement_numbers_.erase(*oldest->second);
      deaths_.erase(deaths_.find(*oldest->second));
      by_age.erase(oldest);
    }
  }
  assert(deaths_.size() <= 2 * deaths_max && replacement_numbers_.size() <= deaths_max);
}

bool death_list::is_resolved(const member_ref& dead) const {
  const auto has_left = [&](const member_ref& departed) {
    return departed.id == dead.id && departed.incarnation >= dead.incarnation;
  };
  const auto is_successor = [&](const auto& item) {
    return is_successor_of(item.second.ref, dead);
  };
  return std::ranges::any_of(departures_, has_left) || std::ranges::any_of(members_, is_successor);
}

std::uint64_t death_list::group_size(const role_list& roles, unix_time since) const {
  std::uint64_t size = 0;
  for (const auto& [id, member] : members_)
    size += member.was_up && are_same_roles(member.roles, roles) ? 1 : 0;
  for (const auto& [id, entry] : deaths_) {
    const bool is_dismissed = entry.state == death_state::dismissed && entry.ended_at > since;
    const bool is_missing = (is_open_death(entry) || is_dismissed) && !members_.contains(id);
    size += is_missing && are_same_roles(entry.roles, roles) ? 1 : 0;
  }
  return size;
}

std::vector<death_record> death_list::open() const {
  std::vector<death_record> result;
  for (const auto& [id, entry] : deaths_)
    if (is_open_death(entry))
      result.push_back(entry);
  std::sort(result.begin(), result.end(), [](const death_record& lhs, const death_record& rhs) {
    return std::tie(lhs.member.incarnation, lhs.member.id)
           < std::tie(rhs.member.incarnation, rhs.member.id);
  });
  return result;
}

std::vector<node_id> death_list::oldest_members(std::size_t count_max) const {
  std::vector<std::pair<std::uint64_t, node_id>> by_age;
  by_age.reserve(members_.size());
  for (const auto& [id, member] : members_)
    by_age.emplace_back(member.ref.incarnation, id);
  std::sort(by_age.begin(), by_age.end());
  by_age.resize(std::min(by_age.size(), count_max));
  std::vector<node_id> result;
  result.reserve(by_age.size());
  for (auto& [incarnation, id] : by_age)
    result.push_back(std::move(id));
  return result;
}

std::vector<death_record> death_list::replaced_after(std::uint64_t count, unix_time now) const {
  std::vector<death_record> result;
  for (const auto& [id, number] : replacement_numbers_)
    if (const auto& entry = deaths_.at(id); number > count && entry.ended_at >= now - retention_)
      result.push_back(entry);
  return result;
}

} // namespace caf_gossip
