/// What `feed_store` needs of a database.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "actors/stores/sql/feed_statements.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/feed/feed_records.hpp"

namespace caf_gossip::detail {

inline constexpr std::int64_t feed_format = 1;

struct feed_statement {
  feed_query query;
  /// As `feed_sql::parameters` lists them.
  std::vector<std::variant<std::string_view, std::int64_t>> arguments{};
};

struct feed_value {
  bool is_null = true;
  std::int64_t integer = 0;
  std::string bytes;
};

/// A row of a result.
struct feed_values {
  std::vector<feed_value> columns;

  /// `Column` is one of the enumerations in feed_statements.hpp.
  template <class Column>
  [[nodiscard]] const feed_value& operator[](Column column) const {
    return columns.at(static_cast<std::size_t>(column));
  }
  template <class Column>
  [[nodiscard]] std::string take_bytes(Column column) {
    return std::move(columns.at(static_cast<std::size_t>(column)).bytes);
  }
  /// For a result with one column.
  [[nodiscard]] const feed_value& value() const { return columns.at(0); }
};

using feed_result = std::vector<feed_values>;

/// Thread-safe. The calls have the errors of `feed_store`.
class feed_tables {
public:
  virtual ~feed_tables() = default;

  /// Also prepares the tables for groups.
  virtual expected<void> prepare_feed() = 0;
  /// `pending` is the number of events that the caller has just counted in the inbox.
  virtual expected<feed_progress> number_events(std::size_t pending) = 0;
  /// One durable transaction, which may run twice. Returns no row if the tables do not exist.
  virtual expected<feed_result> execute(const feed_statement& request) = 0;
};

/// Repeats a write until it changes no row, and returns the sum. Entities get half of the time,
/// because the locks of the stores are not fair.
[[nodiscard]] expected<std::size_t> repeat_feed_write(feed_tables& tables,
                                                      const feed_statement& request,
                                                      const std::atomic<bool>& is_cancelled);

[[nodiscard]] std::string feed_format_error(std::int64_t format);

} // namespace caf_gossip::detail
