// Opening tables, and their calls through the facade and the table actor.
#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <variant>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "tests/actors/cluster/tables/table_nodes.hpp"

namespace caf_gossip::test {

namespace {

bool has_text(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

std::size_t table_frames_to(virtual_node& sender, const virtual_node& receiver) {
  return static_cast<std::size_t>(
      std::ranges::count_if(sender.network().sent, [&](const net::outbound& frame) {
        return frame.target == receiver.where()
               && std::holds_alternative<wire::table_message>(frame.message.body);
      }));
}

} // namespace

BOOST_AUTO_TEST_SUITE(table_calls)

BOOST_FIXTURE_TEST_CASE(each_member_reads_what_any_member_writes, three_table_nodes) {
  BOOST_REQUIRE(at(0).flags.put("beta", "on"));
  BOOST_REQUIRE(at(1).flags.put("old", "on"));
  BOOST_REQUIRE(at(1).revoked.insert("token", 10s));
  BOOST_TEST(at(0).usage.add("acme", 2).value() == 2U);
  BOOST_TEST(at(2).usage.add("acme").value() == 1U);
  BOOST_TEST(at(0).flag("beta") == "on");
  world.advance(2s);
  BOOST_REQUIRE(at(2).flags.erase("old"));
  world.advance(20ms);
  for (std::size_t slot = 0; slot < 3; ++slot) {
    BOOST_TEST((at(slot).flags.values() == std::map<std::string, std::string>{{"beta", "on"}}));
    BOOST_TEST(at(slot).revoked.contains("token").value());
    BOOST_TEST(at(slot).usage.total("acme").value() == 3U);
    BOOST_TEST(at(slot).findings() == "");
  }
  world.advance(8s);
  BOOST_TEST(!at(2).revoked.contains("token").value());
}

BOOST_FIXTURE_TEST_CASE(an_expiry_is_a_time_or_a_duration, three_table_nodes) {
  const auto now = table_clock{at(0).node->sys()}.now().wall;
  BOOST_REQUIRE(at(0).revoked.insert("time", now + 1h + 1ns));
  BOOST_REQUIRE(at(0).revoked.insert("forever", std::chrono::milliseconds::max()));
  BOOST_TEST(at(0).usage.add("acme", 5, now + 1s).value() == 5U);
  BOOST_TEST(code_of(at(0).revoked.insert("past", now - 1s)) == errc::invalid_argument);
  BOOST_TEST(code_of(at(0).revoked.insert("none", 0s)) == errc::invalid_argument);
  world.advance(2s);
  const auto found = at(1).ask<found_rows>(get_rows{"revoked", {"time", "past", "forever"}});
  BOOST_REQUIRE(found.value().rows.size() == 2U);
  BOOST_TEST((found.value().rows[0].expiry == now + 1h + 1ms));
  BOOST_TEST(at(1).usage.total("acme").value() == 0U);
}

BOOST_FIXTURE_TEST_CASE(the_table_actor_offers_each_call, three_table_nodes) {
  const auto on = table_value::of(std::string{"on"}).value();
  const auto expiry = table_clock{at(0).node->sys()}.now().wall + 1h;
  BOOST_TEST(at(0).ask(put_row{"flags", "beta", on}).code() == errc::none);
  BOOST_TEST(at(0).ask(put_row{"flags", "old", on}).code() == errc::none);
  BOOST_TEST(at(0).ask(erase_row{"flags", "old"}).code() == errc::none);
  BOOST_TEST(at(0).ask(insert_until{"revoked", "token", expiry}).code() == errc::none);
  BOOST_TEST(at(0).ask<std::uint64_t>(add_count{"usage", "acme", 7}).value() == 7U);
  for (const auto* table : {"flags", "revoked", "usage"})
    BOOST_TEST(at(0).ask(await_stored{table, 3, 1s}).code() == errc::none);
  const auto flags = at(2).ask<found_rows>(get_rows{"flags", {"old", "beta"}});
  BOOST_TEST((flags.value().rows == std::vector<table_row>{{"beta", on}}));
  BOOST_TEST(at(2).revoked.contains("token").value());
  BOOST_TEST(at(2).usage.total("acme").value() == 7U);

  BOOST_TEST(at(0).ask(erase_row{"unknown", "k"}).code() == errc::state_not_found);
  BOOST_TEST(at(0).ask(await_loaded{"unknown", 1s}).code() == errc::state_not_found);
  BOOST_TEST(at(0).ask(erase_row{"revoked", "token"}).code() == errc::invalid_argument);
  const auto number = table_value::of(7).value();
  BOOST_TEST(at(0).ask(put_row{"flags", "beta", number}).code() == errc::invalid_argument);
  BOOST_TEST(at(0).flag("beta") == "on");
}

BOOST_FIXTURE_TEST_CASE(a_writer_waits_for_a_majority_or_a_number_of_members, three_table_nodes) {
  cut_off(*at(2).node);
  BOOST_REQUIRE(at(0).flags.put("beta", "on"));
  BOOST_REQUIRE(at(2).flags.put("lone", "on"));
  BOOST_TEST(at(0).ask(await_stored{"flags", 0, 1s}).code() == errc::none);
  const auto all = at(0).ask(await_stored{"flags", 3, 500ms});
  const auto minority = at(2).ask(await_stored{"flags", 0, 500ms});
  BOOST_TEST((!all.arrived() && !minority.arrived()));
  world.advance(500ms);
  BOOST_TEST(has_text(all.text(), "table 'flags': 2 of 3 members"), all.text());
  BOOST_TEST(has_text(minority.text(), "1 of 2 members"), minority.text());
}

BOOST_FIXTURE_TEST_CASE(a_durable_table_needs_a_state_directory, table_nodes) {
  auto& node = add_node();
  const auto data = replicated_data::of(node.sys());
  const auto durable = data.counters("usage");
  BOOST_TEST(code_of(durable) == errc::invalid_config);
  BOOST_TEST(has_text(durable.error().text, "gossip.state-dir"));
  const auto usage = data.counters("usage", table_storage::memory).value();
  BOOST_TEST(code_of(usage.add("acme")) == errc::invalid_state);
  BOOST_REQUIRE(node.start().code() == errc::none);
  world.advance(3s);
  BOOST_TEST(usage.add("acme").value() == 1U);
}

BOOST_FIXTURE_TEST_CASE(opening_refuses_what_cannot_work, table_nodes) {
  const auto& data = start(0).data;
  BOOST_TEST(code_of(data.map<std::string>("flags")) == errc::none);
  BOOST_TEST(code_of(data.map<int>("flags")) == errc::invalid_argument);
  BOOST_TEST(code_of(data.counters("flags")) == errc::invalid_argument);
  BOOST_TEST(code_of(data.counters("usage", table_storage::memory)) == errc::invalid_argument);
  BOOST_TEST(code_of(data.counters("../usage")) == errc::invalid_argument);
  for (int number = 3; number < 256; ++number)
    BOOST_REQUIRE(data.counters("t" + std::to_string(number), table_storage::memory));
  BOOST_TEST(code_of(data.counters("one-more")) == errc::limit_reached);
  BOOST_TEST(has_text(at(0).findings(), "limit of 256 tables"));

  auto& plain = world.add("plain", {}, false);
  BOOST_TEST(code_of(replicated_data::of(plain.sys()).counters("usage")) == errc::not_started);
}

BOOST_FIXTURE_TEST_CASE(a_value_of_another_type_is_an_error_and_stays, three_table_nodes) {
  // The bytes of both lists have the same length.
  const auto integers = at(0).data.map<std::vector<std::int32_t>>("lists").value();
  const auto floats = at(1).data.map<std::vector<float>>("lists").value();
  world.advance(3s);
  BOOST_REQUIRE(integers.put("k", {1, 2}));
  world.advance(1s);
  BOOST_TEST(has_text(at(1).findings(), "values of another type, such as that of 'k'"));
  const auto read = floats.get("k");
  BOOST_TEST(code_of(read) == errc::invalid_argument);
  BOOST_TEST(has_text(read.error().text, "table 'lists': key 'k'"), read.error().text);
  BOOST_TEST(code_of(floats.values()) == errc::invalid_argument);
  world.advance(2min);
  BOOST_TEST((integers.get("k").value() == std::vector{1, 2}));
}

BOOST_FIXTURE_TEST_CASE(limits_give_an_error_and_a_finding_and_delete_nothing, table_nodes) {
  start(0);
  start(1, {{"table-bytes-max", caf::config_value{2000}}});
  BOOST_TEST(code_of(at(0).flags.put(std::string(1025, 'k'), "")) == errc::invalid_argument);
  BOOST_TEST(code_of(at(0).flags.put("k", std::string(70'000, 'v'))) == errc::invalid_argument);
  BOOST_TEST(has_text(at(0).findings(), "2 calls have failed"));
  BOOST_TEST(at(0).findings() == "");

  BOOST_REQUIRE(at(1).flags.put("own", std::string(1000, 'v')));
  world.advance(1s);
  BOOST_TEST(code_of(at(1).revoked.insert(std::string(1000, 'k'), 1h)) == errc::limit_reached);
  BOOST_REQUIRE(at(0).flags.put("large", std::string(5000, 'v')));
  world.advance(2min);
  BOOST_TEST(has_text(at(1).findings(), "'flags' lacks rows of other members"));
  BOOST_TEST(at(1).node->facade().is_ready(), "a full table must not stop all nodes at once");
  BOOST_TEST(at(0).flags.rows().value().size() == 2U);

  BOOST_REQUIRE(at(0).flags.erase("large"));
  const auto has_caught_up = [&] { return !has_text(at(1).findings(), "lacks rows"); };
  BOOST_TEST(world.advance_until(has_caught_up, 2min));
}

BOOST_FIXTURE_TEST_CASE(a_member_without_tables_gets_no_message, three_table_nodes) {
  auto& bystander = add_node();
  BOOST_REQUIRE(bystander.start().code() == errc::none);
  world.advance(3s);
  BOOST_REQUIRE(at(0).flags.put("beta", "on"));
  world.advance(1min);
  BOOST_TEST(table_frames_to(*at(0).node, bystander) == 0U);
  BOOST_TEST(table_frames_to(*at(0).node, *at(1).node) > 0U);

  const auto late =
      replicated_data::of(bystander.sys()).map<std::string>("flags", table_storage::memory).value();
  BOOST_TEST(code_of(late.get("beta")) == errc::invalid_state);
  BOOST_REQUIRE(world.advance_until([&] { return late.is_loaded(); }, 1s));
  BOOST_TEST((late.get("beta").value() == "on"));
}

BOOST_FIXTURE_TEST_CASE(a_frame_that_is_unproven_or_damaged_changes_nothing, three_table_nodes) {
  std::vector<wire::frame> captured;
  at(0).node->network().refuse = [&](const net::outbound& frame) -> std::optional<error> {
    if (!std::holds_alternative<wire::table_message>(frame.message.body))
      return std::nullopt;
    if (frame.target == at(1).node->where())
      captured.push_back(frame.message);
    return error{errc::send_failed, "captured"};
  };
  BOOST_REQUIRE(at(0).flags.put("beta", "on"));
  world.advance(20ms);
  const auto read_after = [&](const auto& change) {
    for (auto frame : captured) {
      change(frame);
      at(1).node->network().bring(std::move(frame), net::inbox::tables);
    }
    world.settle();
    return at(1).flag("beta");
  };
  BOOST_TEST(read_after([](wire::frame& frame) { frame.head.is_proven = false; }) == "-");
  BOOST_TEST(read_after([](wire::frame& frame) { ++frame.head.receiver_incarnation; }) == "-");
  BOOST_TEST(read_after([](wire::frame& frame) { frame.body = wire::table_message{{1}}; }) == "-");
  BOOST_TEST(read_after([](wire::frame&) {}) == "on");
}

BOOST_AUTO_TEST_CASE(values_convert_to_text_and_back) {
  const auto through = [](const detail::value_format& format, std::string_view text) {
    return format.parse(text).and_then(format.print).value_or("refused");
  };
  BOOST_TEST(through(detail::format_of<std::string>(), " a\n") == " a\n");
  BOOST_TEST(through(detail::format_of<std::int64_t>(), "-7\r\n") == "-7");
  BOOST_TEST(through(detail::format_of<double>(), "0.1") == "0.1");
  BOOST_TEST(through(detail::format_of<bool>(), "true") == "true");
  for (const auto* text : {"256", "-1", "1x", ""})
    BOOST_TEST(through(detail::format_of<std::uint8_t>(), text) == "refused");
  BOOST_TEST(through(detail::format_of<bool>(), "1") == "refused");
  BOOST_TEST(through(detail::format_of<std::vector<int>>(), "[1]") == "refused");
}

// Journals hold these bytes, so they are the same in each release and with both versions of CAF.
BOOST_AUTO_TEST_CASE(the_format_of_values_never_changes) {
  const auto value = table_value::of(std::pair{std::string{"on"}, std::vector<std::int16_t>{7}});
  BOOST_TEST(value.value().bytes == std::string("\2on\1\0\7", 6));
  BOOST_TEST(value.value().fingerprint == 7381399800906297085U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
