/// The journals of a node's tables, as files in its state directory. Docs:
/// internals/protocol/tables.md.
#pragma once

#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "actors/cluster/membership/saved_state/state_folder.hpp"
#include "caf_gossip/tables/replica.hpp"

namespace caf_gossip {

/// Every call blocks. Any thread may restore a table that is not open yet, and one thread writes.
class journal_files {
public:
  journal_files(std::shared_ptr<const state_folder> folder, std::string cluster_name);

  /// Returns the names of the tables that have a journal.
  [[nodiscard]] std::set<std::string> list() const;

  /// Returns a replica with the journal's rows. After damage other than a torn tail it is empty. A
  /// damaged file stays in place until the table has loaded, so that a restart finds the damage
  /// again.
  ///
  /// Errors: invalid_state if the file cannot be read or belongs to another cluster;
  /// invalid_argument if the table has another kind.
  [[nodiscard]] expected<std::unique_ptr<data::replica>> restore(const data::table_options& options,
                                                                 std::uint64_t seed);

  /// Writes and syncs the records. Returns the sequence number of the last one, or 0 if it has
  /// discarded them because no snapshot has followed a failure. Errors: what the disk reports.
  [[nodiscard]] expected<std::uint64_t> write(const std::string& table,
                                              const std::vector<data::numbered_record>& records);

private:
  [[nodiscard]] expected<void> check_cluster() const;
  [[nodiscard]] expected<void> replace(const std::string& table, std::string_view content);

  const std::shared_ptr<const state_folder> folder_;
  const std::string cluster_name_;

  std::mutex damaged_mutex_;
  std::set<std::string> damaged_;

  // For the writing thread.
  /// The tables whose file ends with their last record.
  std::set<std::string> appendable_;
  bool has_written_cluster_ = false;
};

} // namespace caf_gossip
