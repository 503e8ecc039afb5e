/// The way of a response from an entity, or from an actor that it has delegated to, through the
/// activation and the output gate to the requester.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include <caf/actor_control_block.hpp>
#include <caf/error.hpp>
#include <caf/mailbox_element.hpp>

#include "actors/cluster/memory/recycled.hpp"
#include "actors/entities/region/hosted_activation.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/turn/message_work.hpp"
#include "caf_gossip/entities/turn/turn_result.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

class entity_activation;

/// For an error that has just reached a stage of an activation, on any thread. Only the library's
/// own error for a delegated request reports a rollback.
[[nodiscard]] caf::error as_receiver_error(const caf::error& failure);

class held_response final : public held_output, public recycled<held_response> {
public:
  /// `element` has the sender, id and stages of the request. Without an element this is the marker
  /// of `entity_turn::close`. The requester sees `responder` as the sender.
  held_response(std::shared_ptr<entity_activation> source, caf::mailbox_element_ptr element,
                caf::strong_actor_ptr responder = nullptr)
      : source_(std::move(source)),
        element_(std::move(element)),
        responder_(std::move(responder)) {}

  void complete(const std::optional<error>& failure, detail::execution_unit* ctx) override;

  /// The first turn of this keyed request may have committed, so no error may claim a rollback.
  bool is_in_doubt = false;

private:
  const std::shared_ptr<entity_activation> source_;
  caf::mailbox_element_ptr element_;
  caf::strong_actor_ptr responder_;
};

/// Intercepts the response to one request, or the result for a one-way message. Thread-safe.
class response_interceptor final : public compat::response_stage {
public:
  /// Create it in the turn that receives the request.
  response_interceptor(caf::actor_config& cfg, std::shared_ptr<entity_activation> activation,
                       const caf::mailbox_element& request, caf::actor_control_block* responder,
                       std::shared_ptr<const detail::keyed_call> keyed, detail::work_ref work);

  [[nodiscard]] static response_interceptor& from(const caf::strong_actor_ptr& stage) {
    return *static_cast<response_interceptor*>(stage->get());
  }

  /// Drops all later responses. Returns whether the request was still open.
  bool cancel();
  /// The same for a reply token. Returns the `request` as it was before this stage, without its
  /// content; null unless it was open. `keyed` takes its key.
  [[nodiscard]] caf::mailbox_element_ptr
  hand_over(const caf::mailbox_element& request, std::shared_ptr<const detail::keyed_call>& keyed);
  /// As `cancel`, and the sender of an open request gets this error.
  void fail(const caf::error& reason, detail::execution_unit* ctx);
  /// As `fail`, after the turn has failed. A keyed request passes `failed_calls` first.
  void report_rollback(const caf::error& reason, detail::execution_unit* ctx);

  /// The turn that received the request has failed. A delegate can respond before `fail` is called,
  /// so the activation's lock guards this.
  bool is_rolled_back = false;

private:
  enum class request_status : std::uint8_t { open, responded, cancelled };

  void on_response(caf::mailbox_element_ptr response, detail::execution_unit* ctx) override;
  void on_destroy() override;
  bool cancel(std::shared_ptr<const detail::keyed_call>& keyed);
  /// Replaces the content with its stored form.
  [[nodiscard]] std::unique_ptr<receipt_completion> store(caf::mailbox_element_ptr& response);

  const std::shared_ptr<entity_activation> activation_;
  const caf::weak_actor_ptr responder_;
  const caf::message_id id_;
  const turn_number origin_;
  /// Null unless the request has a key and is open. The thread that closes the request takes it.
  std::shared_ptr<const detail::keyed_call> keyed_;
  /// Null without a key.
  const detail::work_ref work_;
  std::atomic<request_status> status_{request_status::open};
};

/// Returns an actor that responds to the entity once the changes of its present turn are durable.
/// Without an activation it responds with `invalid_state`.
[[nodiscard]] caf::strong_actor_ptr
make_durability_barrier(caf::actor_system& sys, std::shared_ptr<entity_activation> activation);

using commit_callback = std::function<void(const caf::error& failure)>;

/// Calls back, on any thread, once the present turn is durable or has failed. Without
/// `is_barrier` it waits only as long as a response would. `keyed` is for `failed_calls`.
void after_commit(caf::actor_system& sys, entity_activation& activation, commit_callback callback,
                  bool is_barrier = true,
                  std::shared_ptr<const detail::keyed_call> keyed = nullptr);

} // namespace caf_gossip
