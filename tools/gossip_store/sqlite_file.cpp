#include "tools/gossip_store/sqlite_file.hpp"

#include <filesystem>
#include <stdexcept>

#include <sqlite3.h>

#include "actors/stores/sqlite/effect_tables.hpp"
#include "actors/stores/sqlite/path_check.hpp"
#include "actors/stores/sqlite/schema.hpp"
#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip::tools {

sqlite_file::sqlite_file(std::string path) : path_(std::move(path)) {
  if (const auto* defect = sqlite_impl::find_path_defect(path_))
    throw std::runtime_error{defect};
  if (!std::filesystem::exists(path_))
    refuse("it does not exist");
  require(database_.open(path_));
  // With WAL, even an idle connection holds a shared lock, which conflicts with this mode.
  require(database_.execute_script("PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE; COMMIT"));
  if (!require(database_.has_row("SELECT 1 FROM sqlite_master WHERE name = 'caf_gossip_entities'")))
    refuse("it contains no caf_gossip store");
  require(sqlite_impl::migrate(database_));
  sqlite_impl::effect_tables effects{database_};
  has_effects_ = require(effects.exist());
  if (has_effects_)
    require(database_.transact("BEGIN", [&] { return effects.create(); }));
  is_utf16_ = require(database_.query("PRAGMA encoding")).at(0).bytes != "UTF-8";
}

bool sqlite_file::has_feed() {
  return require(sqlite_impl::has_feed_tables(database_));
}

void sqlite_file::refuse(const std::string& reason) const {
  throw std::runtime_error{"SQLite file " + in_quotes(path_) + ": " + reason};
}

std::string sqlite_file::explain(const sqlite_impl::failure& cause) const {
  return cause.code == SQLITE_BUSY
             ? "it is in use; stop all hosts, and close other programs that have it open"
             : sqlite_impl::explain_open_failure(path_, cause).message;
}

} // namespace caf_gossip::tools
