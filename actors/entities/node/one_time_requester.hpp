/// The sender of a single request, for code that is no actor or that accepts any response.
#pragma once

#include <atomic>
#include <functional>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/exit_reason.hpp>
#include <caf/make_actor.hpp>
#include <caf/message.hpp>

#include "seam/actors.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

/// Passes the first response to a function, in the thread of its sender, and terminates. If the
/// request has gone to another node, both nodes keep the requester until it terminates.
class one_time_requester final : public compat::mailboxless_actor {
public:
  using response_handler = std::function<void(caf::message)>;

  one_time_requester(caf::actor_config& cfg, response_handler on_response)
      : compat::mailboxless_actor(cfg), on_response_(std::move(on_response)) {}

  [[nodiscard]] static caf::strong_actor_ptr make(caf::actor_system& sys,
                                                  response_handler on_response) {
    caf::actor_config cfg;
    return caf::make_actor<one_time_requester, caf::strong_actor_ptr>(
        sys.next_actor_id(), sys.node(), &sys, cfg, std::move(on_response));
  }

private:
  void on_enqueue(caf::mailbox_element_ptr element, detail::execution_unit*) override {
    if (!element->mid.is_response() || has_response_.exchange(true))
      return;
    on_response_(compat::take_content(*element));
    cleanup(caf::exit_reason::normal, nullptr);
  }

  const response_handler on_response_;
  std::atomic<bool> has_response_ = false;
};

} // namespace caf_gossip
