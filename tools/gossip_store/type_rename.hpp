/// Renames an entity type in an SQLite or PostgreSQL store. Docs: operate/stores.md.
#pragma once

#include <functional>
#include <string>

#include "tools/gossip_store/rename_plan.hpp"

namespace caf_gossip::tools {

using step_reporter = std::function<void(const std::string&)>;

/// Changes all rows or none. Returns no counts if an earlier run has renamed the type. Failures
/// throw `std::runtime_error`.
row_counts rename_type(const std::string& store, const type_names& names,
                       const step_reporter& report);

// Both expect valid names.
row_counts rename_in_sqlite(const std::string& path, const type_names& names);
row_counts rename_in_postgres(const std::string& connection_string, const type_names& names,
                              const step_reporter& report);

} // namespace caf_gossip::tools
