#include "actors/remoting/routing/zone_filter.hpp"

namespace caf_gossip {

zone_filter::listing_ptr zone_filter::apply(const listing_ptr& all) {
  if (!preference_.is_enabled() && interface_.empty() && !selector_.is_enabled())
    return all;
  const std::lock_guard guard{mutex_};
  const auto revision = selector_.revision();
  const bool has_new_labels = std::exchange(labels_revision_, revision) != revision;
  if (has_new_labels || input_.owner_before(all) || all.owner_before(input_)) {
    auto admitted = std::make_shared<actor_listing>();
    auto preferred = std::make_shared<actor_listing>();
    bool are_all_known = true;
    auto selects = selector_.memoized();
    for (const auto& actor : *all) {
      if (!actor->accepts(interface_) || !selects(actor->member.id))
        continue;
      admitted->emplace_back(listed_actor_ptr{}, actor.get());
      if (!preference_.is_enabled())
        continue;
      const auto is_preferred = preference_.prefers(actor->member.id);
      are_all_known = are_all_known && is_preferred.has_value();
      if (is_preferred.value_or(false))
        preferred->emplace_back(listed_actor_ptr{}, actor.get());
    }
    output_ = preferred->empty() ? admitted : preferred;
    input_ = are_all_known ? all : nullptr;
  }
  return output_->size() == all->size() ? all : output_;
}

} // namespace caf_gossip
