#include "actors/links/remote_actor.hpp"

#include <cassert>
#include <utility>
#include <vector>

#include <caf/actor_cast.hpp>
#include <caf/exit_reason.hpp>
#include <caf/system_messages.hpp>

#include "actors/ending.hpp"
#include "actors/links/member_link.hpp"

namespace caf_gossip {

remote_actor::remote_actor(caf::actor_config& cfg, std::shared_ptr<member_link> peer)
    : caf::actor_proxy(cfg), peer_(std::move(peer)) {
  peer_->add_handle();
}

remote_actor::~remote_actor() {
  peer_->remove_handle();
}

remote_actor& remote_actor::of(const caf::strong_actor_ptr& handle) {
  assert(handle && dynamic_cast<remote_actor*>(handle->get()) != nullptr);
  return *static_cast<remote_actor*>(handle->get());
}

// -- messages -------------------------------------------------------------------------------------

void remote_actor::enqueue(caf::mailbox_element_ptr message, caf::execution_unit* ctx) {
  if (!absorb_link_exit(*message))
    enqueue_for(nullptr, std::move(message), ctx);
}

void remote_actor::enqueue_for(caf::actor_control_block* router, caf::mailbox_element_ptr message,
                               caf::execution_unit* ctx) {
  was_used_.store(true, std::memory_order_relaxed);
  peer_->send(*this, std::move(message), ctx, router);
}

bool remote_actor::absorb_link_exit(const caf::mailbox_element& message) {
  if (!message.content().match_elements<caf::exit_msg>())
    return false;
  const auto& source = message.content().get_as<caf::exit_msg>(0).source;
  if (const auto local = caf::actor_cast<caf::strong_actor_ptr>(source);
      !source || (local && !has_ended(*local->get())))
    return false;
  const std::lock_guard guard{own_mutex_};
  return linked_.erase(source.id()) > 0 && message.sender;
}

// -- monitors and links ---------------------------------------------------------------------------

void remote_actor::attach(caf::attachable_ptr observer) {
  caf::actor_proxy::attach(std::move(observer));
  peer_->use();
}

// CAF holds the locks of both actors during these two.

bool remote_actor::add_backlink(caf::abstract_actor* local) {
  const bool is_new = caf::actor_proxy::add_backlink(local);
  if (is_new) {
    const std::lock_guard guard{own_mutex_};
    linked_.emplace(local->id(), caf::weak_actor_ptr{local->ctrl()});
    peer_->update_link(id(), caf::strong_actor_ptr{local->ctrl()}, true);
  }
  return is_new;
}

bool remote_actor::remove_backlink(caf::abstract_actor* local) {
  const bool was_linked = caf::actor_proxy::remove_backlink(local);
  if (was_linked) {
    const std::lock_guard guard{own_mutex_};
    linked_.erase(local->id());
    peer_->update_link(id(), caf::strong_actor_ptr{local->ctrl()}, false);
  }
  return was_linked;
}

void remote_actor::renew_links() {
  std::vector<caf::strong_actor_ptr> held; // released without the lock
  const std::lock_guard guard{own_mutex_};
  for (const auto& [local_id, local] : linked_)
    if (held.emplace_back(local.lock()))
      peer_->update_link(id(), held.back(), true);
}

bool remote_actor::is_monitored() {
  return exclusive_critical_section([this] { return attachables_head_ != nullptr; });
}

// -- termination ----------------------------------------------------------------------------------

void remote_actor::kill_proxy(caf::execution_unit* ctx, caf::error reason) {
  if (has_lost_connection_ && reason == caf::exit_reason::unknown)
    reason = gossiped_exit().value_or(caf::exit_reason::remote_link_unreachable);
  cleanup(std::move(reason), ctx);
}

void remote_actor::set_gossiped_exit(caf::error reason) {
  const std::lock_guard guard{own_mutex_};
  gossiped_exit_ = std::move(reason);
}

std::optional<caf::error> remote_actor::gossiped_exit() const {
  const std::lock_guard guard{own_mutex_};
  return gossiped_exit_;
}

// -- the interface --------------------------------------------------------------------------------

void remote_actor::set_interface(const actor_interface& interface) {
  const std::lock_guard guard{own_mutex_};
  interface_ = interface;
}

std::set<std::string> remote_actor::message_types() const {
  const std::lock_guard guard{own_mutex_};
  return interface_;
}

} // namespace caf_gossip
