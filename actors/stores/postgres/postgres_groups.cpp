// The calls of `transactional_store`.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "actors/stores/postgres/batch_writer.hpp"
#include "actors/stores/postgres/calls.hpp"
#include "actors/stores/postgres/connection.hpp"
#include "actors/stores/postgres/effect_statements.hpp"
#include "actors/stores/postgres/pool.hpp"
#include "actors/stores/postgres/schema.hpp"
#include "caf_gossip/group_support.hpp"
#include "caf_gossip/postgres_store.hpp"

namespace caf_gossip {

using postgres::row_set;

expected<void> postgres_store::prepare_groups() {
  if (pool_->has_group_tables())
    return {};
  auto deadline = postgres::deadline_clock::now() + pool_->timeout();
  const auto read_format = [&] {
    return pool_->execute(postgres::group_format_statement(), postgres::access::read, deadline);
  };
  // Reading first lets a role without the CREATE privilege use existing tables.
  auto meta = read_format();
  if (!meta && meta.error().kind == postgres::failure_kind::outdated_schema) {
    const auto created = pool_->execute(postgres::create_group_tables_statement(),
                                        postgres::access::write, deadline);
    meta = read_format();
    if (!meta && !created)
      meta.error().message = "cannot create the tables for groups: " + created.error().message;
  }
  if (!meta)
    return tl::unexpected<error>{pool_->to_error(meta.error())};
  if (const auto format = static_cast<std::int64_t>(meta->number(0, 1));
      format != detail::group_format)
    return fail(errc::invalid_state, description() + ": " + detail::group_format_error(format));
  pool_->note_group_tables();
  return {};
}

std::vector<write_result> postgres_store::commit(std::span<const commit_group> groups) {
  auto results = detail::validate_groups(groups);
  std::vector<const commit_group*> valid;
  for (std::size_t index = 0; index < groups.size(); ++index)
    if (results[index].status != write_status::refused)
      valid.push_back(&groups[index]);
  const auto prepared = prepare_groups();
  auto outcomes =
      prepared
          ? postgres::send_groups(*pool_, valid)
          : std::vector<write_result>(valid.size(), {write_status::unknown, prepared.error().text});
  for (std::size_t next = 0; auto& result : results)
    if (result.status != write_status::refused)
      result = std::move(outcomes[next++]);
  return results;
}

expected<std::vector<std::optional<stored_receipt>>>
postgres_store::load_receipts(std::span<const receipt_key> keys) {
  if (keys.empty())
    return {};
  const auto entity_of = [&](const row_set&, std::size_t row) {
    return postgres::typed_key{keys[row].entity.type, &keys[row].entity.key};
  };
  return prepare_groups()
      .and_then(
          [&] { return run_confirmed_read(*pool_, postgres::receipts_statement(keys), entity_of); })
      .map([](const row_set& rows) {
        std::vector<std::optional<stored_receipt>> receipts(rows.size());
        for (std::size_t row = 0; row < rows.size(); ++row)
          if (!rows.is_null(row, 1))
            receipts[row] = {std::string{rows.bytes(row, 2)},
                             static_cast<std::int64_t>(rows.number(row, 1))};
        return receipts;
      });
}

expected<std::size_t> postgres_store::delete_expired_receipts(std::size_t limit) {
  return prepare_groups()
      .and_then([&] {
        return run_statement(*pool_, postgres::expire_receipts_statement(limit),
                             postgres::access::claim);
      })
      .map([](const row_set& rows) -> std::size_t { return rows.number(0, 0); });
}

// A message that the standby lacks is harmless: the commit that consumes it waits for the standby.
expected<std::vector<std::vector<inbox_message>>>
postgres_store::load_inboxes(std::span<const row_id> receivers, inbox_limits limits) {
  if (receivers.empty())
    return {};
  return prepare_groups()
      .and_then([&] {
        return run_statement(*pool_, postgres::inboxes_statement(receivers, limits),
                             postgres::access::read);
      })
      .map([&](const row_set& rows) {
        std::vector<std::vector<inbox_message>> inboxes(receivers.size());
        for (std::size_t row = 0; row < rows.size(); ++row)
          if (!rows.is_null(row, 2))
            inboxes.at(rows.number(row, 1))
                .push_back({{static_cast<std::int64_t>(rows.number(row, 2)), rows.number(row, 3)},
                            {std::string{rows.bytes(row, 4)}, std::string{rows.bytes(row, 5)}},
                            std::string{rows.bytes(row, 6)}});
        return inboxes;
      });
}

expected<std::vector<std::vector<std::string>>>
postgres_store::list_receivers(std::span<const receiver_query> queries) {
  if (queries.empty())
    return {};
  return prepare_groups()
      .and_then([&] {
        return run_statement(*pool_, postgres::receivers_statement(queries),
                             postgres::access::poll);
      })
      .map([&](const row_set& rows) {
        std::vector<std::vector<std::string>> pages(queries.size());
        for (std::size_t row = 0; row < rows.size(); ++row)
          if (!rows.is_null(row, 2))
            pages.at(rows.number(row, 1)).emplace_back(rows.bytes(row, 2));
        return pages;
      });
}

expected<std::vector<stored_entity>>
postgres_store::load_entities(std::span<const row_id> entities) {
  if (entities.empty())
    return {};
  const auto entity_of = [&](const row_set& rows, std::size_t row) {
    const auto& entity = entities[rows.number(row, 5)];
    return postgres::typed_key{entity.type, &entity.key};
  };
  return prepare_groups()
      .and_then([&] {
        return run_confirmed_read(*pool_, postgres::entities_statement(entities), entity_of);
      })
      .map([&](const row_set& rows) {
        std::vector<stored_entity> loaded(entities.size());
        for (std::size_t row = 0; row < rows.size(); ++row)
          if (auto& entity = loaded.at(rows.number(row, 5)); rows.is_null(row, 6))
            entity.row = {std::string{rows.bytes(row, 2)}, rows.number(row, 1)};
          else
            entity.items.emplace(rows.bytes(row, 6), rows.bytes(row, 2));
        return loaded;
      });
}

} // namespace caf_gossip
