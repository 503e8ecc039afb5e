#include "actors/stores/plain_backend.hpp"

#include <array>
#include <cassert>
#include <map>
#include <string>
#include <variant>

#include "actors/stores/monitored_call.hpp"
#include "caf_gossip/entities/entity_record.hpp"

namespace caf_gossip {

std::vector<detail::store_reply> plain_backend::execute(detail::store_lane lane,
                                                        std::span<const typed_request> parts) {
  assert(parts.size() == 1);
  std::vector<detail::store_reply> replies;
  if (lane == detail::store_lane::load)
    replies.emplace_back(load(parts.front()));
  else
    replies.emplace_back(write(parts.front()));
  return replies;
}

detail::load_reply plain_backend::load(const typed_request& part) {
  detail::load_reply reply;
  for (const auto& key : std::get<detail::load_request>(part.request).keys) {
    auto state = monitored_call(std::array{&part.monitor}, store_call::load,
                                [&] { return store_->load(part.type, key); });
    reply.rows.push_back(
        state.map([](std::string& bytes) { return stored_state{std::move(bytes)}; }));
  }
  return reply;
}

detail::write_reply plain_backend::write(const typed_request& part) {
  const auto& writes = std::get<detail::write_request>(part.request).writes;
  detail::write_reply reply{{writes.size(), {write_status::done}}};
  if (const auto saved = save_all(part, writes); !saved)
    reply.results = write_singly(part, writes, saved.error());
  part.monitor.count_rows(reply.results);
  return reply;
}

expected<void> plain_backend::save_all(const typed_request& part,
                                       std::span<const store_write> writes) {
  std::map<std::string, std::string> states;
  for (const auto& write : writes) // The rows of such a store are bare states.
    states.emplace(write.key, write.state.substr(plain_header_size(write.state)));
  return monitored_call(std::array{&part.monitor}, store_call::write,
                        [&] { return store_->save_all(part.type, states); });
}

/// One error for a batch does not say whether the store is down or refuses one row. A row counts as
/// refused if it fails while the store responds to another call.
std::vector<write_result> plain_backend::write_singly(const typed_request& part,
                                                      std::span<const store_write> writes,
                                                      const error& batch_error) {
  std::vector<write_result> results(writes.size(), {write_status::unknown, batch_error.text});
  std::vector<std::size_t> failed;
  for (std::size_t tried = 0; tried < writes.size(); ++tried) {
    const auto index = rotation_++ % writes.size();
    if (const auto saved = save_all(part, writes.subspan(index, 1))) {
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

} // namespace caf_gossip
