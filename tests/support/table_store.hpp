/// A conditional store in memory, for tests in virtual time.
#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/conditional_store.hpp"
#include "caf_gossip/entities/store_records.hpp"
#include "simulator/entities/wakeup_index.hpp"

namespace caf_gossip::test {

/// Holds the rows of one entity type. Not thread-safe.
struct table_store final : conditional_store {
  explicit table_store(std::string id = "1") : name(std::move(id)) {}

  [[nodiscard]] std::string identity() const override { return name; }
  [[nodiscard]] std::string description() const override { return "table " + name; }
  expected<std::vector<stored_state>> load_rows(const std::string&,
                                                std::span<const std::string> keys) override {
    if (is_down)
      return fail(errc::unreachable, "no route");
    std::vector<stored_state> result;
    for (const auto& key : keys)
      result.push_back(rows.contains(key) ? rows[key] : stored_state{});
    return result;
  }
  std::vector<write_result> write_rows(const std::string&,
                                       std::span<const store_write> writes) override {
    if (is_down)
      return {}; // A faulty result counts as unknown.
    if (refuses_writes)
      return std::vector(writes.size(), write_result{write_status::refused, "bad row"});
    std::vector<write_result> results;
    for (const auto& write : writes) {
      auto& row = rows[write.key];
      if (row.tag == write.expected_tag) {
        row = {write.state, write.tag};
        wakeups.apply(write);
      }
      results.push_back({row.tag == write.tag ? write_status::done : write_status::conflict});
    }
    return results;
  }
  expected<std::vector<wakeup>> load_wakeups(const std::string&,
                                             const wakeup_query& query) override {
    if (is_down)
      return fail(errc::unreachable, "no route");
    return wakeups.select(query);
  }
  expected<std::vector<std::string>> list_keys(const std::string&,
                                               const std::optional<std::string>& after,
                                               std::size_t limit) override {
    if (is_down)
      return fail(errc::unreachable, "no route");
    std::vector<std::string> keys;
    for (const auto& [key, row] : rows)
      if (keys.size() < limit && !row.state.empty() && (!after || key > *after))
        keys.push_back(key);
    return keys;
  }
  expected<std::optional<std::string>> load_key_type(const std::string&) override {
    if (is_down)
      return fail(errc::unreachable, "no route");
    return key_type;
  }
  expected<std::string> record_key_type(const std::string&, const std::string& proposed) override {
    if (is_down)
      return fail(errc::unreachable, "no route");
    key_type = key_type.value_or(proposed);
    return *key_type;
  }
  expected<std::optional<fencing_token>> acquire_lease(const std::string&, const std::string&,
                                                       std::chrono::milliseconds) override {
    return std::nullopt;
  }
  expected<void> release_lease(const std::string&, const std::string&) override { return {}; }

  std::string name;
  std::map<std::string, stored_state> rows;
  wakeup_index wakeups;
  std::optional<std::string> key_type;
  bool is_down = false;
  bool refuses_writes = false;
};

} // namespace caf_gossip::test
