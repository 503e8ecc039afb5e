#include "actors/stores/postgres/json_sql.hpp"

#include <map>
#include <mutex>
#include <string>
#include <string_view>

#include "actors/stores/postgres/binary_format.hpp"

namespace caf_gossip::postgres {

namespace {

/// Connections know a statement by its address, so the result lives as long as the literal.
const char* enable_json_parts(const char* literal) {
  static std::mutex mutex;
  static auto& enabled = *new std::map<const char*, std::string>;
  const std::lock_guard guard{mutex};
  const auto [entry, is_new] = enabled.try_emplace(literal, literal);
  auto& sql = entry->second;
  if (is_new)
    for (const std::string_view marker : {"/*json", "json*/"})
      for (auto offset = sql.find(marker); offset != std::string::npos; offset = sql.find(marker))
        sql.erase(offset, marker.size());
  return sql.c_str();
}

} // namespace

statement with_json(statement request, std::span<const detail::json_row> rows) {
  using detail::json_row;
  if (rows.empty())
    return request;
  request.sql = enable_json_parts(request.sql);
  for (const auto field : {&json_row::id, &json_row::state, &json_row::problem})
    request.parameters.push_back(binary_array(rows, field));
  request.parameters.push_back(binary_array(rows, &json_row::format));
  return request;
}

} // namespace caf_gossip::postgres
