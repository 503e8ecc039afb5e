#include "actors/cluster/state/actor_counter.hpp"

#include <utility>

#include <caf/abstract_actor.hpp>
#include <caf/actor_cast.hpp>

#include "caf_gossip/base/text/thrown.hpp"

namespace caf_gossip {

void actor_counter::count(const std::string& kind, const caf::strong_actor_ptr& who) {
  if (!who || !add(kind))
    return;
  caf::actor_cast<caf::abstract_actor*>(who)->attach_functor(
      [weak = weak_from_this(), kind](const caf::error&) {
        if (const auto self = weak.lock())
          self->remove(kind);
      });
}

bool actor_counter::add(const std::string& kind) {
  const std::lock_guard guard{mutex_};
  auto& counts = counts_.actor_counts;
  const bool fits = !kind.empty() && kind.size() <= actor_kind_bytes_max
                    && (counts.size() < actor_kinds_max || counts.contains(kind));
  if (fits)
    ++counts[kind];
  else
    ++uncounted_;
  return fits;
}

void actor_counter::remove(const std::string& kind) {
  const std::lock_guard guard{mutex_};
  --counts_.actor_counts[kind];
}

void actor_counter::replace(source from) {
  const std::lock_guard guard{mutex_};
  source_.swap(from); // Releasing the old one may terminate a counted actor, which takes the lock.
}

member_heartbeat actor_counter::read() const {
  source from;
  {
    const std::lock_guard guard{mutex_};
    if (!source_)
      return counts_;
    from = source_;
  }
  return from();
}

bool actor_counter::is_replaced() const {
  const std::lock_guard guard{mutex_};
  return source_ != nullptr;
}

void actor_counter::write_to(shared_gossiper& state) {
  const std::unique_lock guard{writing_, std::try_to_lock};
  if (!guard)
    return;
  member_heartbeat counts;
  auto wrong = thrown_by([&] { counts = read(); }).value_or("");
  if (wrong.empty())
    if (const auto taken =
            state.with([&](gossiper& core, time_point) { return core.set_actor_counts(counts); });
        !taken)
      wrong = taken.error().text;
  if (std::exchange(complaint_, wrong) != wrong && !wrong.empty())
    state.with([&](gossiper& core, time_point now) { core.report("actor counts", wrong, now); });
}

std::uint64_t actor_counter::uncounted() const {
  const std::lock_guard guard{mutex_};
  return uncounted_;
}

} // namespace caf_gossip
