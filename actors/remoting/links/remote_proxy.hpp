/// The proxy of an actor on another node.
#pragma once

#include <atomic>
#include <cstddef>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>

#include <caf/actor_control_block.hpp>
#include <caf/actor_proxy.hpp>
#include <caf/error.hpp>
#include <caf/fwd.hpp>
#include <caf/mailbox_element.hpp>

#include "caf_gossip/actor_directory.hpp"
#include "seam/actors.hpp"

namespace caf_gossip {

class peer_connection;

/// A proxy has no mailbox: the sender's thread serializes the message. It opens no connection until
/// it gets a message, a monitor or a link.
///
/// Thread-safe. Lock order: CAF's lock of an actor, then `own_mutex_`, then the peer's.
class remote_proxy final : public compat::proxy_base {
public:
  remote_proxy(caf::actor_config& cfg, std::shared_ptr<peer_connection> peer);
  ~remote_proxy() override;

  /// `handle` must refer to a proxy of this class.
  [[nodiscard]] static remote_proxy& of(const caf::strong_actor_ptr& handle);

  /// Like `enqueue`, for a message that `router` has sent here; see `peer_connection::send`.
  void enqueue_for(caf::actor_control_block* router, caf::mailbox_element_ptr message,
                   detail::execution_unit* ctx);

  bool add_backlink(caf::abstract_actor* local) override;
  bool remove_backlink(caf::abstract_actor* local) override;
  /// Queues all links again, because an earlier connection may have lost them.
  void renew_links();
  /// The remote actor has linked or unlinked. Each new connection repeats its links.
  void on_remote_link(const caf::abstract_actor& local);
  void on_remote_unlink(caf::abstract_actor& local);
  /// Removes the monitors and links of terminated actors, whose memory CAF would keep for as long
  /// as this proxy lives, and repeated links. Returns how many attachables remain.
  std::size_t release_ended_observers();

  void kill_proxy(detail::execution_unit* ctx, caf::error reason) override;
  /// The connection has broken, and the exit reason may have been lost with it.
  void on_connection_lost() { has_lost_connection_ = true; }
  void set_gossiped_exit(caf::error reason);
  /// The exit reason, if gossip has reported that the actor has terminated.
  [[nodiscard]] std::optional<caf::error> gossiped_exit() const;

  [[nodiscard]] bool was_used() const { return was_used_; }
  /// Has it monitors or links? These hold no reference to it.
  [[nodiscard]] bool is_monitored();

  /// For a published actor.
  void set_interface(const actor_interface& interface);
  [[nodiscard]] std::set<std::string> message_types() const override;
  [[nodiscard]] const char* name() const override { return "caf_gossip.remote_actor"; }

private:
  void on_enqueue(caf::mailbox_element_ptr message, detail::execution_unit* ctx) override;
  void on_attach() override;

  /// Removes the link of a terminated actor. Returns true for its `exit_msg`, which is not sent,
  /// because the peer generates that from the exit signal.
  [[nodiscard]] bool absorb_link_exit(const caf::mailbox_element& message);

  const std::shared_ptr<peer_connection> peer_;
  std::atomic<bool> was_used_{false};
  std::atomic<bool> has_lost_connection_{false};
  mutable std::mutex own_mutex_;
  actor_interface interface_;
  std::optional<caf::error> gossiped_exit_;
  std::map<caf::actor_id, caf::weak_actor_ptr> linked_;
};

} // namespace caf_gossip
