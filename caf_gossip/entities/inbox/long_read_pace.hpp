/// Limits the time that the long reads of one type take from the store. See `page_sizer`.
///
/// After a long read for browsing, or for the rest of a busy lap, all inboxes pause such reads. So
/// the store is left to the hints, and to the senders at the start of each inbox. After a long read
/// has failed, the inboxes with busy senders also pause the long reads for hints, because the other
/// reads of a query fail with it.
///
/// Invariant: a pause only steers an inbox to its busy senders, so it never leaves the inbox idle.
#pragma once

#include <algorithm>
#include <cassert>
#include <chrono>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/inbox/page_sizer.hpp"
#include "caf_gossip/entities/inbox/read_kind.hpp"
#include "caf_gossip/entities/inbox/sender_rotation.hpp"

namespace caf_gossip::detail {

class long_read_pace {
public:
  /// The pause after a search for other senders, as a multiple of its duration.
  static constexpr int pause_factor = 19;
  static constexpr std::chrono::seconds pause_max{8};

  /// Before `begin_read`: steers the inbox away from the long reads that must wait.
  void restrain(sender_rotation& senders, const page_sizer& sizer, time_point now) const {
    if (sizer.is_long(read_kind::front)) {
      senders.pause_browsing(browses_from_);
      senders.pause_front(hints_from_);
    }
    if (sizer.is_long(read_kind::rest_of_lap) && now < laps_from_)
      senders.end_busy_lap(now);
  }

  /// The query gets a long read, which `senders` has just begun.
  void add(const sender_rotation& senders) {
    assert(!query_.has_long_read);
    query_.has_long_read = true;
    query_.browses = senders.is_browsing();
    query_.continues_lap = senders.kind() == read_kind::rest_of_lap;
  }

  void finish(bool has_failed, duration elapsed, time_point now) {
    const auto until = now + std::min<duration>(pause_factor * elapsed, pause_max);
    if (query_.has_long_read && has_failed)
      hints_from_ = laps_from_ = until;
    if (query_.browses)
      browses_from_ = until;
    if (query_.continues_lap)
      laps_from_ = until;
    query_ = {};
  }

  [[nodiscard]] bool has_long_read() const { return query_.has_long_read; }

private:
  struct query_in_flight {
    bool has_long_read = false;
    bool browses = false;
    bool continues_lap = false;
  };

  time_point hints_from_{};
  time_point browses_from_{};
  time_point laps_from_{};
  query_in_flight query_;
};

} // namespace caf_gossip::detail
