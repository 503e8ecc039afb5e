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

namespace {

constexpr auto group_error = &postgres::pool::to_group_error;

/// Returns whether the tables are usable. Fails if they have an unknown format.
postgres::result<bool> find_group_tables(postgres::pool& connections, postgres::access mode,
                                         postgres::deadline_clock::time_point& deadline) {
  using postgres::failure;
  if (connections.has_group_tables())
    return true;
  const auto found = connections.execute(postgres::group_access_statement(), mode, deadline);
  if (!found || found->is_null(0, 1))
    return found.map([](const row_set&) { return false; });
  if (found->number(0, 1) == 0)
    return tl::unexpected<failure>{
        failure{postgres::failure_kind::denied, "permission denied for the tables for groups"}};
  return connections.execute(postgres::group_format_statement(), mode, deadline)
      .and_then([&](const row_set& meta) -> postgres::result<bool> {
        if (const auto format = static_cast<std::int64_t>(meta.number(0, 1));
            format != detail::group_format)
          return postgres::connection_failure(detail::group_format_error(format));
        if (meta.number(0, 2) == 0) // Polls read no marks.
          return mode == postgres::access::poll;
        connections.note_group_tables();
        return true;
      });
}

/// For the periodic calls, which create nothing.
expected<bool> poll_group_tables(postgres::pool& connections) {
  auto deadline = postgres::deadline_clock::now() + connections.timeout();
  return find_group_tables(connections, postgres::access::poll, deadline)
      .map_error([&](const postgres::failure& cause) { return connections.to_group_error(cause); });
}

} // namespace

expected<void> postgres_store::prepare_groups() {
  auto deadline = postgres::deadline_clock::now() + pool_->timeout();
  // Reading first lets a role without the CREATE privilege use existing tables.
  auto found = find_group_tables(*pool_, postgres::access::read, deadline);
  if (found && !*found) {
    const auto created = pool_->execute(postgres::create_group_tables_statement(),
                                        postgres::access::write, deadline);
    found = find_group_tables(*pool_, postgres::access::read, deadline);
    if (!found.value_or(false) && !created)
      return tl::unexpected<error>{
          pool_->to_group_error({created.error().kind, "cannot create the tables for groups: "
                                                           + created.error().message})};
  }
  if (!found)
    return tl::unexpected<error>{pool_->to_group_error(found.error())};
  return {};
}

std::vector<write_result> postgres_store::commit(std::span<const commit_group> groups) {
  auto results = detail::validate_groups(groups);
  std::vector<const commit_group*> valid;
  for (std::size_t index = 0; index < groups.size(); ++index)
    if (results[index].status != write_status::refused)
      valid.push_back(&groups[index]);
  const auto prepared = prepare_groups();
  const auto failed = !prepared && prepared.error().code == errc::invalid_argument
                          ? write_status::refused
                          : write_status::unknown;
  auto outcomes = prepared
                      ? postgres::send_groups(*pool_, valid)
                      : std::vector<write_result>(valid.size(), {failed, prepared.error().text});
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
      .and_then([&] {
        return run_confirmed_read(*pool_, postgres::receipts_statement(keys), entity_of,
                                  group_error);
      })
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
  if (const auto found = poll_group_tables(*pool_); !found.value_or(false))
    return found.map([](bool) { return std::size_t{0}; });
  return run_statement(*pool_, postgres::expire_receipts_statement(limit), postgres::access::claim,
                       group_error)
      .map([](const row_set& rows) -> std::size_t { return rows.number(0, 0); });
}

// A message that the standby lacks is harmless: the commit that consumes it waits for the standby.
expected<std::vector<std::vector<inbox_message>>>
postgres_store::load_inboxes(std::span<const inbox_query> queries, inbox_limits limits) {
  if (queries.empty())
    return {};
  return prepare_groups()
      .and_then([&] {
        return run_statement(*pool_, postgres::inboxes_statement(queries, limits),
                             postgres::access::read, group_error);
      })
      .map([&](const row_set& rows) {
        std::vector<std::vector<inbox_message>> inboxes(queries.size());
        for (std::size_t row = 0; row < rows.size(); ++row)
          if (!rows.is_null(row, 2))
            inboxes.at(rows.number(row, 1))
                .push_back({{static_cast<std::int64_t>(rows.number(row, 2)), rows.number(row, 3)},
                            {std::string{rows.bytes(row, 4)}, std::string{rows.bytes(row, 5)}},
                            std::string{rows.bytes(row, 6)},
                            static_cast<message_mark>(rows.number(row, 7))});
        return inboxes;
      });
}

expected<std::vector<inbox_size>>
postgres_store::count_messages(std::span<const row_id> receivers) {
  if (receivers.empty())
    return {};
  return prepare_groups()
      .and_then([&] {
        return run_statement(*pool_, postgres::inbox_sizes_statement(receivers),
                             postgres::access::read, group_error);
      })
      .map([](const row_set& rows) {
        std::vector<inbox_size> sizes(rows.size());
        for (std::size_t row = 0; row < rows.size(); ++row)
          sizes[row] = {rows.number(row, 1), rows.number(row, 2)};
        return sizes;
      });
}

expected<void> postgres_store::mark_messages(std::span<const mark_change> changes) {
  if (changes.empty())
    return {};
  return prepare_groups()
      .and_then([&] {
        return run_statement(*pool_, postgres::mark_statement(changes), postgres::access::write,
                             group_error);
      })
      .map([](const row_set&) {});
}

expected<std::vector<std::vector<std::string>>>
postgres_store::list_receivers(std::span<const receiver_query> queries) {
  if (queries.empty())
    return {};
  if (const auto found = poll_group_tables(*pool_); !found.value_or(false))
    return found.map([&](bool) { return std::vector<std::vector<std::string>>(queries.size()); });
  return run_statement(*pool_, postgres::receivers_statement(queries), postgres::access::poll,
                       group_error)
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
        return run_confirmed_read(*pool_, postgres::entities_statement(entities), entity_of,
                                  group_error);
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
