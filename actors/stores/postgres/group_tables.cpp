#include "actors/stores/postgres/group_tables.hpp"

#include <cstdint>

#include "actors/stores/postgres/statements/schema.hpp"
#include "caf_gossip/detail/group_support.hpp"

namespace caf_gossip::postgres {

namespace {

enum class table_state : std::uint8_t { absent, without_marks, usable };

/// Fails if the tables have an unknown format.
result<table_state> find_group_tables(pool& connections, access mode,
                                      deadline_clock::time_point& deadline) {
  if (connections.has_group_tables())
    return table_state::usable;
  const auto found = connections.execute(group_access_statement(), mode, deadline);
  if (!found || found->is_null(0, 1))
    return found.map([](const row_set&) { return table_state::absent; });
  if (found->number(0, 1) == 0)
    return tl::unexpected<failure>{
        failure{failure_kind::denied, "permission denied for the tables for groups"}};
  return connections.execute(group_format_statement(), mode, deadline)
      .and_then([&](const row_set& meta) -> result<table_state> {
        if (const auto format = static_cast<std::int64_t>(meta.number(0, 1));
            format != detail::group_format)
          return connection_failure(detail::group_format_error(format));
        if (meta.number(0, 2) == 0)
          return table_state::without_marks;
        connections.note_group_tables(meta.number(0, 3) != 0);
        return table_state::usable;
      });
}

/// A failure only postpones the migration. Another role may have done it meanwhile.
void try_to_add_details(pool& connections) {
  auto deadline = deadline_clock::now() + connections.timeout();
  auto meta = connections.execute(group_format_statement(), access::poll, deadline);
  if (meta && meta->number(0, 3) == 0 && meta->number(0, 4) != 0) {
    deadline += autovacuum_wait_max;
    meta = connections.execute(add_inbox_details_statement(), access::claim, deadline)
               .and_then([&](const row_set&) {
                 return connections.execute(group_format_statement(), access::poll, deadline);
               });
  }
  if (meta && meta->number(0, 3) != 0)
    connections.note_group_tables(true);
}

} // namespace

expected<void> prepare_group_tables(pool& connections) {
  auto deadline = deadline_clock::now() + connections.timeout();
  // Reading first lets a role without the CREATE privilege use existing tables.
  auto found = find_group_tables(connections, access::read, deadline);
  if (found && *found != table_state::usable) {
    const auto created =
        connections.execute(create_group_tables_statement(), access::write, deadline);
    found = find_group_tables(connections, access::read, deadline);
    if (found.value_or(table_state::absent) != table_state::usable && !created)
      return tl::unexpected<error>{
          connections.to_group_error({created.error().kind, "cannot create the tables for groups: "
                                                                + created.error().message})};
  }
  if (!found)
    return tl::unexpected<error>{connections.to_group_error(found.error())};
  if (!connections.has_inbox_details() && connections.claim_migration())
    try_to_add_details(connections);
  return {};
}

expected<bool> poll_group_tables(pool& connections) {
  auto deadline = deadline_clock::now() + connections.timeout();
  const auto found = find_group_tables(connections, access::poll, deadline);
  if (!found)
    return tl::unexpected<error>{connections.to_group_error(found.error())};
  if (*found == table_state::absent)
    return false;
  return prepare_group_tables(connections).map([] { return true; });
}

} // namespace caf_gossip::postgres
