#include "tools/gossip_store/postgres_session.hpp"

#include "actors/stores/postgres/connection/connection_string.hpp"
#include "actors/stores/postgres/statements/sql_builder.hpp"

namespace caf_gossip::tools {

using postgres::failure_kind;

namespace {

constexpr std::chrono::seconds target_connect_timeout{10};

constexpr const char* tool_settings_sql =
    "SELECT set_config('synchronous_commit', 'on', true), set_config('lock_timeout', '10s', true), "
    "set_config('statement_timeout', '0', true), ${knows_erasure}";

postgres::connection_string parse_target(const std::string& text) {
  auto parsed = postgres::connection_string::parse(text);
  if (!parsed)
    throw std::runtime_error{parsed.error().text};
  return std::move(*parsed);
}

} // namespace

postgres_session::postgres_session(const std::string& connection_string)
    : connector_(parse_target(connection_string), postgres::available_api) {}

void postgres_session::reconnect() {
  database_.reset();
  database_.emplace(
      require(connector_.connect(postgres::deadline_clock::now() + target_connect_timeout)));
}

void postgres_session::refuse(const std::string& reason) const {
  throw std::runtime_error{connector_.target().description() + ": " + reason};
}

void postgres_session::throw_failure(const postgres::failure& cause,
                                     const std::string& context) const {
  auto reason = context + connector_.target().redact(cause.message);
  const auto kind = cause.kind;
  if (kind == failure_kind::locked)
    reason += "; a backup, a host or an interrupted run of this command holds a lock; repeat the "
              "command when that session has ended";
  if (kind == failure_kind::connection || kind == failure_kind::unavailable
      || kind == failure_kind::read_only || kind == failure_kind::locked)
    throw transient_failure{connector_.target().description() + ": " + reason};
  refuse(reason);
}

postgres::result<postgres::row_set>
postgres_session::execute(const postgres::statement& request,
                          postgres::deadline_clock::duration timeout) {
  auto deadline = postgres::deadline_clock::now() + timeout;
  return database_->execute(request, deadline, postgres::build_sql({tool_settings_sql}));
}

bool postgres_session::has_rows(const char* sql) {
  auto rows = execute({sql}, batch_timeout);
  if (!rows && rows.error().kind == failure_kind::outdated_schema)
    return false;
  return require(std::move(rows)).size() > 0;
}

} // namespace caf_gossip::tools
