#include "actors/cluster/admin/state_listing.hpp"

#include <utility>

#include <boost/algorithm/hex.hpp>
#include <nlohmann/json.hpp>

#include "actors/cluster/admin/route_support.hpp"
#include "actors/cluster/state/state_copy.hpp"
#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip {

namespace {

/// Stands for the names and the other fields of an entry, as in the limits of the store.
constexpr std::size_t listed_entry_overhead_bytes = 128;

std::string to_state_cursor(const entry_name& name) {
  return boost::algorithm::hex_lower(name.member_id) + "-"
         + boost::algorithm::hex_lower(name.stored_key);
}

expected<entry_name> parse_state_cursor(const std::string& cursor) {
  if (cursor.empty())
    return entry_name{};
  try {
    if (const auto dash = cursor.find('-'); dash != std::string::npos)
      return entry_name{boost::algorithm::unhex(cursor.substr(0, dash)),
                        boost::algorithm::unhex(cursor.substr(dash + 1))};
  } catch (const boost::algorithm::hex_decode_error&) { // NOLINT(bugprone-empty-catch): see below
  }
  return fail(errc::invalid_argument,
              "invalid after " + in_quotes(cursor) + "; expected the `next` of the previous page");
}

} // namespace

expected<state_listing> read_listing(const shared_gossiper& state, const entry_query& query,
                                     const net::http_request& request) {
  state_listing listing;
  for (auto& [name, value] : route_support::decode_parameters(request, false))
    if (name == "after")
      listing.after = std::move(value);
  auto start = parse_state_cursor(listing.after.value_or(""));
  if (!start)
    return tl::unexpected<error>{start.error()};
  std::size_t bytes = 0;
  const auto end = visit_pages(state, query, std::move(*start), [&](auto& entries) {
    for (auto& entry : entries) {
      bytes += listed_entry_overhead_bytes + entry.key.size() + entry.value.size();
      listing.entries.push_back(std::move(entry));
    }
    return listing.after ? listing.entries.empty() : bytes <= state_listing::bytes_max;
  });
  if (bytes > state_listing::bytes_max && !listing.after)
    return fail(errc::limit_reached, "the entries take more than "
                                         + std::to_string(state_listing::bytes_max)
                                         + " bytes; read them in pages, starting with ?after=");
  if (end)
    listing.next = to_state_cursor(*end);
  return listing;
}

net::http_response listing_response(const state_listing& listing, nlohmann::json rows) {
  if (!listing.after)
    return route_support::json_answer(rows);
  nlohmann::json page{{"entries", std::move(rows)}, {"next", nullptr}};
  if (listing.next)
    page["next"] = *listing.next;
  return route_support::json_answer(page);
}

} // namespace caf_gossip
