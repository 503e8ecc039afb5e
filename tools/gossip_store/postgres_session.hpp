/// The connection of a command to PostgreSQL.
#pragma once

#include <chrono>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>

#include "actors/stores/postgres/connection/connection.hpp"
#include "actors/stores/postgres/connection/connector.hpp"

namespace caf_gossip::tools {

/// A batch usually takes less than a second.
inline constexpr std::chrono::seconds batch_timeout{60};
/// For statements that read or write all rows.
inline constexpr std::chrono::hours table_scan_timeout{12};

/// Another attempt on a new connection may succeed.
struct transient_failure : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// Failures throw `transient_failure` or `std::runtime_error`, without the password.
class postgres_session {
public:
  explicit postgres_session(const std::string& connection_string);

  /// Must precede the other calls, also after a failure.
  void reconnect();

  postgres::result<postgres::row_set> execute(const postgres::statement& request,
                                              postgres::deadline_clock::duration timeout);
  /// False also if a table is missing.
  [[nodiscard]] bool has_rows(const char* sql);

  template <class T>
  T require(postgres::result<T> outcome, const std::string& context = "") const {
    if (!outcome)
      throw_failure(outcome.error(), context);
    return std::move(*outcome);
  }
  [[noreturn]] void refuse(const std::string& reason) const;

private:
  [[noreturn]] void throw_failure(const postgres::failure& cause, const std::string& context) const;

  postgres::connector connector_;
  std::optional<postgres::connection> database_;
};

} // namespace caf_gossip::tools
