#include "actors/remoting/routing/router.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/time/virtual_time.hpp"
#include "actors/remoting/delivery/passed_message.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/membership/partition_rule.hpp"
#include "caf_gossip/state/store/key.hpp"
#include "seam/actors.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

namespace {

/// No event reports that a new cluster has stopped waiting for survivors.
constexpr std::chrono::milliseconds bootstrap_poll{250};

/// Returns null unless a member offers a singleton with this name.
std::shared_ptr<const membership_snapshot>
singleton_membership(caf::actor_system& sys, actor_directory& directory, const std::string& name) {
  if (directory.is_closed()
      || directory.index().find(std::string{singleton_prefix} + name)->empty())
    return nullptr;
  return cluster::of(sys).snapshot();
}

} // namespace

router::router(caf::actor_config& cfg, std::shared_ptr<actor_directory> directory,
               std::shared_ptr<shared_gossiper> state, std::string name, routing_policy how,
               const routing_limits& limits, zone_preference preference, label_selector selector,
               actor_interface interface)
    : compat::mailboxless_actor(cfg),
      directory_(std::move(directory)),
      state_(state),
      name_(std::move(name)),
      limits_(limits),
      chooser_(std::move(how), std::move(state), detail::timing_seed(home_system())),
      filter_(std::move(preference), std::move(interface), std::move(selector)) {}

void router::on_enqueue(caf::mailbox_element_ptr what, detail::execution_unit* ctx) {
  // Whoever ends the router does not mean the actors behind it.
  if (handle_system_message(*what, ctx, false))
    return;
  const auto all = directory_->index().find(name_);
  const auto admitted = filter_.apply(all);
  // Later messages must not overtake those that wait.
  if (has_waiting_ || must_wait(*all, *admitted))
    keep(std::move(what));
  else
    forward(all, *admitted, std::move(what), ctx);
}

void router::forward(const zone_filter::listing_ptr& all, const actor_listing& to,
                     caf::mailbox_element_ptr what, detail::execution_unit* ctx) {
  if (to.empty())
    return directory_->wire()->give_up(
        *what,
        to_caf(
            check_interface(name_, all->front()->interface, filter_.required_interface()).error()));
  if (!chooser_.is_broadcast()) {
    const auto chosen = chooser_.choose(to, what->content());
    if (!chosen)
      return directory_->wire()->give_up(*what, to_caf(chosen.error()));
    return (*chosen)->send(std::move(what), ctx, ctrl());
  }
  const auto content = compat::copy_content(*what);
  // Where one of them refuses it, the others have it all the same.
  const bool is_shared = to.size() > 1 || may_be_seen(*what);
  for (const auto& one : to) {
    auto copy = compat::make_passed(what->sender, what->mid, content, is_shared);
    compat::set_stages(*copy, compat::stages_of(*what));
    one->handle()->enqueue(std::move(copy), ctx);
  }
}

/// Without labels, actors that are not admitted have a wrong interface, which waiting cannot fix.
bool router::must_wait(const actor_listing& all, const actor_listing& admitted) const {
  if (chooser_.is_broadcast() && !directory_->knows_cluster()) // It would reach only some actors.
    return true;
  return filter_.selector().is_enabled() ? admitted.empty() : all.empty();
}

void router::keep(caf::mailbox_element_ptr what) {
  {
    const std::lock_guard guard{mutex_};
    if (waiting_.size() >= limits_.waiting_max)
      return directory_->wire()->give_up(
          *what, to_caf({errc::limit_reached,
                         "too many messages are buffered for the actor name " + in_quotes(name_)}));
    waiting_.push_back({state_->now() + clamp_limit(limits_.wait), std::move(what)});
    if (has_waiting_.exchange(true))
      return;
  }
  wait();
}

time_point router::next_expiry() const {
  return std::max(waiting_.front().deadline,
                  bootstrap_.earliest_expiry(clamp_limit(limits_.wait), state_->now()));
}

void router::wait() {
  duration left{};
  {
    const std::lock_guard guard{mutex_};
    left = next_expiry() - state_->now();
  }
  // The messages wait even if nobody has a handle of the router any more.
  const auto resume = [self = caf::strong_actor_ptr{ctrl()}](bool) {
    static_cast<router*>(self->get())->wake();
  };
  // The index announces neither labels nor the join.
  if (filter_.selector().is_enabled() || (chooser_.is_broadcast() && !directory_->knows_cluster()))
    directory_->await(timer_name(id()), std::min<duration>(left, label_selector::poll_interval),
                      resume);
  else
    directory_->await(name_, std::min<duration>(left, bootstrap_poll), resume);
}

void router::wake() {
  const auto membership = singleton_membership(home_system(), *directory_, name_);
  std::unique_lock guard{mutex_};
  if (std::exchange(is_flushing_, true))
    return; // the other call goes on with what has changed
  if (membership)
    bootstrap_.update(bootstrap_wait_of(*membership), state_->now());
  while (!waiting_.empty()) {
    const auto all = directory_->index().find(name_);
    const auto admitted = filter_.apply(all);
    const bool has_no_actor = must_wait(*all, *admitted);
    if (has_no_actor && !directory_->is_closed() && next_expiry() > state_->now())
      break;
    auto next = std::move(waiting_.front().what);
    waiting_.pop_front();
    guard.unlock(); // the policy may call code of the application
    if (has_no_actor) {
      auto failure = directory_->not_published(errc::actor_not_found, name_, limits_.wait);
      failure.text += filter_.selector().suffix();
      if (const auto reason = membership ? why_nothing_starts(*membership) : ""; !reason.empty())
        failure.text += "; no singleton without a lease starts here: " + reason;
      if (const auto joined = directory_->require_joined();
          !joined && chooser_.is_broadcast() && !directory_->is_closed())
        failure = joined.error();
      directory_->wire()->give_up(*next, to_caf(failure));
    } else {
      forward(all, *admitted, std::move(next), nullptr);
    }
    guard.lock();
  }
  is_flushing_ = false;
  has_waiting_ = !waiting_.empty();
  if (!has_waiting_)
    return;
  guard.unlock();
  wait();
}

} // namespace caf_gossip
