#include "caf_gossip/membership/suspicion/unconfirmed_deaths.hpp"

#include <algorithm>
#include <utility>

#include "caf_gossip/base/back_off.hpp"
#include "caf_gossip/membership/probes/probing.hpp"

namespace caf_gossip {

const member_entry* unconfirmed_deaths::ended_by(const shared_record& said) const {
  const bool can_probe = !node_.is<life::leaving>() && !node_.is_declared_dead();
  if (node_.trust.is_enough(1) || !can_probe)
    return nullptr;
  const auto& table = node_.members.table();
  if (const auto* other = table.displaced_by(said))
    return other;
  const auto* same = table.find(said->id);
  const bool ends = said->status == member_status::dead && same != nullptr
                    && is_active(same->rec->status) && same->rec->incarnation <= said->incarnation;
  return ends ? same : nullptr;
}

void unconfirmed_deaths::add(const node_id& who, const shared_record& said, const cause& why) {
  auto& known = claims_.try_emplace(who, claim{{}, {}, node_.now, {}}).first->second;
  known.said = said;
  known.why = why;
  if (who == node_.self.id)
    refute(*node_.members.table().find(who), true);
}

bool unconfirmed_deaths::confirm(const node_id& who) {
  const auto found = claims_.find(who);
  if (found == claims_.end() || !found->second.said)
    return false;
  const auto confirmed = std::move(found->second);
  claims_.erase(found);
  // Meanwhile its name may belong to somebody else.
  if (!node_.trust.is_authentic(**confirmed.said))
    return false;
  node_.members.apply(*confirmed.said, confirmed.why, confirmed.why.informant);
  return true;
}

bool unconfirmed_deaths::is_address_claimed(const node_id& who) const {
  const auto found = claims_.find(who);
  return found != claims_.end() && found->second.said && (*found->second.said)->id != who;
}

void unconfirmed_deaths::refute(const member_entry& entry, bool was_reached) {
  const auto found = claims_.find(entry.rec->id);
  if (found == claims_.end() || !found->second.said
      || (!was_reached && is_address_claimed(entry.rec->id)))
    return;
  const auto to =
      (*found->second.said)->id == entry.rec->id ? member_status::dead : member_status::removed;
  found->second.said.reset();
  node_.members.refuse(ref_of(*entry.rec), entry.status(), to, found->second.why.informant);
}

void unconfirmed_deaths::drop_own(const node_id& who) {
  const auto found = claims_.find(who);
  if (found != claims_.end() && found->second.why.informant.empty())
    found->second.said.reset();
}

void unconfirmed_deaths::drop_claims_of(const node_id& id, const authority& where) {
  std::erase_if(claims_, [&](const auto& one) {
    const auto& said = one.second.said;
    return said && ((*said)->id == id || (*said)->address == where);
  });
}

std::vector<node_id> unconfirmed_deaths::take_due() {
  std::vector<node_id> result;
  for (auto& [who, known] : claims_)
    if (known.said && known.next_probe <= node_.now) {
      // At first the two steps of a probe, and some time for it to begin while there are many.
      const back_off pauses{2 * widened_probe_time(node_.cfg.probe_timeout), pause_max};
      known.pause = pauses.after(known.pause);
      known.next_probe = node_.now + known.pause;
      result.push_back(who);
    }
  std::erase_if(claims_, [this](const auto& one) {
    return !one.second.said && one.second.next_probe <= node_.now;
  });
  return result;
}

} // namespace caf_gossip
