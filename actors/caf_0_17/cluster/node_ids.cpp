#include "seam/node_ids.hpp"

#include <utility>

#include <caf/actor_system.hpp>

namespace caf_gossip::compat {

namespace {

/// CAF 0.17 offers no way to choose the id. An explicit instantiation may name private members, and
/// hands on the pointer to this one.
struct node_member {
  friend auto pointer_to(node_member);
};
template <auto Pointer>
struct private_member {
  friend auto pointer_to(node_member) { return Pointer; }
};
template struct private_member<&caf::actor_system::node_>;

} // namespace

void replace_node_id(caf::actor_system& sys, caf::node_id node) {
  sys.*pointer_to(node_member{}) = std::move(node);
}

} // namespace caf_gossip::compat
