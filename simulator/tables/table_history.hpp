/// Records all writes to a table, and checks the reads of a replica against them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "caf_gossip/tables/replica.hpp"

namespace caf_gossip::test {

/// A replica is held only to the writes that its vector has covered, because it may lag. A
/// violation throws std::logic_error.
class table_history {
public:
  /// Each of these performs the write, and records it if it succeeds.
  void put(data::replica& table, data::moment at, const std::string& key);
  void erase(std::size_t node, data::replica& table, data::moment at, const std::string& key);
  void insert(data::replica& table, data::moment at, const std::string& key, unix_time expiry);
  void add(data::replica& table, data::moment at, const std::string& key, std::uint64_t amount,
           std::optional<unix_time> expiry);

  void check(std::size_t node, const data::replica& table, data::moment at);
  /// The node's process has ended.
  void forget(std::size_t node) {
    seen_.erase(node);
    covered_.erase(node);
    rows_dropped_.erase(node);
  }

  /// Folding beside a partition may lose increments, so totals then have no lower bound.
  bool may_fold_days = false;
  bool may_fold_periods = false;

private:
  struct write {
    data::dot id;
    std::uint64_t version = 0;
    /// Empty for an erasure.
    std::string value{};
    /// The erasures whose writers had seen this value.
    std::vector<data::dot> erasures{};
    std::optional<unix_time> expiry{};
    std::uint64_t amount = 0;
    /// An outdated replica has dropped it, and has reported that.
    bool is_dropped = false;
  };
  /// What one process has read under one key.
  struct reads {
    std::string value;
    std::set<std::string> all_values;
    std::uint64_t total = 0;
  };

  static void check_value(std::vector<write>& writes, const data::version_vector& vector,
                          const std::string& value, bool has_dropped, reads& before);
  void check_total(const std::vector<write>& writes, const data::version_vector& vector,
                   unix_time wall, std::uint64_t total, reads& before) const;

  std::map<std::string, std::vector<write>> writes_;
  std::map<std::size_t, std::map<std::string, reads>> seen_;
  /// By node and own writer id. A replica is still held to the writers that it has pruned.
  std::map<std::size_t, std::map<data::writer_id, data::version_vector>> covered_;
  /// By node, as of its last complete check.
  std::map<std::size_t, std::uint64_t> rows_dropped_;
};

} // namespace caf_gossip::test
