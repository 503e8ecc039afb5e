#include <array>

#include "caf_gossip/membership/trust/member_trust.hpp"
#include "simulator/toy_signatures.hpp"
#include "tests/fuzz/choices.hpp"
#include "tests/support/membership/coordinator_fixture.hpp"

namespace caf_gossip::fuzz {

namespace {

using namespace std::chrono_literals;

/// A member with two good neighbours and others that say anything.
class attacked_member {
public:
  attacked_member(choices& pick, bool members_sign) : pick_(pick) {
    node_.cfg.detector = "overdue-heartbeat";
    if (members_sign)
      node_.signatures = std::make_shared<test::toy_signatures>("self");
    node_.start();
    for (const auto* name : {"a", "b"}) {
      const auto who = test::coordinator_fixture::named(name);
      auto own = test::coordinator_fixture::record_of(who, member_status::joining);
      if (members_sign)
        sign(own, test::toy_signatures{name});
      (void)node_.call([&](auto& core) { return core.join(own, node_.now); });
      (void)node_.hear(who);
    }
  }

  void step() {
    switch (pick_.below(8)) {
      case 0:
        return node_.pass(std::array{1ms, 100ms, 1000ms, 5000ms}[pick_.below(4)]);
      case 1:
        return node_.round();
      case 2:
        return command();
      case 3:
        return fail_message();
      default:
        receive(who());
    }
  }

  void receive(const member_ref& from) {
    auto what = payload();
    if (std::holds_alternative<join_response>(what)
        || std::holds_alternative<roster_response>(what))
      node_.checks.gets_roster();
    const auto correlation = pick_.flag() ? last_correlation() : pick_.below(4);
    (void)node_.receive(from, std::move(what), correlation);
  }

  void check() const {
    for (const auto& what : node_.violations)
      require(false, what);
    require(node_.core->table().size() <= node_.cfg.members_max + node_.cfg.tombstones_max,
            "the table is within its bounds");
    for (const auto* name : {"a", "b"})
      if (const auto* known = node_.signatures ? node_.core->table().find(name) : nullptr)
        require(known->rec->incarnation == 100 && known->rec->version == 1,
                "nobody else speaks for a member that signs");
  }

private:
  member_ref who() {
    const std::array names{"self", "a", "b", "c", "d"};
    auto result = node_.named(names[pick_.below(names.size())], pick_.number(100));
    if (pick_.below(8) == 0)
      result.address = node_.named(names[pick_.below(names.size())]).address;
    return result;
  }

  record any_record() {
    const auto about = who();
    record result{about.id,
                  about.address,
                  about.incarnation,
                  pick_.number(2),
                  all_statuses[pick_.below(all_statuses.size())],
                  {}};
    // The attackers have the keys of "c" and "d".
    if (node_.signatures)
      sign(result, test::toy_signatures{about.id == "d" ? "d" : "c"});
    return result;
  }

  shared_records records() {
    shared_records result;
    for (auto count = pick_.below(4); count > 0; --count)
      result.push_back(any_record());
    return result;
  }

  std::vector<hash_range> ranges() {
    if (pick_.flag())
      return {{0, std::numeric_limits<std::uint64_t>::max(), pick_.number()}};
    return {{pick_.below(9), 9, 0},
            {10, std::numeric_limits<std::uint64_t>::max(), pick_.number()}};
  }

  roster_page page() { return {records(), pick_.flag() ? who().id : node_id{}}; }

  membership_payload payload() {
    switch (pick_.below(std::variant_size_v<membership_payload>)) {
      case 0:
        return heartbeat{pick_.number(2), records()};
      case 1:
        return delta{pick_.number(), records()};
      case 2:
        return ack{pick_.number()};
      case 3:
        return join_request{any_record(), pick_.flag() ? who().id : node_id{}};
      case 4:
        if (pick_.flag())
          return join_response{{}, page()};
        return join_response{refusal{errc::quarantined, "no", pick_.number(100)}, {}};
      case 5:
        return roster_request{who().id};
      case 6:
        return roster_response{page()};
      case 7:
        return sync_request{{{pick_.number(), pick_.number()}}, ranges()};
      case 8:
        return sync_response{records(), {hash_of_id(who().id), pick_.number()}};
      case 9:
        return ping{records()};
      case 10:
        return ping_ack{pick_.number(2), records()};
      case 11:
        return probe_request{who()};
      case 12:
        return probe_report{who(), pick_.flag()};
      case 13:
        return suspicion_report{who(), pick_.number(2), static_cast<evidence>(pick_.below(3))};
      case 14:
        return range_request{ranges()};
      case 15:
        return voters_request{pick_.number()};
      case 16:
        return voters_response{{.seats = 1,
                                .voters = {{who().address, {who().id, pick_.number()}}},
                                .content = pick_.number()}};
      default:
        static_assert(std::variant_size_v<membership_payload> == 18, "add the new kind above");
        return range_response{ranges()};
    }
  }

  [[nodiscard]] std::uint64_t last_correlation() const {
    return node_.outbounds.empty() ? 0 : node_.outbounds.back().head.correlation;
  }

  void command() {
    const auto target = who();
    const auto run = [&](auto call) {
      (void)node_.call([&](auto& core) { return call(core, node_.now); });
    };
    switch (pick_.below(7)) {
      case 0:
        return run([&](auto& core, time_point now) { return core.join(any_record(), now); });
      case 1:
        return run([&](auto& core, time_point now) { return core.leave(target.address, now); });
      case 2:
        return run([&](auto& core, time_point now) { return core.down(target.address, now); });
      case 3:
        return run([&](auto& core, time_point now) { return core.heard(target.address, now); });
      case 4:
        return run([&](auto& core, time_point now) {
          return core.quarantine_authority(target.address, "fuzz", 5s, now);
        });
      case 5:
        return run(
            [&](auto& core, time_point now) { return core.clear_quarantine(target.address, now); });
      default:
        return run(
            [&](auto& core, time_point now) { return core.join_through(target.address, now); });
    }
  }

  void fail_message() {
    const std::array how{errc::timeout, errc::send_failed, errc::connection_refused,
                         errc::unreachable, errc::network_error};
    const auto code = how[pick_.below(how.size())];
    node_.core->delivery_failed(last_correlation(), who().address, {code, "fuzz"}, node_.now);
    node_.collect();
  }

  choices& pick_;
  test::coordinator_fixture node_;
};

} // namespace

void membership(input data) {
  constexpr std::size_t steps_max = 100;
  choices pick{data};
  // The members sign in every second input.
  attacked_member sut{pick, data.size() % 2 == 1};
  for (std::size_t i = 0; i < steps_max && !pick.empty(); ++i)
    sut.step();
  sut.check();
}

} // namespace caf_gossip::fuzz
