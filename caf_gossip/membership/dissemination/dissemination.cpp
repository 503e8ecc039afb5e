#include "caf_gossip/membership/dissemination/dissemination.hpp"

#include <algorithm>
#include <utility>

namespace caf_gossip {

namespace {

/// A new member asks so many others for their roster hash, which shows whether its own is complete.
constexpr std::size_t witnesses = 2;

} // namespace

void dissemination::clear() {
  updates_.clear();
  schedule_.clear();
  confirmed_at_.clear();
  confirmed_ = 0;
  was_confirmed_ = false;
  confirmation_rounds_ = 0;
}

// -- updates ------------------------------------------------------------------------------------

void dissemination::changed(const member_change& what) {
  // That somebody else has come is the only news that may wait, unless it replaces a process.
  const bool is_coming = !what.was || what.from == member_status::joining;
  const bool is_well = what.to == member_status::joining || what.to == member_status::up;
  if (what.where)
    add(*what.where, what.id != node_.self.id && is_coming && is_well);
}

void dissemination::add(member_slot about, bool may_wait) {
  ++counter_;
  confirmed_ = 0;
  updates_.add(about);
  schedule_.update_added(node_.now, may_wait);
}

void dissemination::announce_only_self() {
  updates_.clear();
  add(*node_.members.table().slot_of(node_.self.id), false);
  for (const auto& witness : sample(witnesses))
    node_.send(witness, ping{}, channel::datagram, node_.new_correlation());
}

shared_records dissemination::take_updates(const node_id& target) {
  shared_records result;
  // A suspect also gets its own record. A datagram has spare room only for one without attributes.
  const auto* receiver = node_.members.table().find(target);
  const bool needs_room = receiver != nullptr && receiver->rec->status == member_status::suspect
                          && !receiver->rec->attrs.empty();
  std::size_t bytes = needs_room ? estimated_bytes(*receiver->rec) : 0;
  updates_.visit([&](member_slot about, std::uint32_t) {
    const auto& entry = node_.members.table().at(about);
    if (entry.rec && entry.how->learned_from != target) {
      bytes += estimated_bytes(*entry.rec);
      if (bytes > updates_bytes_for(node_.cfg) && !result.empty())
        return false;
      result.push_back(entry.rec);
    }
    // Records that came from the target count as sent to it. Slots that the table does not use any
    // more go the same way.
    updates_.book(about);
    return true;
  });
  updates_.settle(transmissions());
  return result;
}

std::optional<node_id> dissemination::round() {
  std::size_t count = schedule_.begin_round(peer_count(), node_.now);
  // While the roster keeps changing, the next update would void the confirmations.
  const bool is_stable = std::exchange(counter_at_last_round_, counter_) == counter_;
  if (confirmation_rounds_ > 0 && is_stable) {
    --confirmation_rounds_;
    count = std::max(count, confirmations_per_round);
  }
  const auto targets = sample_behind(count);
  for (const auto& target : targets)
    node_.send(target, ping{.updates = take_updates(target.id)}, channel::datagram,
               node_.new_correlation());
  publish(targets);
  return targets.empty() ? std::nullopt : std::optional{targets.front().id};
}

void dissemination::tick() {
  if (!schedule_.is_burst_due(node_.now))
    return;
  std::vector<member_ref> reached;
  for (auto& target : sample_behind(node_.cfg.gossip_fan_out)) {
    auto records = take_updates(target.id);
    if (records.empty())
      continue;
    node_.send(target, delta{node_.members.table().version(), std::move(records)});
    reached.push_back(std::move(target));
  }
  schedule_.burst_sent(updates_, !reached.empty(), peer_count(), node_.now);
  publish(reached);
}

void dissemination::publish(const std::vector<member_ref>& reached) {
  if (reached.empty() || !node_.cfg.gossip_enabled)
    return;
  disseminated event{{}, {}, node_.members.table().version()};
  for (const auto& target : reached)
    event.peers.push_back(target.id);
  node_.emit(std::move(event));
}

// -- who has everything -------------------------------------------------------------------------

void dissemination::confirm(const node_id& peer) {
  const auto where = peer_slot(peer);
  if (!where || is_confirmed(*where))
    return;
  if (confirmed_at_.size() <= *where)
    confirmed_at_.resize(node_.members.table().slots());
  confirmed_at_[*where] = counter_;
  ++confirmed_;
  node_.emit(seen_changed{{}, peer, confirmed_, peer_count()});
}

bool dissemination::is_confirmed(member_slot where) const {
  return where < confirmed_at_.size() && confirmed_at_[where] == counter_;
}

void dissemination::publish_progress(bool is_reconciling) {
  const bool is_confirmed = phase(is_reconciling) == gossip_phase::confirmed && peer_count() > 0;
  if (is_confirmed && !was_confirmed_)
    node_.emit(confirmed{{}, node_.members.table().version()});
  was_confirmed_ = is_confirmed;
  if (confirmed_ >= peer_count())
    confirmation_rounds_ = 0;
}

gossip_phase dissemination::phase(bool is_reconciling) const {
  if (is_reconciling)
    return gossip_phase::reconciling;
  return confirmed_ < peer_count() ? gossip_phase::diffusing : gossip_phase::confirmed;
}

// -- peers --------------------------------------------------------------------------------------

std::size_t dissemination::peer_count() const {
  const auto& table = node_.members.table();
  const auto* own = table.find(node_.self.id);
  return table.active_count() - (own != nullptr && is_active(own->rec->status) ? 1 : 0);
}

std::vector<member_ref> dissemination::peers() const {
  auto result = node_.members.table().members();
  std::erase_if(result, [this](const member_ref& who) { return who.id == node_.self.id; });
  return result;
}

std::optional<member_slot> dissemination::peer_slot(const node_id& id) const {
  const auto where = node_.members.table().slot_of(id);
  return where && is_peer(*where) ? where : std::nullopt;
}

bool dissemination::is_peer(member_slot where) const {
  const auto& rec = node_.members.table().at(where).rec;
  return rec && is_active(rec->status) && rec->id != node_.self.id;
}

std::vector<member_ref> dissemination::sample(std::size_t count) const {
  return draw(count, peer_count(), [this](member_slot where) { return is_peer(where); });
}

/// Returns up to `count` random peers that have not shown to have everything.
std::vector<member_ref> dissemination::sample_behind(std::size_t count) const {
  return draw(count, peer_count() - confirmed_,
              [this](member_slot where) { return is_peer(where) && !is_confirmed(where); });
}

/// Returns up to `count` random members of the `fitting` ones that fit. Draws until it has enough
/// where most fit; else it looks at all of them.
template <class Fits>
std::vector<member_ref> dissemination::draw(std::size_t count, std::size_t fitting,
                                            const Fits& fits) const {
  const auto& table = node_.members.table();
  const auto size = table.size();
  std::vector<member_slot> chosen;
  if (fitting > 4 * count && fitting * 4 > size) {
    while (chosen.size() < count) {
      const auto where = table.on_ring(static_cast<std::size_t>(node_.random.below(size)));
      if (fits(where) && std::find(chosen.begin(), chosen.end(), where) == chosen.end())
        chosen.push_back(where);
    }
  } else {
    for (std::size_t i = 0; i < size; ++i)
      if (fits(table.on_ring(i)))
        chosen.push_back(table.on_ring(i));
    node_.random.sample(chosen, count);
  }
  std::vector<member_ref> result;
  result.reserve(chosen.size());
  for (const auto where : chosen)
    result.push_back(ref_of(*table.at(where).rec));
  return result;
}

} // namespace caf_gossip
