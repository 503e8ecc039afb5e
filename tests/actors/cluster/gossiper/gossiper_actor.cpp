// The gossiper as an actor, alone between fakes: its lifecycle, its rhythm, and what it sends.
#include "actors/cluster/gossiper/gossiper_actor.hpp"

#include <algorithm>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/cluster/state/entry_verifier.hpp"
#include "caf_gossip/state/store/entry_statement.hpp"
#include "seam/sending.hpp"
#include "tests/support/actors/deterministic_actors.hpp"

namespace caf_gossip::test {

using boost::unit_test::description;

namespace {

/// A network that keeps what is sent, and brings what the test wants.
class played_network final : public net::transport {
public:
  /// Requests, answers to requests of others, and datagrams that nobody answers.
  std::vector<net::outbound> asked;
  std::vector<net::outbound> sent;
  std::vector<net::outbound> broadcasts;

  expected<authority> start(const authority& where) override { return where; }
  void stop() override {}

  expected<void> send(net::outbound what) override {
    if (refuse)
      return tl::unexpected{*refuse};
    const bool is_answer = what.message.head.correlation != 0;
    (what.expects_reply ? asked : is_answer ? sent : broadcasts).push_back(std::move(what));
    if (is_answer && after_answer)
      after_answer();
    return {};
  }

  std::vector<net::inbound> poll(net::inbox whose) override {
    polled += whose == net::inbox::state ? arrived_.size() : 0;
    return whose == net::inbox::state ? std::exchange(arrived_, {}) : std::vector<net::inbound>{};
  }

  void on_arrival(net::inbox whose, std::function<void()> wake) override {
    if (whose == net::inbox::state)
      wake_ = std::move(wake);
  }

  [[nodiscard]] net::transport_stats stats() const override { return {}; }

  void bring(net::inbound what) {
    arrived_.push_back(std::move(what));
    wake_();
  }

  /// The error of every `send`.
  std::optional<error> refuse;
  std::function<void()> after_answer;
  std::size_t polled = 0;

private:
  std::vector<net::inbound> arrived_;
  std::function<void()> wake_;
};

struct lonely_gossiper {
  struct notes {
    std::vector<std::string> calls;
    std::vector<std::uint64_t> incarnations;
    std::vector<time_point> rounds;
    std::vector<cluster_event> published;
    caf::error bind_fails;
    caf::error start_fails;
    /// Requests of these kinds are never answered.
    bool bind_is_silent = false;
    bool leave_is_silent = false;
  };

  using role = std::function<caf::behavior(caf::event_based_actor*)>;

  deterministic_actors world;
  virtual_node& node = world.add("alone", {}, false);
  config cfg;
  std::shared_ptr<notes> seen = std::make_shared<notes>();
  std::shared_ptr<played_network> network = std::make_shared<played_network>();
  std::shared_ptr<shared_gossiper> state;
  std::shared_ptr<actor_counter> counter = std::make_shared<actor_counter>();
  std::vector<caf::actor> actors;
  gossiper_actor_handle sut;

  explicit lonely_gossiper(config tuned = {},
                           const std::shared_ptr<entry_verifier>& verifier = nullptr)
      : cfg(std::move(tuned)) {
    cfg.node_id = "alone";
    state = std::make_shared<shared_gossiper>(
        cfg, 1, [this] { return node.sys().clock().now(); }, verifier);
    gossiper_context context;
    context.verifier = verifier;
    context.cfg = cfg;
    context.network = network;
    context.transport = play<transport_handle>(transport());
    context.membership = play<membership_actor_handle>(membership());
    context.events = play<event_stream_actor_handle>(events());
    context.new_incarnation = [next = std::uint64_t{6}]() mutable { return ++next; };
    context.state = state;
    context.counter = counter;
    sut = node.sys().spawn<class gossiper_actor, caf::hidden>(std::move(context));
    actors.push_back(caf::actor_cast<caf::actor>(sut));
  }

  ~lonely_gossiper() {
    for (const auto& who : actors)
      compat::send_exit(who, caf::exit_reason::kill);
    world.settle();
  }

  lonely_gossiper(const lonely_gossiper&) = delete;
  lonely_gossiper& operator=(const lonely_gossiper&) = delete;

  template <class Handle>
  Handle play(const role& what) {
    actors.push_back(spawn_role(node.sys(), what));
    return caf::actor_cast<Handle>(actors.back());
  }

  role transport() {
    return [seen = seen](caf::event_based_actor* self) -> caf::behavior {
      return {[=](const bind_transport& what) -> caf::result<authority> {
                seen->calls.emplace_back("bind");
                if (seen->bind_is_silent)
                  return unanswered<authority>(self);
                if (seen->bind_fails)
                  return seen->bind_fails;
                return authority{what.where.host, 4711};
              },
              [=](const stop_transport&) { seen->calls.emplace_back("stop transport"); }};
    };
  }

  role membership() {
    return [seen = seen](caf::event_based_actor* self) -> caf::behavior {
      return {[=](const start_membership& what) -> caf::result<void> {
                seen->calls.emplace_back("start membership");
                seen->incarnations.push_back(what.self.incarnation);
                if (seen->start_fails)
                  return seen->start_fails;
                return {};
              },
              [=](const leave_cluster&) -> caf::result<leave_finished> {
                seen->calls.emplace_back("leave");
                if (seen->leave_is_silent)
                  return unanswered<leave_finished>(self);
                return leave_finished{1, 1};
              },
              [=](const shut_down_membership&) { seen->calls.emplace_back("shut down"); },
              [=](const run_round&) { seen->rounds.push_back(self->clock().now()); }};
    };
  }

  role events() {
    return [seen = seen](caf::event_based_actor*) -> caf::behavior {
      return {[=](const subscribe_events&) {
                seen->calls.emplace_back("subscribe");
                return std::uint64_t{0};
              },
              [=](const unsubscribe_events&) { seen->calls.emplace_back("unsubscribe"); },
              [=](const publish_events& what) {
                seen->published.insert(seen->published.end(), what.events.begin(),
                                       what.events.end());
              }};
    };
  }

  answer<void> start() { return node.ask<void>(sut, start_gossip{}); }
  answer<void> stop() { return node.ask<void>(sut, stop_gossip{}); }
  gossiper_state run_state() {
    return node.ask<gossiper_status>(sut, get_gossiper_status{}).value().state;
  }

  std::vector<std::string> take_calls() { return std::exchange(seen->calls, {}); }

  template <class Event>
  [[nodiscard]] std::vector<Event> told() const {
    std::vector<Event> result;
    for (const auto& event : seen->published)
      if (const auto* match = std::get_if<Event>(&event))
        result.push_back(*match);
    return result;
  }

  // -- the rest of the cluster ------------------------------------------------------------------

  /// Peer number `i`, from 1 on.
  static member_ref peer(std::uint16_t i) {
    return {"peer-" + std::to_string(i), 100, {"127.0.0.1", static_cast<std::uint16_t>(6000 + i)}};
  }

  void set_members(std::vector<member_ref> members) {
    topology_updated what;
    what.update.hash = topology_hash(members);
    what.update.members = std::move(members);
    learn(state->read([](const gossiper& core) { return core.self(); }), {what});
  }

  /// The membership has brought about these events.
  void learn(const member_ref& self, const std::vector<membership_event>& what) {
    if (state->node().news().learn(self, true, what))
      state->wake();
    world.settle();
  }

  wire::frame frame_of(const member_ref& sender, wire::payload body,
                       std::uint64_t correlation) const {
    wire::frame result;
    result.head.cluster = cfg.cluster_name;
    result.head.sender = sender;
    result.head.correlation = correlation;
    result.body = std::move(body);
    return result;
  }

  void arrive(wire::frame what) {
    network->bring(std::move(what));
    world.settle();
  }

  /// Answers request number `i` as the member that was asked, or as another one.
  void reply(std::size_t i, const gossip_response& what) {
    const auto target = network->asked.at(i).target; // the list grows meanwhile
    for (std::uint16_t n = 1; n < 100; ++n)
      if (peer(n).address == target)
        reply_as(peer(n), i, state_payload{what});
  }

  void reply_as(const member_ref& sender, std::size_t i, wire::payload body) {
    arrive(frame_of(sender, std::move(body), correlation_of(i)));
  }

  void fail_request(std::size_t i, const error& why) {
    network->bring(net::delivery_failed{network->asked.at(i).target, correlation_of(i), why});
    world.settle();
  }

  [[nodiscard]] std::uint64_t correlation_of(std::size_t i) const {
    return network->asked.at(i).message.head.correlation;
  }
};

byte_buffer bytes(std::string_view text) {
  return {text.begin(), text.end()};
}

/// A request of a member with one entry of its own.
gossip_request request_of(const member_ref& who, const std::string& key, std::string_view value,
                          std::uint64_t sequence = 1) {
  gossip_request result{who.id, {}};
  auto& member = result.state.members[who.id];
  member.incarnation = who.incarnation;
  member.entries[key] = {bytes(value), sequence, 0};
  return result;
}

using calls = std::vector<std::string>;

/// A running gossiper.
struct with_membership : lonely_gossiper {
  explicit with_membership(config tuned = {}) : lonely_gossiper(std::move(tuned)) { (void)start(); }

  member_ref self() {
    return state->read([](const gossiper& core) { return core.self(); });
  }

  void reply_to_all() {
    for (std::size_t i = 0; i < network->asked.size(); ++i)
      reply(i, {});
    network->asked.clear();
  }
};

/// It sends only the requests of its rounds.
struct founder_without_pushes : with_membership {
  founder_without_pushes() : with_membership(tuned()) {
    state->with([](gossiper& core, time_point now) { core.formed_cluster(true, now); });
  }

  static config tuned() {
    config result;
    result.dissemination_bursts = 0;
    return result;
  }
};

struct easily_defeated : with_membership {
  easily_defeated() : with_membership(tuned()) {}

  static config tuned() {
    config result;
    result.stop_when_replaced = true;
    return result;
  }
};

/// A running gossiper with two peers, which has told them of its first heartbeat.
struct with_two_peers : lonely_gossiper {
  explicit with_two_peers(config tuned = {},
                          const std::shared_ptr<entry_verifier>& verifier = nullptr)
      : lonely_gossiper(std::move(tuned), verifier) {
    (void)start();
    state->with([](gossiper& core, time_point now) { core.formed_cluster(true, now); });
    set_members({state->read([](const auto& core) { return core.self(); }), peer(1), peer(2)});
    set("key", "value");
    world.advance(500ms);
  }

  void set(std::string_view key, std::string_view value) {
    BOOST_REQUIRE(state
                      ->with([&](gossiper& core, time_point now) {
                        return core.set_state(key, bytes(value), now);
                      })
                      .has_value());
  }

  [[nodiscard]] state_metrics metrics() const {
    return state->read([](const auto& core) { return core.metrics(); });
  }

  [[nodiscard]] state_holders holders() const {
    return state->read([](const auto& core) { return core.holders(); });
  }

  [[nodiscard]] const gossip_request& request(std::size_t i) const {
    return std::get<gossip_request>(std::get<state_payload>(network->asked.at(i).message.body));
  }

  void reply_to_all() {
    for (std::size_t i = 0; i < network->asked.size(); ++i)
      reply(i, {});
    network->asked.clear();
  }
};

/// A signature is the hash of its statement.
struct observed_signatures final : node_signatures {
  std::function<void()> on_verify;

  [[nodiscard]] std::string sign(const statement& claim) const override {
    return std::to_string(claim.finish());
  }
  [[nodiscard]] bool verify(const node_id&, const statement& claim,
                            std::string_view signature) const override {
    on_verify();
    return signature == sign(claim);
  }
  [[nodiscard]] std::string introduce(const statement& claim) const override { return sign(claim); }
  [[nodiscard]] bool is_introduced(const node_id&, const statement&,
                                   std::string_view) const override {
    return true;
  }
  bool remember(const node_id&, std::string_view) override { return true; }
  [[nodiscard]] std::uint64_t secret_number(std::uint64_t index) const override { return index; }
  void forget_unless(const std::function<bool(const node_id&)>&) override {}
};

/// Each verification takes a millisecond.
struct with_signatures : with_two_peers {
  std::shared_ptr<observed_signatures> keys;
  std::size_t verifications = 0;
  /// Those during which the store had an entry of the test, so that they ran within a merge.
  std::size_t verifications_in_merge = 0;

  explicit with_signatures(
      const std::shared_ptr<observed_signatures>& own = std::make_shared<observed_signatures>())
      : with_two_peers({}, std::make_shared<entry_verifier>(own)), keys(own) {
    keys->on_verify = [this] {
      ++verifications;
      verifications_in_merge += has("k1") ? 1U : 0U;
      node.scheduler().clock().current_time += 1ms;
    };
  }

  /// Takes no lock.
  [[nodiscard]] bool has(std::string_view key) const {
    return state->node().state().store().find(peer(1).id, key) != nullptr;
  }

  /// The keys "k1" to "kCOUNT" of the first peer.
  [[nodiscard]] gossip_request signed_request(std::uint64_t count) const {
    const auto owner = peer(1);
    gossip_request result{owner.id, {{{owner.id, {owner.incarnation, {}}}}}};
    for (std::uint64_t number = 1; number <= count; ++number) {
      const auto key = "k" + std::to_string(number);
      auto& entry = result.state.members[owner.id].entries[key] = {bytes("value"), number};
      entry.signature =
          entry_signature{keys->sign(statement_of(owner.id, owner.incarnation, key, entry))};
    }
    return result;
  }
};

struct quick_timeout : with_two_peers {
  quick_timeout() : with_two_peers(tuned()) {}

  static config tuned() {
    config result;
    result.gossip_request_timeout = 100ms;
    return result;
  }
};

const gossip_response& response_in(const net::outbound& what) {
  return std::get<gossip_response>(std::get<state_payload>(what.message.body));
}

} // namespace

BOOST_AUTO_TEST_SUITE(gossiper_actor)

// -- alone ----------------------------------------------------------------------------------------

// S2.2.1, S2.2.5: deadlines are start + k * interval.
BOOST_FIXTURE_TEST_CASE(runs_one_round_per_interval_without_drift, lonely_gossiper) {
  const auto begun = world.now();
  BOOST_TEST(start().code() == errc::none);
  world.advance(10s);
  std::vector<time_point> expected_rounds;
  for (int k = 1; k <= 20; ++k)
    expected_rounds.push_back(begun + k * 500ms);
  BOOST_TEST(seen->rounds == expected_rounds);
}

// S1.2.3, S2.2.5, S4.18: five missed ticks are one round, and the rhythm stays.
BOOST_FIXTURE_TEST_CASE(coalesces_missed_ticks_and_keeps_the_rhythm, lonely_gossiper) {
  const auto begun = world.now();
  (void)start();
  world.sleep(2750ms);
  BOOST_TEST(seen->rounds == std::vector{begun + 2750ms});
  world.advance(749ms);
  BOOST_TEST(seen->rounds == (std::vector{begun + 2750ms, begun + 3000ms}));
  world.advance(1ms);
  BOOST_TEST(seen->rounds.size() == 3U);
}

// S2.1.2, S2.1.3, S3.1.2, S4.18
BOOST_FIXTURE_TEST_CASE(opens_in_one_order_and_closes_in_the_other, lonely_gossiper) {
  (void)start();
  BOOST_TEST(take_calls() == (calls{"bind", "start membership"}));
  BOOST_TEST(stop().code() == errc::none);
  BOOST_TEST(take_calls() == (calls{"leave", "shut down", "stop transport"}));
  world.advance(5s);
  BOOST_TEST(seen->rounds.empty());
}

// D4
BOOST_FIXTURE_TEST_CASE(starts_again_as_a_new_incarnation, lonely_gossiper) {
  for (int i = 0; i < 3; ++i) {
    BOOST_TEST(start().code() == errc::none);
    world.advance(700ms);
    BOOST_TEST(stop().code() == errc::none);
    world.advance(1s);
  }
  BOOST_TEST(seen->incarnations == (std::vector<std::uint64_t>{7, 8, 9}));
  BOOST_TEST(seen->rounds.size() == 3U);
}

// A restart before the old timer is due must not lose or double the loop.
BOOST_FIXTURE_TEST_CASE(restarts_with_one_loop_in_the_middle_of_an_interval, lonely_gossiper) {
  (void)start();
  world.advance(100ms);
  (void)stop();
  const auto begun = world.now();
  (void)start();
  world.advance(2s);
  BOOST_TEST(
      (seen->rounds == std::vector{begun + 500ms, begun + 1000ms, begun + 1500ms, begun + 2000ms}));
}

// S1.2.4
BOOST_FIXTURE_TEST_CASE(starts_nothing_when_binding_fails_and_can_start_later, lonely_gossiper) {
  seen->bind_fails = to_caf({errc::network_error, "address in use"});
  const auto failed = start();
  BOOST_TEST(failed.code() == errc::network_error);
  BOOST_TEST(failed.text() == "address in use");
  BOOST_TEST(seen->incarnations.empty());
  BOOST_REQUIRE(seen->published.size() == 1U);
  BOOST_TEST(std::get<startup_failed>(seen->published.front()).code == errc::network_error);
  world.advance(5s);
  BOOST_TEST(seen->rounds.empty());
  seen->bind_fails = {};
  BOOST_TEST(start().code() == errc::none);
  world.advance(500ms);
  BOOST_TEST(seen->rounds.size() == 1U);
}

// S1.2.4
BOOST_FIXTURE_TEST_CASE(closes_the_transport_when_the_membership_does_not_start, lonely_gossiper) {
  seen->start_fails = to_caf({errc::invalid_config, "no"});
  BOOST_TEST(start().code() == errc::invalid_config);
  BOOST_TEST(seen->calls.back() == "stop transport");
  BOOST_TEST(run_state() == gossiper_state::stopped);
}

// S1.2.5: an answer in any case. What may have been begun is undone.
BOOST_FIXTURE_TEST_CASE(gives_up_a_start_that_is_not_answered, lonely_gossiper) {
  seen->bind_is_silent = true;
  const auto starting = start();
  BOOST_TEST(!starting.arrived());
  BOOST_TEST(start().code() == errc::already_started);
  BOOST_TEST(stop().code() == errc::invalid_state);
  world.advance(11s);
  BOOST_REQUIRE(starting.arrived());
  BOOST_TEST(starting.code() == errc::timeout);
  BOOST_TEST(seen->calls.back() == "stop transport");
  seen->bind_is_silent = false;
  BOOST_TEST(start().code() == errc::none);
}

// S1.2.5, S3.1.2
BOOST_FIXTURE_TEST_CASE(stops_although_nobody_acknowledges_its_leave, lonely_gossiper) {
  (void)start();
  seen->leave_is_silent = true;
  const auto stopping = stop();
  BOOST_TEST(!stopping.arrived());
  BOOST_TEST(run_state() == gossiper_state::stopping);
  BOOST_TEST(stop().code() == errc::already_stopped);
  BOOST_TEST(start().code() == errc::already_started);
  world.advance(6s);
  BOOST_REQUIRE(stopping.arrived());
  BOOST_TEST(stopping.code() == errc::timeout);
  BOOST_TEST(seen->calls.back() == "stop transport");
  BOOST_TEST(std::get<shutdown_failed>(seen->published.back()).code == errc::timeout);
  BOOST_TEST(run_state() == gossiper_state::stopped);
}

// S1.2.5
BOOST_FIXTURE_TEST_CASE(answers_a_stop_when_it_is_killed_in_the_middle_of_it, lonely_gossiper) {
  (void)start();
  seen->leave_is_silent = true;
  const auto stopping = stop();
  compat::send_exit(sut, caf::exit_reason::kill);
  world.settle();
  BOOST_REQUIRE(stopping.arrived());
  BOOST_TEST(stopping.code() == errc::network_error);
  BOOST_TEST(stop().code() == errc::not_started);
}

// S1.2.5
BOOST_FIXTURE_TEST_CASE(stops_although_the_membership_is_dead, lonely_gossiper) {
  (void)start();
  compat::send_exit(actors[1], caf::exit_reason::kill);
  world.settle();
  const auto stopping = stop();
  BOOST_REQUIRE(stopping.arrived());
  BOOST_TEST(stopping.code() != errc::none);
  BOOST_TEST(seen->calls.back() == "stop transport");
}

// A host without any route does not know by itself where others reach it.
BOOST_AUTO_TEST_CASE(all_interfaces_without_a_route_need_an_advertised_address) {
  config cfg;
  cfg.bind_address = "0.0.0.0";
  {
    lonely_gossiper alone{cfg};
    const auto starting = alone.start();
    BOOST_TEST(starting.code() == errc::invalid_config);
    BOOST_TEST(starting.text().find("gossip.advertise") != std::string::npos, starting.text());
  }
  cfg.advertise = "example.org:7000";
  lonely_gossiper known{cfg};
  BOOST_TEST(known.start().code() == errc::none);
}

// -- what the loop passes on ---------------------------------------------------------------------

BOOST_FIXTURE_TEST_CASE(sends_one_request_per_interval, founder_without_pushes,
                        *description("S2.2.1 S2.2.2")) {
  set_members({self(), peer(1)});
  reply_to_all();
  for (std::uint64_t tick = 1; tick <= 20; ++tick) {
    (void)state->with([&](gossiper& core, time_point now) {
      return core.set_state("key", bytes(std::to_string(tick)), now);
    });
    world.advance(500ms);
    BOOST_REQUIRE(network->asked.size() == 1U);
    const auto& request =
        std::get<gossip_request>(std::get<state_payload>(network->asked[0].message.body));
    // The heartbeat of this very tick goes with it.
    const auto& own = request.state.members.at("alone").entries;
    BOOST_TEST(own.at("heartbeat").sequence_number == 2 * tick);
    BOOST_TEST(own.at("key").sequence_number == 2 * tick - 1);
    reply_to_all();
  }
}

BOOST_FIXTURE_TEST_CASE(takes_the_failure_detector_for_a_sign_of_life, with_membership,
                        *description("S2.6.3 S2.2.3")) {
  const auto blocked = [&] {
    return *state->read([](const gossiper& core) { return core.blocked_members(); });
  };
  // The membership sees only the first peer up.
  const auto rounds = [&](int count) {
    for (int i = 0; i < count; ++i) {
      state->node().news().vouch_for(peer(1));
      world.advance(500ms);
    }
  };
  set_members({self(), peer(1), peer(2)});
  rounds(20);
  BOOST_TEST(blocked().empty());
  network->asked.clear();
  rounds(1);
  BOOST_TEST(blocked() == (std::vector<node_id>{"peer-2"}));
  // It is blocked before the round of the same tick.
  for (const auto& asked : network->asked)
    BOOST_TEST(asked.target != peer(2).address);
  rounds(200);
  BOOST_TEST(blocked().size() == 1U);
  BOOST_TEST(told<member_blocked>().size() == 1U);
}

BOOST_FIXTURE_TEST_CASE(speaks_as_the_incarnation_of_the_membership, with_membership) {
  set_members({self(), peer(1)});
  world.advance(500ms);
  auto renumbered = self();
  renumbered.incarnation = 99;
  network->asked.clear();
  learn(renumbered, {});
  world.advance(500ms);
  BOOST_TEST(self().incarnation == 99U);
  BOOST_REQUIRE(network->asked.size() == 1U);
  BOOST_TEST(network->asked[0].message.head.sender.incarnation == 99U);
  // What an older run has shown does not count.
  renumbered.incarnation = 98;
  learn(renumbered, {});
  BOOST_TEST(self().incarnation == 99U);
}

BOOST_FIXTURE_TEST_CASE(stops_when_another_process_has_its_name, easily_defeated) {
  BOOST_TEST(run_state() == gossiper_state::running);
  learn(self(), {conflict_detected{{}, "alone", {"h", 1}, self().address}});
  BOOST_TEST(run_state() != gossiper_state::running);
}

BOOST_FIXTURE_TEST_CASE(reads_the_counts_outside_the_lock, with_membership,
                        *description("S2.6.2")) {
  int calls = 0;
  counter->replace([&] {
    ++calls;
    // This would wait for ever under the lock.
    (void)state->read([](const gossiper& core) { return core.ticks(); });
    return member_heartbeat{{{"kind", calls}}};
  });
  world.advance(1s);
  BOOST_TEST(calls == 2);
  const auto value =
      state->read([](const gossiper& core) { return core.get_state("alone", heartbeat_key); });
  // Code of the application runs elsewhere, so its counts leave with the next round.
  BOOST_TEST(decode_heartbeat(value->value)->actor_counts.at("kind") == 1);
}

// Somebody else has called the core: what comes out of it is carried out all the same.
BOOST_FIXTURE_TEST_CASE(carries_out_what_others_have_caused, with_membership) {
  set_members({self(), peer(1)});
  (void)state->with(
      [&](gossiper& core, time_point now) { return core.block_members({"peer-1"}, now); });
  BOOST_TEST(told<member_blocked>().empty());
  world.settle();
  BOOST_TEST(told<member_blocked>().size() == 1U);
}

// A key may have to go before the next tick.
BOOST_FIXTURE_TEST_CASE(wakes_up_for_an_earlier_deadline, with_membership) {
  world.advance(100ms);
  (void)state->with([&](gossiper& core, time_point now) {
    return core.set_state("brief", {}, now, milliseconds{50});
  });
  const auto has_key = [&] {
    return !state->read([](const gossiper& core) { return core.get_state("brief"); })->empty();
  };
  world.advance(49ms);
  BOOST_TEST(has_key());
  world.advance(1ms);
  BOOST_TEST(!has_key());
  BOOST_TEST(seen->rounds.empty());
  world.advance(350ms);
  BOOST_TEST(seen->rounds.size() == 1U);
}

// -- what is sent and received -------------------------------------------------------------------

BOOST_FIXTURE_TEST_CASE(asks_peers_over_streams_in_its_own_name, with_two_peers,
                        *description("S2.2.1 S2.8.1")) {
  BOOST_REQUIRE(network->asked.size() == 2U);
  const auto& asked = network->asked.front();
  BOOST_TEST(asked.message.head.sender.id == "alone");
  BOOST_TEST(asked.message.head.sender.incarnation == 7U);
  BOOST_TEST(asked.message.head.receiver_incarnation == 100U);
  BOOST_TEST(asked.via == channel::stream);
  BOOST_TEST(asked.expects_reply);
  BOOST_TEST(request(0).from_member_id == "alone");
  BOOST_TEST(request(0).state.members.at("alone").entries.at("key").value == bytes("value"));
}

BOOST_FIXTURE_TEST_CASE(takes_an_answer_for_an_acknowledgement, with_two_peers,
                        *description("S5.3.2 S2.8.2")) {
  BOOST_TEST(holders().holders == 0U);
  reply(0, {});
  BOOST_TEST(holders().holders == 1U);
  reply(1, {});
  BOOST_TEST(holders() == (state_holders{2, 2}));
  BOOST_TEST(metrics().requests_answered == 2U);
}

BOOST_FIXTURE_TEST_CASE(merges_and_tells_what_an_answer_brings, with_two_peers,
                        *description("S5.3.2 S5.3.3")) {
  reply_as(peer(1), network->asked[0].target == peer(1).address ? 0 : 1,
           state_payload{gossip_response{errc::none, request_of(peer(1), "news", "n").state}});
  const auto updates = told<gossip_update>();
  BOOST_REQUIRE(updates.size() == 1U);
  BOOST_TEST(updates.front().member_id == "peer-1");
  BOOST_TEST(updates.front().key == "news");
  BOOST_TEST(updates.front().value == bytes("n"));
}

BOOST_FIXTURE_TEST_CASE(tells_of_a_request_that_failed_and_sends_again, with_two_peers,
                        *description("S2.8.3")) {
  const auto target = network->asked[0].target;
  fail_request(0, {errc::timeout, "no answer"});
  reply(1, {});
  const auto failures = told<gossip_request_failed>();
  BOOST_REQUIRE(failures.size() == 1U);
  BOOST_TEST(failures.front().target.address == target);
  BOOST_TEST(failures.front().code == errc::timeout);
  BOOST_TEST(failures.front().reason == "no answer");
  BOOST_TEST(holders() == (state_holders{1, 2}));
  BOOST_TEST(metrics().requests_timed_out == 1U);
  network->asked.clear();
  world.advance(500ms);
  bool is_sent_again = false;
  for (const auto& again : network->asked)
    is_sent_again = is_sent_again || again.target == target;
  BOOST_TEST(is_sent_again);
}

BOOST_FIXTURE_TEST_CASE(takes_no_answer_but_that_of_the_member_it_asked, with_two_peers,
                        *description("S2.8.2")) {
  reply_as({"stranger", 100, {"127.0.0.1", 6001}}, 0, state_payload{gossip_response{}});
  auto other_run = peer(1);
  other_run.incarnation = 101;
  reply_as(other_run, 1, state_payload{gossip_response{}});
  const auto failures = told<gossip_request_failed>();
  BOOST_REQUIRE(failures.size() == 2U);
  for (const auto& failed : failures)
    BOOST_TEST(failed.code == errc::stale_incarnation);
  BOOST_TEST(failures.front().reason.find("stranger") != std::string::npos);
  BOOST_TEST(holders().holders == 0U);
}

BOOST_FIXTURE_TEST_CASE(takes_a_refusal_or_nonsense_for_a_failure, with_two_peers,
                        *description("S2.8.2 S2.8.3")) {
  reply_as(peer(1), 0, wire::reject{errc::wrong_protocol, "too new"});
  reply_as(network->asked[1].target == peer(1).address ? peer(1) : peer(2), 1,
           membership_payload{heartbeat{1}});
  const auto failures = told<gossip_request_failed>();
  BOOST_REQUIRE(failures.size() == 2U);
  BOOST_TEST(failures[0].code == errc::wrong_protocol);
  BOOST_TEST(failures[0].reason == "too new");
  BOOST_TEST(failures[1].code == errc::invalid_argument);
  BOOST_TEST(metrics().requests_failed == 2U);
}

// A member that was asked once must not be able to answer in the name of others.
BOOST_FIXTURE_TEST_CASE(gives_its_requests_numbers_that_nobody_guesses, with_two_peers) {
  BOOST_REQUIRE(network->asked.size() >= 2U);
  const auto distance = correlation_of(1) - correlation_of(0);
  BOOST_TEST(std::min(distance, 0 - distance) > 1000U);
}

BOOST_FIXTURE_TEST_CASE(counts_answers_that_nobody_waits_for, with_two_peers,
                        *description("S2.8.2")) {
  // Not even one whose correlation id is the token of a request that is under way.
  for (std::uint64_t correlation : {1U, 2U, 3U})
    arrive(frame_of(peer(1), state_payload{gossip_response{}}, correlation));
  BOOST_TEST(metrics().answers_unexpected == 3U);
  BOOST_TEST(holders().holders == 0U);
}

BOOST_FIXTURE_TEST_CASE(answers_a_request_at_the_address_of_its_sender, with_two_peers,
                        *description("S2.8.2")) {
  reply_to_all();
  set("later", "value");
  const auto own_hash =
      state->read([](const gossiper& core) { return core.store().owner_hash("alone"); });
  auto asking = request_of(peer(1), "news", "n");
  asking.summary.emplace().held.push_back({own_hash});
  arrive(frame_of(peer(1), state_payload{asking}, 4711));
  BOOST_REQUIRE(network->sent.size() == 1U);
  const auto& sent = network->sent.front();
  BOOST_TEST(sent.target == peer(1).address);
  BOOST_TEST(sent.via == channel::same_stream);
  BOOST_TEST(!sent.expects_reply);
  BOOST_TEST(sent.message.head.correlation == 4711U);
  BOOST_TEST(sent.message.head.receiver_incarnation == 100U);
  BOOST_TEST(sent.message.head.sender.id == "alone");
  BOOST_TEST(response_in(sent).rejected == errc::none);
  BOOST_REQUIRE(response_in(sent).state.has_value());
  BOOST_TEST(response_in(sent).state->members.count("alone") == 1U);
  BOOST_TEST(told<gossip_update>().size() == 1U);
}

BOOST_FIXTURE_TEST_CASE(leaves_frames_in_the_inbox_while_it_is_behind, with_two_peers) {
  std::uint64_t brought = 0;
  const auto bring = [&] {
    for (int i = 0; i < 2 && brought < 20; ++i)
      network->bring(frame_of(peer(1), state_payload{request_of(peer(1), "news", "n")}, ++brought));
  };
  network->after_answer = [&] { // Each takes a whole turn, and two more come meanwhile.
    node.scheduler().clock().current_time += 6ms;
    if (network->sent.size() == 2)
      BOOST_TEST(network->polled == 2U);
    bring();
  };
  bring();
  world.settle();
  BOOST_TEST(network->sent.size() == 20U);
  network->after_answer = nullptr;
}

BOOST_FIXTURE_TEST_CASE(verifies_each_new_entry_once_and_before_the_merge, with_signatures) {
  arrive(frame_of(peer(1), state_payload{signed_request(100)}, 1));
  BOOST_TEST(told<gossip_update>().size() == 100U);
  BOOST_TEST(verifications == 100U);
  BOOST_TEST(verifications_in_merge == 0U);
  arrive(frame_of(peer(1), state_payload{signed_request(103)}, 2));
  BOOST_TEST(verifications == 103U);
}

BOOST_FIXTURE_TEST_CASE(verifies_a_response_before_the_merge, with_signatures) {
  reply(0, {.state = signed_request(100).state});
  BOOST_TEST(told<gossip_update>().size() == 100U);
  BOOST_TEST(verifications == 100U);
  BOOST_TEST(verifications_in_merge == 0U);
}

BOOST_FIXTURE_TEST_CASE(handles_messages_between_the_signatures_of_a_frame, with_signatures) {
  std::size_t verifications_before_write = 0;
  keys->on_verify = [&, verify = keys->on_verify] {
    verify();
    if (state->node().state().store().find("alone", "own") == nullptr)
      ++verifications_before_write;
  };
  network->bring(frame_of(peer(1), state_payload{signed_request(100)}, 1));
  compat::tell(sut, set_state{"own", bytes("value")});
  world.settle();
  BOOST_TEST(verifications_before_write == 6U); // one turn
  BOOST_TEST(has("k100"));
}

BOOST_FIXTURE_TEST_CASE(refuses_forged_entries_among_valid_entries, with_signatures) {
  auto request = signed_request(9);
  auto& entries = request.state.members[peer(1).id].entries;
  entries["k3"].value = bytes("forged");
  entries["k5"].signature = entries["k9"].signature;
  arrive(frame_of(peer(1), state_payload{request}, 1));
  BOOST_TEST(told<gossip_update>().size() == 7U);
  BOOST_TEST((!has("k3") && !has("k5")));
  BOOST_TEST(verifications <= 10U);
}

BOOST_FIXTURE_TEST_CASE(verifies_nothing_for_a_sender_that_is_no_member, with_signatures) {
  auto unproven = frame_of(peer(1), state_payload{signed_request(9)}, 1);
  unproven.head.is_proven = false;
  arrive(std::move(unproven));
  arrive(frame_of(peer(3), state_payload{signed_request(9)}, 2));
  BOOST_TEST(verifications == 0U);
}

BOOST_FIXTURE_TEST_CASE(verifies_nothing_for_a_blocked_member, with_signatures) {
  BOOST_REQUIRE(state->with(
      [](gossiper& core, time_point now) { return core.block_members({peer(1).id}, now); }));
  arrive(frame_of(peer(1), state_payload{signed_request(9)}, 1));
  BOOST_TEST(verifications == 0U);
}

BOOST_FIXTURE_TEST_CASE(passes_updates_on_at_once, with_two_peers, *description("S2.4.2")) {
  network->broadcasts.clear();
  arrive(frame_of(peer(1), state_payload{request_of(peer(1), "news", "n")}, 0));
  world.advance(1ms);
  const auto is_of_peer = [](const net::outbound& what) {
    const auto& request = std::get<gossip_request>(std::get<state_payload>(what.message.body));
    return request.state.members.contains(peer(1).id);
  };
  BOOST_REQUIRE(std::count_if(network->broadcasts.begin(), network->broadcasts.end(), is_of_peer)
                == 1);
  const auto& told =
      *std::find_if(network->broadcasts.begin(), network->broadcasts.end(), is_of_peer);
  BOOST_TEST(told.target == peer(2).address); // the other one knows
  BOOST_TEST(told.via == channel::datagram);
  BOOST_TEST(!told.expects_reply);
}

BOOST_FIXTURE_TEST_CASE(rejects_whom_it_does_not_know, with_two_peers, *description("S2.8.2")) {
  arrive(frame_of(peer(3), state_payload{request_of(peer(3), "news", "n")}, 1));
  auto liar = request_of(peer(1), "news", "n");
  liar.from_member_id = "peer-2";
  arrive(frame_of(peer(1), state_payload{liar}, 2));
  BOOST_REQUIRE(network->sent.size() == 2U);
  BOOST_TEST(response_in(network->sent[0]).rejected == errc::unknown_authority);
  BOOST_TEST(response_in(network->sent[1]).rejected == errc::invalid_argument);
  BOOST_TEST(told<gossip_update>().empty());
}

BOOST_FIXTURE_TEST_CASE(merges_a_request_that_wants_no_answer, with_two_peers,
                        *description("S2.8.2")) {
  arrive(frame_of(peer(1), state_payload{request_of(peer(1), "news", "n")}, 0));
  BOOST_TEST(network->sent.empty());
  BOOST_TEST(told<gossip_update>().size() == 1U);
}

// -- the end --------------------------------------------------------------------------------------

BOOST_FIXTURE_TEST_CASE(announces_its_leave_and_waits_for_the_answers, with_two_peers,
                        *description("S2.9.1 S2.9.2 S2.1.3")) {
  reply_to_all();
  (void)take_calls();
  const auto stopping = stop();
  BOOST_REQUIRE(network->asked.size() == 2U);
  BOOST_TEST(request(0).state.members.at("alone").entries.count("gracefully_left") == 1U);
  BOOST_TEST(seen->calls.empty());
  world.advance(100ms);
  reply(0, {});
  BOOST_TEST(!stopping.arrived());
  reply(1, {});
  BOOST_REQUIRE(stopping.arrived());
  BOOST_TEST(stopping.code() == errc::none);
  BOOST_TEST(take_calls() == (std::vector<std::string>{"leave", "shut down", "stop transport"}));
  BOOST_TEST(metrics().requests_answered >= 4U);
}

BOOST_FIXTURE_TEST_CASE(announces_its_leave_after_an_answer_that_is_under_way, with_two_peers,
                        *description("S2.9.1 S2.9.2")) {
  const auto stopping = stop();
  BOOST_TEST(network->asked.size() == 2U);
  reply(0, {});
  reply(1, {});
  BOOST_REQUIRE(network->asked.size() == 4U);
  BOOST_TEST(request(3).state.members.at("alone").entries.count("gracefully_left") == 1U);
  BOOST_TEST(!stopping.arrived());
  reply(2, {});
  reply(3, {});
  BOOST_TEST(stopping.code() == errc::none);
}

BOOST_FIXTURE_TEST_CASE(stops_by_the_request_timeout_when_nobody_answers, quick_timeout,
                        *description("S2.9.1 S2.8.4")) {
  const auto stopping = stop();
  world.advance(199ms);
  BOOST_TEST(!stopping.arrived());
  world.advance(1ms);
  BOOST_TEST(stopping.code() == errc::none);
}

BOOST_FIXTURE_TEST_CASE(refuses_new_work_while_it_stops, with_two_peers, *description("S2.9.3")) {
  const auto stopping = stop();
  BOOST_TEST(!stopping.arrived());
  const auto before = state->read([](const auto& core) { return core.own_sequence(); });
  BOOST_TEST(node.ask<void>(sut, set_state{"key", bytes("late")}).code() == errc::already_stopped);
  BOOST_TEST(node.ask<void>(sut, remove_state{"key"}).code() == errc::already_stopped);
  BOOST_TEST(node.ask<void>(sut, set_map_state{"map", "k", {}}).code() == errc::already_stopped);
  BOOST_TEST(node.ask<gossip_values>(sut, get_state{"key"}).code() == errc::already_stopped);
  arrive(frame_of(peer(1), state_payload{request_of(peer(1), "news", "n")}, 1));
  BOOST_REQUIRE(network->sent.size() == 1U);
  BOOST_TEST(response_in(network->sent.front()).rejected == errc::already_stopped);
  BOOST_TEST(state->read([](const auto& core) { return core.own_sequence(); }) == before);
  BOOST_TEST(told<gossip_update>().empty());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
