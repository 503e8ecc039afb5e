#include "actors/stores/store_adapter.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "actors/stores/monitored_call.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/storage/storage_queue.hpp"

namespace caf_gossip {

std::string describe_store(const conditional_store& store) {
  std::string description = "the store";
  (void)thrown_by([&] { description = store.description(); });
  return description;
}

store_adapter::store_adapter(std::shared_ptr<entity_store> store, std::string type)
    : store_(std::move(store)),
      conditional_(dynamic_cast<conditional_store*>(store_.get())),
      type_(std::move(type)),
      identity_(transactional() != nullptr ? conditional_->identity() : "") {}

template <class Call>
auto store_adapter::call_store(store_call kind, const Call& call) {
  return monitored_call(std::array{&monitor_}, kind, call);
}

template <class Result, class Call>
expected<std::vector<Result>> store_adapter::call_store_for(store_call kind, std::size_t count,
                                                            const Call& call) {
  return call_store(kind, [&] { return with_count<Result>(call(), count); });
}

std::vector<expected<stored_state>> store_adapter::load(const std::vector<std::string>& keys) {
  if (conditional_ == nullptr) {
    std::vector<expected<stored_state>> results;
    results.reserve(keys.size());
    for (const auto& key : keys)
      results.push_back(
          call_store(store_call::load, [&] {
            return store_->load(type_, key);
          }).map([](auto&& state) { return stored_state{std::forward<decltype(state)>(state)}; }));
    return results;
  }
  const auto load_rows = [&] { return conditional_->load_rows(type_, keys); };
  return result_for_each(call_store_for<stored_state>(store_call::load, keys.size(), load_rows),
                         keys.size());
}

detail::loaded_items store_adapter::load_items(const detail::batch_part& part,
                                               std::span<expected<stored_state>> rows) {
  std::vector<row_id> entities;
  std::vector<expected<stored_state>*> targets;
  for (std::size_t index = 0; index < rows.size(); ++index)
    if (part.needs_items[index] && rows[index] && detail::has_items(rows[index]->state)) {
      entities.push_back({type_, part.keys[index]});
      targets.push_back(&rows[index]);
    }
  detail::loaded_items items;
  if (entities.empty())
    return items;
  auto loaded = call_store_for<stored_entity>(
      store_call::load, entities.size(), [&] { return transactional()->load_entities(entities); });
  for (std::size_t index = 0; index < entities.size(); ++index) {
    auto& row = *targets[index] = loaded.map([&](auto& all) { return std::move(all[index].row); });
    if (row && detail::has_items(row->state))
      items.emplace(entities[index].key, std::move((*loaded)[index].items));
  }
  return items;
}

expected<std::vector<write_tag>> store_adapter::check(const std::vector<std::string>& keys) {
  return call_store_for<write_tag>(store_call::check, keys.size(),
                                   [&] { return conditional_->load_tags(type_, keys); });
}

expected<std::vector<wakeup>> store_adapter::poll(const wakeup_query& query) {
  return call_store(store_call::wakeups, [&] { return conditional_->load_wakeups(type_, query); });
}

expected<void> store_adapter::unfence(const std::vector<shard_id>& shards) {
  return call_store(store_call::other, [&] { return conditional_->unfence(type_, shards); });
}

expected<std::vector<std::string>> store_adapter::list_keys(const std::optional<std::string>& after,
                                                            std::size_t limit) {
  return call_store(store_call::list, [&] { return conditional_->list_keys(type_, after, limit); });
}

expected<std::vector<std::string>> store_adapter::unstored(const std::vector<std::string>& keys) {
  const auto load_rows = [&] { return conditional_->load_rows(type_, keys); };
  return call_store_for<stored_state>(store_call::list, keys.size(), load_rows)
      .map([&](const std::vector<stored_state>& rows) {
        std::vector<std::string> missing;
        for (std::size_t index = 0; index < keys.size(); ++index)
          if (rows[index].state.empty())
            missing.push_back(keys[index]);
        return missing;
      });
}

std::vector<write_result> store_adapter::write(std::span<const store_write> writes) {
  const auto write_rows = [&] { return conditional_->write_rows(type_, writes); };
  if (conditional_ != nullptr)
    return result_for_each(
        call_store_for<write_result>(store_call::write, writes.size(), write_rows), writes.size());
  if (const auto saved = save_all(writes); !saved)
    return write_singly(writes, saved.error());
  return {writes.size(), {write_status::done}};
}

expected<void> store_adapter::save_all(std::span<const store_write> writes) {
  std::map<std::string, std::string> states;
  for (const auto& write : writes) // Nodes of 7245f65 may read these rows.
    states.emplace(write.key, write.state.substr(plain_header_size(write.state)));
  return call_store(store_call::write, [&] { return store_->save_all(type_, states); });
}

/// One error for a batch does not say whether the store is down or refuses one row. A row counts as
/// refused if it fails while the store responds to another call.
std::vector<write_result> store_adapter::write_singly(std::span<const store_write> writes,
                                                      const error& batch_error) {
  std::vector<write_result> results(writes.size(), {write_status::unknown, batch_error.text});
  std::vector<std::size_t> failed;
  for (std::size_t tried = 0; tried < writes.size(); ++tried) {
    const auto index = rotation_++ % writes.size();
    if (const auto saved = save_all(writes.subspan(index, 1))) {
      results[index] = {write_status::done};
      for (const auto earlier : std::exchange(failed, {}))
        results[earlier].status = write_status::refused;
    } else {
      results[index].reason = saved.error().text;
      failed.push_back(index);
      if (failed.size() >= failures_until_down)
        return results;
    }
  }
  if (failed.size() < writes.size())
    for (const auto index : failed)
      results[index].status = write_status::refused;
  return results;
}

void store_adapter::write_finally(std::span<const store_write> writes) {
  while (!writes.empty()) {
    const auto count = std::min(writes.size(), storage_queue::batch_keys_max);
    const auto results = write(writes.first(count));
    monitor_.count_rows(results);
    if (std::ranges::count(results, write_status::unknown, &write_result::status) > 0)
      return;
    writes = writes.subspan(count);
  }
}

} // namespace caf_gossip
