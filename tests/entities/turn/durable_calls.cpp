/// The stored formats and the limits of durable requests and reply tokens.
#include "caf_gossip/entities/turn/durable_calls.hpp"

#include <cstddef>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities/receipt_hold.hpp"
#include "caf_gossip/entities/request_format.hpp"
#include "caf_gossip/entities/stored_call.hpp"

namespace caf_gossip::test {

using namespace std::string_literals;
using detail::open_calls;

namespace {

struct calling_turn {
  void prepare(turn_end end = turn_end::normal) {
    turn.prepare(end, []() -> serialized_state { return typed_bytes{{}, "state"}; });
  }
  turn_result finish() {
    auto result = turn.finish();
    turn.begin(false);
    return result;
  }
  [[nodiscard]] entity_record stored() const { return decode_record(turn.committed()).value(); }

  static inbox_message message(std::string payload) {
    return {{1, 1}, {"caller", "1"}, std::move(payload)};
  }

  entity_config settings{.store = store_kind::conditional};
  caf_gossip::entity_turn turn{settings, "state"};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(durable_calls, calling_turn)

BOOST_AUTO_TEST_CASE(the_formats_are_stable) {
  const auto number = "\7\0\0\0\0\0\0\0"s;
  const auto request = detail::encode_request({7, "\1C", "values"});
  BOOST_TEST(request == "q" + number + "\2\0\0\0\1Cvalues"s);
  BOOST_TEST(detail::response_to(request, "v\2RS")
             == "v\4\14caf.response" + number + "\5\1\1\0\0\0CRS"s);
  BOOST_TEST(detail::response_to(request, detail::encode_refusal({errc::timeout, "no"}))
             == "a" + number + "\2\0\0\0\1Cx\6no"s);
  BOOST_TEST(detail::as_withheld(detail::response_to(request, "x\6no"))
             == "w" + number + "\2\0\0\0\1Cx\6no"s);
  BOOST_TEST(detail::encode_dismissal(7) == "d" + number);
  for (const auto& response : {"v\0"s, "v\175R"s, "v\176R"s, "v\200\1R"s, "v"s, "other"s}) {
    const detail::stored_reply reply{7, "\1C", response};
    BOOST_CHECK(detail::decode_reply(encode_reply(reply)) == reply);
  }
  BOOST_TEST(!detail::decode_request(request.substr(0, 14)));
  BOOST_TEST(!detail::decode_reply(detail::response_to(request, "v\2RS").substr(0, 29)));
  open_calls calls;
  calls.add_request({0, {"t", "k"}, "l", 7}, 6);
  calls.add_token({detail::caller_kind::keyed, 7, {"t", "k"}, 7, "c", "i", "p", 7}, 0);
  const auto zeros = number.substr(1);
  const auto one = "\1\0\0\0"s;
  const auto entity = one + "t" + one + "k";
  BOOST_TEST(calls.encode()
             == "\1" + number + "\11" + zeros + "\1" + zeros + one + number + entity + one + "l"
                    + number + one + "\10" + zeros + "\1" + number + entity + number + one + "c"
                    + one + "i" + one + "p" + number);
  BOOST_CHECK(open_calls::decode(calls.encode()) == calls);
  BOOST_TEST(!decode_record(encode_record(
      {.reminders = {{"caf.calls", no_wake, 0, "\3" + calls.encode().substr(1)}}}, "")));
}

BOOST_AUTO_TEST_CASE(only_the_calls_that_the_turn_names_are_withdrawable) {
  const std::vector is_named{false, false, true, true, false, true};
  for (const bool names_call : is_named) {
    BOOST_REQUIRE(detail::send_request(turn, {{"service:card", ""}, "values", "context"}, 42));
    if (names_call) {
      BOOST_REQUIRE(detail::open_token(turn, nullptr, 0, 42)); // It takes a number too.
      const auto named = detail::last_call_of(turn).value();
      BOOST_CHECK(detail::last_call_of(turn) == named);
      BOOST_TEST(detail::may_be_open(turn.header().calls, named.second));
    }
  }
  const auto& calls = turn.header().calls;
  std::set<detail::call_number> numbers;
  for (const auto& sent : turn.effects().change.sent) {
    const auto request = detail::decode_request(sent.payload).value();
    BOOST_TEST((request.context == "context" && request.values == "values"));
    BOOST_TEST(detail::is_withdrawable(request.number) == is_named.at(numbers.size()));
    BOOST_TEST(calls.requests.at(numbers.size()).number == request.number);
    BOOST_TEST((calls.awaits(request.number) && !calls.tokens.contains(request.number)));
    numbers.insert(request.number);
  }
  BOOST_TEST((numbers.size() == is_named.size() && calls.request_count == is_named.size()));
}

BOOST_AUTO_TEST_CASE(a_wide_fan_out_keeps_the_record_small_and_leaves_no_trace) {
  std::vector<detail::call_number> numbers(1000);
  for (auto& number : numbers)
    number = detail::send_request(turn, {{"t", "k"}, "values", "context"}, 42).value();
  prepare();
  BOOST_TEST(finish().effects->change.sent.size() == 1000U);
  BOOST_TEST(stored().calls.requests.size() == open_calls::described_max);
  BOOST_TEST(stored().reminders.empty());
  BOOST_TEST(wake_times_of(turn.committed()).stored() == no_wake);
  for (const auto foreign : {numbers.front() - 1, numbers.back() + 1})
    BOOST_TEST(detail::needs_no_handler(stored(), detail::encode_reply({foreign})));
  for (const auto number : numbers) {
    const auto response = message(detail::encode_reply({number}));
    BOOST_REQUIRE(!detail::needs_no_handler(stored(), response.payload));
    prepare();
    detail::call_handling{response, turn.number()}.conclude(turn, 0);
    finish();
  }
  BOOST_TEST(turn.committed() == "state");
}

BOOST_AUTO_TEST_CASE(tokens_are_limited_in_number_and_bytes) {
  for (std::size_t count = 1; count < open_calls::tokens_max; ++count)
    turn.edit_calls().add_token({}, 1);
  BOOST_CHECK(detail::open_token(turn, nullptr, 0, 1));
  BOOST_CHECK(detail::open_token(turn, nullptr, 0, 1).error().code == errc::limit_reached);
  open_calls calls;
  calls.add_token({.context = std::string(open_calls::token_bytes_max - 1, 'x')}, 1);
  BOOST_TEST((calls.has_room_for({.context = "x"}) && !calls.has_room_for({.context = "xx"})));
}

BOOST_AUTO_TEST_CASE(replies_count_towards_the_limit_of_a_turn) {
  const std::string response(detail::turn_effects::bytes_max / 2, 'x');
  for (const auto kind : {detail::caller_kind::keyed, detail::caller_kind::durable}) {
    BOOST_CHECK(turn.failure() == nullptr);
    detail::reply_to_token(turn, turn.edit_calls().add_token({kind}, 1), response, 0);
  }
  prepare();
  const auto result = finish();
  BOOST_CHECK(!result.effects && result.failure && result.failure->code == errc::limit_reached);
}

BOOST_AUTO_TEST_CASE(an_upgrade_can_drop_a_token_and_a_context_keeps_it) {
  record_header header;
  const auto token = header.calls.add_token({}, 6);
  const auto bytes = "\0\0\0\0\0\0\0\7"s;
  caf_gossip::entity_turn upgraded{settings, encode_record(header, bytes)};
  upgraded.start(typed_bytes{{}, "state"});
  upgraded.prepare(turn_end::normal, []() -> serialized_state { return typed_bytes{{}, "state"}; });
  BOOST_TEST(upgraded.dropped_tokens().contains(token));
  BOOST_REQUIRE(detail::send_request(upgraded, {{"t", "k"}, "values", bytes}, 1));
  BOOST_TEST(upgraded.dropped_tokens().empty());
}

BOOST_AUTO_TEST_CASE(a_reply_releases_a_receipt_that_is_not_committed_yet) {
  const auto call = std::make_shared<detail::keyed_call>(detail::keyed_call{"key", 1, 1500});
  const auto token = detail::open_token(turn, call.get(), 1000, 1).value();
  turn.add_receipt(call);
  prepare();
  const auto effects = finish().effects;
  const auto& receipt = effects->change.added_receipts.at("key");
  BOOST_TEST(
      (is_pending(*call, receipt.value) && receipt.expires_at == detail::held_until_released));
  detail::reply_to_token(turn, token, "done", 9000);
  prepare();
  effects->append(std::move(*finish().effects));
  BOOST_TEST((read_receipt(*call, receipt.value).value() == "done" && receipt.expires_at == 9500));
  BOOST_TEST(effects->change.updated_receipts.size() + effects->change.receipt_expiries.size()
             == 0U);
}

BOOST_AUTO_TEST_CASE(a_dismissal_refuses_one_promise_and_no_reply_token) {
  std::vector<detail::call_handling> handlings;
  for (const detail::call_number number : {1U, 2U, 3U}) {
    auto& handling =
        handlings.emplace_back(message(detail::encode_request({number})), turn.number());
    if (number == 3)
      BOOST_REQUIRE(handling.defer(turn, 0, 1));
    prepare();
    handling.conclude(turn, 0);
    finish();
  }
  for (const auto& [dismissed, request] : {std::pair{2U, 2U}, {0U, 1U}}) {
    detail::consume_without_handler(turn, message(detail::encode_dismissal(dismissed)));
    handlings[1].respond(turn, "too late");
    prepare();
    const auto sent = finish().effects->change.sent;
    BOOST_REQUIRE_EQUAL(sent.size(), 1U);
    const auto reply = detail::decode_reply(sent[0].payload).value();
    BOOST_TEST((reply.number == request && detail::decode_refusal(reply.response).has_value()));
  }
}

BOOST_AUTO_TEST_CASE(trace_contexts_are_stored_up_to_their_limits_and_fail_nothing) {
  open_calls calls;
  const auto kept = calls.add_token({.trace = std::string(open_calls::trace_bytes_max, 't')}, 0);
  const auto dropped = calls.add_token({.trace = "t"}, 0);
  BOOST_CHECK(calls.tokens.at(kept).trace.starts_with('t')
              && calls.tokens.at(dropped).trace == "-");
  BOOST_CHECK(open_calls::decode(calls.encode()) == calls);
  const detail::stored_call call{"", "", "", 0, "", "t"};
  BOOST_TEST(encode_stored_call(call) == detail::encode_stored_call({}) + "\1\0\0\0t"s);
  BOOST_CHECK(detail::decode_stored_call(encode_stored_call(call)) == call);
  detail::turn_effects later;
  later.send({{}, 0, "", "t"});
  later.send({});
  BOOST_CHECK(turn.send({{}, 0, "", std::string(detail::turn_effects::context_bytes_max, 't')}));
  BOOST_CHECK(turn.send({{}, 0, "", "t"}));
  turn.effects().append(later);
  const auto& sent = turn.effects().change.sent;
  BOOST_CHECK(sent.at(0).context.starts_with('t') && sent.at(1).context == "-"
              && sent.at(2).context == "-" && sent.at(3).context.empty());
}

BOOST_AUTO_TEST_CASE(the_report_of_a_response_for_a_deleted_entity_names_its_trace) {
  settings.has_groups = true;
  const std::string trace_id(32, 'a');
  auto response = message(detail::encode_reply({7, "\1C", "v\2RS"}));
  response.context = "00-" + trace_id;
  detail::consume_without_handler(turn, response);
  prepare();
  BOOST_TEST(finish().effects->interrupted.at(0).work.origin.ends_with(" trace_id=" + trace_id));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
