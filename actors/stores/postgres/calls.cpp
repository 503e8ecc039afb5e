#include "actors/stores/postgres/calls.hpp"

#include <cstdint>
#include <optional>
#include <utility>

#include "actors/stores/postgres/schema.hpp"

namespace caf_gossip::postgres {

namespace {

std::optional<std::size_t> find_unconfirmed(const row_set& rows,
                                            const replication_horizon& horizon) {
  for (std::size_t row = 0; row < rows.size() && !rows.is_null(row, 4); ++row)
    if (!rows.is_null(row, 3)
        && !horizon.covers(static_cast<std::uint32_t>(rows.number(row, 3)), rows.number(row, 4)))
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

expected<row_set>
run_confirmed_read(pool& connections, const statement& request,
                   const std::function<typed_key(const row_set&, std::size_t)>& entity_of,
                   error_converter convert) {
  auto deadline = deadline_clock::now() + connections.timeout();
  auto rows = connections.execute(request, access::read, deadline);
  if (!rows)
    return tl::unexpected<error>{(connections.*convert)(rows.error())};
  if (const auto row = find_unconfirmed(*rows, connections.horizon())) {
    const auto barrier = connections.execute(
        barrier_statement(entity_of(*rows, *row), connections.limits()), access::barrier, deadline);
    if (!barrier || barrier->size() == 0)
      return tl::unexpected<error>{
          connections.to_error({failure_kind::connection,
                                "the synchronous standby has not confirmed a loaded state: "
                                    + (barrier ? "its row is gone" : barrier.error().message)})};
    connections.horizon().confirm(barrier->number(0, 0));
  }
  return std::move(*rows);
}

} // namespace caf_gossip::postgres
