/// The streams of CAF 1.x between nodes. The header for 0.17 has the comments.
///
/// CAF's own stream messages never travel, because they assume that none is lost. Each subscription
/// has two actors instead: a `stream_sender` is the sink of the source, and a `stream_receiver` the
/// source of the sink.
#pragma once

#include <cstddef>
#include <memory>

#include <caf/actor_control_block.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/message.hpp>

namespace caf_gossip {
class remoting;
}

namespace caf_gossip::compat {

class remote_streams {
public:
  /// `streams_max` limits the senders and receivers together.
  explicit remote_streams(remoting& wire, std::size_t streams_max = 65'536);

  [[nodiscard]] bool intercept(caf::actor_control_block* source, caf::mailbox_element_ptr& message);

  [[nodiscard]] static bool is_subscription(const caf::message& content);
  void accept(const caf::strong_actor_ptr& source, const caf::mailbox_element& request);

  void stop();

  [[nodiscard]] std::size_t size() const;

private:
  class actor_table;

  void open(const caf::strong_actor_ptr& source, const caf::mailbox_element& message);

  remoting& wire_;
  const std::shared_ptr<actor_table> actors_;
};

} // namespace caf_gossip::compat
