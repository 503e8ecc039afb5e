#include "actors/links/exposed_actors.hpp"

#include <utility>

#include <caf/actor_registry.hpp>
#include <caf/actor_system.hpp>
#include <caf/exit_reason.hpp>
#include <caf/monitorable_actor.hpp>

namespace caf_gossip {

exposed_actors::exposed_actors(caf::actor_system& sys) : system_(sys), own_(bytes_of(sys.node())) {}

std::uint64_t exposed_actors::give(const caf::strong_actor_ptr& who, std::uint64_t number) {
  if (!who)
    return 0;
  {
    const std::lock_guard guard{mutex_};
    const auto [known, is_new] = numbers_.try_emplace(who->id(), number);
    if (!is_new)
      return known->second;
    if (number == 0)
      known->second = number = secrets_.at(who->id()) | secret_bit;
    by_number_.insert_or_assign(number, entry{who, std::make_shared<byte_count>(unread_), {}});
  }
  // Called at once if it has ended.
  who->get()->attach_functor([weak = weak_from_this(), id = who->id()](const caf::error& why) {
    if (const auto self = weak.lock())
      self->ended(id, why);
  });
  return number;
}

std::uint64_t exposed_actors::give_linked(const caf::strong_actor_ptr& who) {
  const auto number = give(who);
  std::unique_lock guard{mutex_};
  if (const auto known = by_number_.find(number); known != by_number_.end()) {
    known->second.is_linked = true;
    return number;
  }
  guard.unlock();
  const auto why = static_cast<caf::monitorable_actor*>(who->get())->fail_state();
  guard.lock();
  keep_reason(number, why);
  return number;
}

/// A context may hold handles, and so keep actors alive.
void exposed_actors::keep_reason(std::uint64_t number, const caf::error& why) {
  if (reasons_.emplace(number, why ? caf::error{why.code(), why.category()} : why).second)
    ended_.push_back(number);
  if (ended_.size() > reasons_max) {
    reasons_.erase(ended_.front());
    ended_.pop_front();
  }
}

caf::error exposed_actors::reason_of(std::uint64_t number) const {
  const std::lock_guard guard{mutex_};
  const auto known = reasons_.find(number);
  return known == reasons_.end() ? caf::exit_reason::unknown : known->second;
}

exposed_actors::found exposed_actors::find(std::uint64_t number) const {
  const std::lock_guard guard{mutex_};
  const auto known = by_number_.find(number);
  return known == by_number_.end() ? found{} : found{known->second.who, known->second.waiting};
}

bool exposed_actors::watch(std::uint64_t number, const caf::node_id& by) {
  const std::lock_guard guard{mutex_};
  const auto known = by_number_.find(number);
  if (known != by_number_.end())
    known->second.watchers.insert(by);
  return known != by_number_.end();
}

void exposed_actors::unwatch(const caf::node_id& by) {
  const std::lock_guard guard{mutex_};
  for (auto& [number, one] : by_number_)
    one.watchers.erase(by);
}

exposed_actors::entry exposed_actors::take(caf::actor_id who, std::uint64_t& number,
                                           const caf::error* why) {
  {
    const std::lock_guard guard{mutex_};
    if (const auto known = numbers_.extract(who)) {
      number = known.mapped();
      auto gone = std::move(by_number_.extract(number).mapped());
      if (why != nullptr && gone.is_linked)
        keep_reason(number, *why);
      return gone;
    }
  }
  return {};
}

void exposed_actors::ended(caf::actor_id who, const caf::error& why) {
  std::uint64_t number = 0;
  const auto gone = take(who, number, &why);
  system_.registry().erase(who);
  for (const auto& node : gone.watchers)
    tell_(node, number, why);
}

void exposed_actors::forget(caf::actor_id who) {
  std::uint64_t number = 0;
  const auto gone = take(who, number); // released without the lock
  // CAF holds all actors whose handles it has written.
  system_.registry().erase(who);
  const std::lock_guard guard{mutex_};
  secrets_ = {}; // If it is given away again, its old handles are no handles of it.
}

void exposed_actors::forget_all() {
  std::unordered_map<caf::actor_id, std::uint64_t> all;
  {
    const std::lock_guard guard{mutex_};
    all = numbers_;
  }
  for (const auto& [who, number] : all)
    forget(who);
}

std::size_t exposed_actors::size() const {
  const std::lock_guard guard{mutex_};
  return numbers_.size();
}

// -- handles in messages --------------------------------------------------------------------------

std::uint64_t exposed_actors::number_for(caf::actor_id who) {
  const auto known = system_.registry().get<caf::strong_actor_ptr>(who);
  return known ? give(known) : who;
}

std::optional<caf::actor_id> exposed_actors::id_for(std::uint64_t number) {
  const auto who = (number & secret_bit) == 0 ? nullptr : find(number).who;
  if (!who)
    return std::nullopt;
  system_.registry().put(who->id(), who);
  return who->id();
}

} // namespace caf_gossip
