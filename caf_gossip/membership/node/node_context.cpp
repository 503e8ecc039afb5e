#include "caf_gossip/membership/node/node_context.hpp"

#include <cassert>
#include <utility>

namespace caf_gossip {

namespace {

template <class... States>
bool is_one_of(const node_life& what) {
  return (std::holds_alternative<States>(what) || ...);
}

/// Has the diagram in node_life.hpp an arrow from one to the other?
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
      trust(cfg, members.table(), std::move(signatures)),
      out(*this) {}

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
  return result;
}

std::uint64_t node_context::own_version() const {
  const auto* own = members.table().find(self.id);
  return own == nullptr ? 0 : own->rec->version;
}

} // namespace caf_gossip
