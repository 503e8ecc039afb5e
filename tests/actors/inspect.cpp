// Every message survives CAF's serializer, as between two systems.
#include "caf_gossip/detail/inspect.hpp"

#include <boost/test/unit_test.hpp>
#include <caf/binary_deserializer.hpp>
#include <caf/binary_serializer.hpp>

#include "actors/entities/messages/type_ids.hpp"
#include "tests/support/actors/deterministic_actors.hpp"

namespace caf_gossip::test {

namespace {

// No id travels, so only their range matters: programs keep their own ids out of it.
static_assert(caf::id_block::caf_gossip::begin == first_type_id);
static_assert(caf::id_block::caf_gossip_internal::end <= end_type_id);

const member_ref someone{"someone", 4711, {"host", 80}};
const event_stamp stamp{7, unix_time{milliseconds{1234567}}};
const record full{"someone", {"host", 80},           4711,
                  3,         member_status::suspect, {{"zone", "z"}, {"rack", "r"}}};
const cause why{cause_kind::silence, "informant", 8.25, milliseconds{1500}};
const topology change{{someone}, {someone}, {someone}, {someone, someone}, {"blocked"}, 99};

/// At least one value of every answer with contents, the optional ones with and without.
auto answers() {
  membership_metrics metrics;
  metrics.members = 1;
  metrics.messages_refused[3] = 5;
  metrics.messages_refused[detail::protocol_errc_count - 1] = 6;
  state_metrics counted;
  counted.members = 1;
  counted.blocks_dropped = 2;
  counted.requests_refused[detail::protocol_errc_count - 1] = 3;
  return std::tuple{
      authority{"host", 80},
      membership_snapshot{node_mode::member,
                          someone,
                          true,
                          5,
                          6,
                          gossip_phase::reconciling,
                          7,
                          8,
                          {{full, unix_time{milliseconds{5}}, why}},
                          true,
                          true,
                          "reason"},
      metrics,
      leave_finished{2, 3},
      gossiper_status{gossiper_state::stopping, someone, 5, 6},
      quarantine_view{"id", {"host", 1}, "reason", unix_time{milliseconds{77}}},
      std::vector<quarantine_view>{{"id", {"host", 1}, "reason", unix_time{milliseconds{77}}}},
      event_stats{1, 2, 3, 4, 5},
      gossip_values{{"one", {{1, 2, 3}, 4, 5, {}, true}}, {"two", {{}, 6, -7}}},
      map_state_value{byte_buffer{1, 2}},
      map_state_value{std::nullopt},
      map_state_keys{{"one", "two"}},
      merged_map_values{{{"key", {{"one", {1}}, {"two", {}}}}}},
      blocked_view{"id", 5, block_reason::expired_heartbeat, unix_time{milliseconds{77}}},
      std::vector<blocked_view>{
          {"id", 5, block_reason::gracefully_left, unix_time{milliseconds{77}}}},
      counted};
}

/// The same of every event.
auto events() {
  return std::tuple{
      startup{stamp, {"host", 80}, node_mode::client},
      startup_failed{stamp, errc::network_error, "reason"},
      security_warning{stamp, "reason"},
      shutdown{stamp},
      shutdown_failed{stamp, errc::timeout, "reason"},
      join_refused{stamp, {"host", 80}, errc::quarantined, "reason"},
      self_declared_dead{stamp, someone, "informant", unix_time{milliseconds{9}}},
      self_declared_dead{stamp, someone, "informant", std::nullopt},
      member_status_changed{stamp, someone, member_status::up, member_status::dead, why},
      member_status_changed{stamp, someone, std::nullopt, member_status::joining, why},
      member_status_changed{stamp, someone, member_status::up, member_status::removed, why, true},
      transition_refused{stamp, someone, member_status::dead, member_status::up, "informant"},
      member_quarantined{stamp, "id", {"host", 80}, "reason", unix_time{milliseconds{9}}},
      quarantine_cleared{stamp, "id", {"host", 80}},
      tombstones_forgotten{stamp, {someone}},
      rejoin_refused{stamp, someone, errc::stale_incarnation, "reason"},
      labels_changed{stamp, someone, {{"gpu", "a100"}}},
      oldest_changed{stamp, "worker", someone},
      oldest_changed{stamp, "worker", std::nullopt},
      topology_updated{stamp, change},
      topology_apply_failed{stamp, "reason"},
      disseminated{stamp, {"one", "two"}, 5},
      reconciling_requested{stamp, "peer"},
      conflict_detected{stamp, "id", {"host", 1}, {"host", 2}},
      confirmed{stamp, 5},
      seen_changed{stamp, "peer", 2, 3},
      gossip_send_failed{stamp, {"host", 80}, errc::send_failed, "reason"},
      gossip_update{stamp, "id", "key", std::nullopt, {1, 2}, 5, false, 6},
      gossip_update{stamp, "id", "key", "map key", {}, 5, true, 6},
      member_blocked{stamp, "id", 5, block_reason::requested},
      member_unblocked{stamp, "id"},
      gossip_request_failed{stamp, someone, errc::timeout, "reason"},
      gossip_input_refused{stamp, "id", "what", "reason"},
      state_received{stamp, "id", 5, std::chrono::milliseconds{6}, 7},
      side_changed{stamp, "name", true},
      entity_states_lost{stamp, "kind", {1, 2}, "reason"},
      entity_state_unreadable{stamp, "kind", "id", 2, 1, "reason"}};
}

/// Messages that are compared by their fields.
auto plain_samples() {
  const missing_seed missing{missing_seed::kind::nobody, {"seed", 4}, errc::timeout, "reason"};
  return std::tuple{start_membership{someone,
                                     {{"seed", 1}, {"seed", 2}},
                                     node_mode::client,
                                     {someone},
                                     {{{"seed", 3}}, {missing}}},
                    join_member{full},
                    join_through{{"host", 9}},
                    leave_member{{"host", 1}},
                    down_member{{"host", 2}},
                    heard_member{{"host", 3}},
                    quarantine_member{{"host", 4}, "reason", milliseconds{5}},
                    clear_quarantine{{"host", 5}},
                    change_setting{"name", "value"},
                    get_settings{},
                    apply_topology{change},
                    bind_transport{{"host", 6}},
                    stop_transport{milliseconds{250}},
                    replay_events{41, nullptr},
                    subscribe_events{nullptr, start_with::snapshot},
                    unsubscribe_events{nullptr},
                    start_gossip{},
                    stop_gossip{},
                    get_gossiper_status{},
                    loop_tick{},
                    shut_down_membership{},
                    remove_voter{{"host", 7}},
                    leave_cluster{},
                    get_membership{},
                    get_quarantine{},
                    get_membership_metrics{},
                    run_round{},
                    core_tick{},
                    frames_arrived{},
                    get_event_stats{},
                    outcome_ready{},
                    get_state{"key"},
                    remove_state{"key"},
                    set_map_state{"key", "map key", {1}},
                    get_map_state{"key", "map key"},
                    remove_map_state{"key", "map key"},
                    get_map_keys{"key"},
                    get_merged_map{"key"},
                    get_blocked{},
                    block_member{"id"},
                    unblock_member{"id"},
                    get_state_metrics{},
                    subscribe_state{nullptr, "key", true, start_with::snapshot},
                    unsubscribe_state{nullptr}};
}

/// The same for the node actor, with its responses.
auto node_samples() {
  const actor_count_map counts{{"worker", 2}};
  const member_view member{{"id", {"host", 1}, 2, 3, member_status::up, {{"k", "v"}}}, {}, {}};
  return std::tuple{
      await_joined{milliseconds{5}},
      await_converged{milliseconds{6}},
      get_node_status{},
      node_status{someone, true, "reason", "host:81", 2, 3, 4, 5, {6, 7, 8}},
      reload_keys{},
      change_labels{{{"gpu", "a100"}}, {"rack"}},
      get_members{"worker", {{"gpu", "a100"}}},
      get_member{"id", 7},
      found_member{member},
      member_list{{member}},
      member_state_value{{{1, 2, 3}, 4, 5, {}, true}},
      get_oldest{"worker"},
      get_member_state{"id", "key"},
      set_map_entry{"key", "map key", {1}},
      set_map_entry{"key", "map key", {1}, milliseconds{5}},
      get_merged_map_entry{"key", "map key"},
      unsubscribe_key{nullptr, "key", true},
      subscribe_batches{nullptr, "key", true},
      entries_changed{"k", true, true, true, {{"a", "k", "m", {1}}}, {{"b", "k", {}, {}}}},
      set_actor_counts{counts},
      set_actor_counts{std::nullopt},
      get_actor_statistics{},
      actor_statistics{{{"id", counts}}, counts},
      watch_agreement{nullptr, {"one", "two"}},
      unwatch_agreement{7},
      await_agreement{{"one", "two"}, milliseconds{5}},
      agreement_changed{{"key"}, std::vector<byte_buffer>{{1}}},
      agreement_changed{{"key"}, std::nullopt},
      collected_responses{
          {{someone, caf::make_message(5), {}}, {someone, {}, to_caf({errc::timeout, "reason"})}}}};
}

struct serializing_fixture {
  using buffer = caf::binary_serializer::container_type;

  deterministic_actors world;
  virtual_node& node = world.add("a");

  template <class T>
  buffer write(T value) {
    buffer result;
    caf::binary_serializer sink{node.sys(), result};
    BOOST_TEST(!detail::apply(sink, value));
    return result;
  }

  template <class T>
  T read(const buffer& bytes) {
    T result;
    caf::binary_deserializer source{node.sys(), bytes};
    BOOST_TEST(!detail::apply(source, result));
    BOOST_TEST(source.remaining() == 0U);
    return result;
  }

  /// As a message of any type, the way it travels between two systems.
  template <class T>
  T travel(const T& value) {
    const auto bytes = write(caf::make_message(value));
    const auto message = read<caf::message>(bytes);
    BOOST_REQUIRE_MESSAGE(message.size() == 1U, typeid(T).name());
    BOOST_REQUIRE(message.template match_element<T>(0));
    return message.template get_as<T>(0);
  }
};

} // namespace

BOOST_AUTO_TEST_SUITE(inspect)

// S5.1.6: a gossip_update is among them.
BOOST_FIXTURE_TEST_CASE(brings_every_value_and_event_back, serializing_fixture) {
  const auto check = [&]<class T>(const T& value) {
    BOOST_TEST(travel(value) == value, typeid(T).name());
  };
  std::apply([&](const auto&... value) { (check(value), ...); },
             std::tuple_cat(answers(), events()));
}

BOOST_FIXTURE_TEST_CASE(brings_every_message_back, serializing_fixture) {
  const auto check = [&]<class T>(T value) {
    BOOST_TEST((write(travel(value)) == write(value)), typeid(T).name());
  };
  std::apply([&](const auto&... value) { (check(value), ...); }, plain_samples());
  std::apply([&](const auto&... value) { (check(value), ...); }, node_samples());
}

BOOST_FIXTURE_TEST_CASE(brings_a_write_back_with_and_without_its_time_to_live,
                        serializing_fixture) {
  for (const auto ttl : {std::optional{milliseconds{5}}, std::optional<milliseconds>{}}) {
    const auto back = travel(set_state{"key", {1, 2}, ttl});
    BOOST_TEST(back.key == "key");
    BOOST_TEST(back.value == (byte_buffer{1, 2}));
    BOOST_TEST(back.ttl == ttl);
  }
}

// A new event must be added to the samples.
BOOST_AUTO_TEST_CASE(has_a_sample_of_every_event) {
  const auto listed = []<class... Events>(const std::variant<Events...>*) {
    const auto is_sampled = []<class Event>(const Event*) {
      return []<class... Samples>(const std::tuple<Samples...>*) {
        return (std::is_same_v<Event, Samples> || ...);
      }(static_cast<const decltype(events())*>(nullptr));
    };
    return (is_sampled(static_cast<const Events*>(nullptr)) && ...);
  };
  BOOST_TEST(listed(static_cast<const cluster_event*>(nullptr)));
}

// The sizes are those of 0.4.0 and 0.5.0.
BOOST_FIXTURE_TEST_CASE(keeps_the_format_of_the_metrics, serializing_fixture) {
  BOOST_TEST(membership_metrics{}.messages_refused.size() == errc_count);
  BOOST_TEST(state_metrics{}.requests_refused.size() == errc_count);
  BOOST_TEST(write(membership_metrics{}).size() == 392U);
  BOOST_TEST(write(state_metrics{}).size() == 456U);
}

// Half a message is an error, not a crash.
BOOST_FIXTURE_TEST_CASE(refuses_what_is_cut_off, serializing_fixture) {
  const auto whole =
      write(member_status_changed{stamp, someone, member_status::up, member_status::dead, why});
  for (std::size_t length = 0; length < whole.size(); ++length) {
    const buffer part(whole.begin(), whole.begin() + static_cast<std::ptrdiff_t>(length));
    member_status_changed result;
    caf::binary_deserializer source{node.sys(), part};
    BOOST_TEST(!!detail::apply(source, result), "after " << length << " bytes");
  }
}

// For logs: CAF alone would print numbers without names.
BOOST_AUTO_TEST_CASE(prints_the_names_of_fields_and_enumerators) {
  BOOST_TEST(caf::deep_to_string(authority{"host", 80}) == "host:80");
  BOOST_TEST(caf::deep_to_string(gossip_phase::reconciling) == "reconciling");
  BOOST_TEST(caf::deep_to_string(errc::timeout) == "timeout");
  membership_metrics metrics;
  metrics.members = 3;
  metrics.probes_failed = 7;
  const auto text = caf::deep_to_string(metrics);
  BOOST_TEST(text.starts_with("membership_metrics(members = 3, quarantined = 0, "), text);
  BOOST_TEST(text.find("probes_failed = 7, ") != std::string::npos, text);
  BOOST_TEST(caf::deep_to_string(self_declared_dead{{}, {}, "x", std::nullopt})
                 .ends_with("informant = \"x\", returns_at = none)"));
  BOOST_TEST(caf::deep_to_string(get_state_metrics{}) == "get_state_metrics()");
}

// As text, for logs.
BOOST_AUTO_TEST_CASE(prints_messages) {
  const auto text = caf::to_string(caf::make_message(down_member{{"host", 4711}}));
  BOOST_TEST(text.find("host") != std::string::npos);
  BOOST_TEST(text.find("4711") != std::string::npos);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
