/// The SQL expressions for erased and purged keys. They are macros, because statements must be
/// literals. Docs: decisions/0058-purges-advance-an-epoch.md.
///
/// A type with erasure has an *epoch row* in `caf_gossip_states`. Its `key_hash` is empty, its
/// `tag` is the epoch tag, and its `previous_tag` is the time of the last purge in milliseconds. A
/// tombstone's *stamp* is an epoch tag. It is stored in `previous_tag` with bit 32 set, so each
/// write removes it.
#pragma once

#include <cstdint>

#include "caf_gossip/entities/store_records.hpp"

static_assert(static_cast<std::int64_t>(caf_gossip::detail::first_epoch_tag)
              == -2305843009213693952);

// clang-format off
#define CAF_GOSSIP_EPOCH_0 "-2305843009213693952"

// The constraint that rejects the statements which know no erasure, and the condition that passes it.
#define CAF_GOSSIP_ERASURE_GUARD "erasure needs a caf_gossip newer than 0.4.0"
#define CAF_GOSSIP_KNOWS_ERASURE "set_config('caf_gossip.knows_erasure', 'on', true) IS NOT NULL"

// These three are about the row `s`.
#define CAF_GOSSIP_IS_STAMPED "(s.previous_tag >> 32 = -536870911 AND NOT s.is_live)"
#define CAF_GOSSIP_STAMP "(s.previous_tag # 4294967296)"
#define CAF_GOSSIP_ROW_ACCEPTS(expected) \
  "(s.tag = " expected " OR " CAF_GOSSIP_IS_STAMPED " AND " expected " >> 32 = -536870912 AND " \
  CAF_GOSSIP_STAMP " <= " expected ")"

// The tag that a load returns for the row `s` of the type `k.type`. `s` may be NULL.
#define CAF_GOSSIP_LOADED_TAG \
  "CASE WHEN s.tag IS NULL OR " CAF_GOSSIP_IS_STAMPED " THEN coalesce((SELECT nullif(p.tag, " \
  CAF_GOSSIP_EPOCH_0 ") FROM caf_gossip_states p WHERE p.type = k.type AND p.key_hash = '' AND " \
  "(s.tag IS NULL OR " CAF_GOSSIP_STAMP " <= p.tag)), s.tag) ELSE s.tag END"

// These two are about the write `w`: whether it may insert a row, and the key that it stores.
#define CAF_GOSSIP_MAY_INSERT \
  "coalesce((SELECT coalesce(nullif(w.expected, 0), " CAF_GOSSIP_EPOCH_0 ") IN (p.tag - 1, p.tag) " \
  "FROM caf_gossip_states p WHERE p.type = w.type AND p.key_hash = ''), w.expected = 0)"
#define CAF_GOSSIP_STORED_KEY \
  "CASE WHEN w.state = '' AND w.wake_at = 9223372036854775807 AND (SELECT true FROM " \
  "caf_gossip_states p WHERE p.type = w.type AND p.key_hash = '') THEN '' ELSE w.key END"

// Does not write a long key again.
#define CAF_GOSSIP_SET_KEY \
  "key = CASE WHEN s.key = '' OR excluded.key = '' THEN excluded.key ELSE s.key END"
// clang-format on
