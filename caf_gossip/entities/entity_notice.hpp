/// What hosts and transaction coordinators tell each other about single entities of one type. No
/// guarantee depends on a notice, so it may be lost, late or repeated.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace caf_gossip::detail {

/// Whether the stored state of a lent entity includes its factory's changes. That matters only for
/// an entity without a state. The numbers are on the wire.
enum class factory_status : std::uint8_t {
  /// In a request: the factory need not run.
  unknown,
  /// In a request: activate the entity first.
  wanted,
  not_run,
  committed,
  /// The factory has quit, perhaps because only a transaction may create the entity.
  declined,
  failed,
  /// The owner activates nothing, because the last host leaves.
  unavailable,
  /// The same, because a handoff is stuck. The next owner can run the factory.
  migrating,
};

struct loan_ref {
  std::string key;
  /// The coordinator never uses a number twice.
  std::uint64_t number = 0;
  factory_status factory = factory_status::unknown;
  /// Why the factory has failed.
  std::string problem{};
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
  /// To all members: crash marks have parked these entities.
  std::vector<std::string> parked{};
  /// The response: the sender has written the last marks of these, and has not crashed.
  std::vector<std::string> survived{};
};

/// The notice's format is fixed, so `parked`, `survived`, and the `factory` and `problem` of all
/// loans travel behind it.
[[nodiscard]] std::string encode_notice_suffix(const entity_notice& notice);
/// Returns false unless `bytes` fits the notice.
[[nodiscard]] bool decode_notice_suffix(std::string_view bytes, entity_notice& notice);

} // namespace caf_gossip::detail
