/// The conformance checks for leases. Internal to store_conformance.hpp.
///
/// In each check `first` and `second` are separate instances of the store on the same data. A slow
/// machine delays the checks, but cannot make them fail.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <thread>

#include "caf_gossip/conditional_store.hpp"
#include "caf_gossip/detail/conformance/store_probe.hpp"

namespace caf_gossip::conformance {

inline constexpr std::chrono::hours long_lease{1};
inline constexpr std::chrono::milliseconds short_lease{200};

inline void check_lease_exclusion(const store_probe& first, const store_probe& second) {
  const auto token = first.acquire("x", "a", long_lease);
  require(token >= fencing_token{1}, "a free lease must be granted with a token of at least 1");
  for (const auto* rival : {"b", "A", "a "})
    require(!second.acquire("x", rival, long_lease), "a held lease must be denied to others");
  require(second.acquire("x", "a", long_lease) == token, "a renewal must keep the token");
  require(second.acquire("X", "b", long_lease).has_value(), "leases must be independent");
}

inline void check_lease_release(const store_probe& first, const store_probe& second) {
  first.release("x", "a");
  auto token = first.acquire("x", "a", long_lease);
  second.release("x", "b");
  require(!second.acquire("x", "b", long_lease), "only the holder's release must free a lease");
  std::string holder = "a";
  for (const auto* successor : {"b", "b", "a"}) {
    first.release("x", holder);
    const auto next = second.acquire("x", successor, long_lease);
    require(next > token, "a released lease must be granted with a higher token");
    token = next;
    holder = successor;
  }
}

inline void check_lease_expiry(const store_probe& first, const store_probe& second) {
  const auto own = first.acquire("own", "a", short_lease);
  (void)first.acquire("renewed", "a", short_lease);
  (void)first.acquire("renewed", "a", long_lease);
  const auto start = store_probe::clock::now();
  const auto token = first.acquire("x", "a", short_lease);
  std::optional<fencing_token> next;
  for (; !next; next = second.acquire("x", "b", long_lease)) {
    require(store_probe::clock::now() < start + short_lease + first.patience,
            "a lease must expire");
    std::this_thread::sleep_for(short_lease / 20);
  }
  // The tolerance is for a database that counts in milliseconds.
  require(store_probe::clock::now() - start >= short_lease - std::chrono::milliseconds{2},
          "a lease must not expire early");
  require(next > token, "an expired lease must be granted with a higher token");
  require(!first.acquire("x", "a", long_lease), "a former holder must not renew a lease");
  require(!second.acquire("renewed", "b", long_lease), "a renewal must extend a lease");
  require(first.acquire("own", "a", long_lease) > own,
          "a holder whose lease has expired must get a higher token");
}

inline void check_concurrent_leases(const store_probe& first, const store_probe& second) {
  std::optional<fencing_token> last;
  for (int round = 0; round < 20; ++round) {
    const auto lease = std::to_string(round / 2); // Alternately new and released.
    const auto tokens = in_parallel(4, [&](std::size_t holder) {
      return (holder % 2 == 0 ? first : second).acquire(lease, std::to_string(holder), long_lease);
    });
    int winners = 0;
    for (std::size_t holder = 0; holder < tokens.size(); ++holder)
      if (tokens[holder]) {
        ++winners;
        require(round % 2 == 0 || tokens[holder] > last, "each new holder must get a higher token");
        last = tokens[holder];
        first.release(lease, std::to_string(holder));
      }
    require(winners == 1, "of concurrent requests for a free lease, exactly one must be granted");
  }
}

} // namespace caf_gossip::conformance
