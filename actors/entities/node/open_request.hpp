/// The requester of a call that has no response yet.
#pragma once

#include <utility>

#include <caf/mailbox_element.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/remoting/delivery/passed_message.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

/// Fails the request if it is destroyed without a response.
class open_request {
public:
  explicit open_request(caf::mailbox_element& request)
      : may_be_seen_(may_be_seen(request)),
        requester_(request.mid.is_request() ? request.sender : nullptr),
        id_(request.mid),
        stages_(compat::take_stages(request)) {}
  open_request(const open_request&) = delete;
  open_request& operator=(const open_request&) = delete;
  ~open_request() {
    if (requester_)
      fail(to_caf(detail::unknown_outcome(errc::already_stopped, "the node is terminating")), true);
  }

  [[nodiscard]] bool has_requester() const { return requester_ != nullptr; }

  void respond(caf::message response, detail::execution_unit* ctx = nullptr) {
    if (const auto requester = std::exchange(requester_, nullptr))
      answer_request(requester, id_, std::move(stages_), nullptr, std::move(response), ctx);
  }
  void fail(const caf::error& reason, bool was_delivered, detail::execution_unit* ctx = nullptr) {
    respond(was_delivered || may_be_seen_ ? as_delivered(caf::make_message(reason))
                                          : caf::make_message(as_not_delivered(reason)),
            ctx);
  }

private:
  const bool may_be_seen_;
  caf::strong_actor_ptr requester_;
  const caf::message_id id_;
  compat::stage_list stages_;
};

} // namespace caf_gossip
