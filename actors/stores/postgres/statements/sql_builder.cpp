#include "actors/stores/postgres/statements/sql_builder.hpp"

#include <algorithm>
#include <cassert>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>

#include "actors/stores/postgres/statements/sql_fragments.hpp"

namespace caf_gossip::postgres {

namespace {

std::string_view fragment_text(std::string_view name, sql_features features) {
  for (const auto& [condition, holds] : {std::pair{"if_json", features.json},
                                         {"if_details", features.details},
                                         {"unless_details", !features.details},
                                         {"if_messages", features.messages},
                                         {"if_erasure", features.erasure},
                                         {"unless_erasure", !features.erasure},
                                         {"if_asynchronous", features.asynchronous},
                                         {"unless_asynchronous", !features.asynchronous},
                                         {"if_insert", features.insert},
                                         {"unless_insert", !features.insert},
                                         {"if_empty_state", features.empty_state},
                                         {"if_new_receipt", features.new_receipt},
                                         {"if_receipt_update", features.receipt_update},
                                         {"if_consume", features.consume},
                                         {"if_send", features.send}})
    if (name == condition)
      return holds ? "@" : "";
  const auto* found = std::ranges::find(sql_fragments, name, &sql_fragment::name);
  assert(found != sql_fragments.end());
  return found->text;
}

/// The last placeholder contains no other.
std::string expand_placeholders(std::string sql, sql_features features) {
  for (auto begin = sql.rfind("${"); begin != std::string::npos; begin = sql.rfind("${")) {
    const auto end = sql.find('}', begin);
    assert(end != std::string::npos);
    const auto placeholder = std::string_view{sql}.substr(begin + 2, end - begin - 2);
    const auto name = placeholder.substr(0, placeholder.find(':'));
    std::string replacement;
    for (const char letter : fragment_text(name, features))
      if (letter == '@')
        replacement += placeholder.substr(std::min(name.size() + 1, placeholder.size()));
      else
        replacement += letter;
    sql.replace(begin, end + 1 - begin, replacement);
  }
  return sql;
}

} // namespace

const char* build_sql(sql_template source, sql_features features) {
  static std::mutex mutex;
  // Never destroyed, because a store's threads can outlive `main`.
  static auto& built = *new std::map<const char*, std::map<sql_features, std::string>>;
  const std::lock_guard guard{mutex};
  auto& sql = built[source.text][features];
  if (sql.empty())
    sql = expand_placeholders(source.text, features);
  return sql.c_str();
}

} // namespace caf_gossip::postgres
