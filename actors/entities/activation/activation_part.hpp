/// The base of the classes that each do one job of an `entity_activation`, which owns them.
#pragma once

#include "caf_gossip/entities/turn/activation_machine.hpp"

namespace caf_gossip {

class entity_activation;
class entity_body;
class shard_region;
struct handler_call;

class activation_part {
public:
  activation_part(entity_activation& activation, shard_region& region,
                  detail::activation_machine& machine)
      : activation_(activation), region_(region), machine_(machine) {}

protected:
  [[nodiscard]] entity_turn& turn() const { return machine_.turn(); }

  entity_activation& activation_;
  shard_region& region_;
  detail::activation_machine& machine_;
};

} // namespace caf_gossip
