#include "actors/entities/entity_subscriptions.hpp"

namespace caf_gossip {

void entity_subscriptions::adopt(const std::string&, std::vector<std::string>) {}
void entity_subscriptions::set(const std::string&, std::vector<std::string>) {}
void entity_subscriptions::release(shard_id, bool) {}
void entity_subscriptions::close() {
  (void)system_;
  (void)region_;
  is_closed_ = true;
}

} // namespace caf_gossip
