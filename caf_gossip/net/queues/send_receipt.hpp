/// The outcome of one `transport::send_confirmed`.
#pragma once

#include <utility>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/net/transport.hpp"

namespace caf_gossip::net {

/// Calls its callback exactly once. It belongs to the thread that has the frame.
class send_receipt {
public:
  explicit send_receipt(send_callback done) : done_(std::move(done)) {}
  send_receipt(const send_receipt&) = delete;
  send_receipt& operator=(const send_receipt&) = delete;

  // NOLINTNEXTLINE(bugprone-exception-escape): the callback must not throw
  ~send_receipt() {
    if (done_)
      done_(fail(errc::send_failed, "the transport stopped before the frame was written"));
  }

  void complete(const expected<void>& outcome) {
    if (const auto done = std::exchange(done_, nullptr))
      done(outcome);
  }

private:
  send_callback done_;
};

} // namespace caf_gossip::net
