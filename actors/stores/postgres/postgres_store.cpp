#include "caf_gossip/postgres_store.hpp"

#include <algorithm>
#include <numeric>
#include <string_view>
#include <utility>

#include "actors/stores/postgres/connection.hpp"
#include "actors/stores/postgres/connection_string.hpp"
#include "actors/stores/postgres/pool.hpp"
#include "actors/stores/postgres/statements.hpp"
#include "caf_gossip/batching_support.hpp"

namespace caf_gossip {

namespace {

using postgres::deadline_clock;
using postgres::typed_key;
using postgres::typed_write;

/// A batch is split above this size, which bounds the memory of one statement.
constexpr std::size_t statement_bytes_max = std::size_t{16} << 20U;

/// A batch is split above this length, so that its response fits the server's buffer of 8 KiB.
constexpr std::size_t statement_rows_max = 4096;

/// The server closes the connection when a message exceeds 1 GiB, and copies a row several times.
constexpr std::size_t row_bytes_max = std::size_t{256} << 20U;

expected<postgres::row_set> run_statement(postgres::pool& pool, const postgres::statement& request,
                                          postgres::access mode) {
  auto deadline = deadline_clock::now() + pool.timeout();
  auto rows = pool.execute(request, mode, deadline);
  if (!rows)
    return tl::unexpected<error>{pool.to_error(rows.error())};
  return std::move(*rows);
}

/// One call of `write_batch`. It halves a batch that is too large or that the server rejects for
/// its data, until each refused write is alone, and leaves out locked rows. After any other failure
/// it sends nothing more.
class batch_writer {
public:
  explicit batch_writer(postgres::pool& pool)
      : pool_(pool), deadline_(deadline_clock::now() + pool.timeout()) {}

  std::vector<write_result> write(std::span<const typed_write> writes) {
    // The server would take longer to sort, because it copies the states.
    std::vector<std::size_t> order(writes.size());
    std::iota(order.begin(), order.end(), std::size_t{0});
    std::ranges::sort(order, {}, [&](std::size_t index) {
      return std::pair{writes[index].type, std::string_view{writes[index].row->key}};
    });
    std::vector<typed_write> sorted(writes.size());
    std::ranges::transform(order, sorted.begin(), [&](std::size_t index) { return writes[index]; });
    std::vector<write_result> results(writes.size());
    for (std::size_t next = 0; auto& result : write_sorted(sorted))
      results[order[next++]] = std::move(result);
    return results;
  }

private:
  using outcome = postgres::result<std::vector<write_result>>;

  std::vector<write_result> write_sorted(std::span<const typed_write> writes) {
    std::vector<write_result> results;
    // The size of each remaining part; the last is next.
    std::vector<std::size_t> parts{writes.size()};
    while (results.size() < writes.size()) {
      const auto part = writes.subspan(results.size(), parts.back());
      parts.pop_back();
      const auto rows = send(part);
      if (rows)
        results.insert(results.end(), rows->begin(), rows->end());
      else if (rows.error().kind != postgres::failure_kind::data)
        results.resize(writes.size(), {write_status::unknown, pool_.to_error(rows.error()).text});
      else if (part.size() == 1)
        results.push_back({write_status::refused, pool_.to_error(rows.error()).text});
      else
        parts.insert(parts.end(), {part.size() - part.size() / 2, part.size() / 2});
    }
    return results;
  }

  static bool is_flagged(const postgres::row_set& rows, std::size_t index) {
    const auto flags = rows.size() == 0 ? std::string_view{} : rows.bytes(0, 0);
    return index < flags.size() && flags[index] == '1';
  }

  outcome send(std::span<const typed_write> part) {
    std::size_t bytes = 0;
    for (const auto& entry : part)
      bytes += entry.row->key.size() + entry.row->state.size();
    if (part.size() > 1 && (part.size() > statement_rows_max || bytes > statement_bytes_max))
      return tl::unexpected<postgres::failure>{
          postgres::failure{postgres::failure_kind::data, "the batch is too large"}};
    if (bytes > row_bytes_max)
      return tl::unexpected<postgres::failure>{
          postgres::failure{postgres::failure_kind::data,
                            "key and state have " + std::to_string(bytes) + " bytes; the limit is "
                                + std::to_string(row_bytes_max)}};
    if (deadline_clock::now() >= deadline_)
      return postgres::connection_failure("timed out before the whole batch was sent");
    if (pool_.expects_locked_rows())
      return send_unlocked(part);
    auto results = send_whole(part);
    if (results || results.error().kind != postgres::failure_kind::locked)
      return results;
    pool_.note_locked_rows();
    return part.size() == 1 ? results : send_unlocked(part);
  }

  outcome send_whole(std::span<const typed_write> part) {
    return pool_
        .execute(postgres::write_statement(part, pool_.limits()), postgres::access::write,
                 deadline_)
        .map([&](const postgres::row_set& done) {
          std::vector<write_result> results(part.size());
          for (std::size_t i = 0; i < part.size(); ++i)
            results[i].status = is_flagged(done, i) ? write_status::done : write_status::conflict;
          return results;
        });
  }

  outcome send_unlocked(std::span<const typed_write> part) {
    const auto locked =
        pool_.execute(postgres::locked_rows_statement(part), postgres::access::write, deadline_);
    if (!locked)
      return postgres::connection_failure(locked.error().message);
    std::vector<typed_write> unlocked;
    for (std::size_t i = 0; i < part.size(); ++i)
      if (!is_flagged(*locked, i))
        unlocked.push_back(part[i]);
    if (unlocked.size() < part.size())
      pool_.note_locked_rows();
    return (unlocked.empty() ? outcome{} : send_whole(unlocked))
        .map([&](const std::vector<write_result>& written) {
          const auto reason =
              pool_.description() + ": lock timeout: another transaction has locked the row";
          std::vector<write_result> results(part.size(), {write_status::unknown, reason});
          for (std::size_t i = 0, next = 0; i < part.size(); ++i)
            if (!is_flagged(*locked, i))
              results[i] = written[next++];
          return results;
        });
  }

  postgres::pool& pool_;
  deadline_clock::time_point deadline_;
};

/// Returns when the standby has the loaded rows. Otherwise an entity could confirm a change, for
/// example to a repeated request, that a failover then undoes.
postgres::result<void> await_standby(postgres::pool& pool, std::span<const typed_key> keys,
                                     const postgres::row_set& rows,
                                     deadline_clock::time_point& deadline) {
  for (std::size_t row = 0; row < rows.size() && !rows.is_null(row, 4); ++row) {
    const auto writer = static_cast<std::uint32_t>(rows.number(row, 3));
    if (rows.is_null(row, 3) || pool.horizon().covers(writer, rows.number(row, 4)))
      continue;
    const auto barrier = pool.execute(postgres::barrier_statement(keys[row], pool.limits()),
                                      postgres::access::barrier, deadline);
    if (!barrier || barrier->size() == 0)
      return postgres::connection_failure(
          "the synchronous standby has not confirmed a loaded state: "
          + (barrier ? "its row is gone" : barrier.error().message));
    pool.horizon().confirm(barrier->number(0, 0));
    break;
  }
  return {};
}

} // namespace

expected<std::shared_ptr<entity_store>> postgres_store::open(const std::string& connection_string,
                                                             const postgres_options& options) {
  if (options.timeout.count() < 1 || options.timeout > std::chrono::hours{1})
    return fail(errc::invalid_argument, "postgres_options::timeout must be between 1 ms and 1 h");
  if (options.connections_max < 2)
    return fail(errc::invalid_argument, "postgres_options::connections_max must be at least 2");
  if (options.wait_for_database.count() < 0 || options.wait_for_database > std::chrono::hours{24})
    return fail(errc::invalid_argument,
                "postgres_options::wait_for_database must be between 0 and 24 h");
  auto target = postgres::connection_string::parse(connection_string);
  if (!target)
    return tl::unexpected<error>{target.error()};
  auto pool = std::make_unique<postgres::pool>(std::move(*target), options);
  if (const auto ready = pool->initialize(); !ready)
    return tl::unexpected<error>{pool->to_error(ready.error())};
  return std::shared_ptr<entity_store>{new postgres_store{std::move(pool)}};
}

postgres_store::postgres_store(std::unique_ptr<postgres::pool> pool) : pool_(std::move(pool)) {}

postgres_store::~postgres_store() = default;

std::string postgres_store::identity() const {
  return pool_->identity();
}

std::string postgres_store::description() const {
  return pool_->description();
}

expected<std::vector<stored_state>> postgres_store::load_rows(const std::string& type,
                                                              std::span<const std::string> keys) {
  return detail::load_rows_of(*this, {type, keys});
}

expected<std::vector<write_tag>> postgres_store::load_tags(const std::string& type,
                                                           std::span<const std::string> keys) {
  return detail::load_tags_of(*this, {type, keys});
}

std::vector<write_result> postgres_store::write_rows(const std::string& type,
                                                     std::span<const store_write> writes) {
  return detail::write_rows_of(*this, {type, writes});
}

expected<std::vector<wakeup>> postgres_store::load_wakeups(const std::string& type,
                                                           const wakeup_query& query) {
  return detail::load_wakeups_of(*this, {type, &query});
}

expected<std::vector<std::string>>
postgres_store::list_keys(const std::string& type, const std::optional<std::string>& after,
                          std::size_t limit) {
  return run_statement(*pool_, postgres::keys_statement(type, after, limit), postgres::access::read)
      .map([](const postgres::row_set& rows) {
        std::vector<std::string> keys;
        for (std::size_t row = 0; row < rows.size() && !rows.is_null(row, 1); ++row)
          keys.emplace_back(rows.bytes(row, 1));
        return keys;
      });
}

expected<std::optional<std::string>> postgres_store::load_key_type(const std::string& type) {
  return run_statement(*pool_, postgres::load_key_type_statement(type), postgres::access::read)
      .map([](const postgres::row_set& rows) {
        return rows.is_null(0, 1) ? std::nullopt : std::optional{std::string{rows.bytes(0, 1)}};
      });
}

expected<std::string> postgres_store::record_key_type(const std::string& type,
                                                      const std::string& key_type) {
  return run_statement(*pool_, postgres::record_key_type_statement(type, key_type, pool_->limits()),
                       postgres::access::write)
      .map([](const postgres::row_set& rows) {
        return rows.size() == 0 ? std::string{} : std::string{rows.bytes(0, 0)};
      });
}

expected<std::optional<fencing_token>>
postgres_store::acquire_lease(const std::string& name, const std::string& holder,
                              std::chrono::milliseconds term) {
  return run_statement(*pool_, postgres::acquire_statement(name, holder, term, pool_->limits()),
                       postgres::access::lease)
      .map([](const postgres::row_set& rows) {
        return rows.size() == 0 ? std::nullopt : std::optional{rows.number(0, 0)};
      });
}

expected<void> postgres_store::release_lease(const std::string& name, const std::string& holder) {
  return run_statement(*pool_, postgres::release_statement(name, holder, pool_->limits()),
                       postgres::access::lease)
      .map([](const postgres::row_set&) {});
}

std::size_t postgres_store::concurrent_calls_max() const {
  return pool_->entity_calls_max();
}

expected<std::vector<stored_state>>
postgres_store::load_batch(std::span<const detail::typed_rows<std::string>> parts,
                           bool with_states) {
  const auto keys = detail::flatten(parts);
  if (keys.empty())
    return {};
  auto deadline = deadline_clock::now() + pool_->timeout();
  const auto rows =
      pool_->execute(postgres::load_statement(keys, with_states), postgres::access::read, deadline);
  const auto confirmed = rows.and_then([&](const postgres::row_set& loaded) {
    return await_standby(*pool_, keys, loaded, deadline);
  });
  if (!confirmed)
    return tl::unexpected<error>{pool_->to_error(confirmed.error())};
  std::vector<stored_state> states(rows->size());
  for (std::size_t row = 0; row < states.size(); ++row)
    states[row] = {std::string{rows->bytes(row, 2)}, rows->number(row, 1)};
  return states;
}

std::vector<write_result>
postgres_store::write_batch(std::span<const detail::typed_rows<store_write>> parts) {
  return batch_writer{*pool_}.write(detail::flatten(parts));
}

expected<std::vector<std::vector<wakeup>>>
postgres_store::load_wakeup_pages(std::span<const detail::typed_query> queries) {
  if (queries.empty())
    return {};
  return run_statement(*pool_, postgres::wakeups_statement(queries), postgres::access::poll)
      .map([&](const postgres::row_set& rows) {
        std::vector<std::vector<wakeup>> pages(queries.size());
        for (std::size_t row = 0; row < rows.size(); ++row)
          if (!rows.is_null(row, 2))
            pages.at(rows.number(row, 1))
                .push_back(
                    {static_cast<wake_time>(rows.number(row, 2)), std::string{rows.bytes(row, 3)}});
        return pages;
      });
}

expected<std::vector<detail::type_claim>>
postgres_store::claim_types(const std::string& cluster, std::span<const std::string> types,
                            std::chrono::milliseconds term) {
  return run_statement(*pool_, postgres::claim_statement(cluster, types, term),
                       postgres::access::claim)
      .map([&](const postgres::row_set& rows) {
        std::vector<detail::type_claim> claims(rows.size());
        for (std::size_t row = 0; row < claims.size(); ++row)
          claims[row] = {std::string{rows.bytes(row, 0)}, std::string{rows.bytes(row, 1)},
                         std::string{rows.bytes(row, 2)}};
        return claims;
      });
}

} // namespace caf_gossip
