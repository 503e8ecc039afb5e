#include "actors/stores/postgres/connection/connection.hpp"

#include <poll.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <cerrno>
#include <limits>
#include <optional>
#include <utility>

#include "actors/stores/postgres/connection/login_errors.hpp"
#include "actors/stores/postgres/connection/pooler_probe.hpp"
#include "caf_gossip/base/gossip/hashing.hpp"

namespace caf_gossip::postgres {

namespace {

/// libpq can leave a part of a large TLS record inside OpenSSL, where `poll` does not see it.
constexpr std::chrono::milliseconds tls_read_interval{10};

/// The time allowed for a transfer, at 4 MiB a second. Without it a large state could never be
/// written or loaded.
std::chrono::microseconds transfer_time(std::size_t bytes) {
  return std::chrono::microseconds{static_cast<std::int64_t>(bytes * 1'000'000 / (4U << 20U))};
}

/// In milliseconds, and 0 after the deadline.
int time_until(deadline_clock::time_point deadline) {
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - deadline_clock::now());
  return static_cast<int>(
      std::clamp<std::int64_t>(left.count(), 0, std::numeric_limits<int>::max()));
}

std::size_t unread_bytes(const PGconn* handle) {
  int bytes = 0;
  return ::ioctl(PQsocket(handle), FIONREAD, &bytes) == 0 ? static_cast<std::size_t>(bytes) : 0;
}

/// libpq's messages have several lines and tabs.
std::string single_line(std::string_view message) {
  std::string line;
  for (const char letter : message)
    if (static_cast<unsigned char>(letter) > ' ')
      line += letter;
    else if (!line.empty() && line.back() != ' ')
      line += ' ';
  if (line.ends_with(' '))
    line.pop_back();
  return line;
}

std::string_view error_field(const PGresult* response, int field) {
  const char* value = PQresultErrorField(response, field);
  return value != nullptr ? value : "";
}

/// The session no longer matches `prepared_`, or a statement's result has changed its type.
bool is_stale_statement(const PGresult* response) {
  const auto code = error_field(response, PG_DIAG_SQLSTATE);
  return code == "26000" || code == "42P05"
         || (code == "0A000"
             && error_field(response, PG_DIAG_SOURCE_FUNCTION) == "RevalidateCachedQuery");
}

/// The codes are in appendix A of the PostgreSQL manual.
failure_kind classify(const PGresult* response) {
  const auto code = error_field(response, PG_DIAG_SQLSTATE);
  if (code.empty() || code.starts_with("08") || code.starts_with("57P"))
    return failure_kind::connection;
  if (code == "25006")
    return failure_kind::read_only;
  if (is_stale_statement(response))
    return failure_kind::connection;
  if (code == "55P03")
    return failure_kind::locked;
  if (code == "42P01" || code == "42703")
    return failure_kind::outdated_schema;
  // A row security policy rejects a row with the code of a missing privilege.
  if (error_field(response, PG_DIAG_SOURCE_FUNCTION) == "ExecWithCheckOptions")
    return failure_kind::data;
  if (code == "42501")
    return failure_kind::denied;
  // A trigger may raise any code, so this lists the classes that do not depend on the values.
  constexpr std::array<std::string_view, 15> classes{"0A", "25", "26", "28", "3D", "3F", "40", "42",
                                                     "53", "55", "57", "58", "72", "F0", "XX"};
  return std::ranges::count(classes, code.substr(0, 2)) != 0 ? failure_kind::statement
                                                             : failure_kind::data;
}

interruption_kind interruption_of(const PGresult* response) {
  const auto code = error_field(response, PG_DIAG_SQLSTATE);
  if (code == "57014")
    return interruption_kind::timeout;
  // Out of memory, and `temp_file_limit`.
  return code == "53200" || code == "53400" ? interruption_kind::dropped : interruption_kind::none;
}

tl::unexpected<failure> connect_failure(const PGconn* handle, failure_kind default_kind) {
  std::string message = PQerrorMessage(handle);
  const auto kind = PQconnectionNeedsPassword(handle) != 0
                        ? failure_kind::rejected
                        : classify_login_error(message).value_or(default_kind);
  for (std::size_t at = 0; (at = message.find("\nLOCATION:")) != std::string::npos;)
    message.erase(at, message.find('\n', at + 1) - at);
  return tl::unexpected<failure>{failure{kind, single_line(message)}};
}

/// A cancelled wait for the standby ends in success and a warning. The warning's text is localized
/// and its code is generic, so only its origin identifies it.
void receive_notice(void* is_unreplicated, const PGresult* notice) {
  if (error_field(notice, PG_DIAG_SEVERITY_NONLOCALIZED) == "WARNING"
      && (error_field(notice, PG_DIAG_SOURCE_FILE) == "syncrep.c"
          || error_field(notice, PG_DIAG_SOURCE_FUNCTION).starts_with("SyncRep")))
    *static_cast<bool*>(is_unreplicated) = true;
}

result<row_set> to_row_set(PGresult* response) {
  row_set rows{response};
  const auto status = PQresultStatus(response);
  if (status == PGRES_TUPLES_OK || status == PGRES_COMMAND_OK)
    return rows;
  // The other fields can quote a whole state.
  const auto primary = error_field(response, PG_DIAG_MESSAGE_PRIMARY);
  return tl::unexpected<failure>{failure{
      classify(response), single_line(primary.empty() ? PQresultErrorMessage(response) : primary),
      interruption_of(response), is_stale_statement(response),
      std::string{error_field(response, PG_DIAG_CONSTRAINT_NAME)}}};
}

#ifdef LIBPQ_HAS_PIPELINING
bool is_pipelined(const PGconn* handle) {
  return PQpipelineStatus(handle) != PQ_PIPELINE_OFF;
}
#else
bool is_pipelined(const PGconn*) {
  return false;
}
#endif

} // namespace

tl::unexpected<failure> connection_failure(std::string message) {
  return tl::unexpected<failure>{failure{failure_kind::connection, std::move(message)}};
}

std::size_t row_set::size() const {
  return static_cast<std::size_t>(PQntuples(rows_.get()));
}

bool row_set::is_null(std::size_t row, int column) const {
  return PQgetisnull(rows_.get(), static_cast<int>(row), column) != 0;
}

std::string_view row_set::bytes(std::size_t row, int column) const {
  const auto index = static_cast<int>(row);
  return {PQgetvalue(rows_.get(), index, column),
          static_cast<std::size_t>(PQgetlength(rows_.get(), index, column))};
}

std::uint64_t row_set::number(std::size_t row, int column) const {
  std::uint64_t value = 0;
  for (const char byte : bytes(row, column))
    value = value << 8U | static_cast<unsigned char>(byte);
  return value;
}

result<connection> connection::open(const std::map<std::string, std::string>& parameters,
                                    libpq_api api, deadline_clock::time_point deadline) {
  std::vector<const char*> keywords;
  std::vector<const char*> values;
  for (const auto& [keyword, value] : parameters) {
    keywords.push_back(keyword.c_str());
    values.push_back(value.c_str());
  }
  keywords.push_back(nullptr);
  values.push_back(nullptr);
  connection opened{PQconnectStartParams(keywords.data(), values.data(), 0), api};
  auto* handle = opened.handle_.get();
  if (PQstatus(handle) == CONNECTION_BAD)
    return connect_failure(handle, failure_kind::rejected);
  PQsetErrorVerbosity(handle, PQERRORS_VERBOSE);
  PQsetNoticeReceiver(handle, receive_notice, opened.is_unreplicated_.get());
  bool is_negotiating_tls = false;
  for (auto state = PGRES_POLLING_WRITING; state != PGRES_POLLING_OK;
       state = PQconnectPoll(handle)) {
    if (state == PGRES_POLLING_FAILED) {
      auto failed = connect_failure(handle, failure_kind::connection);
      failed.value().is_tls_failure = is_negotiating_tls;
      return failed;
    }
    is_negotiating_tls = PQstatus(handle) == CONNECTION_SSL_STARTUP;
    if (!opened.await_socket(state == PGRES_POLLING_READING ? POLLIN : POLLOUT, deadline))
      return connection_failure("timed out connecting to " + opened.address());
  }
  if (PQsetnonblocking(handle, 1) != 0)
    return opened.last_failure();
  return opened.read_role(deadline).map([&] {
    PQsetErrorVerbosity(handle, PQERRORS_DEFAULT);
    return std::move(opened);
  });
}

result<void> connection::read_role(deadline_clock::time_point deadline) {
  const auto rows = execute(
      {"SELECT pg_is_in_recovery(), current_setting('transaction_read_only')::boolean"}, deadline);
  if (rows && rows->size() == 1) {
    role_ = rows->number(0, 0) != 0   ? server_role::standby
            : rows->number(0, 1) != 0 ? server_role::read_only_primary
                                      : server_role::primary;
    return {};
  }
  // A pooler may log in at its server only now, so this is a failed login too.
  auto failed = connect_failure(handle_.get(), failure_kind::unavailable);
  auto& message = failed.value().message;
  message = address() + " accepts the login, but runs no query: "
            + (message.empty() && !rows ? rows.error().message : message);
  return failed;
}

std::string connection::address() const {
  return std::string{PQhost(handle_.get())} + ":" + PQport(handle_.get());
}

result<row_set> connection::execute(const statement& request, deadline_clock::time_point& deadline,
                                    const char* preamble, std::chrono::milliseconds extra_time) {
  std::string server_limit;
  if (extra_time.count() > 0) {
    deadline += extra_time;
    // The margin is for the transfer, which extends the deadline later.
    server_limit = "SELECT set_config('statement_timeout', '"
                   + std::to_string(time_until(deadline + extra_time))
                   + "', true) WHERE current_setting('statement_timeout') <> '0'";
  }
  auto rows = execute_after(preamble, server_limit, request, deadline);
  // The pooler was reconfigured, or a column has changed its type. A new connection could meet the
  // same statement in the pooler's sessions.
  if (!rows && rows.error().is_stale_statement
      && session_ == session_kind::shared_with_statements) {
    session_ = session_kind::shared;
    rows = execute_after(preamble, server_limit, request, deadline);
  }
  if (!rows && rows.error().kind == failure_kind::connection)
    rows.error().interruption =
        deadline_clock::now() >= deadline ? interruption_kind::timeout : interruption_kind::dropped;
  return rows;
}

result<row_set> connection::execute_after(const char* preamble, const std::string& server_limit,
                                          const statement& request,
                                          deadline_clock::time_point& deadline) {
  std::vector<pipeline_step> steps;
  if (preamble != nullptr) {
    // This SET lasts for one transaction, like SET TRANSACTION, but logs no warning in a pipeline.
    steps.push_back({"SET transaction_isolation = 'read committed'"});
    const auto name = prepare(preamble, steps, deadline);
    if (!name)
      return tl::unexpected<failure>{name.error()};
    steps.push_back({preamble, *name});
  }
  if (!server_limit.empty())
    steps.push_back({server_limit.c_str()});
  return prepare(request.sql, steps, deadline).and_then([&](const char* name) {
    if (steps.empty())
      return send(request, name, deadline).and_then([&] { return complete(deadline); });
    return has_pipelines() ? execute_pipeline(steps, request, name, deadline)
                           : execute_in_block(steps, request, name, deadline);
  });
}

#ifdef LIBPQ_HAS_PIPELINING
result<row_set> connection::execute_pipeline(const std::vector<pipeline_step>& steps,
                                             const statement& request, const char* name,
                                             deadline_clock::time_point& deadline) {
  auto sent = checked(PQenterPipelineMode(handle_.get()));
  for (const auto& step : steps)
    sent = sent.and_then([&] {
      return step.only_prepares
                 ? checked(PQsendPrepare(handle_.get(), step.name, step.sql, 0, nullptr))
                 : send({step.sql}, step.name, deadline);
    });
  return sent.and_then([&] { return send(request, name, deadline); })
      .and_then([&] { return checked(PQpipelineSync(handle_.get())); })
      .or_else([](const failure& cause) -> result<void> {
        return connection_failure(cause.message); // The pipeline is unfinished.
      })
      .and_then([&] { return complete(deadline); });
}
#else
result<row_set> connection::execute_pipeline(const std::vector<pipeline_step>&, const statement&,
                                             const char*, deadline_clock::time_point&) {
  return connection_failure("this libpq has no pipeline mode");
}
#endif

result<row_set> connection::execute_in_block(const std::vector<pipeline_step>& steps,
                                             const statement& request, const char* name,
                                             deadline_clock::time_point& deadline) {
  const auto run = [&](const std::string& sql, transaction after) {
    return checked(PQsendQuery(handle_.get(), sql.c_str())).and_then([&] {
      return complete(deadline, after);
    });
  };
  // Otherwise a client that is frozen or cut off before its COMMIT would keep its locks.
  const auto idle_max = std::max(time_until(deadline), 1);
  auto begin = "BEGIN; SET LOCAL idle_in_transaction_session_timeout = " + std::to_string(idle_max);
  for (const auto& step : steps)
    begin.append("; ").append(step.sql);
  auto rows = run(begin, transaction::stays_open)
                  .and_then([&](const row_set&) { return send(request, name, deadline); })
                  .and_then([&] { return complete(deadline, transaction::stays_open); });
  if (!rows && rows.error().kind == failure_kind::connection)
    return rows;
  if (auto ended = run(rows ? "COMMIT" : "ROLLBACK", transaction::ends); !ended)
    return rows ? std::move(ended) : connection_failure(ended.error().message);
  return rows;
}

result<const char*> connection::prepare(const char* sql, std::vector<pipeline_step>& steps,
                                        deadline_clock::time_point& deadline) {
  if (session_ == session_kind::shared)
    return nullptr;
  if (const auto known = prepared_.find(sql); known != prepared_.end())
    return known->second.c_str();
  // Even in a session that is shared after all, a name then cannot stand for another statement.
  auto name = "caf_gossip_" + std::to_string(content_hash{sql}.finish());
  const auto remember = [&] {
    return prepared_.emplace(sql, std::move(name)).first->second.c_str();
  };
  if (session_ == session_kind::shared_with_statements) {
    assert(has_pipelines());
    // A reconfigured pooler would pass the name on, and would not know it after the next change.
    steps.push_back(probe_statement);
    // pgbouncer keeps the name even if the transaction fails, and disconnects at its second use.
    steps.push_back({sql, remember(), true});
    return steps.back().name;
  }
  if (PQsendPrepare(handle_.get(), name.c_str(), sql, 0, nullptr) == 0)
    return last_failure();
  return complete(deadline).map([&](const row_set&) { return remember(); });
}

result<row_set> connection::complete(deadline_clock::time_point& deadline, transaction after) {
  if (const auto sent = flush(deadline); !sent)
    return tl::unexpected<failure>{sent.error()};
  // The rows arrive before the commit, which can still fail. So the first error wins.
  std::optional<result<row_set>> outcome;
  // In a pipeline, a null result ends only one statement.
  for (int nulls = 0; nulls < (is_pipelined(handle_.get()) ? 2 : 1);) {
    if (const auto ready = await_result(deadline); !ready)
      return tl::unexpected<failure>{ready.error()};
    auto* response = PQgetResult(handle_.get());
    nulls = response == nullptr ? nulls + 1 : 0;
    if (response == nullptr)
      continue;
#ifdef LIBPQ_HAS_PIPELINING
    if (PQresultStatus(response) == PGRES_PIPELINE_SYNC) {
      PQclear(response);
      PQexitPipelineMode(handle_.get());
      break;
    }
#endif
    if (auto rows = to_row_set(response); !outcome || outcome->has_value())
      outcome.emplace(std::move(rows));
  }
  const auto status = PQtransactionStatus(handle_.get());
  const bool is_expected = after == transaction::ends
                               ? status == PQTRANS_IDLE
                               : status == PQTRANS_INTRANS || status == PQTRANS_INERROR;
  if (!outcome || is_pipelined(handle_.get()) || !is_expected)
    return connection_failure("the server did not complete the transaction: "
                              + last_failure().value().message);
  if (std::exchange(*is_unreplicated_, false))
    return tl::unexpected<failure>{
        failure{failure_kind::unreplicated,
                "the commit was cancelled before the synchronous standby confirmed it"}};
  return std::move(*outcome);
}

result<void> connection::send(const statement& request, const char* name,
                              deadline_clock::time_point& deadline) {
  std::vector<const char*> values;
  std::vector<int> lengths;
  for (const auto& parameter : request.parameters) {
    if (parameter.size() > std::size_t{std::numeric_limits<int>::max()})
      return tl::unexpected<failure>{failure{failure_kind::data, "a parameter exceeds 2 GiB"}};
    values.push_back(parameter.data());
    lengths.push_back(static_cast<int>(parameter.size()));
    deadline += transfer_time(parameter.size());
  }
  const std::vector<int> binary(values.size(), 1);
  const auto count = static_cast<int>(values.size());
  const int is_queued = name != nullptr
                            ? PQsendQueryPrepared(handle_.get(), name, count, values.data(),
                                                  lengths.data(), binary.data(), 1)
                            : PQsendQueryParams(handle_.get(), request.sql, count, nullptr,
                                                values.data(), lengths.data(), binary.data(), 1);
  return checked(is_queued);
}

result<void> connection::flush(deadline_clock::time_point deadline) {
  for (int pending = PQflush(handle_.get()); pending != 0; pending = PQflush(handle_.get())) {
    if (pending < 0)
      return last_failure();
    if (auto ready = await_socket(POLLIN | POLLOUT, deadline); !ready)
      return ready;
    if (PQconsumeInput(handle_.get()) == 0)
      return last_failure();
  }
  return {};
}

result<void> connection::await_result(deadline_clock::time_point& deadline) {
  while (PQisBusy(handle_.get()) != 0) {
    const auto until = PQsslInUse(handle_.get()) != 0
                           ? std::min(deadline, deadline_clock::now() + tls_read_interval)
                           : deadline;
    if (auto ready = await_socket(POLLIN, until); !ready && until == deadline)
      return ready;
    // libpq does not report how much it reads. The socket's backlog gives a lower bound.
    const auto unread = unread_bytes(handle_.get());
    if (PQconsumeInput(handle_.get()) == 0)
      return last_failure();
    deadline += transfer_time(unread - std::min(unread, unread_bytes(handle_.get())));
  }
  return {};
}

result<void> connection::await_socket(short events, deadline_clock::time_point deadline) const {
  pollfd socket{PQsocket(handle_.get()), events, 0};
  if (socket.fd < 0)
    return last_failure();
  for (;;) {
    const int ready = ::poll(&socket, 1, time_until(deadline));
    if (ready > 0)
      return {};
    if (ready == 0 || errno != EINTR)
      return connection_failure("timed out waiting for the server");
  }
}

result<void> connection::checked(int is_done) const {
  return is_done != 0 ? result<void>{} : last_failure();
}

tl::unexpected<failure> connection::last_failure() const {
  return connection_failure(single_line(PQerrorMessage(handle_.get())));
}

} // namespace caf_gossip::postgres
