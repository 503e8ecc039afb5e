/// The members for a replica that a test drives by hand.
#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "caf_gossip/base/seat_view.hpp"

namespace caf_gossip::test {

/// Returns a running cluster whose voter set lists no table.
inline detail::table_members new_cluster(std::vector<member_ref> peers = {}) {
  const detail::seat_view seats{
      .incarnation = 1, .is_current = true, .is_seated = true, .origin = 1, .seats = 1};
  return {.self = {"self", 1, {"self", 1}},
          .peers = std::move(peers),
          .seats = std::make_shared<const detail::seat_view>(seats)};
}

} // namespace caf_gossip::test
