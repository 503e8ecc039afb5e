/// What `feed_store` needs of a database.
#pragma once

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "actors/stores/feed_store.hpp"
#include "caf_gossip/base/errc.hpp"

namespace caf_gossip::detail {

inline constexpr std::int64_t feed_format = 1;

/// SQL for both databases. `?1` to `?9` are the arguments, and each must occur. A store replaces:
///
/// | `{now}` | the database's time in milliseconds |
/// | `{name}` | `?1` as text |
/// | `{key}`, `{hash}(key)` | the indexed column for a key, and its value |
/// | `{by_type}`, `{by_entity}` | the position of an event, in the form that selects this index |
/// | `{blank_key}` | the assignments that erase a key |
/// | `{guarded}` | whether the guard has changed a row |
/// | `{in} (query))` | `IN`, with one index lookup for each row of the query |
/// | `{events_with} condition {end}` | joins the events `e` by the index of entities |
/// | `{inbox_columns}`, `{inbox_values}` | its own columns of a message for the key `?3` |
/// | `{in_order}` | fails if the new message `m` goes before an existing message |
struct feed_statement {
  enum class access : std::uint8_t { read, write, long_write };

  /// A write ends with RETURNING.
  std::string sql;
  std::vector<std::variant<std::string_view, std::int64_t>> arguments{};
  access mode = access::read;
  /// An UPDATE that precedes a write in the same transaction.
  std::string guard{};
};

struct feed_value {
  bool is_null = true;
  std::int64_t integer = 0;
  std::string bytes;
};

using feed_values = std::vector<feed_value>;

/// Thread-safe. The calls have the errors of `feed_store`.
class feed_tables {
public:
  virtual ~feed_tables() = default;

  /// Also prepares the tables for groups.
  virtual expected<void> prepare_feed() = 0;
  /// `pending` is the number of events that the caller has just counted in the inbox.
  virtual expected<feed_progress> number_events(std::size_t pending) = 0;
  /// One durable transaction, which may run twice. Returns no row if the tables do not exist.
  virtual expected<std::vector<feed_values>> execute(const feed_statement& request) = 0;
};

[[nodiscard]] std::string
replace_in_sql(std::string sql,
               std::initializer_list<std::pair<std::string_view, std::string_view>> replacements);

/// Connections know a statement by its address. So equal texts get the same address, for ever.
[[nodiscard]] const char* intern_sql(std::string sql);

[[nodiscard]] std::string feed_format_error(std::int64_t format);

} // namespace caf_gossip::detail
