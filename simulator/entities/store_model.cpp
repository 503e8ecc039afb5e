#include "simulator/entities/store_model.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip::test {

bool store_model::happens(unsigned one_in) {
  return has_faults && world_.random().below(one_in) == 0;
}

std::vector<expected<stored_state>> store_model::load(const std::vector<std::string>& keys) {
  std::vector<expected<stored_state>> results(keys.size(), fail(errc::timeout, "no response"));
  if (!is_conditional_ || !happens(50))
    for (std::size_t index = 0; index < keys.size(); ++index)
      results[index] = table_->rows[keys[index]];
  return results;
}

expected<std::vector<write_tag>> store_model::check(const std::vector<std::string>& keys) {
  if (happens(50))
    return fail(errc::timeout, "no response");
  std::vector<write_tag> tags;
  tags.reserve(keys.size());
  for (const auto& key : keys)
    tags.push_back(table_->rows[key].tag);
  return tags;
}

expected<std::vector<wakeup>> store_model::poll(const wakeup_query& query) {
  if (happens(50))
    return fail(errc::timeout, "no response");
  return table_->wakeups.select(query);
}

write_status store_model::apply(database& table, const store_write& write, bool is_conditional) {
  auto& row = table.rows[write.key];
  if (is_conditional && row.tag != write.expected_tag)
    return row.tag == write.tag ? write_status::done : write_status::conflict;
  row = {write.state, write.tag};
  table.wakeups.apply(write);
  return write_status::done;
}

void store_model::commit_at(time_point when, std::vector<store_write> writes) {
  world_.at(when, [table = table_, rows = std::move(writes), is_conditional = is_conditional_] {
    for (const auto& row : rows)
      apply(*table, row, is_conditional);
  });
}

std::vector<write_result> store_model::write(const std::vector<store_write>& writes) {
  std::vector<write_result> results(writes.size(), {write_status::unknown, "connection closed"});
  if (!happens(25)) {
    for (std::size_t index = 0; index < writes.size(); ++index)
      results[index] = is_conditional_ && has_hard_faults && happens(200)
                           ? write_result{write_status::refused, "violates a constraint"}
                           : write_result{apply(*table_, writes[index], is_conditional_)};
    return results;
  }
  // The commit has happened, will happen, or never happens.
  if (happens(3)) {
    for (const auto& write : writes)
      apply(*table_, write, is_conditional_);
  } else if (is_conditional_ && happens(2)) {
    const duration limit = std::chrono::milliseconds{has_hard_faults && happens(2) ? 3000 : 150};
    commit_at(world_.now()
                  + duration{world_.random().below(static_cast<std::uint64_t>(limit.count()))},
              writes);
  }
  return results;
}

} // namespace caf_gossip::test
