/// Members that sign what they say of themselves, and one that lies.
#pragma once

#include <chrono>
#include <memory>
#include <utility>
#include <variant>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/membership/trust/member_trust.hpp"
#include "simulator/toy_signatures.hpp"
#include "tests/support/membership/coordinator_fixture.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

/// This node knows the member "honest". The member "evil" has a key too, but not that of the other.
struct signing_members : coordinator_fixture {
  std::shared_ptr<toy_signatures> own = std::make_shared<toy_signatures>("self");
  toy_signatures honest_key{"honest"};
  toy_signatures evil_key{"evil"};
  member_ref honest = named("honest");
  member_ref evil = named("evil");

  signing_members() {
    signatures = own;
    cfg.tombstone_ttl = 5min;
    start();
    admit(honest_key, honest);
    admit(evil_key, evil);
    forget();
  }

  static record signed_by(const node_signatures& key, record what) {
    sign(what, key);
    return what;
  }

  expected<void> join_as(const node_signatures& key, const member_ref& who) {
    return call([&](auto& sut) {
      return sut.join(signed_by(key, record_of(who, member_status::joining)), now);
    });
  }

  void admit(const node_signatures& key, const member_ref& who) {
    BOOST_REQUIRE(join_as(key, who).has_value());
    (void)hear(who);
  }

  /// What this node keeps of the member, with something changed.
  template <class Change>
  record changed(const member_ref& who, Change change) const {
    auto result = *core->table().find(who.id)->rec;
    change(result);
    return result;
  }

  /// Receives a message of which nobody knows who has sent it.
  expected<void> receive_unproven(const member_ref& sender, membership_payload what) {
    auto head = head_of(sender);
    head.is_proven = false;
    return call([&](auto& sut) { return sut.receive({head, std::move(what)}, now); });
  }

  /// Answers the last ping that was sent to the address of this member.
  void answer_ping(const member_ref& who) {
    for (const auto& asked : std::vector{outbounds})
      if (asked.target == who.address && std::holds_alternative<ping>(asked.payload))
        (void)receive(who, ping_ack{1, {}}, asked.head.correlation);
  }

  /// A stranger makes this node ask for admission, and answers that it needs a higher incarnation.
  void refuse(std::uint64_t known) {
    const auto stranger = named("stranger");
    forget();
    (void)receive(stranger,
                  ping{{changed(self, [](record& what) { what.status = member_status::dead; })}});
    pass(5s);
    for (const auto& asked : std::vector{outbounds})
      if (std::holds_alternative<join_request>(asked.payload))
        (void)receive(stranger,
                      join_response{refusal{errc::stale_incarnation, "no", known, 0ms}, {}},
                      asked.head.correlation);
  }

  std::uint64_t refused() const {
    return core->metrics()->messages_refused[static_cast<std::size_t>(errc::not_authentic)];
  }
};

} // namespace caf_gossip::test
