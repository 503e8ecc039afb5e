/// Runs the receivers of remote messages on the thread that has read the messages.
#pragma once

#include <memory>

#include <caf/execution_unit.hpp>
#include <caf/fwd.hpp>

#include "caf_gossip/net/letter_stream.hpp"

namespace caf_gossip {

/// The execution unit with which a connection enqueues remote messages. It collects the actors that
/// become ready, until everything that has arrived is in their mailboxes.
///
/// Threads: the thread that reads the connection.
class inline_dispatcher final : public caf::execution_unit {
public:
  using caf::execution_unit::execution_unit;

  void exec_later(caf::resumable* job) override;

  /// Returns the collected actors as the result of `letter_reader::on_turn_done`.
  [[nodiscard]] std::unique_ptr<net::letter_work> take();

private:
  std::unique_ptr<net::letter_work> ready_;
};

} // namespace caf_gossip
