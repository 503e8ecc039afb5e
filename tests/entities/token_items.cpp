/// The stored format of reply tokens in items, and the limits that they share with the record.
#include "caf_gossip/entities/token_items.hpp"

#include <string>
#include <string_view>
#include <utility>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

using namespace std::string_literals;
using detail::open_calls;

namespace {

struct token_store {
  void apply(const detail::item_changes& changes) {
    for (const auto& [name, value] : changes)
      if (value)
        items[name] = *value;
      else
        items.erase(name);
    BOOST_REQUIRE(detail::has_all_tokens(calls, items));
  }
  void place(std::string_view state = "") { apply(detail::place_tokens(calls, items, state)); }
  /// The first number is 7.
  detail::call_number add(detail::waiting_caller caller = {}) {
    return calls.add_token(std::move(caller), 6);
  }

  const std::string large = std::string(detail::record_token_bytes_max + 1, 'c');
  open_calls calls;
  detail::item_map items;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(token_items, token_store)

BOOST_AUTO_TEST_CASE(the_format_is_stable_and_0_6_refuses_it) {
  const auto number = [](std::string_view low_bytes) {
    return std::string{low_bytes} + std::string(8 - low_bytes.size(), '\0');
  };
  const auto token = add({.kind = detail::caller_kind::durable, .context = large});
  const auto in_record = calls.encode();
  place();
  BOOST_TEST(calls.encode()
             == "\2" + number("\7") + number("\10") + number("") + number("") + number("\1")
                    + number("\1\0\1"s) + number(""));
  BOOST_CHECK(open_calls::decode(calls.encode()) == calls);
  BOOST_TEST(in_record.ends_with(number("\7") + items.at('\0' + number("\7"))));
  BOOST_CHECK(detail::find_token(calls, items, token).value().context == large);
  apply(detail::recall_token(calls, items, token));
  BOOST_CHECK(calls.encode() == in_record && in_record.front() == '\1');
  // Without any item, an entity that has had items would not run.
  BOOST_CHECK((items == detail::item_map{{"\0"s, ""}}));
}

BOOST_AUTO_TEST_CASE(the_limits_count_the_tokens_in_items) {
  add({.context = std::string(open_calls::token_bytes_max - 1, 'c'),
       .trace = std::string(open_calls::trace_bytes_max, 't')});
  place();
  BOOST_TEST((calls.has_room_for({.context = "x"}) && !calls.has_room_for({.context = "xx"})));
  BOOST_TEST(calls.tokens.at(add({.trace = "t"})).trace == "-");
  while (calls.token_count() < open_calls::tokens_max - 1)
    add();
  place();
  BOOST_TEST((calls.tokens.empty() && calls.has_room_for({})));
  add();
  BOOST_TEST(!calls.has_room_for({}));
}

BOOST_AUTO_TEST_CASE(the_tokens_of_the_state_count_for_no_move) {
  add({.context = large});
  add();
  const auto state = "\0\0\0\0\0\0\0\7"s;
  place(state);
  BOOST_TEST(items.empty());
  place();
  BOOST_TEST(calls.in_items.count == 2U);
  place(state);
  place(state);
  BOOST_TEST(calls.tokens.size() == 2U);
}

BOOST_AUTO_TEST_CASE(a_corrupt_item_is_noticed) {
  add({.context = large});
  place();
  items.rbegin()->second.pop_back();
  BOOST_TEST(!detail::has_all_tokens(calls, items));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
