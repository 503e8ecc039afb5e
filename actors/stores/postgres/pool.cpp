#include "actors/stores/postgres/pool.hpp"

#include <algorithm>
#include <cassert>
#include <thread>
#include <utility>

#include "actors/stores/postgres/schema.hpp"

namespace caf_gossip::postgres {

namespace {

/// A migration rewrites the whole table.
constexpr std::chrono::minutes migration_time{5};
/// Several retries of a locked row fit into it.
constexpr std::chrono::seconds lock_memory{10};
constexpr std::chrono::milliseconds open_retry{250};

} // namespace

class pool::permit {
public:
  permit(pool& owner, access mode, deadline_clock::time_point deadline)
      : owner_(owner), entity_calls_(mode == access::lease ? 0 : 1) {
    const auto limit = owner.options_.connections_max;
    std::unique_lock lock{owner.mutex_};
    is_granted_ = owner.released_.wait_until(lock, deadline, [&] {
      return owner.busy_ < limit && owner.busy_with_entities_ + entity_calls_ < limit;
    });
    if (!is_granted_)
      return;
    ++owner.busy_;
    owner.busy_with_entities_ += entity_calls_;
    if (!owner.idle_.empty()) {
      database_.emplace(std::move(owner.idle_.back()));
      owner.idle_.pop_back();
    }
    assert(owner.busy_ + owner.idle_.size() <= limit);
  }

  permit(const permit&) = delete;
  permit& operator=(const permit&) = delete;

  ~permit() {
    if (!is_granted_)
      return;
    const std::lock_guard guard{owner_.mutex_};
    assert(owner_.busy_ > 0 && owner_.busy_with_entities_ >= entity_calls_);
    --owner_.busy_;
    owner_.busy_with_entities_ -= entity_calls_;
    if (database_)
      owner_.idle_.push_back(std::move(*database_));
    owner_.released_.notify_all();
  }

  [[nodiscard]] bool is_granted() const { return is_granted_; }
  /// Empty if the holder has to connect.
  std::optional<connection>& database() { return database_; }

private:
  pool& owner_;
  std::size_t entity_calls_;
  bool is_granted_ = false;
  std::optional<connection> database_;
};

pool::pool(connection_string target, const postgres_options& options)
    : options_(options),
      lock_preamble_(lock_timeout_preamble(lock_timeout())),
      locks_(make_writer_locks(options.connections_max - 1)),
      connector_(std::move(target)) {}

std::chrono::milliseconds pool::lock_timeout() const {
  return std::max(timeout() / 3, std::chrono::milliseconds{1});
}

void pool::note_locked_rows() {
  locks_expected_until_ = deadline_clock::now() + lock_memory;
}

result<void> pool::initialize() {
  const auto wait_end = deadline_clock::now() + options_.wait_for_database;
  auto opened = connector_.connect(deadline_clock::now() + timeout());
  for (detail::outage_backoff backoff; !opened && deadline_clock::now() < wait_end;) {
    backoff.failed(deadline_clock::now(), open_retry, random_.fraction());
    std::this_thread::sleep_until(std::min(backoff.paused_until(), wait_end));
    opened = connector_.connect(deadline_clock::now() + timeout());
  }
  return std::move(opened).and_then([&](connection&& database) {
    auto deadline = deadline_clock::now() + timeout();
    // Reading first lets a role without the CREATE privilege use existing tables.
    auto found = read_identity(database, lock_preamble_, deadline);
    if (!found && found.error().kind == failure_kind::outdated_schema) {
      deadline += migration_time;
      const auto upgraded = upgrade_tables(database, deadline);
      // Under repeatable read, the upgrade fails if another node has completed it meanwhile.
      if (upgraded || upgraded.error().kind != failure_kind::connection)
        found = read_identity(database, lock_preamble_, deadline);
      if (!found && !upgraded)
        found = tl::unexpected<failure>{upgraded.error()};
    }
    return found
        .and_then([&](const std::string& id) {
          identity_ = id;
          return configure(database, deadline);
        })
        .map([&] { idle_.push_back(std::move(database)); });
  });
}

result<row_set> pool::execute(const statement& request, access mode,
                              deadline_clock::time_point& deadline) {
  permit slot{*this, mode, deadline};
  if (!slot.is_granted())
    return connection_failure("timed out waiting for one of "
                              + std::to_string(options_.connections_max) + " connections");
  auto& database = slot.database();
  const bool was_pooled = database.has_value();
  auto rows = attempt(database, request, mode, deadline);
  if (was_pooled && !database && mode != access::barrier && deadline_clock::now() < deadline)
    return attempt(database, request, mode, deadline);
  return rows;
}

result<row_set> pool::attempt(std::optional<connection>& database, const statement& request,
                              access mode, deadline_clock::time_point& deadline) {
  // The connection is outside `database` while in use, so an exception closes it.
  auto active = database ? result<connection>{std::move(*database)} : reconnect(mode, deadline);
  database.reset();
  if (!active)
    return connection_failure(active.error().message);
  auto rows = active->execute(request, deadline, active->is_direct() ? nullptr : &lock_preamble_);
  if (rows && mode == access::read && (rows->size() == 0 || rows->number(0, 0) != 0))
    rows = connection_failure("the server is a standby; expected the primary");
  if (rows || rows.error().kind != failure_kind::connection) {
    database.emplace(std::move(*active));
    return rows;
  }
  // The idle connections lead to the same server, and each could cost a call its deadline.
  std::vector<connection> suspects;
  const std::lock_guard guard{mutex_};
  suspects.swap(idle_);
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

result<connection> pool::connect(deadline_clock::time_point& deadline) {
  auto database = connector_.connect(deadline);
  if (!database)
    return database;
  const auto found = read_identity(*database, lock_preamble_, deadline);
  if (!found)
    return tl::unexpected<failure>{found.error()};
  if (*found != identity_)
    return connection_failure("the server has other data (" + *found + ") than at the start ("
                              + identity_ + "); restart this node to use it");
  return configure(*database, deadline).map([&] { return std::move(*database); });
}

result<void> pool::configure(connection& database, deadline_clock::time_point& deadline) const {
  return options_.prepare_statements ? database.prepare_if_direct(lock_timeout(), deadline)
                                     : result<void>{};
}

error pool::to_error(const failure& cause) const {
  return {errc::invalid_state, description() + ": " + connector_.target().redact(cause.message)};
}

} // namespace caf_gossip::postgres
