#include "actors/stores/postgres/pool.hpp"

#include <algorithm>
#include <cassert>
#include <thread>
#include <utility>

#include "actors/stores/postgres/connection/pooler_probe.hpp"
#include "actors/stores/postgres/statements/schema.hpp"

namespace caf_gossip::postgres {

namespace {

/// A migration rewrites the whole table.
constexpr std::chrono::minutes migration_time{5};
/// Each attempt during a backup stops the inbox briefly.
constexpr std::chrono::seconds migration_retry{30};
/// Several retries of a locked row fit into it.
constexpr std::chrono::seconds lock_memory{10};
constexpr std::chrono::milliseconds open_retry{250};
/// A spare connection is closed after this time. Opening one costs about five round trips.
constexpr std::chrono::seconds idle_time_max{5};
/// How long a periodic call waits for a busy connection: more than a round trip.
constexpr std::chrono::milliseconds periodic_wait_max{250};
/// The server gives up on a lock after this share of the timeout. The client then has time to find
/// the locked rows and to write the others.
constexpr int timeout_per_lock_wait = 3;

bool is_periodic(access mode) {
  return mode == access::poll || mode == access::claim;
}

} // namespace

class pool::permit {
public:
  enum class source : std::uint8_t { pooled, new_connection };

  permit(pool& owner, access mode, source wanted, deadline_clock::time_point deadline)
      : owner_(owner), mode_(mode), entity_calls_(mode == access::lease ? 0 : 1) {
    const auto limit = owner.options_.connections_max;
    std::unique_lock lock{owner.mutex_};
    if (is_periodic(mode) && wanted == source::pooled)
      owner.released_.wait_for(lock, std::min(periodic_wait_max, owner.timeout() / 10),
                               [&] { return !owner.idle_.empty() || owner.busy_ == 0; });
    is_granted_ = owner.released_.wait_until(lock, deadline, [&] {
      return owner.busy_ < limit && owner.busy_with_entities_ + entity_calls_ < limit;
    });
    if (!is_granted_)
      return;
    ++owner.busy_;
    owner.busy_with_entities_ += entity_calls_;
    if (!owner.idle_.empty()
        && (wanted == source::pooled || owner.busy_ + owner.idle_.size() > limit)) {
      database_.emplace(std::move(owner.idle_.back().database));
      needed_at_ = owner.idle_.back().needed_at;
      owner.idle_.pop_back();
    }
    assert(owner.busy_ + owner.idle_.size() <= limit);
    lock.unlock();
    if (wanted == source::new_connection)
      database_.reset();
  }

  permit(const permit&) = delete;
  permit& operator=(const permit&) = delete;

  ~permit() {
    if (!is_granted_)
      return;
    const auto now = deadline_clock::now();
    std::vector<idle_connection> spare; // Closed after the unlock.
    const std::lock_guard guard{owner_.mutex_};
    assert(owner_.busy_ > 0 && owner_.busy_with_entities_ >= entity_calls_);
    --owner_.busy_;
    owner_.busy_with_entities_ -= entity_calls_;
    auto& idle = owner_.idle_;
    if (database_) {
      while (!idle.empty() && now - idle.front().needed_at > idle_time_max) {
        spare.push_back(std::move(idle.front()));
        idle.erase(idle.begin());
      }
      idle.push_back({std::move(*database_), is_periodic(mode_) ? needed_at_ : now});
    }
    owner_.released_.notify_all();
  }

  [[nodiscard]] bool is_granted() const { return is_granted_; }
  /// Empty if the holder has to connect.
  std::optional<connection>& database() { return database_; }

private:
  pool& owner_;
  access mode_;
  std::size_t entity_calls_;
  bool is_granted_ = false;
  std::optional<connection> database_;
  deadline_clock::time_point needed_at_ = deadline_clock::now();
};

pool::pool(connection_string target, const postgres_options& options, libpq_api api)
    : options_(options),
      limits_(make_session_limits(
          std::max(timeout() / timeout_per_lock_wait, std::chrono::milliseconds{1}),
          entity_calls_max())),
      preamble_(limits_preamble(limits_)),
      prepared_preamble_(preamble_ + ", set_config('plan_cache_mode', 'force_generic_plan', true)"),
      connector_(std::move(target), api) {}

void pool::note_locked_rows() {
  locks_expected_until_ = deadline_clock::now() + lock_memory;
}

bool pool::claim_migration() {
  const auto now = deadline_clock::now();
  const std::lock_guard guard{mutex_};
  if (now < next_migration_)
    return false;
  next_migration_ = now + migration_retry;
  return true;
}

result<connection> pool::connect_first(const connector::server_check& check) {
  const auto start = deadline_clock::now();
  for (detail::outage_backoff backoff;;) {
    auto opened = connector_.connect(deadline_clock::now() + timeout(), check);
    if (opened || opened.error().kind == failure_kind::rejected)
      return opened;
    const auto wait_end = start
                          + (opened.error().kind == failure_kind::unavailable
                                 ? std::max(timeout(), options_.wait_for_database)
                                 : options_.wait_for_database);
    if (deadline_clock::now() >= wait_end)
      return opened;
    backoff.failed(deadline_clock::now(), open_retry, random_.fraction());
    std::this_thread::sleep_until(std::min(backoff.paused_until(), wait_end));
  }
}

result<void> pool::initialize() {
  // Only a lost connection is a reason to try again, or to try another server.
  result<void> adopted;
  const auto check = [&](connection& database, auto deadline) -> result<void> {
    adopted = adopt(database, deadline);
    if (!adopted && adopted.error().kind == failure_kind::connection)
      return tl::unexpected<failure>{failure{failure_kind::unavailable, adopted.error().message}};
    return {};
  };
  return connect_first(check).and_then([&](connection&& database) {
    return adopted.map([&] { idle_.push_back({std::move(database), deadline_clock::now()}); });
  });
}

result<void> pool::adopt(connection& database, deadline_clock::time_point deadline) {
  // Reading first lets a role without the CREATE privilege use existing tables.
  auto found = read_identity(database, preamble_, deadline);
  if (!found && found.error().kind == failure_kind::outdated_schema) {
    deadline += migration_time;
    const auto upgraded = upgrade_tables(database, deadline);
    // Under repeatable read, the upgrade fails if another node has completed it meanwhile.
    if (upgraded || upgraded.error().kind != failure_kind::connection)
      found = read_identity(database, preamble_, deadline);
    if (!found && !upgraded)
      found = tl::unexpected<failure>{upgraded.error()};
  }
  return found.and_then([&](const std::string& id) {
    identity_ = id;
    return configure(database, deadline);
  });
}

result<row_set> pool::execute(const statement& request, access mode,
                              deadline_clock::time_point& deadline) {
  auto rows = execute_pooled(request, mode, deadline);
  if (!rows
      && (rows.error().kind == failure_kind::outdated_schema
          || rows.error().kind == failure_kind::denied))
    has_group_tables_ = false;
  if (mode == access::claim && !rows && rows.error().kind == failure_kind::read_only)
    if (auto repeated = claim_anew(request, deadline))
      return repeated;
  return rows;
}

result<row_set> pool::claim_anew(const statement& request, deadline_clock::time_point& deadline) {
  permit slot{*this, access::claim, permit::source::new_connection, deadline};
  if (!slot.is_granted())
    return connection_failure("no connection is free");
  // Bypasses the backoff, which would otherwise keep loads from connecting.
  return connect(deadline).and_then([&](connection&& database) {
    auto rows = database.execute(request, deadline, preamble_for(database));
    if (rows) {
      close_idle();
      slot.database().emplace(std::move(database));
    }
    return rows;
  });
}

void pool::close_idle() {
  std::vector<idle_connection> closed; // After the unlock.
  const std::lock_guard guard{mutex_};
  closed.swap(idle_);
}

result<row_set> pool::execute_pooled(const statement& request, access mode,
                                     deadline_clock::time_point& deadline) {
  permit slot{*this, mode, permit::source::pooled, deadline};
  if (!slot.is_granted())
    return connection_failure("timed out waiting for one of "
                              + std::to_string(options_.connections_max) + " connections");
  auto& database = slot.database();
  const bool was_pooled = database.has_value();
  auto rows = attempt(database, request, mode, deadline);
  if (!was_pooled || database || mode == access::barrier || deadline_clock::now() >= deadline)
    return rows;
  auto repeated = attempt(database, request, mode, deadline);
  // The first attempt may have committed before the privilege was revoked.
  if (mode == access::write && !repeated && repeated.error().kind == failure_kind::denied)
    return connection_failure(repeated.error().message);
  return repeated;
}

result<row_set> pool::attempt(std::optional<connection>& database, const statement& request,
                              access mode, deadline_clock::time_point& deadline) {
  // The connection is outside `database` while in use, so an exception closes it.
  auto active = database ? result<connection>{std::move(*database)} : reconnect(mode, deadline);
  database.reset();
  if (!active)
    return connection_failure(active.error().message);
  auto rows = long_statements_.execute(*active, request, deadline, preamble_for(*active));
  if (rows && (mode == access::read || mode == access::poll)
      && (rows->size() == 0 || rows->number(0, 0) != 0))
    rows = connection_failure("the server is a standby; expected the primary");
  const auto kind = rows ? std::nullopt : std::optional{rows.error().kind};
  if (kind != failure_kind::connection
      && (kind != failure_kind::read_only || mode == access::claim)) {
    database.emplace(std::move(*active));
    return rows;
  }
  // The idle connections lead to the same server, and each could cost a call its deadline.
  close_idle();
  return rows;
}

result<connection> pool::reconnect(access mode, deadline_clock::time_point& deadline) {
  std::unique_lock lock{mutex_};
  if (mode != access::lease && deadline_clock::now() < connect_backoff_.paused_until())
    return connection_failure(connect_error_);
  lock.unlock();
  auto database = connect(deadline);
  lock.lock();
  if (database) {
    connect_backoff_.succeeded();
  } else {
    connect_backoff_.failed(deadline_clock::now(), {}, random_.fraction());
    connect_error_ = database.error().message;
  }
  return database;
}

result<connection> pool::connect(deadline_clock::time_point deadline) {
  return connector_.connect(deadline, [this](connection& database, auto until) -> result<void> {
    has_group_tables_ = false;
    has_feed_tables_ = false;
    const auto found = read_identity(database, preamble_, until);
    if (!found)
      return tl::unexpected<failure>{found.error()};
    if (*found != identity_)
      return connection_failure("the server has other data (" + *found + ") than at the start ("
                                + identity_ + "); restart this node to use it");
    return configure(database, until);
  });
}

result<void> pool::configure(connection& database, deadline_clock::time_point& deadline) const {
  if (!options_.prepare_statements)
    return {};
  return database.execute(direct_session_statement(database.process_id(), limits_), deadline)
      .and_then([&](const row_set& configured) -> result<session_kind> {
        if (configured.size() == 1)
          return session_kind::direct;
        return pooler_keeps_statements(database, deadline).map([](bool keeps_statements) {
          return keeps_statements ? session_kind::shared_with_statements : session_kind::shared;
        });
      })
      .map([&](session_kind session) { database.set_session(session); });
}

const char* pool::preamble_for(const connection& database) const {
  if (database.session() == session_kind::direct)
    return nullptr;
  return (database.session() == session_kind::shared ? preamble_ : prepared_preamble_).c_str();
}

std::string pool::description() const {
  return connector_.target().description();
}

bool pool::has_failover() const {
  return connector_.target().servers.size() > 1;
}

error pool::to_error(const failure& cause) const {
  return {errc::invalid_state, description() + ": " + connector_.target().redact(cause.message)};
}

error pool::to_group_error(const failure& cause) const {
  if (cause.kind != failure_kind::denied)
    return to_error(cause);
  return {errc::invalid_argument,
          to_error(cause).text
              + "; call prepare_groups as the owner of the schema, then grant this role SELECT, "
                "INSERT, UPDATE, DELETE on caf_gossip_receipts, caf_gossip_inbox and "
                "caf_gossip_items, and SELECT on caf_gossip_group_meta"};
}

} // namespace caf_gossip::postgres
