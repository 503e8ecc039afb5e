/// One non-blocking libpq connection, whose calls return by a deadline.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <libpq-fe.h>
#include <tl/expected.hpp>

namespace caf_gossip::postgres {

using deadline_clock = std::chrono::steady_clock;

/// Version 14 has added pipeline mode. Tests select the code for older versions with any libpq.
enum class libpq_api : std::uint8_t { before_14, since_14 };

#ifdef LIBPQ_HAS_PIPELINING
inline constexpr libpq_api available_api = libpq_api::since_14;
#else
inline constexpr libpq_api available_api = libpq_api::before_14;
#endif

enum class failure_kind : std::uint8_t {
  /// The connection broke, timed out or leads to a standby. A write may have been committed.
  connection,
  /// No connection was made, because the server is down or starting.
  unavailable,
  /// No connection was made, because the role, password, database, format or an option is wrong.
  rejected,
  /// The session cannot write. Another server may have become the primary.
  read_only,
  /// The server rolled the statement back because of the values in it.
  data,
  /// A table or column does not exist, or the tables have an earlier format.
  outdated_schema,
  /// The server rolled the statement back, because another transaction holds a lock.
  locked,
  /// The role lacks a privilege.
  denied,
  /// The server rolled the statement back for another reason.
  statement,
  /// The primary has committed, but has stopped waiting for its synchronous standby.
  unreplicated,
};

/// Why a running statement has ended early, if its size can be the reason.
enum class interruption_kind : std::uint8_t {
  none,
  /// The deadline, or the server's `statement_timeout`.
  timeout,
  /// The server has reached a limit of its resources, or has closed the connection.
  dropped,
};

struct failure {
  failure_kind kind = failure_kind::connection;
  std::string message;
  interruption_kind interruption = interruption_kind::none;
  /// The server has rolled back, because a prepared statement is missing, duplicate or outdated.
  bool is_stale_statement = false;
  /// The name of the violated constraint, or empty.
  std::string constraint{};
  /// No connection was made, because the negotiation of TLS has failed.
  bool is_tls_failure = false;
};

template <class T>
using result = tl::expected<T, failure>;

[[nodiscard]] tl::unexpected<failure> connection_failure(std::string message);

/// Parameters are in binary format, and `sql` casts each to its type. `sql` must be a literal, or
/// come from `build_sql`.
struct statement {
  const char* sql = nullptr;
  std::vector<std::string> parameters{};
  /// For `long_statements`: names work that cannot be split, and counts its rows if they are known.
  std::string subject{};
  std::size_t rows = 0;
};

/// A statement without parameters, which precedes another in its transaction.
struct pipeline_step {
  const char* sql = nullptr;
  /// Null for an unnamed statement.
  const char* name = nullptr;
  /// The step prepares the statement instead of running it.
  bool only_prepares = false;
};

enum class session_kind : std::uint8_t {
  /// The next transaction may get another session, so statements are unnamed.
  shared,
  /// The same, but the pooler keeps the prepared statements of each client.
  shared_with_statements,
  /// The connection has a server process to itself.
  direct,
};

enum class server_role : std::uint8_t { primary, read_only_primary, standby };

/// The rows that a statement returned, in binary format.
class row_set {
public:
  explicit row_set(PGresult* rows) : rows_(rows, PQclear) {}

  [[nodiscard]] std::size_t size() const;
  [[nodiscard]] int columns() const { return PQnfields(rows_.get()); }
  [[nodiscard]] bool is_null(std::size_t row, int column) const;
  /// Empty for NULL.
  [[nodiscard]] std::string_view bytes(std::size_t row, int column) const;
  /// Reads a `bigint` or a `boolean`. 0 for NULL.
  [[nodiscard]] std::uint64_t number(std::size_t row, int column) const;

private:
  std::unique_ptr<PGresult, decltype(&PQclear)> rows_;
};

/// Used by one thread at a time. After a `failure_kind::connection` it must be destroyed. It never
/// cancels a statement: a cancelled commit becomes visible without waiting for the standby.
class connection {
public:
  /// Logs in, and asks the server for its role. A login alone proves nothing: pgbouncer greets its
  /// clients with the parameters of its first server connection, even while the server is down.
  [[nodiscard]] static result<connection> open(const std::map<std::string, std::string>& parameters,
                                               libpq_api api, deadline_clock::time_point deadline);

  /// At the time of `open`.
  [[nodiscard]] server_role role() const { return role_; }
  /// Returns "host:port".
  [[nodiscard]] std::string address() const;
  /// The server process that the handshake has named.
  [[nodiscard]] int process_id() const { return PQbackendPID(handle_.get()); }
  [[nodiscard]] bool has_pipelines() const { return api_ == libpq_api::since_14; }
  /// Called at most once. Unless the session is `shared`, later statements are prepared at their
  /// first use. `shared_with_statements` needs pipelines, and becomes `shared` after a stale
  /// statement.
  void set_session(session_kind session) { session_ = session; }
  [[nodiscard]] session_kind session() const { return session_; }

  /// Runs a statement in its own transaction, and returns after the commit. Extends
  /// `deadline` by the time that is allowed for the bytes transferred. A `preamble` is one
  /// statement without parameters, which runs first and in the same transaction, at READ COMMITTED.
  /// The connection knows it by its address, like `request.sql`.
  /// `extra_time` extends `deadline` too, and replaces the server's `statement_timeout`.
  result<row_set> execute(const statement& request, deadline_clock::time_point& deadline,
                          const char* preamble = nullptr,
                          std::chrono::milliseconds extra_time = {});

  /// Runs `steps` and `request` in one transaction and one round trip. Without a `name` the request
  /// is unnamed.
  result<row_set> execute_pipeline(const std::vector<pipeline_step>& steps,
                                   const statement& request, const char* name,
                                   deadline_clock::time_point& deadline);

private:
  enum class transaction : std::uint8_t { ends, stays_open };

  connection(PGconn* handle, libpq_api api) : handle_(handle, PQfinish), api_(api) {}

  result<void> read_role(deadline_clock::time_point deadline);
  result<row_set> execute_after(const char* preamble, const std::string& server_limit,
                                const statement& request, deadline_clock::time_point& deadline);
  /// Takes three round trips, where a pipeline takes one.
  result<row_set> execute_in_block(const std::vector<pipeline_step>& steps,
                                   const statement& request, const char* name,
                                   deadline_clock::time_point& deadline);
  /// Returns the name of the prepared statement, or null in a `shared` session. Behind a pooler a
  /// new statement is prepared by a further step, so that the preamble limits its wait for locks.
  result<const char*> prepare(const char* sql, std::vector<pipeline_step>& steps,
                              deadline_clock::time_point& deadline);
  /// Without a `name` the statement is unnamed.
  result<void> send(const statement& request, const char* name,
                    deadline_clock::time_point& deadline);
  /// Flushes the request, and reads all its results.
  result<row_set> complete(deadline_clock::time_point& deadline,
                           transaction after = transaction::ends);
  result<void> flush(deadline_clock::time_point deadline);
  result<void> await_result(deadline_clock::time_point& deadline);
  [[nodiscard]] result<void> await_socket(short events, deadline_clock::time_point deadline) const;
  /// Converts the return value of a libpq function for which 0 is a failure.
  [[nodiscard]] result<void> checked(int is_done) const;
  [[nodiscard]] tl::unexpected<failure> last_failure() const;

  /// libpq's notice receiver sets it, so it must keep its address and outlive `handle_`.
  std::unique_ptr<bool> is_unreplicated_ = std::make_unique<bool>();
  std::unique_ptr<PGconn, decltype(&PQfinish)> handle_;
  libpq_api api_;
  server_role role_ = server_role::standby;
  session_kind session_ = session_kind::shared;
  /// The names of the prepared statements, by their SQL.
  std::map<const char*, std::string> prepared_;
};

} // namespace caf_gossip::postgres
