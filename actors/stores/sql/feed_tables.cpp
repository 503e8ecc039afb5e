#include "actors/stores/sql/feed_tables.hpp"

#include <chrono>
#include <thread>

namespace caf_gossip::detail {

expected<std::size_t> repeat_feed_write(feed_tables& tables, const feed_statement& request,
                                        const std::atomic<bool>& is_cancelled) {
  std::size_t changed = 0;
  while (!is_cancelled) {
    const auto begun = std::chrono::steady_clock::now();
    const auto rows = tables.execute(request);
    if (!rows)
      return tl::unexpected<error>{rows.error()};
    changed += rows->size();
    if (rows->empty())
      break;
    std::this_thread::sleep_for(std::chrono::steady_clock::now() - begun);
  }
  return changed;
}

std::string feed_format_error(std::int64_t format) {
  return "the tables of the event feed have format " + std::to_string(format) + ", expected "
         + std::to_string(feed_format) + "; upgrade caf_gossip";
}

} // namespace caf_gossip::detail
