#include "caf_gossip/membership/node/node_context.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <utility>
#include <variant>

#include "caf_gossip/membership/members/bootstrap_stage.hpp"
#include "caf_gossip/membership/members/seat_claim.hpp"

namespace caf_gossip {

namespace {

constexpr std::chrono::milliseconds newer_interval{200};
constexpr std::size_t newer_targets_max = 1024;

/// Returns the records that a message carries besides its own content, or null.
shared_records* updates_in(membership_payload& payload) {
  const auto of = [](auto& message) -> shared_records* {
    if constexpr (requires { message.updates; })
      return &message.updates;
    else
      return nullptr;
  };
  auto* alone = std::get_if<delta>(&payload);
  return alone != nullptr ? &alone->records : std::visit(of, payload);
}

template <class... States>
bool is_one_of(const node_life& what) {
  return (std::holds_alternative<States>(what) || ...);
}

/// Has the diagram of `life` an arrow from one to the other?
[[maybe_unused]] bool can_become(const node_life& from, const node_life& to) {
  const bool took_part = is_one_of<life::joining, life::member, life::isolated>(from);
  if (is_one_of<life::stopped>(to))
    return true;
  if (is_one_of<life::client>(to))
    return is_one_of<life::stopped>(from);
  if (is_one_of<life::joining>(to))
    return took_part || is_one_of<life::stopped, life::declared_dead>(from);
  if (is_one_of<life::leaving>(to))
    return took_part || is_one_of<life::declared_dead>(from);
  return took_part;
}

} // namespace

node_context::node_context(config settings, std::uint64_t seed, unix_clock wall_clock,
                           member_listener& listener, std::shared_ptr<node_signatures> signatures)
    : plane_context(std::move(settings), wall_clock),
      random(seed),
      host_clock(wall_clock),
      members(*this, listener),
      trust(cfg, members.table(), std::move(signatures)) {}

void node_context::become(node_life next) {
  assert(can_become(life, next));
  life = std::move(next);
}

bool node_context::is_declared_dead() const {
  const auto* leaves = std::get_if<life::leaving>(&life);
  return is<life::declared_dead>() || (leaves != nullptr && leaves->is_declared_dead);
}

bool node_context::is_admitted() const {
  const auto* own = members.table().find(self.id);
  return !is_declared_dead() && own != nullptr && own->rec->status != member_status::joining;
}

record node_context::new_record() const {
  record result{self.id, self.address, self.incarnation, 1, member_status::joining, {}};
  std::string roles;
  for (const auto& role : cfg.roles)
    roles.append(roles.empty() ? "" : ",").append(role);
  if (!roles.empty())
    result.attrs.emplace(roles_attribute, std::move(roles));
  if (!cfg.zone.empty())
    result.attrs.emplace(zone_attribute, cfg.zone);
  detail::write_labels(result, cfg.labels);
  if (has_tables)
    result.attrs.try_emplace(tables_attribute, detail::tables_follow_seats);
  if (cfg.bootstrap_expect > 1)
    result.attrs.emplace(detail::bootstrap_stage::attribute,
                         detail::bootstrap_stage::awaits_members);
  return result;
}

std::uint64_t node_context::own_version() const {
  const auto* own = members.table().find(self.id);
  return own == nullptr ? 0 : own->rec->version;
}

// -- the way out ---------------------------------------------------------------------------------

void node_context::send(const member_ref& target, membership_payload payload, channel via,
                        std::uint64_t correlation, bool expects_reply) {
  const bool is_isolated = is<life::isolated>();
  if (!cfg.gossip_enabled || target.address == self.address
      || (is_isolated && !kind_of(payload).is_question && !trust.is_owed(payload)))
    return;
  if (!is_isolated)
    inform_suspect(target.address, payload);
  envelope head{cfg.cluster_name, self, target.incarnation, correlation,
                is<life::client>() ? 0 : members.table().roster_hash()};
  outcome.outbounds.push_back(
      {target.address, target.id, std::move(head), std::move(payload), via, expects_reply});
}

/// Lifeguard 4.3 (buddy system): every message that can carry updates tells a suspect first that it
/// is suspected, so that it can refute.
void node_context::inform_suspect(const authority& target, membership_payload& payload) const {
  const auto* entry = members.table().find(target);
  auto* updates = updates_in(payload);
  if (updates == nullptr || entry == nullptr || entry->rec->status != member_status::suspect)
    return;
  if (std::find(updates->begin(), updates->end(), entry->rec) == updates->end())
    updates->insert(updates->begin(), entry->rec);
}

void node_context::send(const authority& target, membership_payload payload, channel via,
                        std::uint64_t correlation, bool expects_reply) {
  send(member_ref{{}, 0, target}, std::move(payload), via, correlation, expects_reply);
}

void node_context::reply(const envelope& head, membership_payload payload, channel via) {
  send(head.sender, std::move(payload), via, head.correlation);
}

void node_context::send_newer(const member_ref& peer, const member_entry& newer,
                              std::uint64_t correlation) {
  if (last_newer_.size() >= newer_targets_max)
    std::erase_if(last_newer_,
                  [&](const auto& item) { return item.second + newer_interval <= now; });
  const auto last = last_newer_.find(peer.address);
  const bool too_soon = last != last_newer_.end() && now < last->second + newer_interval;
  if (too_soon || (last == last_newer_.end() && last_newer_.size() >= newer_targets_max)) {
    ++counted.newer_records_suppressed;
    return;
  }
  last_newer_.insert_or_assign(peer.address, now);
  send(peer, delta{0, {newer.rec}}, channel::datagram, correlation);
}

} // namespace caf_gossip
