#include "actors/stores/sqlite/feed_scripts.hpp"

#include <utility>

namespace caf_gossip::sqlite_impl {

namespace {

std::string translate_feed_sql(const std::string& source, std::string_view parameters) {
  // SQLite accepts no argument behind the last one that the statement names.
  auto sql = "WITH unused AS (SELECT {now}) " + source;
  for (auto number = parameters.size(); number > 0; --number) {
    const auto marked = '@' + std::to_string(number); // So that ?1 does not match ?10 again.
    const auto parameter = parameters[number - 1] == 't' ? "CAST(" + marked + " AS TEXT)" : marked;
    sql = detail::replace_in_sql(std::move(sql), {{'?' + std::to_string(number), parameter}});
  }
  return detail::replace_in_sql(std::move(sql),
                                {{"@", "?"},
                                 {"{now}", '?' + std::to_string(parameters.size() + 1)},
                                 {"{name}", "name"},
                                 {"{key}", "key"},
                                 {"{by_type}", "position"},
                                 {"{by_entity}", "position"},
                                 {"{hash}", ""},
                                 {"{guarded}", "true"}});
}

std::vector<feed_script> make_feed_scripts() {
  std::vector<feed_script> scripts;
  for (std::size_t index = 0; index < detail::feed_query_count; ++index) {
    const auto& source =
        sql_of(static_cast<detail::feed_query>(index), detail::feed_dialect::sqlite);
    auto& script = scripts.emplace_back();
    if (!source.guard.empty())
      script.guard = translate_feed_sql(source.guard, source.parameters);
    for (const auto& write : source.side_writes)
      script.steps.push_back(translate_feed_sql(write, source.parameters));
    script.steps.push_back(translate_feed_sql(source.main, source.parameters));
  }
  return scripts;
}

} // namespace

const feed_script& feed_script_for(detail::feed_query query) {
  // Never destroyed, because a store's threads can outlive `main`.
  static const auto& scripts = *new auto(make_feed_scripts());
  return scripts.at(static_cast<std::size_t>(query));
}

} // namespace caf_gossip::sqlite_impl
