#include "actors/remoting/delivery/exposed_actors.hpp"

#include <utility>

#include <caf/actor_registry.hpp>
#include <caf/actor_system.hpp>
#include <caf/exit_reason.hpp>

#include "caf_gossip/base/gossip/hashing.hpp"
#include "seam/errors.hpp"
#include "seam/links/counted_message.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

namespace {

std::uint64_t next_generation() {
  static std::atomic<std::uint64_t> last{0};
  return ++last;
}

} // namespace

exposed_actors::exposed_actors(caf::actor_system& sys)
    : system_(sys),
      own_(bytes_of(sys.node())),
      wire_node_(wire_node_of(sys.node())),
      generation_(next_generation()) {}

caf::actor_id exposed_actors::key_of(const caf::strong_actor_ptr& actor) const {
  if (actor->node() == system_.node())
    return actor->id();
  return mix(std::hash<caf::node_id>{}(actor->node()), actor->id()) | std::uint64_t{1} << 63U;
}

std::uint64_t exposed_actors::give(const caf::strong_actor_ptr& actor, std::uint64_t number) {
  const auto& who = compat::requester_of(actor);
  if (!who)
    return 0;
  const auto reserved = reserve(who, number, false);
  if (reserved.is_new)
    observe_exit(who);
  return reserved.number;
}

std::uint64_t exposed_actors::give_sender(const caf::strong_actor_ptr& sender) {
  // A proxy of the middleman may have a successor with its id.
  if (sender->node() != system_.node())
    return give(sender);
  thread_local struct {
    std::uint64_t generation = 0;
    caf::actor_id id = 0;
    std::uint64_t number = 0;
  } last;
  const std::uint64_t generation = generation_;
  if (last.generation != generation || last.id != sender->id())
    last = {generation, sender->id(), give(sender)};
  return last.number;
}

exposed_actors::reservation exposed_actors::reserve_linked(const caf::strong_actor_ptr& actor) {
  return reserve(actor, 0, true);
}

exposed_actors::reservation exposed_actors::reserve(const caf::strong_actor_ptr& actor,
                                                    std::uint64_t number, bool is_linked) {
  const auto key = key_of(actor);
  const std::lock_guard guard{mutex_};
  const auto [known, is_new] = numbers_.try_emplace(key, number);
  if (is_new && number == 0)
    known->second = secrets_.at(key) | secret_bit;
  if (is_new)
    by_number_.insert_or_assign(
        known->second, entry{actor, std::make_shared<compat::unread_messages>(unread_), {}});
  if (is_linked)
    by_number_.at(known->second).is_linked = true;
  return {known->second, is_new};
}

void exposed_actors::observe_exit(const caf::strong_actor_ptr& actor) {
  // Called at once if the actor has terminated.
  actor->get()->attach_functor(
      [weak = weak_from_this(), key = key_of(actor)](const caf::error& reason) {
        if (const auto self = weak.lock())
          self->ended(key, reason);
      });
}

/// A context may hold handles, and so keep actors alive.
void exposed_actors::keep_reason(std::uint64_t number, const caf::error& why) {
  if (reasons_.emplace(number, compat::with_context(why, {})).second)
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
  generation_ = next_generation();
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
  const auto key = key_of(who);
  system_.registry().put(key, who);
  return key;
}

} // namespace caf_gossip
