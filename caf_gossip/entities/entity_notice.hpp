/// What hosts and transaction coordinators tell each other about single entities of one type. No
/// guarantee depends on a notice, so it may be lost, late or repeated.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace caf_gossip::detail {

struct loan_ref {
  std::string key;
  /// The coordinator never uses a number twice.
  std::uint64_t number = 0;
};

/// The receiver handles the fields in this order.
struct entity_notice {
  /// To the owner: these entities have new durable messages.
  std::vector<std::string> hinted{};
  /// To the owner. Borrowing again renews a loan.
  std::vector<loan_ref> released{};
  std::vector<loan_ref> borrowed{};
  /// To the coordinator: the store has all changes of these entities, and no handler runs.
  std::vector<loan_ref> granted{};
  /// The node id of the coordinator, if the next owner relays its loans to the previous owner.
  std::string relayed_for{};
};

} // namespace caf_gossip::detail
