#include "simulator/tables/table_history.hpp"

#include <algorithm>
#include <stdexcept>
#include <tuple>
#include <utility>

namespace caf_gossip::test {

namespace {

void forbid(bool has_happened, const char* violation) {
  if (has_happened)
    throw std::logic_error{violation};
}

} // namespace

void table_history::put(data::replica& table, data::moment at, const std::string& key) {
  auto& writes = writes_[key];
  const auto value = "v" + std::to_string(writes.size());
  if (table.put(at, key, value))
    writes.push_back({table.state().last_write(), table.state().highest_version(), value});
}

void table_history::erase(std::size_t node, data::replica& table, data::moment at,
                          const std::string& key) {
  check(node, table, at);
  if (!table.erase(at, key))
    return;
  auto& writes = writes_[key];
  for (auto& earlier : writes)
    if (table.state().vector().covers(earlier.id)
        || seen_[node][key].all_values.contains(earlier.value))
      earlier.erasures.push_back(table.state().last_write());
  writes.push_back({table.state().last_write(), table.state().highest_version()});
}

void table_history::insert(data::replica& table, data::moment at, const std::string& key,
                           unix_time expiry) {
  if (table.insert(at, key, expiry))
    writes_[key].push_back({.id = table.state().last_write(), .expiry = expiry});
}

void table_history::add(data::replica& table, data::moment at, const std::string& key,
                        std::uint64_t amount, std::optional<unix_time> expiry) {
  if (table.add(at, key, amount, expiry))
    writes_[key].push_back({.id = table.state().last_write(), .expiry = expiry, .amount = amount});
}

void table_history::check(std::size_t node, const data::replica& table, data::moment at) {
  auto& vector = covered_[node][table.state().writer()];
  vector.advance(table.state().vector().entries());
  const auto rows_dropped = table.statistics().rows_dropped;
  const bool has_dropped = rows_dropped > rows_dropped_[node];
  for (auto& [key, writes] : writes_) {
    const auto found = table.find(at, key);
    if (!found)
      return;
    const auto shown = found->value_or(data::entry{});
    switch (table.options().kind) {
      case data::table_kind::map:
        check_value(writes, vector, shown.value, has_dropped, seen_[node][key]);
        break;
      case data::table_kind::expiring_set:
        for (const auto& item : writes)
          forbid(vector.covers(item.id) && item.expiry > at.wall && shown.expiry < item.expiry,
                 "a revocation has ended early");
        break;
      case data::table_kind::counters:
        check_total(writes, vector, at.wall, shown.total, seen_[node][key]);
        break;
    }
  }
  rows_dropped_[node] = rows_dropped;
}

void table_history::check_value(std::vector<write>& writes, const data::version_vector& vector,
                                const std::string& value, bool has_dropped, reads& before) {
  write* latest = nullptr;
  for (auto& item : writes) {
    if (!value.empty() && item.value == value)
      for (const auto& erasure : item.erasures)
        forbid(vector.covers(erasure), "a deleted row has returned");
    if (vector.covers(item.id)
        && (latest == nullptr
            || std::tie(item.version, item.id) > std::tie(latest->version, latest->id)))
      latest = &item;
  }
  if (std::exchange(before.value, value) != value && !value.empty())
    forbid(!before.all_values.insert(value).second, "a deleted row has returned");
  if (latest == nullptr || latest->value.empty())
    return;
  latest->is_dropped |= has_dropped && value != latest->value;
  if (latest->is_dropped)
    return;
  forbid(value.empty(), "a write is lost");
  for (const auto& item : writes)
    forbid(item.value == value
               && std::tie(item.version, item.id) < std::tie(latest->version, latest->id),
           "a write is lost");
}

void table_history::check_total(const std::vector<write>& writes,
                                const data::version_vector& vector, unix_time wall,
                                std::uint64_t total, reads& before) const {
  std::uint64_t added = 0;
  std::uint64_t covered = 0;
  bool expires = false;
  for (const auto& item : writes) {
    expires |= item.expiry.has_value();
    const auto amount = item.expiry && *item.expiry <= wall ? 0 : item.amount;
    added += amount;
    covered += vector.covers(item.id) ? amount : 0;
  }
  forbid(total > added, "an increment is counted twice");
  forbid(!expires && total < std::exchange(before.total, total), "a total has fallen");
  forbid(!may_fold_periods && (expires || !may_fold_days) && total < covered,
         "an increment is lost");
}

} // namespace caf_gossip::test
