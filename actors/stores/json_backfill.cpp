#include "actors/stores/json_backfill.hpp"

#include <algorithm>
#include <utility>

#include "actors/serialization/json_builder.hpp"

namespace caf_gossip::detail {

json_backfill::json_backfill(conditional_store& store, std::string type,
                             const json_renderer& renderer)
    : store_(store),
      json_(dynamic_cast<json_store&>(store)),
      type_(std::move(type)),
      renderer_(renderer) {}

expected<std::chrono::milliseconds> json_backfill::step() {
  const auto page = (is_prepared_ ? expected<void>{} : json_.prepare_json()).and_then([&] {
    return json_.list_json(type_, pass_.after, page_rows);
  });
  is_prepared_ = false;
  if (!page)
    return tl::unexpected<error>{page.error()};
  if (!pass_.after && !page->empty())
    update_format(*page);
  if (const auto filled = fill(select(*page)); !filled)
    return tl::unexpected<error>{filled.error()};
  if (page->size() == page_rows || (!page->empty() && pass_.after != page->back().key)) {
    is_prepared_ = true;
    return page_pause;
  }
  const auto ended = std::exchange(pass_, {});
  return pass_pause + idle_pause_per_row * (ended.has_found_work ? 0 : ended.rows);
}

void json_backfill::update_format(std::span<const json_status> page) {
  const auto& key = std::ranges::min_element(page, {}, &json_status::state_bytes)->key;
  if (const auto rows = store_.load_rows(type_, {&key, 1}); rows && !rows->front().state.empty())
    format_ = renderer_(key, rows->front().state).format;
}

std::vector<std::string> json_backfill::select(std::span<const json_status> page) {
  std::vector<std::string> keys;
  std::size_t bytes = 0;
  for (const auto& row : page) {
    if (row.format < format_) {
      if (bytes += row.state_bytes; bytes > page_bytes && !keys.empty())
        break;
      keys.push_back(row.key);
      pass_.has_found_work = true;
    }
    pass_.after = row.key;
    ++pass_.rows;
  }
  return keys;
}

expected<void> json_backfill::fill(const std::vector<std::string>& keys) {
  if (keys.empty())
    return {};
  return store_.load_rows(type_, keys).and_then([&](const std::vector<stored_state>& rows) {
    std::vector<json_update> updates;
    for (std::size_t index = 0; index < keys.size(); ++index)
      if (const auto& row = rows[index]; !row.state.empty())
        updates.push_back({keys[index], row.tag, renderer_(keys[index], row.state)});
    const auto done = json_.update_json(type_, updates);
    return !done && done.error().code == errc::invalid_argument ? write_singly(updates) : done;
  });
}

/// An index or constraint of the application has rejected a row, which must not stop the others.
expected<void> json_backfill::write_singly(std::span<json_update> updates) {
  expected<void> outcome;
  for (auto& update : updates) {
    auto done = json_.update_json(type_, {&update, 1});
    if (!done && done.error().code == errc::invalid_argument) {
      update.row.state.clear();
      update.row.problem = to_database_text(done.error().text);
      done = json_.update_json(type_, {&update, 1});
    }
    if (!done && done.error().code != errc::invalid_argument)
      return done;
    if (!done)
      outcome = done;
  }
  return outcome;
}

} // namespace caf_gossip::detail
