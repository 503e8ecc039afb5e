/// A PostgreSQL server whose feed a test writes as a host, and reads with SQL.
#pragma once

#include <fstream>
#include <iterator>
#include <string>
#include <vector>

#include "caf_gossip/postgres_store.hpp"
#include "tests/support/feed_probe.hpp"
#include "tests/support/postgres/primary_server.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

[[nodiscard]] inline std::string file_text(const std::string& path) {
  std::ifstream file{path};
  return {std::istreambuf_iterator<char>{file}, {}};
}

/// Returns the first value of the last statement's result, or the error. `login` overrides parts of
/// the connection string.
[[nodiscard]] inline std::string value_or_error(const server_process& server,
                                                const std::string& sql,
                                                const std::string& login = "") {
  auto* session = PQconnectdb(server.connection_string("client_encoding=UTF8 " + login).c_str());
  auto* rows = PQexec(session, sql.c_str());
  std::string value = PQntuples(rows) > 0 ? PQgetvalue(rows, 0, 0) : PQerrorMessage(session);
  PQclear(rows);
  PQfinish(session);
  return value;
}

struct feed_database : primary_server {
  /// Lists the names of the first page's events.
  static constexpr const char* first_page =
      "SELECT string_agg(name, '') FROM caf_gossip_read_feed(0, 0, 500)";

  [[nodiscard]] feed_probe open(const std::string& login = "") const {
    return {as_conditional(postgres_store::open(server.connection_string(login), {patience}))};
  }

  [[nodiscard]] std::string query(const std::string& sql, const std::string& login = "") const {
    return value_or_error(server, sql, login);
  }

  /// Runs a program of the server's installation, such as `pg_dump`, as the superuser.
  void run_tool(const std::string& name, const std::string& database,
                std::vector<std::string> arguments) const {
    const auto directory = server.sql("SELECT setting FROM pg_config WHERE name = 'BINDIR'");
    arguments.insert(arguments.begin(), {directory + '/' + name, "--dbname=" + database});
    server.run(arguments);
  }
};

} // namespace caf_gossip::test
