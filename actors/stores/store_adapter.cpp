#include "actors/stores/store_adapter.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "actors/stores/monitored_call.hpp"
#include "caf_gossip/entities/storage/storage_queue.hpp"

namespace caf_gossip {

store_adapter::store_adapter(std::shared_ptr<entity_store> store, std::string type)
    : backend_(store_backend::of(std::move(store))),
      traits_(backend_->traits()),
      type_(std::move(type)),
      identity_(transactional() != nullptr ? traits_.conditional->identity() : "") {}

template <class Call>
auto store_adapter::call_store(store_call kind, const Call& call) {
  return monitored_call(std::array{&monitor_}, kind, call);
}

expected<std::vector<std::string>> store_adapter::list_keys(const std::optional<std::string>& after,
                                                            std::size_t limit) {
  return call_store(store_call::list,
                    [&] { return traits_.conditional->list_keys(type_, after, limit); });
}

expected<std::vector<std::string>> store_adapter::unstored(const std::vector<std::string>& keys) {
  const auto load_rows = [&] {
    return with_count(traits_.conditional->load_rows(type_, keys), keys.size());
  };
  return call_store(store_call::list, load_rows).map([&](const std::vector<stored_state>& rows) {
    std::vector<std::string> missing;
    for (std::size_t index = 0; index < keys.size(); ++index)
      if (rows[index].state.empty())
        missing.push_back(keys[index]);
    return missing;
  });
}

void store_adapter::write_finally(std::span<const store_write> writes) {
  while (!writes.empty()) {
    const auto count = std::min(writes.size(), storage_queue::batch_keys_max);
    const auto batch = writes.first(count);
    detail::store_request request = detail::write_request{{batch.begin(), batch.end()}};
    const typed_request part{type_, monitor_, request};
    if (summarize(request, backend_->execute(detail::store_lane::write, {&part, 1})[0]).failures
        > 0)
      return;
    writes = writes.subspan(count);
  }
}

} // namespace caf_gossip
