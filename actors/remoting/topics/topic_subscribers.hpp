/// The actors that one relay passes the messages of a topic on to.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <mutex>
#include <vector>

#include <caf/actor_control_block.hpp>
#include <caf/fwd.hpp>

#include "actors/remoting/flow/byte_count.hpp"
#include "seam/links/counted_message.hpp"

namespace caf_gossip {

class remoting;

/// Thread-safe. `send_mutex_` gives all subscribers the same order. It comes before `mutex_`, which
/// is not held while a message is sent, so a send may end a subscription.
class topic_subscribers {
public:
  /// Both return whether the set has changed.
  bool add(const caf::strong_actor_ptr& actor);
  bool remove(const caf::actor_control_block* actor);
  /// Returns the number of removed subscribers.
  std::size_t clear();
  [[nodiscard]] bool empty() const;

  void append_to(std::vector<caf::strong_actor_ptr>& actors) const;

  void send(const caf::strong_actor_ptr& sender, const caf::message& content,
            detail::execution_unit* ctx) const;
  /// The same for a message of `bytes` from another node. Skips and counts each subscriber that has
  /// too many such messages unread.
  void send_counted(const caf::strong_actor_ptr& sender, const caf::message& content,
                    std::size_t bytes, remoting& wire, detail::execution_unit* ctx) const;

private:
  struct subscriber {
    caf::strong_actor_ptr actor;
    std::shared_ptr<compat::unread_messages> unread;
  };
  using subscriber_list = std::shared_ptr<const std::vector<subscriber>>;

  [[nodiscard]] subscriber_list snapshot() const;

  mutable std::mutex send_mutex_;
  mutable std::mutex mutex_;
  std::map<const caf::actor_control_block*, subscriber> subscribers_;
  /// A copy of `subscribers_` for senders; null after a change.
  mutable subscriber_list snapshot_;
};

} // namespace caf_gossip
