/// Sends the control messages of all entity types of a node, in bundles.
///
/// Thread-safe. Messages keep their order if their calls do not overlap.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <map>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "actors/remoting/directory/name_index.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/entities/control/control_outbox.hpp"
#include "caf_gossip/entities/entity_action.hpp"

namespace caf_gossip::detail {

class control_channel {
public:
  /// A gate gets this number, and then the encoded `control_bundle` as a string.
  static constexpr std::uint8_t bundle_format = 1;

  /// Returns true if the caller has to call `flush` within `action.delay_max`.
  [[nodiscard]] bool send(const listed_actor_ptr& gate, const std::string& type,
                          entity_action::send_control action, detail::execution_unit* ctx);
  void flush(detail::execution_unit* ctx);
  /// A flush waits from the first call to the second, so that the messages of several types
  /// travel together. Batches may overlap.
  void begin_batch();
  void end_batch(detail::execution_unit* ctx);
  /// Drops the held messages and all later ones, so that no handle outlives the module.
  void close();

private:
  void transmit(std::vector<control_outbox::outgoing> bundles, detail::execution_unit* ctx);

  /// While it is false, urgent messages need no lock.
  std::atomic<bool> is_holding_ = false;
  /// Held while sending, which keeps the order. A connection that fails at once returns its
  /// messages to their regions, which may send again.
  std::recursive_mutex mutex_;
  control_outbox outbox_;
  /// The receivers of the messages in `outbox_`.
  std::map<member_ref, listed_actor_ptr> gates_;
  std::deque<std::pair<listed_actor_ptr, control_bundle>> due_;
  bool is_flush_due_ = false;
  unsigned open_batches_ = 0;
  bool is_flush_postponed_ = false;
  bool is_closed_ = false;
};

} // namespace caf_gossip::detail
