// What a subscriber learns of members: their statuses, roles and labels, and the oldest member.
#include "caf_gossip/membership/member_events.hpp"

#include <map>
#include <numeric>
#include <optional>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "seam/sending.hpp"
#include "tests/actors/cluster/membership/labeled_nodes.hpp"
#include "tests/actors/listener.hpp"

namespace caf_gossip::test {

namespace {

const label_map labels_of_b{{"gpu", "a100"}, {"rack", "1"}};

using labels_by_member = std::map<node_id, label_map>;
using statuses = std::map<node_id, member_status>;

struct watched_nodes : labeled_nodes {
  listener<member_status_changed, labels_changed, oldest_changed, topology_updated> subscriber{
      node.sys()};

  template <class... Events>
  void subscribe(start_with first = start_with::live) {
    sut.subscribe<Events...>(subscriber.handle, first);
    world.settle();
  }

  statuses take_snapshot() {
    statuses result;
    for (const auto& event : subscriber.take<member_status_changed>()) {
      BOOST_TEST(!event.from);
      BOOST_TEST(result.emplace(event.member.id, event.to).second);
    }
    return result;
  }

  labels_by_member take_labels() {
    labels_by_member result;
    for (const auto& event : subscriber.take<labels_changed>())
      BOOST_TEST(result.emplace(event.member.id, event.labels).second);
    return result;
  }

  /// As "ROLE:MEMBER".
  texts take_oldest() {
    texts result;
    for (const auto& event : subscriber.take<oldest_changed>())
      result.push_back(event.role + ':' + event.member.value_or(member_ref{}).id);
    return result;
  }
};

/// Its subscriber looks each departed member up inside the handlers of both events.
struct departing_nodes : labeled_nodes {
  const member_ref b = ref(1);
  std::vector<std::optional<member_view>> by_status;
  std::vector<std::optional<member_view>> by_topology;
  caf::actor subscriber = spawn_role(node.sys(), [this](caf::event_based_actor*) {
    return caf::behavior{[this](const member_status_changed& event) {
                           if (is_final(event.to))
                             by_status.push_back(sut.member(event.member));
                         },
                         [this](const topology_updated& event) {
                           for (const auto* list : {&event.update.left, &event.update.dead})
                             for (const auto& member : *list)
                               by_topology.push_back(sut.member(member));
                         }};
  });

  departing_nodes() { sut.subscribe<member_status_changed, topology_updated>(subscriber); }

  void check_has_read(const label_map& labels) {
    BOOST_REQUIRE(world.advance_until([this] { return !by_topology.empty(); }));
    BOOST_REQUIRE(!by_status.empty());
    for (const auto& view : {by_status.front(), by_topology.front()}) {
      BOOST_REQUIRE(view);
      BOOST_TEST(ref_of(view->rec) == b);
      BOOST_TEST(!is_active(view->rec.status));
      BOOST_TEST(roles_of(view->rec) == texts{"worker"});
      BOOST_TEST(labels_of(view->rec) == labels);
    }
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(member_events, watched_nodes)

// -- departed members -----------------------------------------------------------------------------

BOOST_FIXTURE_TEST_CASE(a_handler_reads_a_dead_member, departing_nodes) {
  cut_off(1);
  check_has_read(labels_of_b);
  BOOST_TEST(sut.member("b").value().rec.status == member_status::dead);
  BOOST_TEST(sut.members_with({{"gpu", "a100"}}).empty());
}

BOOST_FIXTURE_TEST_CASE(a_handler_reads_the_last_labels_of_a_member_that_has_left,
                        departing_nodes) {
  relabel(1, {{{"draining", "yes"}}, {"gpu"}});
  stop(1);
  check_has_read({{"draining", "yes"}, {"rack", "1"}});
}

BOOST_FIXTURE_TEST_CASE(a_handler_reads_a_replaced_member_and_not_its_successor, departing_nodes) {
  cut_off(1);
  auto options = described_by({"web"}, {"gpu=none"});
  options.push_back(deterministic_actors::through_first());
  BOOST_REQUIRE(world.add("b", options).start().code() == errc::none);
  check_has_read(labels_of_b);
  BOOST_REQUIRE(world.advance_until([this] { return !sut.members("web").empty(); }));
  BOOST_TEST(labels_of(sut.member("b").value().rec) == (label_map{{"gpu", "none"}}));
  BOOST_TEST(labels_of(sut.member(b).value().rec) == labels_of_b);
}

// -- the snapshot of statuses ---------------------------------------------------------------------

BOOST_AUTO_TEST_CASE(a_late_subscriber_gets_the_status_of_each_member_once) {
  subscribe<member_status_changed>(start_with::snapshot);
  subscribe<member_status_changed>(start_with::snapshot);
  constexpr auto up = member_status::up;
  BOOST_TEST(take_snapshot() == (statuses{{"a", up}, {"b", up}, {"c", up}}));
  BOOST_TEST(subscriber.take<topology_updated>().empty());
}

BOOST_AUTO_TEST_CASE(the_snapshot_has_a_suspect_whose_death_follows) {
  cut_off(2);
  BOOST_REQUIRE(world.advance_until(
      [this] { return sut.member("c").value().rec.status == member_status::suspect; }));
  subscribe<member_status_changed>(start_with::snapshot);
  BOOST_TEST(take_snapshot().at("c") == member_status::suspect);
  world.advance(1min);
  const auto next = subscriber.take<member_status_changed>().at(0);
  BOOST_TEST((next.from == member_status::suspect && next.to == member_status::dead));
}

BOOST_AUTO_TEST_CASE(the_snapshot_by_message_lacks_a_member_that_has_left) {
  stop(1);
  const subscribe_events request{subscriber.pointer(), start_with::snapshot,
                                 only<member_status_changed, topology_updated>()};
  BOOST_TEST(node.ask<std::uint64_t>(sut.event_stream(), request).code() == errc::none);
  BOOST_TEST(take_snapshot() == (statuses{{"a", member_status::up}, {"c", member_status::up}}));
  BOOST_TEST(subscriber.take<topology_updated>().size() == 1U);
}

BOOST_AUTO_TEST_CASE(a_stopped_node_has_an_empty_snapshot) {
  stop(0);
  subscribe<member_status_changed, labels_changed, oldest_changed>(start_with::snapshot);
  BOOST_TEST(take_snapshot().empty());
  BOOST_TEST(take_labels().empty());
  BOOST_TEST(take_oldest().empty());
}

// -- labels and the oldest member -----------------------------------------------------------------

BOOST_AUTO_TEST_CASE(labels_arrive_with_a_member_and_with_each_change) {
  subscribe<labels_changed>();
  BOOST_TEST(take_labels().empty());
  add(described_by({}, {"rack=2"}));
  add();
  world.advance(2s);
  BOOST_TEST(take_labels() == (labels_by_member{{"d", {{"rack", "2"}}}}));
  relabel(0, {{{"rack", "3"}}});
  relabel(1, {{}, {"gpu", "rack"}});
  relabel(2, {{{"rack", "1"}}}); // no change
  BOOST_TEST(take_labels() == (labels_by_member{{"a", {{"rack", "3"}}}, {"b", {}}}));
  BOOST_TEST(take_oldest().empty());
}

BOOST_AUTO_TEST_CASE(the_snapshot_has_the_present_labels_and_oldest_members) {
  subscribe<labels_changed, oldest_changed>(start_with::snapshot);
  BOOST_TEST(take_labels() == (labels_by_member{{"b", labels_of_b}, {"c", {{"rack", "1"}}}}));
  BOOST_TEST(take_oldest() == (texts{":a", "worker:b"}));
}

BOOST_AUTO_TEST_CASE(the_next_oldest_member_takes_over) {
  subscribe<oldest_changed>();
  stop(1);
  BOOST_TEST(take_oldest() == texts{"worker:c"});
  BOOST_TEST(sut.oldest("worker").value() == ref(2));
  BOOST_REQUIRE(nodes[1]->start().code() == errc::none); // and is the youngest
  world.advance(5s);
  BOOST_TEST(take_oldest().empty());
  cut_off(2);
  world.advance(1min);
  BOOST_TEST(take_oldest() == texts{"worker:b"});
  stop(1);
  BOOST_TEST(take_oldest() == texts{"worker:"});
  BOOST_TEST(!sut.oldest("worker"));
  BOOST_TEST(sut.oldest().value() == ref(0));
  BOOST_TEST(take_labels().empty());
}

BOOST_AUTO_TEST_CASE(they_end_with_the_subscription) {
  subscribe<labels_changed, oldest_changed>();
  sut.unsubscribe(subscriber.handle);
  relabel(1, {{{"gpu", "h100"}}});
  stop(1);
  BOOST_TEST(take_labels().empty());
  BOOST_TEST(take_oldest().empty());
}

BOOST_AUTO_TEST_CASE(a_subscriber_that_does_not_name_them_gets_no_new_message) {
  const event_selection all_except{~only<seen_changed>().bits};
  for (const auto& selection : {event_selection{}, all_except}) {
    const subscribe_events request{subscriber.pointer(), start_with::snapshot, selection};
    BOOST_TEST(node.ask<std::uint64_t>(sut.event_stream(), request).code() == errc::none);
    BOOST_TEST(take_snapshot().empty());
    relabel(1, {{{"selection", std::to_string(selection.bits)}}});
    stop(1);
    BOOST_REQUIRE(nodes[1]->start().code() == errc::none);
    world.advance(5s);
    BOOST_TEST(!subscriber.take<member_status_changed>().empty());
    BOOST_TEST(take_labels().empty());
    BOOST_TEST(take_oldest().empty());
    sut.unsubscribe(subscriber.handle);
  }
}

BOOST_AUTO_TEST_CASE(a_subscriber_of_all_events_can_add_them) {
  sut.subscribe(subscriber.handle);
  subscribe<labels_changed>();
  relabel(2, {{{"rack", "2"}}});
  BOOST_TEST(take_labels() == (labels_by_member{{"c", {{"rack", "2"}}}}));
}

BOOST_AUTO_TEST_CASE(they_leave_no_gap_in_the_sequence_numbers) {
  const auto all = node.subscribed();
  subscribe<labels_changed, oldest_changed>();
  relabel(1, {{{"gpu", "h100"}}});
  stop(1);
  const auto sequences = all.sequences();
  std::vector<std::uint64_t> gapless(sequences.size());
  std::iota(gapless.begin(), gapless.end(), sequences.at(0));
  BOOST_TEST(sequences == gapless);
  const auto labels = subscriber.take<labels_changed>().at(0).stamp.sequence;
  const auto oldest = subscriber.take<oldest_changed>().at(0).stamp.sequence;
  BOOST_TEST((labels < oldest && oldest <= sequences.back()));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
