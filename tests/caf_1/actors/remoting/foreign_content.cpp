// Content that a node of CAF 1.x cannot take, or cannot send.
#include <cstddef>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/sec.hpp>

#include "actors/caf_1/cluster/serialization/message_layout.hpp"
#include "actors/cluster/compat/error_number.hpp"
#include "actors/cluster/serialization/content_bytes.hpp"
#include "actors/entities/serialization/reminder_codec.hpp"
#include "actors/entities/serialization/state_codec.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "caf_gossip/typed_state.hpp"
#include "test_seam/types.hpp"
#include "tests/actors/remoting/links/two_programs.hpp"

namespace foreign {

struct local_only {
  int* address = nullptr;
};

CAF_GOSSIP_TEST_TYPE("foreign::local_only", local_only)

} // namespace foreign

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(foreign::local_only)

namespace caf_gossip::test {

namespace {

using compat::message_layout;

struct started_programs : two_programs {
  started_programs() { start(nullptr, nullptr); }

  std::string refusal_of(const std::string& names, std::size_t value_bytes) {
    const auto failure = receive(content_of_types(names, value_bytes));
    return failure ? from_caf(failure).text : "";
  }

  /// A list of single bytes, of which the one at `signed_index` is signed.
  std::string refusal_of_bytes(std::size_t count, std::size_t signed_index) {
    std::string names;
    for (std::size_t index = 0; index < count; ++index)
      names += index == signed_index ? "+@i8" : "+@u8";
    return refusal_of(names, count);
  }
};

/// An error without its context.
std::vector<char> bytes_of_error(error_number number) {
  std::vector<char> bytes;
  content_output output{bytes, content_use::value, SIZE_MAX};
  output.put(number.code);
  output.put(number.category);
  return {output.bytes().begin(), output.bytes().end()};
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(foreign_content, started_programs)

BOOST_AUTO_TEST_CASE(with_an_unknown_type_is_refused_with_its_name) {
  const auto text = refusal_of("+@i32+invoice", 4);
  BOOST_TEST(mentions(text, "type 'invoice' from node 'a': it is not registered"), text);
  BOOST_TEST(mentions(text, "CAF_ADD_TYPE_ID"), text);
  BOOST_TEST(received == 0);
}

BOOST_AUTO_TEST_CASE(with_an_atom_of_caf_0_17_is_refused_with_advice) {
  auto nested = content_of_types("+@message", 0);
  const auto inner = content_of_types("+@atom", 8);
  nested.insert(nested.end(), inner.begin(), inner.end());
  for (const auto& text : {refusal_of("+@atom+@i32", 12), refusal_of("+@str+@atom", 9),
                           from_caf(receive(nested)).text})
    BOOST_TEST((mentions(text, "type '@atom'") && mentions(text, "use an empty struct")), text);
  BOOST_TEST(received == 0);
}

BOOST_AUTO_TEST_CASE(with_an_atom_in_a_stored_reminder_is_refused_with_advice) {
  const auto stored = "\1\5@atom" + std::string(8, '\0') + '\10' + std::string(8, '\0');
  const auto text = error_text(decode_reminder_message(nodes[0]->sys(), stored));
  BOOST_TEST(mentions(text, "empty struct"), text);
}

BOOST_AUTO_TEST_CASE(with_an_unsafe_type_is_not_sent_and_names_that_type) {
  const foreign::local_only value;
  for (const auto& text : {request(value), request(1, caf::make_message(2, value)),
                           request(1, caf::make_error(caf::sec::runtime_error, value))})
    BOOST_TEST(mentions(text, "node 'a' cannot serialize type 'foreign::local_only'"), text);
  BOOST_TEST(!was_delivered);
  BOOST_TEST(received == 0);
}

BOOST_AUTO_TEST_CASE(with_an_error_of_an_unknown_category_arrives_as_a_runtime_error) {
  auto bytes = content_of_types("+@error", 0);
  for (const auto& part :
       {bytes_of_error({7, atom_number("nowhere")}), content_of_types("+@i32", 4)})
    bytes.insert(bytes.end(), part.begin(), part.end());
  const auto content = nodes[1]->services().directory()->wire()->decode(bytes).value();
  const auto sent = caf::make_error(caf::sec::runtime_error, 0);
  BOOST_TEST(caf::to_string(content.get_as<caf::error>(0)) == caf::to_string(sent));
}

BOOST_AUTO_TEST_CASE(in_a_stored_state_is_refused_rather_than_changed) {
  const auto load = [](error_number number) {
    const auto bytes = bytes_of_error(number);
    caf::error state;
    return load_state([&](caf::deserializer& source) { return detail::apply(source, state); },
                      {bytes.data(), bytes.size()});
  };
  BOOST_TEST(load({2, exit_category}).has_value());
  for (const auto number : {error_number{7, atom_number("nowhere")}, unhandled_exception})
    BOOST_TEST(mentions(error_text(load(number)), "a category unknown to this program"));
}

BOOST_AUTO_TEST_CASE(an_exit_reason_or_a_setting_that_only_caf_0_17_has_is_refused) {
  const auto load = [](auto state, std::vector<char> bytes) {
    return load_state([&](caf::deserializer& source) { return detail::apply(source, state); },
                      {bytes.data(), bytes.size()});
  };
  BOOST_TEST(load(caf::exit_reason{}, {2}).has_value());
  BOOST_TEST(mentions(error_text(load(caf::exit_reason{}, {1})), "that CAF 1.x lacks"));
  BOOST_TEST(load(caf::config_value{}, {0, 0, 0, 0, 0, 0, 0, 0, 15}).has_value());
  BOOST_TEST(!load(caf::config_value{}, {3, 0, 0, 0, 0, 0, 0, 0, 15}).has_value()); // an atom
}

BOOST_AUTO_TEST_CASE(has_a_limited_number_of_values) {
  BOOST_TEST(refusal_of_bytes(message_layout::values_max, 0) == "");
  BOOST_TEST(mentions(refusal_of_bytes(message_layout::values_max + 1, 0), "than 4096 values"));
  BOOST_TEST(received == 1);
  BOOST_TEST(facade(1).actor_metrics().messages_refused == 1U);
}

// Other suites in this process are not affected: a list that the process has sent needs no room.
BOOST_AUTO_TEST_CASE(has_a_limited_number_of_distinct_type_lists) {
  constexpr auto size = message_layout::values_max;
  constexpr auto lists_max = message_layout::received_ids_max / (size + 1);
  std::size_t lists = 0;
  while (lists <= lists_max && refusal_of_bytes(size, lists).empty())
    ++lists;
  BOOST_TEST((lists <= lists_max && lists + 2 > lists_max), lists);
  BOOST_TEST(facade(1).actor_metrics().messages_refused == 1U);
  BOOST_TEST(mentions(refusal_of_bytes(size, lists), "too many distinct lists"));
  BOOST_TEST(refusal_of_bytes(size, 1) == "", "known lists still arrive");
  BOOST_TEST(request(1, 2.0, 3, 4.0F) == "");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
