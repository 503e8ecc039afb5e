/// Finds out whether a pooler keeps the prepared statements of its clients.
#pragma once

#include "actors/stores/postgres/connection/connection.hpp"

namespace caf_gossip::postgres {

/// No session keeps this name beyond a transaction. So the statement runs only while a pooler that
/// has passed the probe still translates names.
inline constexpr pipeline_step probe_statement{"SELECT 'caf_gossip_probe'", "caf_gossip_probe"};

/// Such a pooler gives each statement a name of its own on the server, and prepares it again in
/// each session that needs it. The probe leaves nothing in the session of any other pooler.
/// Fails only if the connection breaks.
[[nodiscard]] result<bool> pooler_keeps_statements(connection& database,
                                                   deadline_clock::time_point& deadline);

} // namespace caf_gossip::postgres
