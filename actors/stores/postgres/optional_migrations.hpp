/// Replaces the objects of older releases that hosts can work with, but other programs cannot.
#pragma once

#include "actors/stores/postgres/pool.hpp"

namespace caf_gossip::postgres {

// A migration that is impossible now becomes a warning of the pool, which then does not try again.

void migrate_erasure_guard(pool& connections);

/// With the guard of their rows. It needs today's objects of the feed.
void add_follower_view(pool& connections);

/// Also calls `add_follower_view`, and warns if the database's encoding lacks characters.
void migrate_feed_objects(pool& connections);

} // namespace caf_gossip::postgres
