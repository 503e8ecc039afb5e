/// The codec of replicated tables, and the reader of their journals.
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/tables/reconciliation.hpp"
#include "caf_gossip/wire/packed_list.hpp"
#include "tests/support/tables/samples.hpp"
#include "tests/support/tables/tables.hpp"

namespace caf_gossip::test {

namespace {

using data::row_form;

bool is_invalid(const data::message& msg) {
  const auto decoded = wire::decode_data_message(wire::encode_data(msg).value());
  return !decoded && decoded.error() == wire::decode_error::invalid;
}

bool is_invalid_push(const data::row& item) {
  return is_invalid(sample_message(data::push{{7, 1, 3}, rows_of({item}), {}}));
}

bool is_invalid_page(const data::delta& content) {
  return is_invalid(sample_message(data::page{1, 0, true, content}));
}

} // namespace

BOOST_AUTO_TEST_SUITE(table_formats)

BOOST_AUTO_TEST_CASE(each_message_survives_at_any_alignment) {
  BOOST_TEST(sample_messages().size() == std::variant_size_v<data::payload>);
  for (const auto& msg : sample_messages()) {
    auto encoded = wire::encode_data(msg).value();
    BOOST_TEST((wire::decode_data_message(encoded) == msg));
    encoded.insert(encoded.begin(), 0);
    const auto shifted = std::span{encoded}.subspan(1);
    BOOST_TEST((wire::decode_data_message(shifted) == msg));
    for (std::size_t size = 0; size < shifted.size(); ++size) {
      const auto cut = wire::decode_data_message(shifted.first(size));
      BOOST_TEST((!cut || *cut == msg)); // The end may be padding.
    }
  }
}

BOOST_AUTO_TEST_CASE(the_decoder_refuses_meaningless_rows) {
  BOOST_TEST(!is_invalid_push({{7, 2}, row_form::value, 1, 0, "k", "v"}));
  BOOST_TEST(is_invalid_push({{7, 1}, row_form::value, 1, 0, "k", "v"}));
  BOOST_TEST(is_invalid_push({{7, 4}, row_form::value, 1, 0, "k", "v"}));
  BOOST_TEST(is_invalid_push({{8, 2}, row_form::value, 1, 0, "k", "v"}));
  BOOST_TEST(is_invalid_push({{7, 2}, row_form::value, 1, 0, "", "v"}));
  BOOST_TEST(is_invalid_push({{7, 2}, row_form::value, data::row_number_max + 1, 0, "k", "v"}));
  BOOST_TEST(is_invalid_push({{7, 2}, row_form::tombstone, 1, 0, "k", "v"}));
  BOOST_TEST(is_invalid_push({{7, 2}, row_form::element, 1, 0, "k", ""}));
}

BOOST_AUTO_TEST_CASE(the_decoder_refuses_disorder_and_bad_headers) {
  const auto rows = sample_rows();
  BOOST_TEST(is_invalid_page({rows_of({rows[1], rows[0]}), {}, {}}));
  BOOST_TEST(is_invalid_page({{}, {{1, 0, 5}, {1, 4, 6}}, {}}));
  BOOST_TEST(is_invalid_page({{}, {{1, 5, 5}}, {}}));
  BOOST_TEST(is_invalid_page({{}, {}, {{1, 1}, {1, 2}}}));
  BOOST_TEST(is_invalid_page({{}, {}, {{1, 0}}}));
  BOOST_TEST(is_invalid_page({{}, {}, {}, 0, 1}));
  auto msg = sample_message(data::status{});
  msg.header.table = "a/b";
  BOOST_TEST(is_invalid(msg));
}

BOOST_AUTO_TEST_CASE(a_packed_list_ends_with_a_whole_tuple) {
  const auto accept = [](const auto&) { return true; };
  BOOST_TEST(wire::read_packed<2>(wire::bytes{1, 0x81, 1}, accept));
  BOOST_TEST(!wire::read_packed<2>(wire::bytes{1, 0x81}, accept));
  BOOST_TEST(!wire::read_packed<1>(wire::bytes(11, 0x80), accept));
}

BOOST_AUTO_TEST_CASE(each_message_fits_its_limit_however_long_the_vector_is) {
  data::table_state state{data::table_kind::map, {}, 1};
  random_source random{1};
  while (state.vector().size() < 100'000) {
    const data::dot id{random.bits(), 1 + random.below(std::uint64_t{1} << 32U)};
    state.accept({id, row_form::value, 1, 0, std::to_string(id.writer), ""}, nullptr);
    state.advance(id);
  }
  BOOST_TEST(wire::encode_data(sample_message(data::make_pull_request(state, 1))).has_value());
  const auto pages = data::make_pages(state, {});
  BOOST_REQUIRE(pages.size() > 1U);
  for (const auto& content : pages)
    BOOST_REQUIRE(wire::encode_data(sample_message(data::page{1, 0, true, content})).has_value());
  BOOST_TEST(data::write_value(state, "k", std::nullopt, 0, {}).has_value());
  BOOST_TEST(wire::encode_data(sample_message(state.take_pushes().at(0))).has_value());
  const auto all = sample_message(data::page{1, 0, true, state.take_snapshot()});
  BOOST_TEST(code_of(wire::encode_data(all)) == errc::limit_reached);
  BOOST_TEST(wire::decode_data_message(wire::bytes(wire::data_message_bytes_max + 1)).error()
             == wire::decode_error::too_large);
}

BOOST_AUTO_TEST_CASE(a_journal_restores_its_table_only_in_order) {
  const auto records = from_file(to_file(sample_journal())).value();
  BOOST_TEST((records == sample_journal()));
  data::replica table{options_of(data::table_kind::map), 1};
  BOOST_TEST(code_of(table.restore(records[1])) == errc::invalid_argument);
  for (const auto& record : records)
    BOOST_TEST(table.restore(record).has_value());
  BOOST_TEST(table.state().rows().size() == 1U);
  BOOST_TEST(table.state().rows().find("key")->value() == "later");
  BOOST_TEST(code_of(table.restore(records[1])) == errc::invalid_argument);
}

BOOST_AUTO_TEST_CASE(a_torn_tail_is_cut_but_a_torn_snapshot_is_damage) {
  const auto records = sample_journal();
  const auto whole = to_file(records);
  const auto first = to_file({records[0]}).size();
  const auto second = to_file({records[0], records[1]}).size();
  for (std::size_t size = 0; size < whole.size(); ++size) {
    auto file = whole;
    file.resize(size);
    const auto read = from_file(file);
    BOOST_TEST((read ? read->size() : 0) == (size < first ? 0U : size < second ? 1U : 2U));
  }
  auto zeros = whole;
  zeros.resize(whole.size() + 4096);
  BOOST_TEST(from_file(zeros).value().size() == 3U);
}

BOOST_AUTO_TEST_CASE(a_changed_byte_before_the_last_record_is_damage) {
  const auto records = sample_journal();
  const auto whole = to_file(records);
  const auto last = to_file({records[0], records[1]}).size();
  for (std::size_t offset = 0; offset < whole.size(); ++offset) {
    auto file = whole;
    file[offset] ^= 0x10U;
    if (offset < last)
      BOOST_TEST(code_of(from_file(file)) == errc::store_unavailable);
    else
      BOOST_TEST(from_file(file).value().size() == 2U);
  }
  BOOST_TEST(code_of(from_file(to_file({records[1]}))) == errc::store_unavailable);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
