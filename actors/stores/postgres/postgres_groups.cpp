// The calls of `transactional_store` for groups, receipts and items.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "actors/stores/postgres/batch_writer.hpp"
#include "actors/stores/postgres/calls.hpp"
#include "actors/stores/postgres/connection/connection.hpp"
#include "actors/stores/postgres/group_tables.hpp"
#include "actors/stores/postgres/pool.hpp"
#include "actors/stores/postgres/statements/effect_statements.hpp"
#include "caf_gossip/detail/group_support.hpp"
#include "caf_gossip/postgres_store.hpp"

namespace caf_gossip {

using postgres::row_set;

namespace {

constexpr auto group_error = &postgres::pool::to_group_error;

} // namespace

expected<void> postgres_store::prepare_groups() {
  return prepare_group_tables(*pool_);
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
  const auto floor = pool_->receipt_floor().get(postgres::deadline_clock::now());
  return run_statement(*pool_,
                       postgres::expire_receipts_statement(limit, floor, pool_->holds().floor()),
                       postgres::access::claim, group_error)
      .and_then([&](const row_set& rows) -> expected<std::size_t> {
        pool_->receipt_floor().advance(rows.number(0, 0),
                                       static_cast<std::int64_t>(rows.number(0, 1)));
        const std::size_t deleted = rows.number(0, 0);
        const auto now = static_cast<std::int64_t>(rows.number(0, 3));
        const auto first_hold = static_cast<std::int64_t>(rows.number(0, 4));
        return pool_->holds()
            .step(*pool_, limit - deleted, first_hold, now)
            .map([&](std::size_t checked) { return deleted + checked; });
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
