#include "caf_gossip/conditional_store.hpp"

#include <algorithm>
#include <random>
#include <utility>

#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/shard.hpp"

namespace caf_gossip {

namespace {

template <class Row>
expected<Row> single_row(std::vector<Row>&& rows) {
  if (rows.size() != 1)
    return fail(errc::invalid_state,
                "the store returned " + std::to_string(rows.size()) + " rows for 1 key");
  return std::move(rows.front());
}

} // namespace

expected<std::vector<write_tag>> conditional_store::load_tags(const std::string& type,
                                                              std::span<const std::string> keys) {
  return load_rows(type, keys).map([](const std::vector<stored_state>& rows) {
    std::vector<write_tag> tags(rows.size());
    std::ranges::transform(rows, tags.begin(), &stored_state::tag);
    return tags;
  });
}

expected<void> conditional_store::unfence(const std::string&, std::span<const std::uint16_t>) {
  return {};
}

expected<std::string> conditional_store::load(const std::string& type, const std::string& key) {
  return load_rows(type, {&key, 1}).and_then(single_row<stored_state>).map([](stored_state&& row) {
    return std::move(row.state.erase(0, plain_header_size(row.state)));
  });
}

expected<void> conditional_store::save(const std::string& type, const std::string& key,
                                       const std::string& state) {
  constexpr int attempts_max = 16; // Each conflict means that another writer has committed.
  std::random_device device;
  std::uniform_int_distribution<write_tag> tags{first_write_tag, detail::last_unordered_tag};
  for (int attempt = 0; attempt < attempts_max; ++attempt) {
    const auto result =
        load_tags(type, {&key, 1}).and_then(single_row<write_tag>).and_then([&](write_tag current) {
          const store_write write{key,
                                  state,
                                  current,
                                  tags(device),
                                  shard_of(key, shard_count),
                                  wake_times_of(state).stored()};
          return single_row(write_rows(type, {&write, 1}));
        });
    if (!result)
      return tl::unexpected<error>{result.error()};
    if (result->status == write_status::done)
      return {};
    if (result->status != write_status::conflict)
      return fail(errc::invalid_state, result->reason);
  }
  return fail(errc::invalid_state, description() + ": other writers keep changing the row");
}

expected<void> conditional_store::remove(const std::string& type, const std::string& key) {
  return save(type, key, {});
}

} // namespace caf_gossip
