#include "actors/stores/postgres/connection/long_statements.hpp"

#include <algorithm>
#include <utility>

namespace caf_gossip::postgres {

namespace {

/// The most timeouts that the statement's size can explain. A missing standby or a pooler without a
/// server times out small commits too, and a long deadline would then hide a frozen server.
std::size_t timeouts_for_size(const statement& request) {
  constexpr std::size_t timeouts_min = 4;
  constexpr std::size_t slowest_rows = 32;
  constexpr std::size_t slowest_bytes = std::size_t{128} << 10U;
  std::size_t bytes = 0;
  for (const auto& parameter : request.parameters)
    bytes += parameter.size();
  return timeouts_min + request.rows / slowest_rows + bytes / slowest_bytes;
}

} // namespace

result<row_set> long_statements::execute(connection& database, const statement& request,
                                         deadline_clock::time_point& deadline,
                                         const char* preamble) {
  if (request.subject.empty())
    return database.execute(request, deadline, preamble);
  return admit(request, deadline_clock::now()).and_then([&](std::chrono::milliseconds extra_time) {
    const auto ordinary_time = deadline - deadline_clock::now();
    auto rows = database.execute(request, deadline, preamble, extra_time);
    const auto now = deadline_clock::now();
    if (extra_time.count() > 0) // A reconnect must not get the unused time.
      deadline = std::min(deadline, now + ordinary_time);
    note_outcome(request, rows ? nullptr : &rows.error(), now);
    return rows;
  });
}

result<std::chrono::milliseconds> long_statements::admit(const statement& request,
                                                         deadline_clock::time_point now) {
  auto factor = std::min(1 + request.rows / rows_per_timeout, first_factor_max);
  const std::lock_guard guard{mutex_};
  if (auto entry = failed_.extract(request.subject);
      entry && now < entry.mapped().failed_at + memory) {
    const auto& earlier = entry.mapped();
    if (earlier.drops >= drops_max && request.rows >= rows_per_timeout)
      return tl::unexpected<failure>{
          failure{failure_kind::data,
                  "the server has aborted a commit of " + std::to_string(request.rows) + " rows "
                      + std::to_string(earlier.drops) + " times (" + earlier.last_error
                      + "); change fewer rows in one turn, or raise the server's limit"}};
    factor <<= std::min(earlier.timeouts, doublings_max);
    if (request.rows > 0)
      factor = std::min(factor, timeouts_for_size(request));
    failed_.insert(std::move(entry));
  }
  return timeout_ * static_cast<std::chrono::milliseconds::rep>(factor - 1);
}

void long_statements::note_outcome(const statement& request, const failure* cause,
                                   deadline_clock::time_point now) {
  const std::lock_guard guard{mutex_};
  if (cause == nullptr)
    failed_.erase(request.subject);
  if (cause == nullptr || cause->interruption == interruption_kind::none)
    return;
  if (failed_.size() >= subjects_max && !failed_.contains(request.subject)) {
    const auto oldest = std::ranges::min_element(
        failed_, {}, [](const auto& entry) { return entry.second.failed_at; });
    if (now < oldest->second.failed_at + memory)
      ++evictions_;
    failed_.erase(oldest);
  }
  auto& earlier = failed_[request.subject];
  ++(cause->interruption == interruption_kind::timeout ? earlier.timeouts : earlier.drops);
  earlier.failed_at = now;
  earlier.last_error = cause->message;
}

} // namespace caf_gossip::postgres
