/// Forwards messages to the actors that have one name, wherever they are.
///
/// It has no mailbox: who sends to it picks the receiver and passes the message on itself. Sender
/// and request stay as they are, so answers do not come back this way.
#pragma once

#include <atomic>
#include <deque>
#include <memory>
#include <mutex>
#include <set>
#include <string>

#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/routing/chooser.hpp"
#include "actors/remoting/routing/zone_filter.hpp"
#include "caf_gossip/membership/bootstrap_pause.hpp"
#include "caf_gossip/routing.hpp"
#include "seam/actors.hpp"

namespace caf_gossip {

class router final : public compat::mailboxless_actor {
public:
  router(caf::actor_config& cfg, std::shared_ptr<actor_directory> directory,
         std::shared_ptr<shared_gossiper> state, std::string name, routing_policy how,
         const routing_limits& limits, zone_preference preference, label_selector selector,
         actor_interface interface);

  void on_enqueue(caf::mailbox_element_ptr what, detail::execution_unit* ctx) override;
  [[nodiscard]] const char* name() const override { return "caf_gossip.router"; }
  [[nodiscard]] std::set<std::string> message_types() const override {
    return filter_.required_interface();
  }

private:
  struct waiting_message {
    time_point deadline{};
    caf::mailbox_element_ptr what;
  };

  void forward(const zone_filter::listing_ptr& all, const actor_listing& to,
               caf::mailbox_element_ptr what, detail::execution_unit* ctx);
  [[nodiscard]] bool must_wait(const actor_listing& all, const actor_listing& admitted) const;
  void keep(caf::mailbox_element_ptr what);
  /// When the first waiting message expires. The caller holds `mutex_`.
  [[nodiscard]] time_point next_expiry() const;
  void wait();
  /// There is an actor, or the time of the first message is over.
  void wake();

  const std::shared_ptr<actor_directory> directory_;
  const std::shared_ptr<shared_gossiper> state_;
  const std::string name_;
  const routing_limits limits_;
  chooser chooser_;
  zone_filter filter_;
  std::mutex mutex_;
  std::deque<waiting_message> waiting_;
  /// Updated only if the name is that of a singleton.
  detail::bootstrap_pause bootstrap_;
  bool is_flushing_ = false;
  std::atomic<bool> has_waiting_{false};
};

} // namespace caf_gossip
