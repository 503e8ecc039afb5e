#include "caf_gossip/tables/table_catalog.hpp"

#include <utility>

#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip::data {

table_catalog::table_catalog(std::optional<std::set<std::string>> journals, std::size_t tables_max)
    : journals_(std::move(journals)), tables_max_(tables_max) {}

expected<bool> table_catalog::open(const table_options& options) {
  const auto table = "table " + in_quotes(options.name);
  if (!is_valid_table_name(options.name))
    return fail(errc::invalid_argument, table + " has an invalid name; expected 1 to "
                                            + std::to_string(table_name_bytes_max)
                                            + " letters, digits, '-' and '_'");
  if (const auto found = tables_.find(options.name); found != tables_.end()) {
    const auto& known = found->second;
    if (known.kind != options.kind)
      return fail(errc::invalid_argument,
                  table + " is already open with the kind " + std::string{to_string(known.kind)});
    if (known.is_durable != options.is_durable)
      return fail(errc::invalid_argument, table + " is already open with another durability");
    return false;
  }
  if (options.is_durable && !journals_)
    return fail(errc::invalid_config,
                table + " is durable; set gossip.state-dir, or ask for a table in memory");
  if (tables_.size() >= tables_max_)
    return fail(errc::limit_reached,
                "the node has reached its limit of " + std::to_string(tables_max_) + " tables");
  tables_.emplace(options.name, open_table{options.kind, options.is_durable, 0});
  return true;
}

std::size_t table_catalog::bytes_of_others(const std::string& name, std::size_t bytes) {
  const auto found = tables_.find(name);
  if (found == tables_.end())
    return bytes_;
  const auto others = bytes_ - std::exchange(found->second.bytes, bytes);
  bytes_ = others + bytes;
  return others;
}

std::optional<message> table_catalog::reply_to(const message_header& header, unix_time wall) const {
  if (header.phase < replica_phase::loading)
    return std::nullopt;
  const bool has_journal = journals_ && journals_->contains(header.table);
  const auto phase = has_journal ? replica_phase::unopened : replica_phase::absent;
  return message{{header.table, header.kind, phase, false, 0, wall}, status{}};
}

} // namespace caf_gossip::data
