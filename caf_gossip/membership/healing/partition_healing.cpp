#include "caf_gossip/membership/healing/partition_healing.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

namespace caf_gossip {

namespace {

/// So many members tell a dead one, because datagrams get lost.
constexpr double members_that_tell = 8;

/// The pings to a dead member become fewer from this age on.
constexpr std::chrono::minutes full_rate_for{10};

} // namespace

/// Is it dead, and has nobody else taken its address?
bool partition_healing::is_lost(const member_entry& entry) const {
  return entry.rec->status == member_status::dead
         && node_.members.table().find(entry.rec->address) == nullptr;
}

/// Over TCP, because the network may drop all datagrams, or those with a large tombstone. The
/// connection is a new one, because an older one may hang since the partition began. As a request,
/// the ping closes its connection after `request-timeout`, even if the member is frozen.
void partition_healing::ping_dead(const member_entry& dead) {
  std::erase_if(pings_, [this](const auto& item) { return item.second <= node_.now; });
  if (pings_.size() >= pings_max)
    return;
  const auto correlation = node_.new_correlation();
  pings_.emplace(correlation, node_.now + 2 * node_.cfg.gossip_request_timeout);
  node_.send(ref_of(*dead.rec), ping{.updates = {dead.rec}}, channel::new_stream, correlation,
             true);
}

/// By datagram, because a partition would need more connections at once than a node may open.
void partition_healing::tell(const member_entry& dead) {
  if (node_.is<life::client>() || node_.is<life::leaving>() || node_.is_declared_dead())
    return;
  const auto active = static_cast<double>(node_.members.table().active_count());
  if (node_.random.fraction() * active < members_that_tell)
    node_.send(ref_of(*dead.rec), ping{.updates = {dead.rec}}, channel::datagram,
               node_.new_correlation());
}

time_point partition_healing::next_deadline() const {
  return node_.is_declared_dead() || node_.is<life::leaving>() ? never : next_;
}

/// A member that has been dead for long is pinged less often.
double partition_healing::pings_per_interval(const member_entry& dead) const {
  const auto age = node_.now - dead.how->since;
  return std::min(1.0, std::chrono::duration<double>(full_rate_for)
                           / std::chrono::duration<double>(std::max<duration>(age, full_rate_for)));
}

void partition_healing::tick() {
  if (node_.now < next_deadline())
    return;
  next_ = node_.now + node_.cfg.reconnect_interval;
  const auto& table = node_.members.table();
  if (table.tombstone_count() == 0)
    return;
  const member_entry* chosen = nullptr;
  double pings = 0;
  table.visit([&](const member_entry& entry) {
    if (!is_lost(entry))
      return;
    const auto more = pings_per_interval(entry);
    pings += more;
    if (node_.random.fraction() * pings < more)
      chosen = &entry;
  });
  // The members share the pings, and none sends more than one.
  if (chosen != nullptr
      && node_.random.fraction() * static_cast<double>(table.active_count()) < pings)
    ping_dead(*chosen);
}

partition_healing::reaction partition_healing::reaction_to(const envelope& head,
                                                           const record& own) const {
  if (node_.is_declared_dead())
    return reaction::none;
  const auto* entry = node_.members.table().find(head.sender.id);
  if (entry == nullptr || entry->rec->incarnation < head.sender.incarnation)
    return own.incarnation <= node_.self.incarnation || own.address == node_.self.address
               ? reaction::join_sender // An earlier run may have had a higher number.
               : reaction::none;
  const bool is_dead_here = is_final(own.status) && entry->rec->status == member_status::dead
                            && ref_of(*entry->rec) == head.sender;
  return is_dead_here && !is_larger_side() ? reaction::give_way : reaction::none;
}

bool partition_healing::contradicts(const node_id& seed) {
  const auto* entry = node_.members.table().find(seed);
  if (!node_.is<life::member>() || entry == nullptr || !is_lost(*entry) || !is_larger_side())
    return false;
  if (std::exchange(contradicted_, {}) == ref_of(*entry->rec))
    return false;
  contradicted_ = ref_of(*entry->rec);
  ping_dead(*entry);
  return true;
}

/// Counts the active members against the lost ones. With as many of both, the side of the first
/// member on the ring is the larger one.
bool partition_healing::is_larger_side() const {
  std::size_t active = 0;
  std::size_t lost = 0;
  std::optional<bool> first_is_active;
  node_.members.table().visit([&](const member_entry& entry) {
    const bool is_gone = is_lost(entry);
    if (!is_gone && !is_active(entry.rec->status))
      return;
    ++(is_gone ? lost : active);
    if (!first_is_active)
      first_is_active = !is_gone;
  });
  return active > lost || (active == lost && first_is_active.value_or(true));
}

} // namespace caf_gossip
