// Whose frames a node accepts when it knows the keys of the others.
#include "caf_gossip/net/keys/frame_proof.hpp"

#include <boost/test/unit_test.hpp>

#include <memory>
#include <string>

#include "tests/support/net/worlds.hpp"

namespace caf_gossip::test {

namespace {

using net::node_keys;

const statement hello{"hello"};

/// A node with a key of its own. It says `name`, whatever its key says.
struct node {
  node(const node_id& name, std::uint8_t secret, const node_keys::options& how = {},
       const net::transport_config& cfg = patient_config())
      : transport(cfg),
        keys(std::make_shared<node_keys>(name, "caf-gossip", node_keys::secret{secret}, how)),
        id(name) {
    transport.use_node_keys(keys);
    at = transport.start(any_port).value();
  }

  wire::frame frame(membership_payload what, std::uint64_t correlation = 0) const {
    auto result = frame_from(at, std::move(what), correlation);
    result.head.sender.id = id;
    return result;
  }

  void send(const node& target, const node_id& receiver, std::uint64_t number) {
    auto what = to(target.at, frame(heartbeat{number, {}}));
    what.receiver = receiver;
    BOOST_REQUIRE(transport.send(std::move(what)));
  }

  net::asio_transport transport;
  std::shared_ptr<node_keys> keys;
  node_id id;
  authority at;
  collector got{transport};
};

void introduce(const node& a, const node& b) {
  a.keys->remember(b.id, b.keys->introduce(hello));
  b.keys->remember(a.id, a.keys->introduce(hello));
}

bool refuses(const node& who, std::uint64_t times = 1) {
  return eventually([&] { return who.transport.stats().wrong_key == times; });
}

} // namespace

BOOST_AUTO_TEST_SUITE(frame_proof)

BOOST_AUTO_TEST_CASE(nobody_speaks_in_the_name_of_a_known_node) {
  node self{"self", 1};
  node honest{"honest", 2};
  node evil{"evil", 3};
  introduce(self, honest);
  introduce(self, evil);
  evil.id = "honest";
  evil.send(self, "self", 1);
  BOOST_TEST(refuses(self));
  honest.send(self, "self", 2);
  BOOST_REQUIRE(self.got.wait_for_frames(1));
  BOOST_TEST(number_in(self.got.frames.front()) == 2U);
  BOOST_TEST(self.got.frames.front().head.is_proven);
}

BOOST_AUTO_TEST_CASE(a_frame_for_one_node_is_worthless_at_another) {
  node first{"first", 1};
  node second{"second", 2};
  node sender{"sender", 3};
  introduce(first, sender);
  introduce(second, sender);
  sender.send(second, "first", 1);
  BOOST_TEST(refuses(second));
  sender.send(second, "", 2);
  BOOST_TEST(refuses(second, 2), "nor is one for nobody");
}

// They do not know each other's keys yet.
BOOST_AUTO_TEST_CASE(a_frame_without_room_for_its_proof_is_refused) {
  node b{"b", 2};
  net::transport_config tight;
  tight.frame_bytes_max = wire::encode(b.frame(heartbeat{1, {}}), 1400).value().size();
  node a{"a", 1, {}, tight};
  introduce(a, b);
  auto what = to(b.at, a.frame(heartbeat{1, {}}));
  BOOST_TEST(a.transport.send(what).has_value());
  what.receiver = "b";
  const auto refused = a.transport.send(what);
  BOOST_REQUIRE(!refused);
  BOOST_TEST(refused.error().text.find("a signed frame exceeds the size limit")
             != std::string::npos);
}

BOOST_AUTO_TEST_CASE(nodes_that_join_need_no_proof) {
  node self{"self", 1};
  node newcomer{"newcomer", 2};
  newcomer.send(self, "self", 1);
  BOOST_REQUIRE(self.got.wait_for_frames(1));
  introduce(self, newcomer);
  BOOST_REQUIRE(newcomer.transport.send(to(self.at, newcomer.frame(roster_request{}, 7))));
  BOOST_REQUIRE(self.got.wait_for_frames(2));
  BOOST_TEST(self.transport.stats().wrong_key == 0U);
  for (const auto& frame : self.got.frames)
    BOOST_TEST(!frame.head.is_proven, "whoever reads it has to know");
}

// So that a running cluster can begin to sign, one node after the other.
BOOST_AUTO_TEST_CASE(a_node_that_believes_everybody_sends_proofs_and_asks_for_none) {
  node strict{"strict", 1};
  node signing{"signing", 2, {true, {}, 10}};
  node silent{"silent", 3};
  introduce(strict, signing);
  introduce(signing, silent);
  signing.send(strict, "strict", 1);
  BOOST_TEST(strict.got.wait_for_frames(1));
  silent.send(signing, "", 2);
  BOOST_TEST(signing.got.wait_for_frames(1));
}

// Whoever has the key of the cluster can open a frame and seal it again.
BOOST_AUTO_TEST_CASE(what_a_node_has_said_cannot_be_repeated_in_a_new_seal) {
  const node self{"self", 1};
  const node honest{"honest", 2};
  introduce(self, honest);
  const auto what = honest.frame(heartbeat{1, {}});
  auto data = wire::encode(what, 1U << 20U).value();
  const wire::bytes first{1, 2, 3};
  const wire::bytes second{1, 2, 4};
  net::add_frame_proof(data, first, "self", *honest.keys);
  BOOST_TEST((net::check_sender(what, data, first, *self.keys) == net::sender_proof::right));
  BOOST_TEST((net::check_sender(what, data, second, *self.keys) == net::sender_proof::wrong));
}

BOOST_AUTO_TEST_CASE(a_node_can_leave_before_it_knows_anybody) {
  const node seed{"seed", 1};
  const node newcomer{"newcomer", 2};
  const node evil{"evil", 3};
  introduce(seed, newcomer);
  const auto proof_of = [&](const node& by, const record& what) {
    const auto said = by.frame(delta{0, {shared_record{what}}});
    const auto data = wire::encode(said, 1U << 20U).value();
    return net::check_sender(said, data, {}, *seed.keys);
  };
  record own;
  own.id = "newcomer";
  own.address = newcomer.at;
  own.status = member_status::leaving;
  BOOST_TEST((proof_of(newcomer, own) == net::sender_proof::none), "its signature is enough");
  BOOST_TEST((proof_of(newcomer, with_status(own, member_status::up)) == net::sender_proof::wrong));
}

BOOST_AUTO_TEST_CASE(two_nodes_share_a_secret_that_no_third_one_has) {
  const node a{"a", 1};
  const node b{"b", 2};
  const node c{"c", 3};
  introduce(a, b);
  introduce(a, c);
  introduce(b, c);
  BOOST_TEST((a.keys->secret_with("b") == b.keys->secret_with("a")));
  BOOST_TEST((a.keys->secret_with("b") != a.keys->secret_with("c")));
  BOOST_TEST((a.keys->secret_with("b") != c.keys->secret_with("b")));
  BOOST_TEST(!a.keys->secret_with("d"));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
