#include "actors/directory/name_index.hpp"

#include <algorithm>
#include <utility>

#include <caf/actor.hpp>
#include <caf/actor_cast.hpp>
#include <caf/send.hpp>

#include "actors/type_ids.hpp"
#include "caf_gossip/base/gossip/hashing.hpp"

namespace caf_gossip {

namespace {

template <class Message>
void tell(const caf::strong_actor_ptr& who, Message what) {
  caf::anon_send(caf::actor_cast<caf::actor>(who), std::move(what));
}

actor_up up(const listed_actor& what) {
  return {what.name, what.member, what.handle()};
}

const std::shared_ptr<const actor_listing>& nobody() {
  static const auto result = std::make_shared<const actor_listing>();
  return result;
}

} // namespace

void listed_actor::send(caf::mailbox_element_ptr what, caf::execution_unit* ctx,
                        caf::actor_control_block* chooser) const {
  if (local)
    return local->enqueue(std::move(what), ctx);
  const auto to = link->handle_of(id, {}); // Nobody asks it for its interface.
  static_cast<remote_actor*>(to->get())->enqueue_for(chooser, std::move(what), ctx);
}

listed_actor_ptr make_listed(std::string name, member_ref member, std::uint64_t id,
                             actor_interface interface, caf::strong_actor_ptr local,
                             std::shared_ptr<member_link> link, std::uint8_t revision) {
  const auto hash = content_hash{}.add(member.id).add(id).finish();
  return std::make_shared<const listed_actor>(listed_actor{std::move(name), std::move(member), id,
                                                           std::move(interface), std::move(local),
                                                           std::move(link), hash, revision});
}

void name_index::add(const listed_actor_ptr& what) {
  std::vector<call> calls;
  {
    const std::lock_guard guard{mutex_};
    auto& listing = names_[what->name];
    auto next = std::make_shared<actor_listing>(listing ? *listing : actor_listing{});
    next->insert(what->local ? next->begin() : next->end(), what);
    listing = std::move(next);
    ++changes_;
    const auto [first, last] = watchers_.equal_range(what->name);
    for (auto i = first; i != last; ++i)
      tell(i->second, up(*what));
    const auto waiting = waiters_.equal_range(what->name);
    for (auto i = waiting.first; i != waiting.second; ++i)
      calls.push_back(std::move(i->second.then));
    waiters_.erase(waiting.first, waiting.second);
  }
  changed_.notify_all();
  for (const auto& then : calls)
    then(true);
}

void name_index::remove(const listed_actor_ptr& what, actor_down_cause why) {
  {
    const std::lock_guard guard{mutex_};
    const auto found = names_.find(what->name);
    if (found == names_.end())
      return;
    auto next = std::make_shared<actor_listing>(*found->second);
    if (std::erase(*next, what) == 0)
      return;
    if (next->empty())
      names_.erase(found);
    else
      found->second = std::move(next);
    ++changes_;
    const auto [first, last] = watchers_.equal_range(what->name);
    for (auto i = first; i != last; ++i)
      tell(i->second, actor_down{what->name, what->member, what->handle(), why});
  }
  changed_.notify_all();
}

std::shared_ptr<const actor_listing> name_index::find(std::string_view name) const {
  const std::lock_guard guard{mutex_};
  const auto found = names_.find(name);
  return found == names_.end() ? nobody() : found->second;
}

expected<void> name_index::watch(const std::string& name, const caf::strong_actor_ptr& who) {
  const std::lock_guard guard{mutex_};
  const auto [first, last] = watchers_.equal_range(name);
  if (std::any_of(first, last, [&](const auto& item) { return item.second == who; }))
    return {};
  if (watchers_.size() >= watchers_max)
    return fail(errc::limit_reached, "there are " + std::to_string(watchers_max)
                                         + " watchers of names; no more are "
                                           "allowed");
  watchers_.emplace(name, who);
  if (const auto found = names_.find(name); found != names_.end())
    for (const auto& one : *found->second)
      tell(who, up(*one));
  return {};
}

void name_index::unwatch(const caf::actor_addr& who) {
  const std::lock_guard guard{mutex_};
  std::erase_if(watchers_, [&](const auto& item) { return who == item.second; });
}

std::vector<caf::strong_actor_ptr> name_index::release_watchers() {
  std::vector<caf::strong_actor_ptr> result;
  const std::lock_guard guard{mutex_};
  for (auto& [name, who] : std::exchange(watchers_, {}))
    result.push_back(std::move(who));
  return result;
}

void name_index::close() {
  (void)release_watchers();
  decltype(names_) gone; // destroyed without the lock
  decltype(waiters_) waiting;
  {
    const std::lock_guard guard{mutex_};
    gone.swap(names_);
    waiting.swap(waiters_);
    is_closed_ = true;
    ++changes_;
  }
  changed_.notify_all();
}

// -- those who wait -------------------------------------------------------------------------------

bool name_index::await(const std::string& name, time_point deadline, call then) {
  {
    const std::lock_guard guard{mutex_};
    if (!names_.contains(name)) {
      if (!is_closed_)
        waiters_.emplace(name, waiter{deadline, std::move(then)});
      return true;
    }
  }
  then(true);
  return false;
}

void name_index::expire(time_point now) {
  std::vector<call> calls;
  {
    const std::lock_guard guard{mutex_};
    std::erase_if(waiters_, [&](auto& item) {
      const bool is_late = item.second.deadline <= now;
      if (is_late)
        calls.push_back(std::move(item.second.then));
      return is_late;
    });
  }
  for (const auto& then : calls)
    then(false);
}

bool name_index::has_room_for_waiter() const {
  const std::lock_guard guard{mutex_};
  return waiters_.size() < waiters_max;
}

time_point name_index::next_deadline() const {
  const std::lock_guard guard{mutex_};
  auto result = never;
  for (const auto& [name, one] : waiters_)
    result = std::min(result, one.deadline);
  return result;
}

bool name_index::wait_until(const std::function<bool()>& done,
                            std::chrono::steady_clock::time_point deadline) const {
  std::unique_lock guard{mutex_};
  for (;;) {
    const auto seen = changes_;
    guard.unlock();
    if (done())
      return true;
    guard.lock();
    if (!changed_.wait_until(guard, deadline, [&] { return changes_ != seen; })) {
      guard.unlock();
      return done();
    }
  }
}

std::size_t name_index::size() const {
  const std::lock_guard guard{mutex_};
  return names_.size();
}

} // namespace caf_gossip
