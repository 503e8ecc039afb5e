/// Shorthands for tests of conditional stores.
#pragma once

#include <memory>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/conditional_store.hpp"
#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/store_records.hpp"
#include "caf_gossip/entity_store.hpp"
#include "caf_gossip/transactional_store.hpp"

namespace caf_gossip::test {

/// Throws the error's text, which Boost.Test then shows.
template <class T>
T value_or_throw(expected<T> result) {
  if (!result)
    throw std::runtime_error{result.error().text};
  return std::move(*result);
}

inline std::shared_ptr<conditional_store>
as_conditional(const expected<std::shared_ptr<entity_store>>& opened) {
  return std::dynamic_pointer_cast<conditional_store>(value_or_throw(opened));
}

/// Makes one attempt, without retries.
inline write_result write_row(conditional_store& store, const store_write& write,
                              const std::string& type = "user") {
  return store.write_rows(type, {&write, 1}).at(0);
}

inline write_result commit_once(conditional_store& store, const commit_group& group) {
  return dynamic_cast<transactional_store&>(store).commit({&group, 1}).at(0);
}

inline stored_state load_row(conditional_store& store, const std::string& key,
                             const std::string& type = "user") {
  return value_or_throw(store.load_rows(type, {&key, 1})).at(0);
}

/// One letter for each result: done, conflict, refused, unknown.
inline std::string initials(const std::vector<write_result>& results) {
  std::string letters;
  for (const auto& result : results)
    letters += "dcru"[static_cast<int>(result.status)];
  return letters;
}

inline bool mentions(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

/// Empty if there is no error.
template <class T>
std::string error_text(const expected<T>& result) {
  return result ? "" : result.error().text;
}

} // namespace caf_gossip::test
