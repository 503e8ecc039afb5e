// The encoding of control messages, and their collection into bundles.
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <variant>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities/control/control_bundle.hpp"
#include "caf_gossip/entities/control/control_outbox.hpp"
#include "tests/support/membership/seen_roster.hpp"

namespace caf_gossip::test {

namespace {

using detail::control_bundle;
using detail::control_outbox;
using detail::decode_bundle;
using detail::encode_bundle;

constexpr std::uint64_t epoch = 0x1234'5678'9abc;

control_bundle with_every_field() {
  const state_lineage lineage{{7, 9}, {{2, 3}, {4, 5}}, 8, epoch, true, true};
  const entity_states states{{"", {{epoch, 1}, "empty key", {}}}, {"k", {{3, 2}, "", lineage}}};
  shard_content content{4095, {epoch, 5}, {UINT64_MAX, 6}, states};
  content.gap_epoch = 11;
  content.history = {{1, 2}, {epoch, 4}};
  const claimed_shard announced{9, 3, {epoch, 1}, 2, {5, 6}, true, false, content.history, true};
  const claimed_shard deputized{2, UINT32_MAX, {}, 1, {}, false, true, {}, false, true};
  const claimed_shard refused{3, 4, {}, 0, {}, false, false, {}, false, false, {epoch, 7}};
  return {lettered('a'),
          {{"cart", shard_claim{{announced, deputized, refused, {}}, {1, epoch}, UINT64_MAX}},
           {"cart", shard_claim{}},
           {"cart", shard_grant{{{9, 3, {epoch, 1}, true, false, true}, {10, 4, {}, false, true}},
                                {content},
                                {{8191, states}}}},
           {"stock", shard_snapshots{12, {content, {}}}},
           {"stock", shard_change{1, {epoch, 2}, "k", "delta", lineage, true}},
           {"stock", shard_change{1, {epoch, 3}, "k", {}}},
           {"stock", replica_ack{12, {{7, {epoch, 2}}, {7, {epoch, 3}}}}},
           {"", shard_echo{13, true}}}};
}

shard_claim announcement_of(std::size_t shards) {
  shard_claim claim;
  for (std::size_t i = 0; i < shards; ++i)
    claim.shards.push_back({static_cast<shard_id>(16 * i + i % 7), 2, {epoch, 1}, 1, {}});
  return claim;
}

entity_action::send_control to(char member, shard_message message) {
  return {lettered('a'), lettered(member), std::move(message)};
}

} // namespace

BOOST_AUTO_TEST_SUITE(control_bundles)

BOOST_AUTO_TEST_CASE(every_field_survives_the_encoding) {
  BOOST_TEST((decode_bundle(encode_bundle(with_every_field())) == with_every_field()));
}

BOOST_AUTO_TEST_CASE(the_bytes_are_those_of_the_wire_format) {
  const control_bundle bundle{{"a", 1, {}},
                              {{"t", replica_ack{5, {{3, {1U << 28U, 0}}, {6, {1U << 28U, 0}}}}}}};
  const std::string bytes = "\1a\1"                  // The sender.
                            "\1t\4\x23"              // The type, the kind and three columns.
                            "\5\x80\x80\x80\x80\1"   // The new large numbers.
                            "\2\x0d\2\1\x08\2\x03\2" // Shards, counts and epochs.
                            "\5";
  BOOST_TEST(encode_bundle(bundle) == bytes);
  BOOST_TEST((decode_bundle(bytes) == bundle));
}

BOOST_AUTO_TEST_CASE(a_shard_takes_a_byte_and_an_equal_type_only_its_name) {
  control_bundle bundle{lettered('a'), {{"cart", announcement_of(200)}}};
  const auto single = encode_bundle(bundle).size();
  BOOST_TEST(single < 250U);
  bundle.entries.push_back({"stock", announcement_of(200)});
  BOOST_TEST(encode_bundle(bundle).size() == single + 8);
  BOOST_TEST((decode_bundle(encode_bundle(bundle)) == bundle));
}

BOOST_AUTO_TEST_CASE(a_truncated_bundle_yields_no_partial_message) {
  const auto whole = with_every_field();
  const auto bytes = encode_bundle(whole);
  std::size_t decodable = 0;
  for (std::size_t size = 0; size < bytes.size(); ++size)
    if (const auto prefix = decode_bundle(bytes.substr(0, size))) {
      auto complete = whole;
      complete.entries.resize(decodable++);
      BOOST_TEST((prefix == complete));
    }
  BOOST_TEST(decodable == whole.entries.size());
}

BOOST_AUTO_TEST_CASE(a_damaged_bundle_is_refused_or_well_formed) {
  const auto bytes = encode_bundle(with_every_field());
  for (std::size_t position = 0; position < bytes.size(); ++position)
    for (const char mask : {'\x01', '\x02', '\x7f', '\x80'}) {
      auto damaged = bytes;
      damaged[position] = static_cast<char>(damaged[position] ^ mask);
      if (const auto bundle = decode_bundle(damaged))
        BOOST_TEST((decode_bundle(encode_bundle(*bundle)) == bundle));
    }
}

BOOST_AUTO_TEST_CASE(runs_expand_up_to_the_limit) {
  control_bundle bundle{lettered('a'), {{"cart", replica_ack{}}}};
  auto& shards = std::get<replica_ack>(bundle.entries[0].message).shards;
  shards.resize(control_bundle::items_max - 1);
  BOOST_TEST(decode_bundle(encode_bundle(bundle)).has_value());
  shards.emplace_back();
  BOOST_TEST(!decode_bundle(encode_bundle(bundle)).has_value());
}

BOOST_AUTO_TEST_CASE(a_change_leaves_at_once_behind_the_held_messages_of_its_member) {
  control_outbox outbox;
  BOOST_TEST(outbox.add("cart", to('b', shard_snapshots{})).empty());
  BOOST_TEST(outbox.add("cart", to('c', shard_claim{})).empty());
  const auto due = outbox.add("stock", to('b', shard_change{}));
  BOOST_REQUIRE(due.size() == 1U);
  const control_bundle both{lettered('a'),
                            {{"cart", shard_snapshots{}}, {"stock", shard_change{}}}};
  BOOST_TEST((due[0].bundle == both));
  BOOST_TEST(outbox.flush().at(0).to.id == "c");
  BOOST_TEST(outbox.is_empty());
}

BOOST_AUTO_TEST_CASE(a_full_bundle_leaves_and_a_large_message_travels_alone) {
  control_outbox outbox;
  BOOST_TEST(outbox.add("t", to('b', announcement_of(control_outbox::weight_max - 2))).empty());
  BOOST_TEST(outbox.add("t", to('b', shard_echo{})).size() == 1U);
  BOOST_TEST(outbox.add("t", to('b', shard_echo{})).empty());
  BOOST_TEST(outbox.add("t", to('b', announcement_of(control_outbox::weight_max))).size() == 2U);
}

BOOST_AUTO_TEST_CASE(two_incarnations_of_the_sender_share_no_bundle) {
  control_outbox outbox;
  auto action = to('b', shard_echo{});
  BOOST_TEST(outbox.add("t", action).empty());
  ++action.from.incarnation;
  BOOST_TEST((outbox.add("t", action).at(0).bundle.from == lettered('a')));
  BOOST_TEST((outbox.flush().at(0).bundle.from == action.from));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
