#include "actors/stores/feed_tables.hpp"

#include <mutex>
#include <set>

namespace caf_gossip::detail {

std::string
replace_in_sql(std::string sql,
               std::initializer_list<std::pair<std::string_view, std::string_view>> replacements) {
  for (const auto& [pattern, text] : replacements)
    for (auto at = sql.find(pattern); at != std::string::npos;
         at = sql.find(pattern, at + text.size()))
      sql.replace(at, pattern.size(), text);
  return sql;
}

const char* intern_sql(std::string sql) {
  static std::mutex mutex;
  // Never destroyed, because a store's threads can outlive `main`.
  static auto& texts = *new std::set<std::string>;
  const std::lock_guard guard{mutex};
  return texts.insert(std::move(sql)).first->c_str();
}

std::string feed_format_error(std::int64_t format) {
  return "the tables of the event feed have format " + std::to_string(format) + ", expected "
         + std::to_string(feed_format) + "; upgrade caf_gossip";
}

} // namespace caf_gossip::detail
