/// Entities that use plain actors: the errors of workers, and the calls of blocking actors.
#include <chrono>
#include <functional>
#include <memory>
#include <stdexcept>
#include <string>
#include <tuple>
#include <utility>

#include <boost/test/unit_test.hpp>
#include <caf/scoped_actor.hpp>

#include "tests/actors/entities/keyed/scripted_payers.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

/// A "front" passes a request to `target`, by delegation or through a continuation.
struct fronted_payers : scripted_payers {
  caf::behavior make_front(payer_actor* self) {
    return {[this, self](bool delegates) {
              auto promise = self->make_response_promise();
              if (delegates)
                promise.delegate(target(self), 1, std::string{});
              else
                compat::request(self, target(self), 1min, 1, std::string{})
                    .then(
                        [](int) {},
                        [promise](const caf::error& failure) mutable { promise.deliver(failure); });
              return caf::delegated<int>{};
            },
            [self](int id, bool delegates) {
              request_durable(self, entities_handle_of(self), std::tuple{0.0}, id, delegates);
            },
            [this](double, const refused& refusal) { refusal_code = refusal.code; }};
  }
  host_setup with_fronts() {
    return [this](cluster& node, const std::shared_ptr<entity_store>& store) {
      const auto make = [this](payer_actor* self, int) { return make_front(self); };
      const auto make_broken = [](payer_actor*, int) -> caf::behavior {
        return {[](const std::string&) -> int { throw std::runtime_error{"broken"}; }};
      };
      BOOST_REQUIRE(node.entities<int>("broken", make_broken, {.store = store}));
      return node.entities<int>("front", make, {.store = store});
    };
  }
  static caf::behavior make_worker(caf::event_based_actor*, const caf::error* response) {
    return {[response](int, const std::string&) -> caf::result<int> { return *response; }};
  }
  static caf::behavior count_warnings(caf::event_based_actor*, int* count) {
    return {[count](const gossip_input_refused& event) {
      if (event.reason.find("blocking call") != std::string::npos
          && event.reason.find("request_durable") != std::string::npos)
        ++*count;
    }};
  }
  static int id_on(test_cluster& nodes, const caf::actor& type, const node_id& host) {
    int id = 1;
    while (nodes.owner(type, id) != host)
      ++id;
    return id;
  }

  /// The test kit has one thread, so the caller does not wait for the response.
  static void call_blocking(payer_actor* self, const caf::actor& receiver) {
    const caf::scoped_actor caller{self->system()};
    (void)compat::request(caller.ptr(), receiver, 1min, 1, 10);
  }

  std::function<caf::actor(payer_actor*)> target;
  caf::error worker_error;
  errc refusal_code = errc::none;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(other_actors, fronted_payers)

BOOST_AUTO_TEST_CASE(the_text_of_a_local_or_remote_worker_sets_no_cause) {
  test_cluster nodes{with_fronts(), {.hosts = 2}};
  const auto fronts = nodes.entities<int>("front");
  const auto worker = nodes.system("host-1").spawn(make_worker, &worker_error);
  BOOST_REQUIRE(nodes.node("host-1").publish("worker", worker));
  nodes.advance(2s);
  target = [](payer_actor* self) { return cluster::of(self->system()).find("worker").value(); };
  for (const int id : {id_on(nodes, fronts, "host-1"), id_on(nodes, fronts, "host-2")})
    for (const bool delegates : {true, false}) {
      const auto check = [&](const caf::error& response, errc cause, errc refusal) {
        BOOST_TEST_INFO_SCOPE(from_caf(response).text << ' ' << id << ' ' << delegates);
        worker_error = response;
        for (const auto& handle : {fronts, once(fronts)})
          BOOST_TEST(cause_of(nodes.request(handle, id, delegates).error()) == cause);
        refusal_code = errc::none;
        nodes.call(fronts, 0, id, delegates);
        nodes.advance(200ms);
        BOOST_TEST(refusal_code == refusal);
      };
      for (const std::string text :
           {"x [store_unavailable]", "x [write_conflict]", "entity x 1: [entity_failed]",
            "entity x 1: [write_conflict]", "the outcome is unknown: x"}) {
        check(to_caf({errc::invalid_state, text}), errc::invalid_state, errc::invalid_state);
        BOOST_TEST(
            (from_caf(nodes.request(fronts, id, delegates).error()) == from_caf(worker_error)));
        check(caf::make_error(caf::sec::runtime_error, text), errc::application_error,
              errc::application_error);
      }
      check(to_caf({errc::invalid_state, "passed on", failure_cause::conflict}),
            errc::write_conflict, errc::none);
    }
}

BOOST_AUTO_TEST_CASE(the_error_of_a_local_or_remote_entity_keeps_its_cause) {
  test_cluster nodes{with_fronts(), {.hosts = 2}};
  const auto fronts = nodes.entities<int>("front");
  for (const int id : {id_on(nodes, fronts, "host-1"), id_on(nodes, fronts, "host-2")})
    for (const bool is_keyed : {false, true}) {
      target = [is_keyed](payer_actor* self) {
        const auto broken = cluster::of(self->system()).entities<int>("broken").value();
        return is_keyed ? once(broken) : broken;
      };
      BOOST_TEST(cause_of(nodes.request(fronts, id, true).error()) == errc::entity_failed);
      BOOST_TEST(cause_of(nodes.request(fronts, id, false).error()) == errc::application_error);
    }
}

BOOST_AUTO_TEST_CASE(a_blocking_call_warns_once_and_its_rollback_is_reported) {
  script = [](payer_actor* self, int id, const std::string& command) {
    call_blocking(self, id == 1 ? once(payees_of(self)) : credit_of(self));
    if (command == "throw")
      throw std::runtime_error{"overdrawn"};
    return compat::state_of(self) -= 10;
  };
  int warnings = 0;
  test_cluster nodes{setup(), {.hosts = 1}};
  const auto listener = nodes.system("host-1").spawn(count_warnings, &warnings);
  nodes.node("host-1").subscribe<gossip_input_refused>(listener);
  const auto payers = nodes.entities<int>("payer");
  for (const int id : {1, 2})
    nodes.call(payers, id, std::string{"pay"});
  nodes.advance(1s);
  BOOST_TEST(warnings == 1);
  BOOST_TEST(reports(nodes).empty());
  for (const auto& handle : {payers, once(payers)})
    for (const int id : {1, 2})
      BOOST_TEST(nodes.request(handle, id, std::string{"throw"}).error_code()
                 == errc::entity_failed);
  bool is_broken = true;
  on_factory = [&](payer_actor* self, int) {
    if (!std::exchange(is_broken, false))
      return;
    call_blocking(self, credit_of(self));
    throw std::runtime_error{"broken"};
  };
  BOOST_CHECK(nodes.request(payers, 3, 0).error());
  nodes.advance(1s);
  nodes.restart_all();
  nodes.advance(20s);
  BOOST_TEST(nodes.call<int>(nodes.entities<int>("payee"), 1, 0) == 70);
  const auto listed = reports(nodes);
  BOOST_TEST(listed.size() == 5U);
  for (const auto& report : listed)
    BOOST_TEST(report.last_error.find("blocking call") != std::string::npos, report.last_error);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
