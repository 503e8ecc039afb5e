/// Bounded reads of the shared state for the admin routes.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "actors/cluster/state/shared_gossiper.hpp"
#include "caf_gossip/net/http_server.hpp"

namespace caf_gossip {

struct state_listing {
  /// The limit without pages. The response needs about ten times as much memory.
  static constexpr std::size_t bytes_max = 64U << 20U;

  std::vector<gossip_update> entries;
  /// The request's cursor, which is empty for the first page; nothing for a request without pages.
  std::optional<std::string> after{};
  /// The cursor of the next page.
  std::optional<std::string> next{};
};

/// Reads one `entry_page` if the request has the parameter `after`, and otherwise all entries. Only
/// the last page may be empty. Errors: invalid_argument for a malformed cursor; limit_reached.
[[nodiscard]] expected<state_listing> read_listing(const shared_gossiper& state,
                                                   const entry_query& query,
                                                   const net::http_request& request);

/// Responds with the array `rows`, or for a page with the object of `entries` and `next`.
[[nodiscard]] net::http_response listing_response(const state_listing& listing,
                                                  nlohmann::json rows);

} // namespace caf_gossip
