#include "actors/stores/postgres/hold_sweep.hpp"

#include <algorithm>
#include <cassert>
#include <functional>
#include <span>

#include "actors/stores/postgres/calls.hpp"
#include "actors/stores/postgres/statements/binary_format.hpp"
#include "actors/stores/postgres/statements/sql_builder.hpp"
#include "actors/stores/renamed_types.hpp"
#include "caf_gossip/entities/receipt_hold.hpp"

namespace caf_gossip::postgres {

namespace {

using detail::receipt_hold;

static_assert(detail::renamed_prefix == "renamed to ", "sweep_origin contains this text");

constexpr sql_template due_holds_sql{R"(
SELECT pg_is_in_recovery(), ${sweep_origin}, page.* FROM (SELECT) AS always LEFT JOIN (
  SELECT expires_at FROM caf_gossip_receipts
  WHERE expires_at >= $1::bigint AND expires_at < $2::bigint
  ORDER BY expires_at LIMIT $3::bigint) page ON true
ORDER BY expires_at)"};

// The last row of a full page has the end of its inbox.
constexpr sql_template inbox_positions_sql{R"(
SELECT pg_is_in_recovery(), ${sweep_origin}, position, type, key_hash,
       CASE WHEN row_number() OVER (ORDER BY type, key_hash, position) = $4::bigint THEN (
         SELECT position FROM caf_gossip_inbox WHERE type = page.type AND key_hash = page.key_hash
         ORDER BY position DESC LIMIT 1) END
FROM (SELECT) AS always LEFT JOIN (
  SELECT type, key_hash, position FROM caf_gossip_inbox
  WHERE (type, key_hash, position) > ($1::bytea, $2::bytea, $3::bigint)
  ORDER BY type, key_hash, position LIMIT $4::bigint) page ON true
ORDER BY type, key_hash, position)"};

// A lost update is harmless, so the commit waits for neither the disk nor the standby.
constexpr sql_template update_holds_sql{R"(
WITH due AS MATERIALIZED (
  SELECT r.*, ordinal FROM unnest($1::bigint[]) WITH ORDINALITY AS h(hold, ordinal), LATERAL (
    SELECT ${row_address} FROM caf_gossip_receipts WHERE expires_at = h.hold
    LIMIT $3::bigint FOR UPDATE SKIP LOCKED) r
  WHERE ${sweep_origin} = $4::bigint LIMIT $3::bigint),
updated AS (
  UPDATE caf_gossip_receipts SET expires_at = ($2::bigint[])[width_bucket(expires_at, $1)]
  WHERE ${address_in:due})
SELECT count(*), ${sweep_origin}, max(ordinal) - 1, set_config('synchronous_commit', 'off', true)
FROM due)"};

} // namespace

std::int64_t hold_sweep::floor() {
  return std::max(receipt_hold::first, floor_.get(deadline_clock::now()));
}

expected<std::size_t> hold_sweep::step(pool& connections, std::size_t limit,
                                       std::int64_t first_hold, std::int64_t now) {
  const std::unique_lock guard{mutex_, std::try_to_lock};
  if (!guard || limit == 0)
    return 0;
  if (pass_.current == phase::idle) {
    const auto due_end = receipt_hold::due_at(now);
    // The floor also passes the receipts that other hosts have updated.
    floor_.advance(expiry_floor::deletions_min, std::min(first_hold, due_end));
    if (first_hold >= due_end)
      return 0;
    pass_ = {phase::collecting, first_hold, due_end};
  }
  auto done = pass_.current == phase::collecting ? collect(connections) : expected<void>{};
  if (done && pass_.current == phase::searching)
    done = search(connections);
  if (pass_.current == phase::updating)
    return update(connections, limit, now);
  const bool is_eager = pass_.holds.size() >= holds_max
                        || pass_.searched_rows < pass_.holds.size() * eager_rows_per_hold;
  return done.map([&] { return is_eager ? limit : 0; });
}

bool hold_sweep::confirm_origin(std::uint64_t origin) {
  if (!pass_.holds.empty() && origin != pass_.origin)
    pass_ = {};
  pass_.origin = origin;
  return pass_.current != phase::idle;
}

expected<void> hold_sweep::collect(pool& connections) {
  const statement request{
      build_sql(due_holds_sql),
      {binary_bigint(pass_.next_hold), binary_bigint(pass_.due_end), binary_bigint(page_rows)}};
  const auto rows = run_statement(connections, request, access::poll, &pool::to_group_error);
  if (!rows || !confirm_origin(rows->number(0, 1)))
    return rows.map([](const row_set&) {});
  for (std::size_t row = 0; row < rows->size() && !rows->is_null(row, 2); ++row)
    if (const auto hold = static_cast<std::int64_t>(rows->number(row, 2));
        hold >= pass_.next_hold) {
      pass_.holds.push_back(hold);
      pass_.unseen_positions.insert(hold & receipt_hold::position_mask);
      pass_.next_hold = hold + 1;
    }
  if (rows->size() < page_rows || pass_.holds.size() >= holds_max)
    pass_.current = pass_.holds.empty() ? phase::idle : phase::searching;
  return {};
}

expected<void> hold_sweep::search(pool& connections) {
  const statement request{
      build_sql(inbox_positions_sql),
      {pass_.type, pass_.key_hash, binary_bigint(pass_.position), binary_bigint(page_rows)}};
  const auto rows = run_statement(connections, request, access::poll, &pool::to_group_error);
  if (!rows || !confirm_origin(rows->number(0, 1)))
    return rows.map([](const row_set&) {});
  for (std::size_t row = 0; row < rows->size() && !rows->is_null(row, 2); ++row) {
    pass_.position = static_cast<std::int64_t>(rows->number(row, 2));
    pass_.unseen_positions.erase(pass_.position & receipt_hold::position_mask);
  }
  if (rows->size() < page_rows || pass_.unseen_positions.empty()) {
    pass_.current = phase::updating;
    return {};
  }
  pass_.searched_rows += page_rows;
  constexpr auto last = page_rows - 1;
  if (rows->bytes(last, 3) != pass_.type || rows->bytes(last, 4) != pass_.key_hash) {
    pass_.type = rows->bytes(last, 3);
    pass_.key_hash = rows->bytes(last, 4);
    pass_.inbox_end = static_cast<std::int64_t>(rows->number(last, 5));
  }
  if (pass_.position >= pass_.inbox_end) // The inbox may grow faster than it is searched.
    pass_.position = INT64_MAX;
  return {};
}

expected<std::size_t> hold_sweep::update(pool& connections, std::size_t limit, std::int64_t now) {
  assert(pass_.updated_holds < pass_.holds.size());
  const auto rest = std::span<const std::int64_t>{pass_.holds}.subspan(pass_.updated_holds);
  const auto page = rest.first(std::min(rest.size(), page_rows));
  const auto next_expiry = [&](std::int64_t hold) {
    const auto position = hold & receipt_hold::position_mask;
    return pass_.unseen_positions.contains(position)
               ? now + receipt_hold::grace_ms
               : receipt_hold::due_at(now + receipt_hold::recheck_ms) + position;
  };
  const statement request{build_sql(update_holds_sql),
                          {binary_array(page, std::identity{}), binary_array(page, next_expiry),
                           binary_bigint(bigint_limit(limit)), binary_bigint(pass_.origin)}};
  const auto rows = run_statement(connections, request, access::claim, &pool::to_group_error);
  if (!rows || !confirm_origin(rows->number(0, 1)))
    return rows.map([](const row_set&) { return std::size_t{0}; });
  const std::size_t updated = rows->number(0, 0);
  // The hold at the limit may have more receipts.
  pass_.updated_holds += updated < limit ? page.size() : rows->number(0, 2);
  const bool is_done = pass_.updated_holds == pass_.holds.size();
  const bool has_more = !is_done || pass_.holds.size() >= holds_max;
  floor_.advance(updated, is_done ? pass_.next_hold : pass_.holds[pass_.updated_holds]);
  if (is_done)
    pass_ = {};
  return has_more ? limit : updated;
}

} // namespace caf_gossip::postgres
