/// Every way to reach an entity, crossed with every way to respond and every way to end the turn.
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entity_context.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"
#include "tests/actors/entities/activation/stored_entity_nodes.hpp"

namespace caf_gossip::test {

namespace {

enum class route : std::uint8_t {
  type_request,
  type_send,
  own_request,
  own_send,
  topic,
  timer,
  reminder,
  continuation
};
enum class reply : std::uint8_t {
  value,
  promise,
  late_promise,
  local_delegate,
  remote_delegate,
  error,
  when_durable
};
enum class ending : std::uint8_t {
  stays,
  passivates,
  unbecomes,
  quits_with_error,
  quits,
  quits_and_requests,
  aborts,
  throws
};

constexpr int routes = 8;
constexpr int replies = 7;
constexpr int endings = 8;
constexpr int combinations = routes * replies * endings;

/// The entity id selects the combination.
struct combination {
  explicit combination(int id)
      : reached(static_cast<route>(id % routes)),
        responds(static_cast<reply>(id / routes % replies)),
        ends(static_cast<ending>(id / routes / replies)) {}

  /// The message that changes the state has no requester, so an earlier request gets the response.
  [[nodiscard]] bool is_indirect() const { return reached >= route::topic; }
  [[nodiscard]] bool fails() const { return ends >= ending::aborts; }
  [[nodiscard]] int total() const { return fails() ? 1 : ends >= ending::quits ? 0 : 101; }
  /// `quit` drops continuations.
  [[nodiscard]] bool is_acknowledged() const {
    const bool needs_continuation =
        responds == reply::late_promise || responds == reply::when_durable;
    return !fails() && (!needs_continuation || ends < ending::quits_with_error);
  }

  /// The exit signal of a failed actor fails the remote requests to its handle, and can overtake.
  [[nodiscard]] bool may_be_overtaken() const {
    return reached == route::own_request && ends == ending::quits_with_error;
  }

  route reached;
  reply responds;
  ending ends;
};

struct account {
  int total = 0;
};
CAF_GOSSIP_TEST_FIELDS(account, x.total)

using account_actor = caf::stateful_actor<account>;

/// Actors that return the number they get, as the owner sees them.
struct echoes {
  caf::actor local;
  caf::actor remote;
};

void end_turn(account_actor* self, ending how, const caf::actor& echo) {
  if (how == ending::passivates)
    passivate(self);
  if (how == ending::unbecomes)
    self->unbecome();
  if (how == ending::quits_with_error)
    self->quit(caf::exit_reason::user_shutdown);
  if (how == ending::quits || how == ending::quits_and_requests)
    self->quit();
  if (how == ending::quits_and_requests)
    compat::request(self, echo, caf::infinite, 1).then([self](int) {
      compat::state_of(self).total = 7;
    });
  if (how == ending::aborts)
    context_of(self).abort("declined");
  if (how == ending::throws)
    throw std::runtime_error{"broken"};
}

void respond(account_actor* self, reply how, caf::response_promise promise, const echoes& echo) {
  if (how == reply::late_promise)
    compat::request(self, echo.local, caf::infinite, 101).then([promise](int total) mutable {
      promise.deliver(total);
    });
  else if (how == reply::when_durable)
    when_durable(self).then([promise]() mutable { promise.deliver(101); },
                            [](const caf::error&) {});
  else if (how == reply::local_delegate || how == reply::remote_delegate)
    promise.delegate(how == reply::local_delegate ? echo.local : echo.remote, 101);
  else if (how == reply::error)
    promise.deliver(caf::make_error(caf::sec::invalid_argument));
  else
    promise.deliver(101);
}

caf::behavior make_account(account_actor* self, int id, const echoes& echo) {
  const combination plan{id};
  const auto waiting = std::make_shared<caf::response_promise>();
  self->set_exception_handler([](caf::scheduled_actor*, std::exception_ptr&) {
    return caf::make_error(caf::sec::runtime_error);
  });
  const auto change_indirectly = [=] {
    if (!waiting->pending())
      return;
    compat::state_of(self).total += 100;
    respond(self, plan.responds, std::exchange(*waiting, {}), echo);
    end_turn(self, plan.ends, echo.local);
  };
  return {
      [=](caf::open_atom) {
        compat::state_of(self).total = 1;
        if (plan.reached == route::topic)
          BOOST_REQUIRE(
              context_of(self).subscribe(cluster::of(self->system()).topic("news").value()));
        return caf::actor{self};
      },
      [=](caf::get_atom) { return compat::state_of(self).total; },
      [=](caf::add_atom) -> caf::result<int> {
        compat::state_of(self).total += 100;
        if (plan.responds != reply::value && plan.responds != reply::error)
          respond(self, plan.responds, self->make_response_promise(), echo);
        end_turn(self, plan.ends, echo.local);
        if (plan.responds == reply::error)
          return caf::make_error(caf::sec::invalid_argument);
        if (plan.responds == reply::value)
          return 101;
        return caf::delegated<int>{};
      },
      [=](caf::join_atom) {
        *waiting = self->make_response_promise();
        if (plan.reached == route::timer)
          compat::send_after(self, caf::actor{self}, 100ms, 1.0);
        if (plan.reached == route::reminder)
          context_of(self).set_reminder("change", 100ms, 1.0);
        if (plan.reached == route::continuation)
          compat::request(self, echo.remote, caf::infinite, 1).then([=](int) {
            change_indirectly();
          });
        return caf::delegated<int>{};
      },
      [=](double) { change_indirectly(); },
  };
}

struct all_combinations : stored_entity_nodes {
  ~all_combinations() {
    for (const auto& client : clients)
      compat::send_exit(client, caf::exit_reason::kill);
    world.settle();
  }

  void open_accounts() {
    const auto echo = [](caf::event_based_actor*) {
      return caf::behavior{[](int number) { return number; }};
    };
    BOOST_REQUIRE(caller().facade().publish("echo", spawn_role(caller().sys(), echo)));
    world.advance(1s);
    host([known = echoes{spawn_role(owner().sys(), echo), owner().facade().find("echo").value()}](
             account_actor* self, int id) { return make_account(self, id, known); });
    for (int id = 0; id < combinations; ++id)
      activations.push_back(caller().ask<caf::actor>(subjects, id, caf::open_atom{}).value());
    world.advance(1s);
  }

  /// The application's own error also tells the caller that the turn has happened.
  caf::behavior call(caf::event_based_actor* self, int id) {
    const combination plan{id};
    const auto on_value = [this, id](int) { ++acknowledgments[id]; };
    const auto on_error = [this, id](const caf::error& failure) {
      ++(cause_of(failure) == errc::application_error ? acknowledgments : failures)[id];
    };
    compat::set_error_handler(
        *self, [=](caf::scheduled_actor*, caf::error& failure) { on_error(failure); });
    const bool is_direct = plan.reached == route::own_request || plan.reached == route::own_send;
    const auto& receiver = is_direct ? activations[static_cast<std::size_t>(id)] : subjects;
    const auto message = is_direct            ? caf::make_message(caf::add_atom{})
                         : plan.is_indirect() ? caf::make_message(id, caf::join_atom{})
                                              : caf::make_message(id, caf::add_atom{});
    if (plan.reached == route::type_send || plan.reached == route::own_send)
      compat::send(self, receiver, message);
    else
      compat::request(self, receiver, caf::infinite, message).then(on_value, on_error);
    return {on_value};
  }

  void change_all() {
    for (int id = 0; id < combinations; ++id)
      clients.push_back(spawn_role(
          caller().sys(), [this, id](caf::event_based_actor* self) { return call(self, id); }));
    world.settle();
    caller().facade().topic("news").value().publish(1.0);
    world.advance(1s);
  }

  /// A new cluster gets the rows as they are now, and nothing from the owner's memory.
  void check_totals_after_kill(const std::function<int(combination)>& expected_total) const {
    stored_entity_nodes successor;
    successor.store->rows = store->rows;
    successor.host([](account_actor* self, int id) { return make_account(self, id, {}); });
    for (int id = 0; id < combinations; ++id)
      BOOST_TEST(successor.ask(id, caf::get_atom{}).value() == expected_total(combination{id}),
                 name_of(id));
  }

  static std::string name_of(int id) {
    return "route " + std::to_string(id % routes) + ", reply "
           + std::to_string(id / routes % replies) + ", ending "
           + std::to_string(id / routes / replies);
  }

  std::vector<caf::actor> activations;
  std::vector<caf::actor> clients;
  std::map<int, int> acknowledgments;
  std::map<int, int> failures;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(response_path, all_combinations)

BOOST_AUTO_TEST_CASE(no_acknowledgment_leaves_before_the_commit_and_each_survives_a_kill) {
  open_accounts();
  store->is_down = true;
  change_all();
  for (int id = 0; id < combinations; ++id)
    BOOST_TEST(acknowledgments[id] == 0, name_of(id));
  store->is_down = false;
  world.advance(500ms);
  for (int id = 0; id < combinations; ++id) {
    const combination plan{id};
    if (!plan.may_be_overtaken())
      BOOST_TEST(acknowledgments[id] == (plan.is_acknowledged() ? 1 : 0), name_of(id));
    if (plan.reached != route::type_send && plan.reached != route::own_send)
      BOOST_TEST(acknowledgments[id] + failures[id] == 1, name_of(id));
  }
  check_totals_after_kill(&combination::total);
}

BOOST_AUTO_TEST_CASE(no_acknowledgment_leaves_if_another_owner_has_written) {
  options.restart_on_exception = false;
  open_accounts();
  for (auto& [key, row] : store->rows)
    row.tag += 1000;
  change_all();
  world.advance(6s);
  for (int id = 0; id < combinations; ++id)
    BOOST_TEST(acknowledgments[id] == 0, name_of(id));
  check_totals_after_kill([](combination) { return 1; });
}

BOOST_AUTO_TEST_CASE(a_deletion_waits_for_the_store_also_with_write_behind) {
  options.save_after = 500ms;
  open_accounts();
  store->is_down = true;
  change_all();
  for (int id = 0; id < combinations; ++id) {
    const combination plan{id};
    const bool is_early =
        plan.is_acknowledged() && plan.total() != 0 && plan.responds != reply::when_durable;
    if (!plan.may_be_overtaken())
      BOOST_TEST(acknowledgments[id] == (is_early ? 1 : 0), name_of(id));
  }
  store->is_down = false;
  world.advance(1s);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
