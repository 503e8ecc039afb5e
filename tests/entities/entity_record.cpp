#include "caf_gossip/entities/entity_record.hpp"

#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities/turn/reminder_rules.hpp"

namespace caf_gossip::test {

namespace {

constexpr wake_time noon = 1'800'000'000'000;

std::string from_hex(const std::string& digits) {
  std::string bytes;
  for (std::size_t at = 0; at < digits.size(); at += 2)
    bytes += static_cast<char>(std::stoi(digits.substr(at, 2), nullptr, 16));
  return bytes;
}

std::string to_hex(const std::string& bytes) {
  std::string digits;
  for (const auto byte : bytes)
    for (const unsigned shift : {4U, 0U})
      digits += "0123456789abcdef"[(static_cast<unsigned char>(byte) >> shift) & 15U];
  return digits;
}

} // namespace

BOOST_AUTO_TEST_SUITE(entity_record)

BOOST_AUTO_TEST_CASE(has_a_fixed_format) {
  const record_header full{{2, 7}, true, {{"r", noon, 5, "m"}}, {"t"}};
  const std::string plain_bytes = "ffffffff7fc6677209000000b8a01cb20007000000000000006162";
  const std::string full_bytes =
      "ffffffffffff7fc667723d000000283b120c0107000000000000000300505c18a30100"
      "000200000001000000010000007200505c18a30100000500000000000000010000006d010000000100000074616"
      "2";
  BOOST_TEST(to_hex(encode_record({{0, 7}}, "ab")) == plain_bytes);
  BOOST_TEST(to_hex(encode_record(full, "ab")) == full_bytes);
  const auto bytes = from_hex(full_bytes);
  const auto record = decode_record(bytes).value();
  BOOST_TEST((static_cast<const record_header&>(record) == full));
  BOOST_TEST(record.state == "ab");
}

BOOST_AUTO_TEST_CASE(reads_a_bare_state_as_version_0_even_if_it_begins_like_a_header) {
  auto bytes = encode_record({{3, 7}}, "ab");
  bytes[bytes.size() - 4] ^= 1;
  for (const auto& bare : {std::string{"ab"}, std::string(100, '\xff'), bytes}) {
    const auto record = decode_record(bare).value();
    BOOST_TEST((record.type == state_type{} && record.state == bare));
  }
}

BOOST_AUTO_TEST_CASE(keeps_a_state_that_is_itself_a_record) {
  const auto inner = encode_record({{3, 7}}, "ab");
  const auto bytes = encode_record({}, inner);
  BOOST_TEST(decode_record(bytes).value().state == inner);
  BOOST_TEST(plain_header_size(bytes) == 0U);
}

BOOST_AUTO_TEST_CASE(can_lose_its_header_only_if_that_is_plain) {
  const auto plain = encode_record({{0, 7}}, "ab");
  BOOST_TEST(plain.substr(plain_header_size(plain)) == "ab");
  for (const auto& header :
       {record_header{{1, 7}}, record_header{{}, true}, record_header{{}, false, {{"r", noon}}},
        record_header{{}, false, {}, {"t"}}})
    BOOST_TEST(plain_header_size(encode_record(header, "ab")) == 0U);
  BOOST_TEST(encode_record({{0, 7}}, "").empty());
}

BOOST_AUTO_TEST_CASE(the_size_of_its_state_excludes_the_header) {
  for (const auto& header :
       {record_header{}, record_header{{0, 7}}, record_header{{1, 7}, true, {{"r", noon}}}})
    for (const std::size_t size : {0U, 47U, 1000U})
      BOOST_TEST(detail::state_size_of(encode_record(header, std::string(size, 'x'))) == size);
}

BOOST_AUTO_TEST_CASE(tells_when_it_needs_a_wakeup) {
  record_header header{{}, false, {{"late", noon + 5}, {"early", noon}}};
  BOOST_TEST(wake_times_of(encode_record(header, "ab")).stored() == noon);
  header.topics = {"t"};
  const auto subscribed = wake_times_of(encode_record(header, "ab"));
  BOOST_TEST((subscribed.stored() < first_reminder_time && subscribed.reminder == noon));
  header.reminders.pop_back();
  BOOST_TEST(wake_times_of(encode_record(header, "ab")).stored() != subscribed.stored());
  BOOST_TEST(wake_times_of(encode_record({{1, 7}}, "ab")).stored() == no_wake);
}

BOOST_AUTO_TEST_CASE(has_limits_for_reminders) {
  record_header header;
  const auto code = [&](const reminder_entry& reminder) {
    const auto result = put_reminder(header, reminder);
    return result ? errc::none : result.error().code;
  };
  BOOST_TEST((code({"", noon}) == errc::invalid_argument));
  BOOST_TEST(
      (code({std::string(reminder_name_bytes_max + 1, 'x'), noon}) == errc::invalid_argument));
  BOOST_TEST((code({"r", noon, 0, std::string(reminder_message_bytes_max + 1, 'x')})
              == errc::limit_reached));
  for (std::size_t index = 0; index < reminders_max; ++index)
    BOOST_REQUIRE((code({std::to_string(index), noon}) == errc::none));
  BOOST_TEST((code({"one more", noon}) == errc::limit_reached));
  BOOST_TEST((code({"7", -5}) == errc::none), "it replaces one");
  BOOST_TEST(find_reminder(header, "7")->due == first_reminder_time);
}

BOOST_AUTO_TEST_CASE(fires_missed_periods_once_and_keeps_their_phase) {
  record_header header{{}, false, {{"r", noon, 1000}}};
  BOOST_TEST(due_reminder(header, noon - 1) == nullptr);
  advance_reminder(header, "r", noon + 5300);
  BOOST_TEST(header.reminders.at(0).due == noon + 6000);
}

BOOST_AUTO_TEST_CASE(offers_the_earliest_due_reminder_that_is_not_postponed) {
  const record_header header{{}, false, {{"b", noon + 1}, {"a", noon}, {"later", noon + 9000}}};
  std::vector<detail::reminder_id> postponed{{"a", noon - 1}};
  BOOST_TEST(due_reminder(header, noon + 1000, postponed)->name == "a");
  postponed.push_back({"a", noon});
  BOOST_TEST(due_reminder(header, noon + 1000, postponed)->name == "b");
  BOOST_TEST(first_due_time(header, noon + 1000, postponed) == noon + 1000);
  postponed.push_back({"b", noon + 1});
  BOOST_TEST(first_due_time(header, noon + 1000, postponed) == noon + 9000);
}

BOOST_AUTO_TEST_CASE(carries_a_crash_mark_that_changes_nothing_else) {
  const record_header header{{}, false, {{"r", noon}}};
  const auto plain = encode_record(header, "state");
  auto marked = plain;
  detail::set_crash_mark(marked, {2, true});
  BOOST_TEST((detail::crash_mark_of(marked) == detail::crash_mark{2, true}));
  BOOST_TEST((static_cast<record_header>(decode_record(marked).value()) == header));
  BOOST_TEST(decode_record(marked).value().state == "state");
  BOOST_TEST(wake_times_of(marked).on_adoption());
  detail::set_crash_mark(marked, {});
  BOOST_TEST(marked == plain);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
