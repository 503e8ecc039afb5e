#include "actors/entities/feed/follower_stop.hpp"

#include <utility>

#include "actors/entities/feed/feed_services.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/region/shard_region.hpp"

namespace caf_gossip::detail {

namespace {

/// A role without privileges on the feed hosts no followers.
expected<void> unless_denied(const expected<void>& result) {
  return !result && result.error().code == errc::invalid_argument ? expected<void>{} : result;
}

} // namespace

follower_stop::follower_stop(shard_region& region, std::string key)
    : entity_{region.name(), std::move(key)},
      feed_(feed_store::of(region.store().transactional())),
      followed_(region.services().entities().feeds().follows().sources_of(entity_)) {}

expected<void> follower_stop::begin() {
  if (has_begun_ || !feed_)
    return {};
  return unless_denied(follower_table{*feed_}.begin_deletion(entity_, followed_)).map([this] {
    has_begun_ = true;
  });
}

expected<void> follower_stop::finish() const {
  return feed_ ? unless_denied(follower_table{*feed_}.end_deletion(entity_, followed_))
               : expected<void>{};
}

} // namespace caf_gossip::detail
