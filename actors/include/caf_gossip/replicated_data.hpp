/// Replicated tables: rows that any member writes, that each member reads locally, and that outlive
/// their writers. Docs: guide/tables.md.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include <caf/fwd.hpp>

#include "caf_gossip/any_actor.hpp"
#include "caf_gossip/detail/value_text.hpp"
#include "caf_gossip/durations.hpp"
#include "caf_gossip/start_with.hpp"
#include "caf_gossip/table_messages.hpp"

namespace caf_gossip {

namespace data {
enum class table_kind : std::uint8_t;
} // namespace data

class shared_table;
class table_registry;

enum class table_storage : std::uint8_t {
  /// In a journal in `gossip.state-dir`, and in memory.
  disk,
  /// The rows end with the last member that has the table.
  memory,
};

namespace detail {

/// The type of an expiry parameter: a `unix_time` that also converts from finer times.
struct any_expiry : unix_time {
  template <class Duration>
  constexpr any_expiry(std::chrono::time_point<std::chrono::system_clock, Duration> time)
      : unix_time(std::chrono::ceil<std::chrono::milliseconds>(time)) {}
};

} // namespace detail

/// What all kinds of table offer. A table is a light, thread-safe handle. Only the calls that begin
/// with `await_` block; the others may be made from the handlers of actors.
///
/// Reads and writes fail with invalid_state until the table is loaded, and while this node's clock
/// is wrong, except for the reads of a map. They fail with already_stopped once the node has
/// stopped. Writes also fail with invalid_argument, with limit_reached, with store_unavailable
/// while the journal fails, and with already_stopped once the leave has handed the table over. A
/// failed write has no effect.
class replicated_table {
public:
  [[nodiscard]] const std::string& name() const;
  [[nodiscard]] bool is_loaded() const;
  /// Copies the table page by page, in no particular order.
  [[nodiscard]] expected<std::vector<table_row>> rows() const;

  /// `member_access::await_joined` includes this wait. Errors: timeout, which says what is missing.
  [[nodiscard]] expected<void> await_loaded(detail::any_duration limit) const;
  /// Loads the table with the rows that this side has, and gives up those of the absent replicas,
  /// as `gossipctl data force-load` does. Changes nothing in a table that can confirm writes.
  [[nodiscard]] expected<void> force_load() const;
  /// Waits until a majority of the table's replicas, counting the absent ones, has stored all that
  /// this node has written. Errors: timeout, after which the writes still spread.
  [[nodiscard]] expected<void> await_stored(detail::any_duration limit) const {
    return await_stored(0, limit);
  }
  /// The same for so many members, of which this node may be one.
  [[nodiscard]] expected<void> await_stored(std::uint32_t members,
                                            detail::any_duration limit) const;

  /// Sends an actor `rows_changed`. Before the table is loaded, each subscriber gets a snapshot. A
  /// second subscription of the same actor changes nothing. At the end of the program the actor
  /// gets an exit signal. Errors: invalid_argument for `start_with::replay`, limit_reached.
  [[nodiscard]] expected<void> subscribe(const any_actor& subscriber,
                                         start_with first = start_with::live) const;
  void unsubscribe(const any_actor& subscriber) const;

protected:
  [[nodiscard]] shared_table& table() const { return *table_; }

  [[nodiscard]] expected<void> put_value(std::string_view key, const table_value& value) const;
  [[nodiscard]] expected<void> erase_value(std::string_view key) const;
  [[nodiscard]] expected<std::optional<table_value>> get_value(std::string_view key) const;
  [[nodiscard]] expected<void>
  require_no_message(const std::function<caf::error(caf::serializer&)>& write) const;
  /// Reports the value to `doctor`, and names it in the error.
  [[nodiscard]] error undecodable(std::string_view key, const error& reason) const;

private:
  friend class replicated_data;

  replicated_table(std::shared_ptr<table_registry> registry, std::shared_ptr<shared_table> table)
      : registry_(std::move(registry)), table_(std::move(table)) {}

  std::shared_ptr<table_registry> registry_;
  std::shared_ptr<shared_table> table_;
};

/// Of concurrent writes to a key, the last one wins. An erased row never returns.
template <serializable T>
class replicated_map : public replicated_table {
public:
  [[nodiscard]] expected<void> put(std::string_view key, const T& value) const {
    if constexpr (!std::is_arithmetic_v<T> && !std::is_same_v<T, std::string>)
      if (auto checked =
              require_no_message([&](caf::serializer& sink) { return detail::apply(sink, value); });
          !checked)
        return checked;
    return table_value::of(value).and_then(
        [&](const table_value& encoded) { return put_value(key, encoded); });
  }

  [[nodiscard]] expected<void> erase(std::string_view key) const { return erase_value(key); }

  /// Also fails with invalid_argument if the row was written as another type.
  [[nodiscard]] expected<std::optional<T>> get(std::string_view key) const {
    return get_value(key).and_then([&](const auto& found) -> expected<std::optional<T>> {
      if (!found)
        return std::optional<T>{};
      return decode(key, *found).map([](T&& value) { return std::optional<T>{std::move(value)}; });
    });
  }

  /// Returns all rows, with the errors of `get`.
  [[nodiscard]] expected<std::map<std::string, T>> values() const {
    auto all = rows();
    if (!all)
      return tl::unexpected{std::move(all.error())};
    std::map<std::string, T> result;
    for (auto& row : *all) {
      auto value = decode(row.key, row.value);
      if (!value)
        return tl::unexpected{std::move(value.error())};
      result.emplace(std::move(row.key), std::move(*value));
    }
    return result;
  }

private:
  friend class replicated_data;

  explicit replicated_map(replicated_table opened) : replicated_table(std::move(opened)) {}

  [[nodiscard]] expected<T> decode(std::string_view key, const table_value& value) const {
    return value.as<T>().map_error([&](const error& reason) { return undecodable(key, reason); });
  }
};

/// Only time removes a key. A second insertion can extend its life, but never shortens it.
class replicated_set : public replicated_table {
public:
  [[nodiscard]] expected<void> insert(std::string_view key, detail::any_duration ttl) const;
  [[nodiscard]] expected<void> insert(std::string_view key, detail::any_expiry expiry) const;
  [[nodiscard]] expected<bool> contains(std::string_view key) const;

private:
  friend class replicated_data;

  explicit replicated_set(replicated_table opened) : replicated_table(std::move(opened)) {}
};

/// On a running node a total falls only by expiry, and no increment counts twice. An increment
/// reaches the disk and the other members within about a second.
class replicated_counters : public replicated_table {
public:
  /// Returns the key's new total, as this node knows it.
  [[nodiscard]] expected<std::uint64_t> add(std::string_view key, std::uint64_t amount = 1) const;
  /// The increment counts until `expiry`. Each distinct expiry takes a row, so use the end of a
  /// period.
  [[nodiscard]] expected<std::uint64_t> add(std::string_view key, std::uint64_t amount,
                                            detail::any_expiry expiry) const;
  [[nodiscard]] expected<std::uint64_t> total(std::string_view key) const;

private:
  friend class replicated_data;

  explicit replicated_counters(replicated_table opened) : replicated_table(std::move(opened)) {}
};

/// Opens the tables of a node. Each member that opens a table keeps all its rows, until the process
/// ends. Opening reads the table's journal, so do it before `start`; opening again is cheap.
///
/// Errors: not_started without the module; invalid_config for invalid settings, and for
/// `table_storage::disk` without `gossip.state-dir`; invalid_state for a client, and if the journal
/// cannot be read; invalid_argument for a name that is not 1 to 128 letters, digits, '-' and '_',
/// or if the table exists with another kind, type or storage; limit_reached.
class replicated_data {
public:
  [[nodiscard]] static replicated_data of(caf::actor_system& sys);

  template <serializable T>
  [[nodiscard]] expected<replicated_map<T>> map(std::string name,
                                                table_storage storage = table_storage::disk) const {
    return open_map(std::move(name), storage, detail::format_of<T>())
        .map([](replicated_table&& opened) { return replicated_map<T>{std::move(opened)}; });
  }
  [[nodiscard]] expected<replicated_set>
  expiring_set(std::string name, table_storage storage = table_storage::disk) const;
  [[nodiscard]] expected<replicated_counters>
  counters(std::string name, table_storage storage = table_storage::disk) const;

  /// Offers the calls of the open tables as messages. Null if no table could be opened.
  [[nodiscard]] table_actor_handle actor() const;

private:
  explicit replicated_data(expected<std::shared_ptr<table_registry>> registry)
      : registry_(std::move(registry)) {}

  [[nodiscard]] expected<replicated_table> open_map(std::string name, table_storage storage,
                                                    const detail::value_format& format) const;
  [[nodiscard]] expected<replicated_table> open(std::string name, data::table_kind kind,
                                                table_storage storage,
                                                const detail::value_format& format) const;

  expected<std::shared_ptr<table_registry>> registry_;
};

} // namespace caf_gossip
