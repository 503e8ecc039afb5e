/// The leases of singletons and the claims of clusters in an SQLite file. Internal to
/// `sqlite_store`.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "actors/stores/sqlite/connection.hpp"
#include "caf_gossip/conditional_store.hpp"
#include "caf_gossip/detail/batching_store.hpp"
#include "caf_gossip/detail/batching_support.hpp"

namespace caf_gossip::sqlite_impl {

/// Reads the clock once, so it must be constructed and used inside one write transaction.
class leases {
public:
  explicit leases(connection& database) : database_(database) {}

  /// A new token is at least the time, which a restore does not set back.
  result<std::optional<fencing_token>> acquire(std::string_view name, std::string_view holder,
                                               std::chrono::milliseconds term) {
    return database_
        .query("INSERT INTO caf_gossip_leases VALUES (?1, ?2, ?3, ?3 + ?4 * 1000) ON CONFLICT "
               "(name) DO UPDATE SET token = CASE WHEN expires_us <= ?3 THEN max(token + 1, ?3) "
               "ELSE token END, holder = ?2, expires_us "
               "= excluded.expires_us WHERE holder = ?2 OR expires_us <= ?3 RETURNING token",
               {name, holder, now_us_, std::int64_t{term.count()}})
        .map([](const row& granted) {
          return granted.empty() ? std::nullopt
                                 : std::optional{static_cast<fencing_token>(granted[0].integer)};
        });
  }

  result<void> release(std::string_view name, std::string_view holder) {
    return database_.execute(
        "UPDATE caf_gossip_leases SET expires_us = 0 WHERE name = ?1 AND holder = ?2",
        {name, holder});
  }

  result<detail::type_claim> claim(const std::string& type, std::string_view cluster,
                                   std::chrono::milliseconds term) {
    const auto holder_name = std::string{detail::holder_prefix} + type;
    const auto rival_name = std::string{detail::rival_prefix} + type;
    return acquire(holder_name, cluster, term)
        .and_then([&](const std::optional<fencing_token>& token) {
          return token ? result<void>{}
                       : database_.execute(
                           "REPLACE INTO caf_gossip_leases VALUES (?1, ?2, 0, ?3 + ?4 * 1000)",
                           {rival_name, cluster, now_us_, std::int64_t{term.count()}});
        })
        .and_then([&] {
          return database_.query(
              "SELECT h.holder, r.holder, h.expires_us FROM (SELECT 1) LEFT JOIN caf_gossip_leases "
              "h ON h.name = ?1 LEFT JOIN caf_gossip_leases r ON r.name = ?2 AND r.holder != "
              "h.holder AND r.expires_us > ?3",
              {holder_name, rival_name, now_us_});
        })
        .map([](const row& found) {
          return detail::type_claim{found[0].bytes, found[1].bytes,
                                    std::to_string(found[2].integer)};
        });
  }

private:
  connection& database_;
  std::int64_t now_us_ = std::chrono::duration_cast<std::chrono::microseconds>(
                             database_.time_of_day().time_since_epoch())
                             .count();
};

} // namespace caf_gossip::sqlite_impl
