#include "actors/entities/region/reply_waiters.hpp"

#include <cassert>
#include <utility>

#include "actors/entities/node/open_request.hpp"
#include "caf_gossip/base/failure_cause.hpp"

namespace caf_gossip {

namespace {

/// A keyed caller retries after this error.
error fail_waiters(const std::list<reply_waiters::waiter>& waiters, const std::string& reason) {
  auto failure =
      detail::unknown_outcome(errc::timeout, "the entity has deferred its response, and " + reason);
  for (const auto& waiter : waiters)
    waiter.request->fail(to_caf(failure), true);
  return failure;
}

} // namespace

reply_waiters::waiter_id reply_waiters::id_of(const std::string& key, detail::call_number token) {
  return {shard_of(key, shard_count), key, token};
}

void reply_waiters::move_out(waiter_list::iterator position, waiter_list& removed) {
  index_.erase(id_of(position->key, position->token));
  removed.splice(removed.end(), position->is_keyed ? keyed_ : ordinary_, position);
  assert(index_.size() == keyed_.size() + ordinary_.size());
}

std::optional<error> reply_waiters::add(waiter added) {
  waiter_list displaced;
  auto id = id_of(added.key, added.token);
  std::unique_lock guard{mutex_};
  if (const auto known = index_.find(id); known != index_.end()) // The store was restored.
    move_out(known->second, displaced);
  if (index_.size() >= waiters_max)
    move_out(ordinary_.empty() ? keyed_.begin() : ordinary_.begin(), displaced);
  auto& list = added.is_keyed ? keyed_ : ordinary_;
  index_.emplace(std::move(id), list.insert(list.end(), std::move(added)));
  guard.unlock();
  if (displaced.empty())
    return std::nullopt;
  return fail_waiters(displaced, "its host keeps at most " + std::to_string(waiters_max)
                                     + " such requests; call it through once");
}

void reply_waiters::respond(const std::string& key, detail::call_number token,
                            caf::message response) {
  waiter_list removed;
  std::unique_lock guard{mutex_};
  const auto found = index_.find(id_of(key, token));
  if (found == index_.end())
    return;
  move_out(found->second, removed);
  guard.unlock();
  removed.front().request->respond(std::move(response));
}

void reply_waiters::expire(time_point now) {
  waiter_list removed;
  std::unique_lock guard{mutex_};
  while (!keyed_.empty() && keyed_.front().since + keyed_wait_max <= now)
    move_out(keyed_.begin(), removed);
  guard.unlock();
  if (!removed.empty())
    fail_waiters(removed, "has not replied yet");
}

void reply_waiters::release(std::optional<shard_id> shard) {
  waiter_list removed;
  std::unique_lock guard{mutex_};
  for (auto next = index_.lower_bound({shard.value_or(0), {}, 0});
       next != index_.end() && (!shard || std::get<0>(next->first) == *shard);)
    move_out((next++)->second, removed);
  guard.unlock();
  if (!removed.empty())
    fail_waiters(removed, "has left its host since; call it through once");
}

} // namespace caf_gossip
