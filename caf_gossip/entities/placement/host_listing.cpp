#include "caf_gossip/entities/placement/host_listing.hpp"

#include <algorithm>
#include <string_view>
#include <unordered_set>
#include <utility>

namespace caf_gossip::detail {

namespace {

bool is_current_for(const seat_view& seats, const member_ref& self) {
  return seats.is_current && seats.incarnation == self.incarnation;
}

} // namespace

void host_listing::pause() {
  is_paused_ = true;
  is_informed_ = has_gap_ = is_forced_ = awaits_successor_ = expects_change_ = false;
  wish_.reset();
}

bool host_listing::awaits_record(const seat_view* seats, const member_ref& self) const {
  if (!is_paused_ || lineage_ == 0 || seats == nullptr || seats->is_legacy)
    return false;
  return seats->incarnation != self.incarnation || !(seats->is_current || seats->is_stopped);
}

bool host_listing::update(const seat_view* seats, const std::string& type, const member_ref& self,
                          const std::vector<placement_member>& living) {
  if (seats == nullptr || seats->is_legacy) {
    *this = {};
    return false;
  }
  gate_ = {false, false};
  expects_change_ = true;
  if (!is_current_for(*seats, self))
    return false;
  const auto own = std::ranges::find(living, self, &placement_member::member);
  const bool is_host = own != living.end() && own->is_host;
  const auto found = seats->types.find(type);
  const auto* entry = found == seats->types.end() ? nullptr : &found->second;
  const bool has_started_over = std::exchange(is_paused_, false) && lineage_ != 0
                                && origin_ == seats->origin
                                && (entry == nullptr || entry->lineage != lineage_);
  origin_ = seats->origin;
  lineage_ = entry == nullptr ? 0 : entry->lineage;
  if (entry == nullptr) {
    has_gap_ = is_forced_ = awaits_successor_ = false;
    expects_change_ = is_host;
    wish_ = is_host ? std::optional{type_wish{}} : std::nullopt;
    return has_started_over;
  }
  std::unordered_set<std::string_view> listed;
  for (const auto& holder : entry->holders)
    if (holder.is_present())
      listed.insert(holder.member.id);
  const auto is_listed = [&](const placement_member& one) {
    return listed.contains(one.member.id);
  };
  const auto is_other_host = [&](const placement_member& one) {
    return one.is_host && one.member != self;
  };
  const bool is_self_listed = listed.contains(self.id);
  // An entry without holders says that a side may have run of which nobody here knows.
  is_informed_ = is_self_listed || (is_informed_ && !entry->holders.empty());
  has_gap_ = is_host && !is_informed_ && listed.empty();
  is_forced_ &= has_gap_;
  gate_.may_own = is_informed_ || std::ranges::any_of(living, is_listed);
  gate_.may_confirm = gate_.may_own && !entry->has_absent_holder;
  wish_.reset();
  if (is_host && !is_self_listed && (is_informed_ || is_forced_))
    wish_ = type_wish{entry->version, is_forced_};
  awaits_successor_ = !is_host && is_self_listed && std::ranges::any_of(living, is_other_host)
                      && std::ranges::none_of(living, [&](const placement_member& one) {
                           return is_other_host(one) && is_listed(one);
                         });
  expects_change_ = has_gap_ ? is_forced_
                             : awaits_successor_ || (gate_.may_own && !gate_.may_confirm)
                                   || (is_host && !is_self_listed);
  return has_started_over;
}

} // namespace caf_gossip::detail
