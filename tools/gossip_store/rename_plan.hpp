/// Decides whether an entity type can be renamed, and builds the SQL that both databases share.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip::tools {

struct type_names {
  std::string from;
  std::string to;
};

/// A column that contains the name of an entity type.
struct type_column {
  std::string table;
  std::string name;
  /// What its rows are, for people.
  std::string contents;
  bool is_text = false;
  /// Precedes the type's name in each value.
  std::string prefix{};
};

/// By `type_column::contents`.
using row_counts = std::vector<std::pair<std::string, std::uint64_t>>;

enum class sql_dialect : std::uint8_t { sqlite, postgres };

/// Both databases have these, once a host has committed a group.
[[nodiscard]] std::vector<type_column> effect_columns();

/// Likewise, once a host has used the event feed.
[[nodiscard]] std::vector<type_column> feed_columns();

/// Pure. Names appear in its SQL only as hexadecimal digits.
class rename_plan {
public:
  /// The row that `survey_sql` returns. NULL is an empty string.
  using survey = std::vector<std::string>;

  /// The tables of `columns` exist.
  rename_plan(sql_dialect dialect, type_names names, std::vector<type_column> columns)
      : dialect_(dialect), names_(std::move(names)), columns_(std::move(columns)) {}

  [[nodiscard]] std::string survey_sql() const;
  [[nodiscard]] std::size_t survey_size() const;
  /// Returns what a rename will move, or no counts if the rename is complete.
  [[nodiscard]] expected<row_counts> check(const survey& found) const;

  [[nodiscard]] std::string move_sql(const type_column& column, const type_names& names) const;
  /// Moves all columns, in their order, and the key type. `check` has accepted `found`.
  [[nodiscard]] std::string rename_sql(const survey& found) const;
  /// A condition that holds while a row has the old name.
  [[nodiscard]] std::string leftover_sql() const;
  [[nodiscard]] std::string literal(std::string_view bytes) const;

private:
  [[nodiscard]] std::string equality(const type_column& column, const std::string& type) const;

  sql_dialect dialect_;
  type_names names_;
  std::vector<type_column> columns_;
};

} // namespace caf_gossip::tools
