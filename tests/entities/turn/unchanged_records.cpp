/// A turn compares its state with the committed record, without encoding a new record.
#include <cstddef>
#include <string>
#include <variant>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/turn/entity_turn.hpp"

namespace caf_gossip::test {

namespace {

struct committed_turn {
  void prepare(state_type type, const std::string& state) {
    turn.begin(false);
    turn.prepare(turn_end::normal, [&]() -> buffered_state { return state_view{type, state}; });
  }
  bool writes() { return std::holds_alternative<record_change::replaced>(turn.finish().record); }
  bool writes(state_type type, const std::string& state) {
    prepare(type, state);
    return writes();
  }

  entity_config settings{.store = store_kind::conditional};
  entity_turn turn{settings, encode_record({{0, 7}}, "state")};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(unchanged_records, committed_turn)

BOOST_AUTO_TEST_CASE(the_comparison_agrees_with_the_encoding) {
  const std::vector<record_header> headers{
      {}, {{0, 7}}, {{0, 8}}, {{1, 7}}, {{0, 7}, true}, {{0, 7}, false, {{"r", 1000}}}};
  const std::vector<std::string> states{
      "", "b", "ab", "bb", "\xff\xff", std::string(300, 'b'), encode_record({{0, 7}}, "b")};
  std::vector<std::string> records = states;
  for (const auto& header : headers)
    for (const auto& state : states) {
      auto record = encode_record(header, state);
      records.insert(records.end(), {record, '\xff' + record, record + 'b'});
      detail::set_crash_mark(record, {1});
      records.push_back(record);
    }
  std::size_t disagreements = 0;
  for (const auto& header : headers)
    for (const auto& state : states)
      for (const auto& record : records)
        if (detail::is_record_of(record, header, state) != (record == encode_record(header, state)))
          ++disagreements;
  BOOST_TEST(disagreements == 0U);
}

BOOST_AUTO_TEST_CASE(each_part_of_the_record_counts_as_a_change) {
  BOOST_TEST(!writes({0, 7}, "state"));
  BOOST_TEST(writes({0, 7}, "tate"));
  BOOST_TEST(writes({0, 8}, "tate"));
  BOOST_TEST(writes({1, 8}, "tate"));
  turn.set_subscribed("news", true);
  BOOST_TEST(writes({1, 8}, "tate"));
  BOOST_TEST(!writes({1, 8}, "tate"));
}

BOOST_AUTO_TEST_CASE(the_last_prepared_state_counts) {
  prepare({0, 7}, "other");
  BOOST_TEST(!writes({0, 7}, "state"));
}

BOOST_AUTO_TEST_CASE(an_unchanged_default_state_is_still_omitted) {
  prepare({0, 7}, "state");
  turn.omit_default_record();
  BOOST_TEST(writes());
  BOOST_TEST(turn.committed().empty());
}

BOOST_AUTO_TEST_CASE(a_return_to_the_committed_state_differs_from_the_baseline) {
  turn.set_baseline(typed_bytes{{0, 7}, "other"});
  prepare({0, 7}, "state");
  BOOST_TEST(!turn.keeps_baseline());
  turn.set_baseline(typed_bytes{{0, 7}, "state"});
  BOOST_TEST(turn.keeps_baseline());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
