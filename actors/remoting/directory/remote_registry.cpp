#include "actors/remoting/directory/remote_registry.hpp"

#include <cassert>

#include "actors/cluster/serialization/node_identity.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/caf_error.hpp"
#include "caf_gossip/state/store/key.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip {

namespace {

expected<void> accept_gate(const gossip_update& update, peer_connection& link,
                           const published_actor& gate) {
  if (gate.revision() >= remoting_revision_min) {
    link.enable_relaying({update.member_id, update.incarnation, {}});
    return {};
  }
  const auto refusal =
      fail(errc::wrong_protocol, "member " + in_quotes(update.member_id)
                                     + " runs a caf_gossip before 0.8.0, which cannot work with "
                                       "releases after 0.8.0; upgrade all nodes to 0.8.0 first");
  link.block(to_caf(refusal.value()));
  return refusal;
}

} // namespace

std::shared_ptr<peer_connection> remote_registry::add_peer(const node_id& id,
                                                           std::uint64_t incarnation) {
  assert(wire_);
  if (!apply(id, monitors_->ask([&](auto& runs) { return runs.judge(id, incarnation); })))
    return nullptr;
  auto& known = peers_[id];
  if (!known.link) {
    monitors_->ask([&](auto& runs) { runs.reach(id, incarnation); });
    wire_->dismiss_clients([&](const net::caller& client) { return client.who.id == id; });
    known.link = wire_->peer_of(caf_node_of(id));
    known.link->drop_untrusted(); // Another process may have connected while the id was free.
  }
  return known.link;
}

std::shared_ptr<peer_connection> remote_registry::link_to(const node_id& id) const {
  const auto found = peers_.find(id);
  return found == peers_.end() ? nullptr : found->second.link;
}

expected<void> remote_registry::entry_changed(const gossip_update& update) {
  if (!wire_ || (update.removed && !peers_.contains(update.member_id))
      || !add_peer(update.member_id, update.incarnation) || !update.map_key)
    return {};
  auto& owner = peers_.at(update.member_id);
  const auto entry =
      update.removed ? fail(errc::actor_not_found, "") : from_bytes<published_actor>(update.value);
  if (!entry) {
    remove_actor(owner, *update.map_key, actor_down_cause::withdrawn);
    return {};
  }
  // First, so that no watcher of the gate finds the connection usable.
  const bool is_running_gate = entry->name == gate_name && !entry->has_ended;
  auto accepted = is_running_gate ? accept_gate(update, *owner.link, *entry) : expected<void>{};
  set_actor(update, owner, *entry);
  return accepted;
}

void remote_registry::set_actor(const gossip_update& update, peer& owner,
                                const published_actor& entry) {
  const auto& key = *update.map_key;
  if (entry.has_ended) {
    remove_actor(owner, key, actor_down_cause::ended);
    return owner.link->on_exit_via_gossip(entry.id, entry.end());
  }
  if (const auto known = owner.listed.find(key);
      known != owner.listed.end()
      && (known->second->id != entry.id || known->second->name != entry.name))
    remove_actor(owner, key, actor_down_cause::withdrawn); // The key has been reused.
  // A drain request may overtake the names of its sender.
  if (owner.listed.contains(key)
      || (owner.link->is_draining() && !is_kept_while_leaving(entry.name)))
    return;
  const auto known = monitors_->ask([&](auto& runs) { return runs.member(update.member_id); });
  const member_ref member{update.member_id, update.incarnation,
                          known ? known->address : authority{}};
  const auto listed = make_listed(entry.name, member, entry.id, entry.interface, nullptr,
                                  owner.link, entry.revision(), entry.database_number());
  owner.listed.emplace(key, listed);
  index_->add(listed);
}

void remote_registry::remove_actor(peer& owner, const std::string& key, actor_down_cause cause) {
  if (const auto removed = owner.listed.extract(key)) {
    index_->remove(removed.mapped(), cause);
    owner.link->withdrawn(removed.mapped()->id);
  }
}

bool remote_registry::member_changed(const member_status_changed& change) {
  const auto& member = change.member;
  if (!apply(member.id, monitors_->ask([&](auto& runs) { return runs.judge(member, change.to); })))
    return false;
  monitors_->follow(change);
  return true;
}

bool remote_registry::apply(const node_id& id, member_runs::verdict verdict) {
  if (verdict.ends_reached)
    remove_peer(id);
  return verdict.counts;
}

void remote_registry::remove_peer(const node_id& id) {
  monitors_->ask([&](auto& runs) { runs.give_up(id); });
  const auto removed = peers_.extract(id);
  assert(removed && removed.mapped().link);
  for (const auto& [key, listed] : removed.mapped().listed)
    index_->remove(listed, actor_down_cause::member_gone);
  removed.mapped().link->close();
}

void remote_registry::drain(const caf::node_id& node, actor_down_cause cause,
                            const std::shared_ptr<void>& token) {
  for (auto& [id, known] : peers_) {
    if (node && known.link->node() != node)
      continue;
    // First, because the connection returns its buffered messages to their routers.
    std::erase_if(known.listed, [&](const auto& item) {
      const bool is_removed = !is_kept_while_leaving(item.second->name);
      if (is_removed)
        index_->remove(item.second, cause);
      return is_removed;
    });
    known.link->drain(token);
  }
}

void remote_registry::abandon(peer_connection& link) {
  for (const auto& [id, known] : peers_)
    if (known.link.get() == &link)
      return remove_peer(id);
  link.close();
}

void remote_registry::clear() {
  if (wire_)
    wire_->dismiss_clients([](const net::caller&) { return true; });
  while (!peers_.empty())
    remove_peer(peers_.begin()->first);
}

} // namespace caf_gossip
