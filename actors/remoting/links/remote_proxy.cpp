#include "actors/remoting/links/remote_proxy.hpp"

#include <cassert>
#include <typeinfo>
#include <unordered_set>
#include <utility>
#include <vector>

#include <caf/actor_cast.hpp>
#include <caf/default_attachable.hpp>
#include <caf/exit_reason.hpp>
#include <caf/system_messages.hpp>

#include "actors/cluster/threads/ending.hpp"
#include "actors/remoting/links/peer_connection.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/caf_version.hpp"
#include "seam/links/observer_of.hpp"
#include "seam/type_tests.hpp"

namespace caf_gossip {

namespace {

caf::default_attachable::observe_token link_token(caf::actor_addr observer) {
  return {std::move(observer), caf::default_attachable::link};
}

} // namespace

remote_proxy::remote_proxy(caf::actor_config& cfg, std::shared_ptr<peer_connection> peer)
    : proxy_base(cfg), peer_(std::move(peer)) {
  peer_->add_proxy();
}

remote_proxy::~remote_proxy() {
  peer_->remove_proxy();
}

remote_proxy& remote_proxy::of(const caf::strong_actor_ptr& handle) {
  assert(handle);
  auto& actor = *handle->get();
  assert(typeid(actor) == typeid(remote_proxy));
  return static_cast<remote_proxy&>(actor);
}

// -- messages -------------------------------------------------------------------------------------

void remote_proxy::on_enqueue(caf::mailbox_element_ptr message, detail::execution_unit* ctx) {
  if (!absorb_link_exit(*message))
    enqueue_for(nullptr, std::move(message), ctx);
}

void remote_proxy::enqueue_for(caf::actor_control_block* router, caf::mailbox_element_ptr message,
                               detail::execution_unit* ctx) {
  was_used_.store(true, std::memory_order_relaxed);
  peer_->send(*this, std::move(message), ctx, router);
}

bool remote_proxy::absorb_link_exit(const caf::mailbox_element& message) {
  if (!compat::holds_only<caf::exit_msg>(message.content()))
    return false;
  const auto& source = message.content().get_as<caf::exit_msg>(0).source;
  if (const auto local = caf::actor_cast<caf::strong_actor_ptr>(source);
      !source || (local && !has_ended(*local->get())))
    return false;
  if (message.sender) // Otherwise CAF may hold the lock of this proxy.
    detach(link_token(source));
  const std::lock_guard guard{own_mutex_};
  return linked_.erase(source.id()) > 0 && message.sender;
}

// -- monitors and links ---------------------------------------------------------------------------

void remote_proxy::on_attach() {
  peer_->demand_connection();
}

// CAF holds the locks of both actors during these two.

bool remote_proxy::add_backlink(caf::abstract_actor* local) {
  const bool is_new = caf::actor_proxy::add_backlink(local);
  if (is_new) {
    const std::lock_guard guard{own_mutex_};
    linked_.emplace(local->id(), caf::weak_actor_ptr{local->ctrl()});
    peer_->update_link(id(), caf::strong_actor_ptr{local->ctrl()}, true);
  }
  return is_new;
}

bool remote_proxy::remove_backlink(caf::abstract_actor* local) {
  const bool was_linked = caf::actor_proxy::remove_backlink(local);
  if (was_linked) {
    const std::lock_guard guard{own_mutex_};
    linked_.erase(local->id());
    peer_->update_link(id(), caf::strong_actor_ptr{local->ctrl()}, false);
  }
  return was_linked;
}

void remote_proxy::renew_links() {
  std::vector<caf::strong_actor_ptr> held; // released without the lock
  const std::lock_guard guard{own_mutex_};
  for (const auto& [local_id, local] : linked_)
    if (held.emplace_back(local.lock()))
      peer_->update_link(id(), held.back(), true);
}

void remote_proxy::on_remote_link(const caf::abstract_actor& local) {
  attach(caf::default_attachable::make_link(address(), local.address()));
}

void remote_proxy::on_remote_unlink(caf::abstract_actor& local) {
  detach(link_token(local.address()));
  // If `local` is terminating, `absorb_link_exit` still needs the entry.
  if (local.detach(link_token(address())) == 0)
    return;
  const std::lock_guard guard{own_mutex_};
  linked_.erase(local.id());
}

std::size_t remote_proxy::release_ended_observers() {
  // Both are released without the lock.
  std::vector<caf::strong_actor_ptr> observers;
  std::vector<caf::attachable_ptr> released;
  std::unordered_set<const caf::actor_control_block*> linked;
  const auto is_obsolete = [&](caf::attachable& attached) {
    const auto* observer = compat::observer_of(attached);
    if (observer == nullptr)
      return false;
    const auto& actor = observers.emplace_back(caf::actor_cast<caf::strong_actor_ptr>(*observer));
    return !actor || has_ended(*actor->get())
           || (attached.matches(link_token(*observer)) && !linked.insert(actor.get()).second);
  };
  return exclusive_critical_section([&] {
    std::size_t remaining = 0;
    for (auto* position = &attachables_head_; *position;) {
      if (is_obsolete(**position)) {
        released.push_back(std::move(*position));
        *position = std::move(released.back()->next);
      } else {
        position = &(*position)->next;
        ++remaining;
      }
    }
    return remaining;
  });
}

bool remote_proxy::is_monitored() {
  return exclusive_critical_section([this] { return attachables_head_ != nullptr; });
}

// -- termination ----------------------------------------------------------------------------------

void remote_proxy::kill_proxy(detail::execution_unit* ctx, caf::error reason) {
  if (has_lost_connection_ && reason == caf::exit_reason::unknown)
    reason = gossiped_exit().value_or(caf::exit_reason::remote_link_unreachable);
  (void)thrown_by([&] { cleanup(std::move(reason), ctx); }); // It calls attached functors.
}

void remote_proxy::set_gossiped_exit(caf::error reason) {
  const std::lock_guard guard{own_mutex_};
  gossiped_exit_ = std::move(reason);
}

std::optional<caf::error> remote_proxy::gossiped_exit() const {
  const std::lock_guard guard{own_mutex_};
  return gossiped_exit_;
}

// -- the interface --------------------------------------------------------------------------------

void remote_proxy::set_interface(const actor_interface& interface) {
  const std::lock_guard guard{own_mutex_};
  interface_ = interface;
}

std::set<std::string> remote_proxy::message_types() const {
  const std::lock_guard guard{own_mutex_};
  return interface_;
}

} // namespace caf_gossip
