#include "caf_gossip/state/exchange/state_broadcaster.hpp"

#include "caf_gossip/state/store/map_codec.hpp"
#include <algorithm>
#include <iterator>
#include <map>

namespace caf_gossip {

namespace {

/// Some 50 datagrams, which leave within a quarter of a second.
constexpr std::size_t own_changes_max = 256;

/// The number of updates that are considered for one message, and those of one owner among them.
constexpr std::size_t considered_max = 256;
constexpr std::size_t considered_of_one_max = 64;

/// Those of an owner with more are passed over, but not without end.
constexpr std::size_t visited_max = 2048;

/// What `broadcast_schedule` asks of a queue, for two of them.
struct both_queues {
  const entry_broadcasts& first;
  const entry_broadcasts& second;

  [[nodiscard]] bool empty() const { return first.empty() && second.empty(); }
  [[nodiscard]] bool has_untransmitted() const {
    return first.has_untransmitted() || second.has_untransmitted();
  }
};

} // namespace

// -- which entries --------------------------------------------------------------------------------

void entry_broadcasts::add(const node_id& owner, const std::string& stored_key) {
  const entry_id what{owner, stored_key};
  if (queue_.size() >= broadcasts_max && !queue_.contains(what) && !queue_.drop_last())
    ++deferred_;
  queue_.add(what);
}

/// Returns the first entries of the queue by owner. The owners of those with the fewest
/// transmissions come first, and of these another one each time.
entry_broadcasts::turns entry_broadcasts::turns_by_owner() {
  turns result;
  std::map<node_id, std::size_t> turn_of;
  std::size_t visited = 0;
  std::size_t considered = 0;
  std::uint32_t fewest = 0;
  std::size_t urgent = 0;
  queue_.visit([&](const entry_id& what, std::uint32_t transmissions) {
    const auto [at, is_new] = turn_of.try_emplace(what.first, result.size());
    if (is_new)
      result.emplace_back();
    if (visited == 0)
      fewest = transmissions;
    if (transmissions == fewest)
      urgent = result.size();
    if (auto& turn = result[at->second]; turn.size() < considered_of_one_max) {
      turn.push_back(&what);
      ++considered;
    }
    return considered < considered_max && ++visited < visited_max;
  });
  const auto end = result.begin() + static_cast<std::ptrdiff_t>(urgent);
  const auto last = std::find_if(
      result.begin(), end, [this](const auto& turn) { return turn.front()->first == last_first_; });
  if (last != end)
    std::rotate(result.begin(), std::next(last), end);
  if (!result.empty())
    last_first_ = result.front().front()->first;
  return result;
}

gossip_state entry_broadcasts::take(const state_store& store, const delta_target& target,
                                    const delta_limits& limits, std::uint32_t transmissions) {
  gossip_state result;
  std::size_t bytes = 0;
  const auto add = [&](const entry_id& what, const gossip_key_value& entry) {
    const auto& [owner, key] = what;
    const auto size = entry_bytes(key, entry.value);
    const bool has_room = result.members.contains(owner) || result.members.size() < limits.members;
    if (!result.members.empty() && (!has_room || bytes + size > limits.bytes))
      return false;
    bytes += size;
    auto& member = result.members[owner];
    member.incarnation = store.incarnation_of(owner);
    member.entries.emplace(key, entry);
    return true;
  };
  /// Takes the next entry that the peer lacks. Returns false when it does not fit, or there is
  /// none.
  const auto take_next = [&](auto& waiting) {
    while (!waiting.empty()) {
      const auto& what = *waiting.front();
      const auto* entry = store.find_lacking(target, what.first, what.second);
      if (entry != nullptr && !add(what, *entry))
        return false;
      // What the peer has, and what was removed, leaves the queue like what was sent.
      queue_.book(what);
      waiting.pop_front();
      if (entry != nullptr)
        return true;
    }
    return false;
  };
  auto owners = turns_by_owner();
  // An owner whose next entry does not fit is done; another one may still have something smaller.
  while (!owners.empty())
    std::erase_if(owners, [&](auto& waiting) { return !take_next(waiting); });
  queue_.settle(transmissions);
  return result;
}

// -- when, and to whom ----------------------------------------------------------------------------

void state_broadcaster::entry_changed(const node_id& owner, const std::string& stored_key) {
  if (stored_key == heartbeat_key)
    return;
  const bool is_own = owner == node_.store.self();
  if (is_own && detail::is_host_entry(stored_key))
    host_keys_.insert(stored_key);
  if (direct_.covers(stored_key)) {
    if (is_own)
      direct_.add(stored_key);
    if (const auto* entry = node_.store.find(owner, stored_key);
        entry == nullptr || entry->removed || (is_own && exchange_.confirms_host_entries()))
      schedule_.catch_up(); // Deltas carry these.
    return;
  }
  const bool is_crossing = is_own && exchange_.local_size() < exchange_.size();
  const bool is_pushed = is_own && pusher_.take(stored_key);
  if (is_pushed && !is_crossing) {
    queue_.remove(owner, stored_key);
    return schedule_.catch_up();
  }
  schedule_.update_added(node_.now, !is_own);
  own_changes_ += is_own ? 1 : 0;
  if (node_.cfg.dissemination_bursts == 0)
    return;
  if (!is_pushed)
    queue_.add(owner, stored_key);
  if (is_crossing)
    crossing_.add(owner, stored_key);
}

void state_broadcaster::members_known() {
  if (std::exchange(was_direct_, exchange_.omits_host_entries()) || !was_direct_)
    return;
  for (const auto& key : host_keys_) {
    queue_.remove(node_.store.self(), key);
    direct_.add(key);
  }
}

void state_broadcaster::confirm_host_entries() {
  exchange_.confirm_host_entries();
  if (was_direct_ && !host_keys_.empty())
    schedule_.catch_up();
}

void state_broadcaster::restart() {
  schedule_.catch_up();
  pusher_.start_over();
  was_direct_ = false;
  members_known();
}

void state_broadcaster::entries_received(const node_id& owner, const gossip_member_state& entries) {
  const auto limit = transmissions();
  for (const auto& [key, entry] : entries) {
    const auto* own = node_.store.find(owner, key);
    if (own != nullptr && own->sequence_number == entry.sequence_number)
      queue_.heard_again(owner, key, limit);
    if (own == nullptr && key == heartbeat_key
        && (!node_.store.implies_heartbeats() || entry.value != encode_map({})))
      schedule_.catch_up(); // the peers may not have it either
  }
}

std::uint32_t state_broadcaster::tick() {
  direct_.tick();
  pusher_.tick();
  if (!schedule_.is_burst_due(node_.now))
    return 0;
  const auto limit = transmissions();
  bool has_sent = !crossing_.empty() && send_to_other_zones();
  for (const auto& [peer, source, watermark] : exchange_.sample_behind()) {
    auto updates =
        queue_.take(node_.store, {peer.id, source, watermark}, broadcast_limits(node_.cfg), limit);
    if (updates.members.empty())
      continue;
    has_sent = true;
    exchange_.send_broadcast(peer, std::move(updates));
  }
  schedule_.burst_sent(both_queues{queue_, crossing_}, has_sent, exchange_.size(), node_.now);
  // One key may change often.
  if (std::min(own_changes_, std::max(queue_.size(), crossing_.size())) > own_changes_max)
    return send_deltas(node_.cfg.gossip_fan_out);
  return 0;
}

bool state_broadcaster::send_to_other_zones() {
  const auto receivers = exchange_.sample_each_zone(receivers_per_zone);
  if (receivers.empty()) {
    crossing_.clear();
    return false;
  }
  const auto watermark = std::ranges::min(receivers, {}, &peer_source::watermark).watermark;
  const auto updates =
      crossing_.take(node_.store, {{}, 0, watermark}, broadcast_limits(node_.cfg), 1);
  if (updates.members.empty())
    return !crossing_.empty(); // The next burst passes over more of what they have.
  for (const auto& receiver : receivers)
    exchange_.send_broadcast(receiver.peer, updates);
  return true;
}

std::uint32_t state_broadcaster::send_deltas(std::uint32_t count) {
  if (count > 0)
    own_changes_ = 0;
  exchange_.send_round(count);
  return count;
}

std::uint32_t state_broadcaster::run_round() {
  return send_deltas(schedule_.begin_round(exchange_.size(), node_.now));
}

void state_broadcaster::clear() {
  queue_.clear();
  crossing_.clear();
  schedule_.clear();
  direct_.clear();
  pusher_.clear();
  host_keys_.clear();
  was_direct_ = false;
}

} // namespace caf_gossip
