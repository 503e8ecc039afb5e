/// Calls a store that may throw, or may return too few results.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <iterator>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "actors/stores/store_monitor.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/entities/effect_query.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip {

template <class Result>
[[nodiscard]] bool has_call_failed(const expected<Result>& result) {
  return !result;
}

[[nodiscard]] inline bool has_call_failed(const expected<std::vector<write_result>>& results) {
  return !results || std::ranges::count(*results, write_status::unknown, &write_result::status) > 0;
}

[[nodiscard]] inline bool
has_call_failed(const expected<std::vector<detail::effect_rows>>& results) {
  return !results || std::ranges::any_of(*results, &detail::effect_rows::has_failure);
}

/// Times and counts the call for each monitor, and turns an exception into an error.
template <class Call>
auto monitored_call(std::span<store_monitor* const> monitors, store_call kind, const Call& call) {
  decltype(call()) result;
  const auto begun = std::chrono::steady_clock::now();
  for (auto* monitor : monitors)
    monitor->begin_call(begun);
  if (const auto thrown = thrown_by([&] { result = call(); }))
    result = fail(errc::invalid_state, "the store has thrown: " + *thrown);
  const auto ended = std::chrono::steady_clock::now();
  for (auto* monitor : monitors)
    monitor->end_call(kind, has_call_failed(result), begun, ended);
  return result;
}

/// Turns another number of results than `count` into an error.
template <class Result>
[[nodiscard]] expected<std::vector<Result>> with_count(expected<std::vector<Result>> results,
                                                       std::size_t count) {
  if (results && results->size() != count)
    return fail(errc::invalid_state, "the store returned " + std::to_string(results->size())
                                         + " results for " + std::to_string(count) + " keys");
  return results;
}

/// Both give each of `count` rows the error of their call.
[[nodiscard]] inline std::vector<expected<stored_state>>
result_for_each(expected<std::vector<stored_state>> rows, std::size_t count) {
  if (!rows)
    return {count, tl::unexpected<error>{rows.error()}};
  return {std::make_move_iterator(rows->begin()), std::make_move_iterator(rows->end())};
}

[[nodiscard]] inline std::vector<write_result>
result_for_each(expected<std::vector<write_result>> results, std::size_t count) {
  if (!results)
    return {count, {write_status::unknown, results.error().text}};
  return std::move(*results);
}

} // namespace caf_gossip
