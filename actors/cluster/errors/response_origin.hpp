/// Tells the library's errors from those that an actor has made or passed on.
#pragma once

#include <optional>

#include <caf/error.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/message.hpp>

namespace caf_gossip {

/// Exists while this thread delivers a response. The library's responses have no responder, but a
/// response stage cannot see that, because it gets the requester as the sender.
class response_origin {
public:
  response_origin(const caf::message& content, bool has_responder);
  response_origin(const response_origin&) = delete;
  response_origin& operator=(const response_origin&) = delete;
  ~response_origin();

  /// For a stage: has the library made or checked the error that is being delivered?
  [[nodiscard]] static bool is_library(const caf::error& failure);

private:
  std::optional<caf::error> failure_;
  const caf::error* outer_ = nullptr;
};

/// Returns the error that is the content of `response`, `as_passed_on` if an actor has sent it.
[[nodiscard]] caf::error received_error(const caf::mailbox_element& response);

} // namespace caf_gossip
