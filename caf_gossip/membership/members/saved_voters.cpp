#include "caf_gossip/membership/members/saved_voters.hpp"

#include <algorithm>
#include <tuple>

#include "caf_gossip/base/gossip/hashing.hpp"

namespace caf_gossip::detail {

namespace {

void add_holders(content_hash& hash, const std::vector<holder>& holders) {
  hash.add(holders.size());
  for (const auto& [id, address, token, is_durable, is_gone] : holders)
    hash.add(id).add(address.host).add(address.port).add(token).add(is_durable).add(is_gone);
}

void add_holdings(content_hash& hash, const std::map<std::string, holding>& entries) {
  hash.add(entries.size());
  for (const auto& [name, entry] : entries) {
    hash.add(name).add(entry.version).add(entry.founded);
    add_holders(hash, entry.holders);
    add_holders(hash, entry.former);
  }
}

} // namespace

bool operator==(const voter_configuration& lhs, const voter_configuration& rhs) {
  const auto fields = [](const voter_configuration& set) {
    return std::tie(set.generation, set.digest, set.seats, set.voters, set.is_complete,
                    set.is_legacy, set.content);
  };
  return fields(lhs) == fields(rhs);
}

std::uint64_t body_digest(const voter_configuration& set) {
  content_hash hash;
  hash.add(set.origin).add(set.voters.size());
  for (const auto& [address, seat] : set.voters) {
    hash.add(address.host).add(address.port).add(seat.id);
    hash.add(seat.memory).add(seat.incarnation).add(seat.has_disk);
  }
  add_holdings(hash, set.data().tables);
  add_holdings(hash, set.data().types);
  return hash.finish();
}

std::uint64_t content_digest(const voter_configuration& set) {
  return std::max<std::uint64_t>(mix(mix(body_digest(set), set.digest), set.base), 1);
}

} // namespace caf_gossip::detail
