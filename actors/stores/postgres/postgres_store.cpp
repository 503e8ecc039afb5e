#include "caf_gossip/postgres_store.hpp"

#include <utility>

#include "actors/stores/postgres/batch_writer.hpp"
#include "actors/stores/postgres/calls.hpp"
#include "actors/stores/postgres/connection/connection.hpp"
#include "actors/stores/postgres/connection/connection_string.hpp"
#include "actors/stores/postgres/optional_migrations.hpp"
#include "actors/stores/postgres/pool.hpp"
#include "actors/stores/postgres/statements/statements.hpp"
#include "caf_gossip/detail/batching_support.hpp"

namespace caf_gossip {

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
  postgres::migrate_erasure_guard(*pool);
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

bool postgres_store::has_failover() const {
  return pool_->has_failover();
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

std::vector<std::string> postgres_store::take_warnings() {
  return pool_->warnings().take();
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
  const auto rows =
      run_confirmed_read(*pool_, postgres::load_statement(keys, with_states),
                         [&](const postgres::row_set&, std::size_t row) { return keys[row]; });
  if (!rows)
    return tl::unexpected<error>{rows.error()};
  std::vector<stored_state> states(rows->size());
  for (std::size_t row = 0; row < states.size(); ++row)
    states[row] = {std::string{rows->bytes(row, 2)}, rows->number(row, 1)};
  return states;
}

std::vector<write_result>
postgres_store::write_batch(std::span<const detail::typed_rows<store_write>> parts) {
  return postgres::send_writes(*pool_, detail::flatten(parts));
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
