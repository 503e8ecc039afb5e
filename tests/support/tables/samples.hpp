/// A message of each type, and a journal, for the codec's tests and as the fuzzer's first corpus.
#pragma once

#include <chrono>
#include <initializer_list>
#include <utility>
#include <vector>

#include "caf_gossip/tables/message.hpp"

namespace caf_gossip::test {

inline data::row_list rows_of(std::initializer_list<data::row> rows) {
  data::row_list result;
  for (const auto& item : rows)
    result.add(item);
  return result;
}

inline data::row_list sample_rows() {
  return rows_of({{{7, 1}, data::row_form::value, 900, 5, "key", "value"},
                  {{7, 3}, data::row_form::tombstone, 800, 5, "gone", ""}});
}

inline data::message sample_message(data::payload body) {
  return {{"sample", data::table_kind::map, data::replica_phase::loaded, true, 3,
           unix_time{std::chrono::seconds{5}}, 7},
          std::move(body)};
}

inline std::vector<data::message> sample_messages() {
  constexpr data::writer_id highest = ~data::writer_id{0};
  const data::delta content{sample_rows(), {{2, 0, 4}, {2, 6, 9}}, {{7, 3}, {highest, 1}}, 900, 0};
  return {
      sample_message(data::status{77, true}),
      sample_message(data::push{{7, 0, 3}, sample_rows(), {{2, 9}}}),
      sample_message(data::pull_request{1, {{2, 9}, {highest, 4}}, {{{2, 0, 9}, highest}}, {5, 0}}),
      sample_message(data::page_request{1}),
      sample_message(data::page{1, 2, true, content}),
      sample_message(data::pull_refusal{1}),
      sample_message(data::store_request{{7, 3}}),
      sample_message(data::store_ack{{7, 3}})};
}

inline std::vector<data::journal_record> sample_journal() {
  const auto later = rows_of({{{7, 4}, data::row_form::value, 901, 5, "key", "later"}});
  return {{data::table_kind::map, true, 3, {sample_rows(), {}, {{7, 3}}, 900, 0}},
          {data::table_kind::map, false, 3, {later, {{7, 0, 1}}, {{7, 4}}, 901, 0}},
          {data::table_kind::map, false, 2, {{}, {{7, 2, 3}}, {}, 901, 0}}};
}

} // namespace caf_gossip::test
