#include "actors/entities/json/json_backfill.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "actors/stores/store_backend.hpp"
#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip::detail {

json_backfill::json_backfill(conditional_store& store, std::string type,
                             const json_renderer& renderer, std::int64_t format_max)
    : store_(store),
      json_(*store_traits::of(&store).json),
      type_(std::move(type)),
      renderer_(renderer),
      sought_format_(format_max) {}

expected<std::chrono::milliseconds> json_backfill::step() {
  const auto page = (pass_.is_prepared ? expected<void>{} : json_.prepare_json()).and_then([&] {
    return json_.list_json(type_, pass_.after, page_rows);
  });
  pass_.is_prepared = false;
  if (!page)
    return tl::unexpected<error>{page.error()};
  if (!pass_.after && !page->empty())
    update_format(*page);
  const auto selected = select(*page);
  if (const auto filled = fill(selected); !filled) {
    pass_.has_failed = true;
    return tl::unexpected<error>{filled.error()};
  }
  const bool has_work =
      std::ranges::any_of(selected, [&](const auto& row) { return row.format < format_; });
  pass_.has_found_work |= has_work;
  if (page->size() == page_rows || (!page->empty() && pass_.after != page->back().key)) {
    pass_.is_prepared = true;
    return page_pause + idle_pause_per_row * (has_work ? 0 : std::ssize(selected));
  }
  const auto ended = std::exchange(pass_, {});
  if (!ended.has_failed)
    sought_format_ = 0;
  return pass_pause
         + idle_pause_per_row * (ended.has_found_work || ended.has_failed ? 0 : ended.rows);
}

void json_backfill::update_format(std::span<const json_status> page) {
  const auto& key = std::ranges::min_element(page, {}, &json_status::state_bytes)->key;
  if (const auto rows = store_.load_rows(type_, {&key, 1}); rows && !rows->front().state.empty())
    format_ = renderer_(key, rows->front().state).format;
}

std::vector<json_status> json_backfill::select(std::span<const json_status> page) {
  std::vector<json_status> selected;
  std::size_t bytes = 0;
  for (const auto& row : page) {
    if (row.format < format_ || format_ < sought_format_) {
      if (bytes += row.state_bytes; bytes > page_bytes && !selected.empty())
        break;
      selected.push_back(row);
    }
    pass_.after = row.key;
    ++pass_.rows;
  }
  return selected;
}

expected<void> json_backfill::fill(std::span<const json_status> selected) {
  if (selected.empty())
    return {};
  std::vector<std::string> keys(selected.size());
  std::ranges::transform(selected, keys.begin(), &json_status::key);
  return store_.load_rows(type_, keys).and_then([&](const std::vector<stored_state>& rows) {
    std::vector<json_update> updates;
    for (std::size_t index = 0; index < keys.size(); ++index) {
      if (rows[index].state.empty())
        continue;
      auto rendered = renderer_(keys[index], rows[index].state);
      format_ = std::max(format_, rendered.format);
      if (selected[index].format < rendered.format)
        updates.push_back({keys[index], rows[index].tag, std::move(rendered)});
    }
    const auto done = updates.empty() ? expected<void>{} : json_.update_json(type_, updates);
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
      update.row.problem = detail::escape_invalid_utf8(done.error().text);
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
