#include "actors/remoting/directory/name_index.hpp"

#include <cassert>
#include <utility>

#include "actors/remoting/links/remote_proxy.hpp"
#include "actors/remoting/messages/type_ids.hpp"
#include "caf_gossip/base/gossip/hashing.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

actor_up up(const listed_actor& what) {
  return {what.name, what.member, what.handle()};
}

const std::shared_ptr<const actor_listing>& nobody() {
  static const auto result = std::make_shared<const actor_listing>();
  return result;
}

} // namespace

void listed_actor::send(caf::mailbox_element_ptr what, detail::execution_unit* ctx,
                        caf::actor_control_block* chooser) const {
  if (local)
    return void(local->enqueue(std::move(what), ctx));
  const auto to = link->proxy_of(id, {}); // Nobody asks it for its interface.
  remote_proxy::of(to).enqueue_for(chooser, std::move(what), ctx);
}

listed_actor_ptr make_listed(std::string name, member_ref member, std::uint64_t id,
                             actor_interface interface, caf::strong_actor_ptr local,
                             std::shared_ptr<peer_connection> link, std::uint8_t revision,
                             std::uint64_t database_number) {
  const auto hash = content_hash{}.add(member.id).add(id).finish();
  return std::make_shared<const listed_actor>(
      listed_actor{std::move(name), std::move(member), id, std::move(interface), std::move(local),
                   std::move(link), hash, revision, database_number});
}

void name_index::add(const listed_actor_ptr& what) {
  std::vector<call> calls;
  {
    const std::lock_guard guard{mutex_};
    const auto number = static_cast<std::int64_t>(++changes_);
    const auto rank = what->local ? -number : number;
    auto& entry = names_[what->name];
    entry.actors.emplace(rank, what);
    entry.ranks.emplace(what.get(), rank);
    entry.listing = nullptr;
    for (auto i = watchers_.lower_bound({what->name, {}});
         i != watchers_.end() && i->first.first == what->name; ++i)
      compat::tell(i->second, up(*what));
    for (auto i = waiters_.lower_bound({what->name, 0});
         i != waiters_.end() && i->first.first == what->name;)
      calls.push_back(take_waiter(i++));
    assert(holds_invariants() && entry.actors.size() == entry.ranks.size());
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
    auto& entry = found->second;
    const auto rank = entry.ranks.extract(what.get());
    if (!rank)
      return;
    entry.actors.erase(rank.mapped());
    entry.listing = nullptr;
    if (entry.actors.empty())
      names_.erase(found);
    ++changes_;
    for (auto i = watchers_.lower_bound({what->name, {}});
         i != watchers_.end() && i->first.first == what->name; ++i)
      compat::tell(i->second, actor_down{what->name, what->member, what->handle(), why});
  }
  changed_.notify_all();
}

std::shared_ptr<const actor_listing> name_index::find(std::string_view name) const {
  const std::lock_guard guard{mutex_};
  const auto found = names_.find(name);
  if (found == names_.end())
    return nobody();
  const auto& entry = found->second;
  if (!entry.listing) {
    actor_listing listing;
    listing.reserve(entry.actors.size());
    for (const auto& [rank, listed] : entry.actors)
      listing.push_back(listed);
    entry.listing = std::make_shared<const actor_listing>(std::move(listing));
  }
  return entry.listing;
}

expected<void> name_index::watch(const std::string& name, const caf::strong_actor_ptr& who) {
  const watcher_key address{who->id(), who->node()};
  const std::lock_guard guard{mutex_};
  if (watchers_.contains({name, address}))
    return {};
  if (watchers_.size() >= watchers_max)
    return fail(errc::limit_reached,
                "the limit of " + std::to_string(watchers_max) + " name watchers is reached");
  watchers_.emplace(std::pair{name, address}, who);
  watched_.emplace(address, name);
  assert(holds_invariants());
  if (const auto found = names_.find(name); found != names_.end())
    for (const auto& [rank, listed] : found->second.actors)
      compat::tell(who, up(*listed));
  return {};
}

void name_index::unwatch(const caf::actor_addr& who) {
  if (!who)
    return;
  const watcher_key address{who.id(), who.node()};
  caf::strong_actor_ptr released; // Its destruction calls `unwatch` again.
  const std::lock_guard guard{mutex_};
  const auto [first, last] = watched_.equal_range(address);
  for (auto i = first; i != last; ++i)
    released = std::move(watchers_.extract({i->second, address}).mapped());
  watched_.erase(first, last);
  assert(holds_invariants());
}

std::vector<caf::strong_actor_ptr> name_index::release_watchers() {
  std::vector<caf::strong_actor_ptr> result;
  const std::lock_guard guard{mutex_};
  for (auto& [key, watcher] : std::exchange(watchers_, {}))
    result.push_back(std::move(watcher));
  watched_.clear();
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
    deadlines_.clear();
    is_closed_ = true;
    ++changes_;
  }
  changed_.notify_all();
}

bool name_index::holds_invariants() const {
  return watched_.size() == watchers_.size() && deadlines_.size() == waiters_.size();
}

// -- those who wait -------------------------------------------------------------------------------

bool name_index::await(const std::string& name, time_point deadline, call then) {
  std::unique_lock guard{mutex_};
  if (const bool is_listed = names_.contains(name); is_listed || are_waits_cancelled_) {
    guard.unlock();
    then(is_listed);
    return false;
  }
  if (is_closed_)
    return false;
  const waiter_key key{name, ++last_waiter_};
  waiters_.emplace(key, waiter{deadline, std::move(then)});
  const auto position = deadlines_.emplace(deadline, key).first;
  assert(holds_invariants());
  return position == deadlines_.begin();
}

name_index::call name_index::take_waiter(std::map<waiter_key, waiter>::iterator position) {
  auto removed = waiters_.extract(position);
  deadlines_.erase({removed.mapped().deadline, removed.key()});
  return std::move(removed.mapped().then);
}

void name_index::cancel_waits_for(const std::string& name) {
  std::vector<call> released; // after the lock
  const std::lock_guard guard{mutex_};
  for (auto next = waiters_.lower_bound({name, 0});
       next != waiters_.end() && next->first.first == name;)
    released.push_back(take_waiter(next++));
}

void name_index::expire(time_point now) {
  std::vector<call> calls;
  {
    const std::lock_guard guard{mutex_};
    while (!deadlines_.empty() && deadlines_.begin()->first <= now)
      calls.push_back(take_waiter(waiters_.find(deadlines_.begin()->second)));
    assert(holds_invariants());
  }
  for (const auto& then : calls)
    then(false);
}

void name_index::cancel_waits() {
  {
    const std::lock_guard guard{mutex_};
    are_waits_cancelled_ = true;
  }
  changed_.notify_all();
  expire(never);
}

bool name_index::has_room_for_waiter() const {
  const std::lock_guard guard{mutex_};
  return waiters_.size() < waiters_max;
}

time_point name_index::next_deadline() const {
  const std::lock_guard guard{mutex_};
  return deadlines_.empty() ? never : deadlines_.begin()->first;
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
    const auto is_woken = [&] { return changes_ != seen || are_waits_cancelled_; };
    if (!changed_.wait_until(guard, deadline, is_woken) || are_waits_cancelled_) {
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
