/// What remoting needs from the layer above it. Remoting calls no other code of that layer.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <caf/actor.hpp>
#include <caf/fwd.hpp>
#include <caf/message.hpp>
#include <caf/message_handler.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/planes/graceful_shutdown.hpp"

namespace caf_gossip {

/// What connections know about the messages of the upper layer. These are plain functions, because
/// a proxy can keep its connection for longer than the layer lives.
struct message_rules {
  /// For a message that is too long. Returns an empty message unless it has a trace context.
  caf::message (*without_trace_context)(const caf::mailbox_element& message);
  /// The sender expects to lose such a message at times, so the loss is not logged.
  bool (*is_expendable)(const detail::message_content& content);
};

/// Thread-safe.
class upper_layer {
public:
  /// An actor that has something to hand over before the node leaves.
  struct handover {
    /// Gets a `hand_over`, and responds when it is done.
    caf::actor manager;
    /// Follows the response. The node leaves only after the last copy of the token is gone.
    std::function<void(std::shared_ptr<void> token)> delay_leave;
  };

  virtual ~upper_layer() = default;

  [[nodiscard]] virtual message_rules rules() const = 0;
  /// The layer's own handlers of the node service actor.
  [[nodiscard]] virtual caf::message_handler gate_handlers(caf::event_based_actor* gate) const = 0;
  /// Whether this node hosts anything that other members send to.
  [[nodiscard]] virtual bool is_host() const = 0;

  /// Counts the state keys that the layer has yet to publish. Errors: limit_reached, unless
  /// `needed` more keys fit. The text names `subject`.
  [[nodiscard]] virtual expected<void>
  check_free_keys(caf::actor_system& sys, const std::string& subject, std::size_t needed) const = 0;
  /// See `local_registry::key_claims`.
  [[nodiscard]] virtual bool are_free_keys_claimed(caf::actor_system& sys,
                                                   std::size_t free_keys) const = 0;

  // The steps of the graceful shutdown, in their order.

  [[nodiscard]] virtual std::vector<handover> handovers() const = 0;
  virtual void add_backlog(drain_sample& sample) const = 0;
  /// The handovers have only `rest` left.
  virtual void hurry_leave(duration rest) const = 0;
  /// Their time has ended. Errors: invalid_state, with what was neither handed over nor saved.
  [[nodiscard]] virtual expected<void> finish_leave(detail::execution_unit* ctx) const = 0;
  /// Releases everything, because the directory actor terminates.
  virtual void clear() = 0;
};

} // namespace caf_gossip
