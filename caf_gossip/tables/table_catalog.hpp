/// The tables of one node: their names, their shared limits, and the reply for a table that the
/// node has not opened.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "caf_gossip/tables/outcome.hpp"

namespace caf_gossip::data {

/// Owns no replica, so a shell never holds the catalog's lock and a table's lock together. A table
/// stays open until the node stops.
class table_catalog {
public:
  /// `journals` names the tables in the state directory, and is absent without that directory.
  explicit table_catalog(std::optional<std::set<std::string>> journals,
                         std::size_t tables_max = 256);

  /// Returns true if the table is new, so the shell constructs its replica. Errors:
  /// invalid_argument for a bad name, or if the table is open with another kind or
  /// durability; invalid_config for a durable table without a state directory; limit_reached.
  [[nodiscard]] expected<bool> open(const table_options& options);
  /// Notes the bytes of a table if it is open, and returns those of all other tables. The shell
  /// passes the result to `replica::set_bytes_of_others` after each outcome.
  [[nodiscard]] std::size_t bytes_of_others(const std::string& name, std::size_t bytes);
  /// Returns the reply to a message for which the shell has no replica, if it needs a reply.
  [[nodiscard]] std::optional<message> reply_to(const message_header& header, unix_time wall) const;

private:
  struct open_table {
    table_kind kind;
    bool is_durable;
    std::size_t bytes;
  };

  std::optional<std::set<std::string>> journals_;
  std::size_t tables_max_;
  std::map<std::string, open_table> tables_;
  std::size_t bytes_ = 0;
};

} // namespace caf_gossip::data
