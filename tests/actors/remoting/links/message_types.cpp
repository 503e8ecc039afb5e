// Message types that differ between two nodes.
#include "actors/cluster/serialization/message_types.hpp"

#include <cstdint>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <caf/actor_system_config.hpp>

#include "actors/cluster/serialization/fingerprint.hpp"
#include "actors/cluster/serialization/node_identity.hpp"
#include "caf_gossip/caf_error.hpp"
#include "caf_gossip/caf_version.hpp"
#include "seam/messages.hpp"
#include "seam/sending.hpp"
#include "test_seam/inspection.hpp"
#include "test_seam/types.hpp"
#include "tests/actors/remoting/links/two_programs.hpp"

namespace caf_gossip::test {

namespace {

/// How the fields of a `purchase` differ from an int32 and an int64.
enum class layout : std::uint8_t {
  same,
  /// It writes the same, but reads the first field as another type.
  unsigned_first,
  /// It has as many bytes, so only the fingerprint shows the difference.
  swapped,
  longer,
  shorter,
};

layout layout_on_server = layout::same;

/// With CAF 1.x a process has one type for each name, so this one has other fields on node "b".
struct purchase {
  /// CAF 0.17 would skip an empty type.
  bool has_members = true;
};

template <class First, class Second, class Inspector>
auto inspect_as(Inspector& f) {
  First first{1};
  Second second{2};
  return inspect_values(f, first, second);
}

template <class Inspector>
detail::inspect_result<Inspector> inspect(Inspector& f, purchase&) {
  const auto fields = runs_on(f, caf_node_of("b")) ? layout_on_server : layout::same;
  if (fields == layout::unsigned_first && is_loading<Inspector>)
    return inspect_as<std::uint32_t, std::int64_t>(f);
  if (fields == layout::swapped)
    return inspect_as<std::int64_t, std::int32_t>(f);
  if (fields == layout::longer)
    return inspect_as<std::int64_t, std::int64_t>(f);
  if (fields == layout::shorter)
    return inspect_as<std::int32_t, std::int32_t>(f);
  return inspect_as<std::int32_t, std::int64_t>(f);
}

CAF_GOSSIP_TEST_TYPE("purchase", purchase)

template <int Number>
struct long_named {};

template <class Inspector, int Number>
detail::inspect_result<Inspector> inspect(Inspector& f, long_named<Number>&) {
  return inspect_as<int, int>(f);
}

#define NAME_PART "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"
#define LONG_NAME NAME_PART NAME_PART NAME_PART NAME_PART NAME_PART NAME_PART

CAF_GOSSIP_TEST_TYPE("1" LONG_NAME, long_named<1>)
CAF_GOSSIP_TEST_TYPE("2" LONG_NAME, long_named<2>)
CAF_GOSSIP_TEST_TYPE("3" LONG_NAME, long_named<3>)
CAF_GOSSIP_TEST_TYPE("4" LONG_NAME, long_named<4>)

struct differing_programs : two_programs {
  void start(layout on_server) {
    layout_on_server = on_server;
    two_programs::start(add_type<purchase>, add_type<purchase>, caf::make_message(purchase{}));
  }

  void check_refusal(const std::string& reason) {
    two_programs::check_refusal(caf::make_message(purchase{}),
                                "'purchase' from node 'a': " + reason);
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(message_types, differing_programs)

BOOST_AUTO_TEST_CASE(that_are_equal_arrive_with_and_without_a_fingerprint) {
  start(layout::same);
  const auto nested = caf::make_message(purchase{}, caf::make_message(1.0, purchase{}), true);
  BOOST_TEST(failure_of(nested) == "");
  BOOST_TEST(!receive_without_fingerprint(nested));
  BOOST_TEST(received == 2);
}

BOOST_AUTO_TEST_CASE(that_read_another_type_than_they_write_arrive) {
  start(layout::unsigned_first);
  BOOST_TEST(request(purchase{}) == "");
}

BOOST_AUTO_TEST_CASE(with_swapped_fields_are_not_misread) {
  start(layout::swapped);
  check_refusal("its fields differ");
}

BOOST_AUTO_TEST_CASE(that_are_longer_at_the_receiver_are_named) {
  start(layout::longer);
  check_refusal("its fields differ");
}

BOOST_AUTO_TEST_CASE(that_are_shorter_at_the_receiver_are_named_also_without_a_fingerprint) {
  start(layout::shorter);
  check_refusal("its fields differ");
  const auto text = from_caf(receive_without_fingerprint(caf::make_message(purchase{}))).text;
  BOOST_TEST(mentions(text, "type 'purchase' from node 'a': the bytes do not fit"), text);
}

BOOST_AUTO_TEST_CASE(that_differ_in_a_response_fail_the_request) {
  start(layout::swapped);
  const auto text = request(caf::get_atom{});
  BOOST_TEST(mentions(text, "node 'a' cannot deserialize type 'purchase' from node 'b'"), text);
  BOOST_TEST(was_delivered);
}

BOOST_AUTO_TEST_CASE(that_differ_in_a_one_way_message_are_logged_on_both_nodes) {
  start(layout::swapped);
  const std::vector logs{nodes[0]->subscribed(), nodes[1]->subscribed()};
  compat::tell(remote(), purchase{});
  world.advance(2s);
  for (const auto& events : logs)
    BOOST_TEST(has_logged(events, "node 'b' cannot deserialize type 'purchase' from node 'a'"));
  BOOST_TEST(received == 0);
}

BOOST_AUTO_TEST_CASE(are_named_up_to_a_limit) {
  const std::string long_name = LONG_NAME;
  world.configure = add_type<long_named<1>, long_named<2>, long_named<3>, long_named<4>>;
  caf_gossip::message_types types{add().sys(), long_name};
  caf_gossip::message_types::trace trace{types};
  for (const auto* number : {"1", "1", "2", "3", "4"})
    trace.add("@<>+" + (number + long_name));
  trace.set_fingerprint(1);
  const auto text = from_caf(trace.explain({}, fingerprint_builder{}.value(), long_name)).text;
  BOOST_TEST((mentions(text, "or '3x") && mentions(text, "or another from")), text);
  BOOST_TEST(text.size() < 990U, "it must fit into the notice about lost messages");
}

BOOST_AUTO_TEST_CASE(that_are_unknown_atoms_of_caf_1_are_refused_with_advice) {
  start(layout::same);
  const auto text = from_caf(receive(content_of_types("+@i32+shop::buy_atom", 4))).text;
  BOOST_TEST(mentions(text, "type 'shop::buy_atom' from node 'a': it is not registered"), text);
  BOOST_TEST(!mentions(text, "CAF "), "the name does not show the sender's version: " << text);
  BOOST_TEST(received == 0);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
