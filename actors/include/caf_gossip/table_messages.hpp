/// The rows of replicated tables, and the messages of `replicated_data::actor()`. Docs:
/// guide/tables.md.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <caf/actor_control_block.hpp>
#include <caf/typed_actor.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/detail/inspect.hpp"
#include "caf_gossip/start_with.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip {

/// A serialized value of a map.
struct table_value {
  /// A hash of the types of the value's parts, in their order.
  std::uint64_t fingerprint = 0;
  std::string bytes{};

  /// Errors: invalid_argument, as for `to_bytes`.
  template <serializable T>
  [[nodiscard]] static expected<table_value> of(const T& value) {
    return encode([&](caf::serializer& sink) { return detail::apply(sink, value); });
  }

  /// Errors: invalid_argument if the value was written as another type.
  template <serializable T>
  [[nodiscard]] expected<T> as() const {
    T result{};
    auto decoded = decode([&](caf::deserializer& source) { return detail::apply(source, result); },
                          [&](caf::serializer& sink) { return detail::apply(sink, result); });
    if (!decoded)
      return tl::unexpected{std::move(decoded.error())};
    return result;
  }

  friend bool operator==(const table_value&, const table_value&) = default;

private:
  [[nodiscard]] static expected<table_value>
  encode(const std::function<caf::error(caf::serializer&)>& write);
  [[nodiscard]] expected<void>
  decode(const std::function<caf::error(caf::deserializer&)>& read,
         const std::function<caf::error(caf::serializer&)>& write) const;
};

struct table_row {
  std::string key;
  /// In a map.
  table_value value{};
  /// In an expiring set.
  unix_time expiry{};
  /// In counters.
  std::uint64_t total = 0;

  friend bool operator==(const table_row&, const table_row&) = default;
};

/// What a subscriber gets: the current state of some keys, including this node's own changes.
/// Changes of a key may coalesce, and a key may be reported although it has not changed.
struct rows_changed {
  std::string table;
  /// A snapshot begins with this batch, so discard what you have. This also happens to a subscriber
  /// that has fallen far behind.
  bool starts_snapshot = false;
  /// With this batch the subscriber has the whole table.
  bool is_loaded = false;
  std::vector<table_row> changed{};
  /// An expired key is listed up to a minute late, so compare `table_row::expiry` with the time.
  std::vector<std::string> removed{};
};

// Each request names a table that this node has opened, or else fails with state_not_found. It has
// the other errors of the facade's call.

struct put_row {
  std::string table;
  std::string key;
  table_value value;
};

struct erase_row {
  std::string table;
  std::string key;
};

struct insert_until {
  std::string table;
  std::string key;
  unix_time expiry{};
};

/// Responds with the key's new total.
struct add_count {
  std::string table;
  std::string key;
  std::uint64_t amount = 1;
  std::optional<unix_time> expiry{};
};

struct get_rows {
  std::string table;
  std::vector<std::string> keys;
};

/// The rows of those keys that exist, in the order of the request.
struct found_rows {
  std::vector<table_row> rows;
};

struct await_loaded {
  std::string table;
  std::chrono::milliseconds timeout{0};
};

struct await_stored {
  std::string table;
  /// 0 means a majority of the table's replicas.
  std::uint32_t members = 0;
  std::chrono::milliseconds timeout{0};
};

struct subscribe_rows {
  std::string table;
  caf::strong_actor_ptr subscriber;
  start_with first = start_with::live;
};

struct unsubscribe_rows {
  std::string table;
  caf::strong_actor_ptr subscriber;
};

using table_actor_handle =
    caf::typed_actor<compat::signature<put_row>, compat::signature<erase_row>,
                     compat::signature<insert_until>, compat::signature<add_count, std::uint64_t>,
                     compat::signature<get_rows, found_rows>, compat::signature<await_loaded>,
                     compat::signature<await_stored>, compat::signature<subscribe_rows>,
                     compat::signature<unsubscribe_rows>>;

CAF_GOSSIP_FIELDS(table_value, fingerprint, bytes)
CAF_GOSSIP_FIELDS(table_row, key, value, expiry, total)
CAF_GOSSIP_FIELDS(rows_changed, table, starts_snapshot, is_loaded, changed, removed)
CAF_GOSSIP_FIELDS(put_row, table, key, value)
CAF_GOSSIP_FIELDS(erase_row, table, key)
CAF_GOSSIP_FIELDS(insert_until, table, key, expiry)
CAF_GOSSIP_FIELDS(add_count, table, key, amount, expiry)
CAF_GOSSIP_FIELDS(get_rows, table, keys)
CAF_GOSSIP_FIELDS(found_rows, rows)
CAF_GOSSIP_FIELDS(await_loaded, table, timeout)
CAF_GOSSIP_FIELDS(await_stored, table, members, timeout)
CAF_GOSSIP_FIELDS(subscribe_rows, table, subscriber, first)
CAF_GOSSIP_FIELDS(unsubscribe_rows, table, subscriber)

} // namespace caf_gossip
