#include "actors/stores/postgres/calls.hpp"

#include <cstdint>
#include <optional>
#include <utility>

#include "actors/stores/postgres/statements/schema.hpp"

namespace caf_gossip::postgres {

namespace {

/// The column of `load_statement`.
constexpr int loaded_writer = 3;

std::optional<std::size_t> find_unconfirmed(const row_set& rows, int writer,
                                            const replication_horizon& horizon) {
  const auto snapshot_end = writer + 1;
  for (std::size_t row = 0; row < rows.size() && !rows.is_null(row, snapshot_end); ++row)
    if (!rows.is_null(row, writer)
        && !horizon.covers(static_cast<std::uint32_t>(rows.number(row, writer)),
                           rows.number(row, snapshot_end)))
      return row;
  return std::nullopt;
}

} // namespace

expected<row_set> run_statement(pool& connections, const statement& request, access mode,
                                error_converter convert) {
  auto deadline = deadline_clock::now() + connections.timeout();
  auto rows = connections.execute(request, mode, deadline);
  if (!rows)
    return tl::unexpected<error>{(connections.*convert)(rows.error())};
  return std::move(*rows);
}

expected<row_set> run_alteration(pool& connections, const statement& request) {
  auto deadline = deadline_clock::now() + connections.timeout() + autovacuum_wait_max;
  return connections.execute(request, access::write, deadline).map_error([&](const failure& cause) {
    return connections.to_error(cause);
  });
}

result<void> confirm_rows(pool& connections, const row_set& rows, int writer,
                          const std::function<statement(std::size_t)>& barrier_for,
                          deadline_clock::time_point& deadline) {
  const auto row = find_unconfirmed(rows, writer, connections.horizon());
  if (!row)
    return {};
  const auto barrier = connections.execute(barrier_for(*row), access::barrier, deadline);
  if (!barrier || barrier->size() == 0)
    return connection_failure("the synchronous standby has not confirmed a loaded row: "
                              + (barrier ? "its row is gone" : barrier.error().message));
  connections.horizon().confirm(barrier->number(0, 0));
  return {};
}

expected<row_set>
run_confirmed_read(pool& connections, const statement& request,
                   const std::function<typed_key(const row_set&, std::size_t)>& entity_of,
                   error_converter convert) {
  auto deadline = deadline_clock::now() + connections.timeout();
  auto rows = connections.execute(request, access::read, deadline);
  if (!rows)
    return tl::unexpected<error>{(connections.*convert)(rows.error())};
  const auto barrier_for = [&](std::size_t row) {
    return barrier_statement(entity_of(*rows, row), connections.limits());
  };
  if (const auto confirmed = confirm_rows(connections, *rows, loaded_writer, barrier_for, deadline);
      !confirmed)
    return tl::unexpected<error>{connections.to_error(confirmed.error())};
  return std::move(*rows);
}

} // namespace caf_gossip::postgres
