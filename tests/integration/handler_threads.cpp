// Where the handlers of remote messages run, and when their messages leave.
#include <atomic>
#include <chrono>
#include <cstddef>
#include <exception>
#include <functional>
#include <future>
#include <memory>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include <boost/test/unit_test.hpp>

#include <caf/event_based_actor.hpp>
#include <caf/logger.hpp>
#include <caf/scoped_actor.hpp>

#include "actors/cluster/compat/error_number.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/remoting/delivery/flush_soon.hpp"
#include "actors/remoting/delivery/inline_dispatcher.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/links/letters.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "actors/remoting/messages/topic_messages.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/entities.hpp"
#include "seam/errors.hpp"
#include "seam/mailbox.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"
#include "test_seam/thread_hook.hpp"
#include "tests/integration/host.hpp"

namespace caf_gossip::test {

namespace {

using configurator = std::function<void(caf::actor_system_config&)>;

thread_local bool is_hooked = false;
std::atomic<int> hooked_threads = 0;

struct marking_hook final : thread_hook {
  void on_thread_start() override {
    is_hooked = true;
    ++hooked_threads;
  }
  void thread_terminates() override { --hooked_threads; }
};

/// Two nodes with two workers each.
struct node_pair {
  explicit node_pair(const std::string& dispatch, const configurator& configure = {})
      : server({{"actors-dispatch", caf::config_value{dispatch}}}, true, configure) {
    BOOST_REQUIRE(server.facade().start().has_value());
    client = std::make_unique<host>(options{{"seeds", list({server.address()})}}, true);
    BOOST_REQUIRE(client->facade().start().has_value());
  }

  /// Returns the client's handle of a new actor on the server.
  caf::actor serve(const std::function<int(int)>& handler) {
    const auto name = "actor" + std::to_string(++actors);
    const auto role = [handler](caf::event_based_actor*, int) {
      return caf::behavior{[handler](int number) { return handler(number); }};
    };
    BOOST_REQUIRE(server.facade().publish(name, server.sys().spawn<caf::hidden>(role, 0)));
    return client->facade().await(name, patience).value();
  }

  [[nodiscard]] int ask(const caf::actor& target) const {
    const caf::scoped_actor self{client->sys()};
    int result = -1;
    compat::request(self, target, patience, 0)
        .receive([&](int x) { result = x; }, [](const caf::error&) {});
    return result;
  }

  /// Does the server's node service respond to the client? It refuses an empty subscription.
  [[nodiscard]] bool reaches_node_service() const {
    auto& peers = entity_services::of(client->sys())->directory()->remote();
    const auto gate = peers.link_to(server.facade().self().id)->proxy_of(remoting::gate_number, {});
    const caf::scoped_actor self{client->sys()};
    auto code = errc::none;
    compat::request(self, caf::actor_cast<caf::actor>(gate), patience, client_subscription{})
        .receive([] {}, [&](const caf::error& reason) { code = from_caf(reason).code; });
    return code == errc::invalid_argument;
  }

  host server;
  std::unique_ptr<host> client;
  int actors = 0;
};

/// Occupies workers until it is destroyed.
class busy_workers {
public:
  busy_workers(caf::actor_system& sys, int count) {
    const auto started = std::make_shared<std::atomic<int>>(0);
    for (int i = 0; i < count; ++i)
      sys.spawn(
          [started, end = end_](caf::event_based_actor*, int) {
            ++*started;
            end.wait();
          },
          0);
    BOOST_REQUIRE(eventually([&] { return *started == count; }));
  }
  ~busy_workers() { release_.set_value(); }
  busy_workers(const busy_workers&) = delete;
  busy_workers& operator=(const busy_workers&) = delete;

  [[nodiscard]] std::shared_future<void> end() const { return end_; }

private:
  std::promise<void> release_;
  std::shared_future<void> end_ = release_.get_future().share();
};

/// A connection that counts its flushes.
struct flush_counter final : net::letter_stream {
  expected<bool> send(wire::letter, std::vector<char>&) override { return true; }
  void flush() override { ++flushes; }
  void later(std::function<void()>) override {}
  void close(const std::string&) override {}

  std::atomic<int> flushes = 0;
};

struct rethrowing_actor final : caf::event_based_actor {
  using caf::event_based_actor::event_based_actor;

  caf::behavior make_behavior() override {
    set_exception_handler(
        [](std::exception_ptr& thrown) -> caf::error { std::rethrow_exception(thrown); });
    return {[](int) { throw std::runtime_error{"handler"}; }};
  }
};

/// Runs the receivers of one message each as a reader thread does.
void dispatch_to(caf::actor_system& sys, const std::vector<caf::actor>& receivers) {
  inline_dispatcher dispatcher{&sys};
  for (const auto& receiver : receivers)
    compat::enqueue(receiver, nullptr, caf::make_message_id(), caf::make_message(0), &dispatcher);
  dispatcher.take()->run();
}

} // namespace

BOOST_AUTO_TEST_SUITE(handler_threads)

BOOST_AUTO_TEST_CASE(have_the_hooks_and_the_logger_of_the_system) {
  {
    node_pair nodes{"inline", [](auto& cfg) { cfg.template add_thread_hook<marking_hook>(); }};
    const auto probe = nodes.serve([](int) {
      return (is_hooked ? 1 : 0) + (caf::logger::current_logger() != nullptr ? 2 : 0);
    });
    for (int i = 0; i < 50; ++i)
      BOOST_REQUIRE_EQUAL(nodes.ask(probe), 3);
  }
  BOOST_TEST(eventually([] { return hooked_threads == 0; }));
}

BOOST_AUTO_TEST_CASE(are_only_the_workers_if_max_threads_is_set) {
  std::atomic<int> calls = 0;
  node_pair nodes{"auto"};
  const auto counter = nodes.serve([&](int) { return ++calls; });
  BOOST_REQUIRE_EQUAL(nodes.ask(counter), 1);
  {
    const busy_workers busy{nodes.server.sys(), 2};
    compat::tell(counter, 0);
    BOOST_TEST(!eventually([&] { return calls > 1; }, 300ms));
  }
  BOOST_TEST(nodes.ask(counter) == 3);
}

BOOST_AUTO_TEST_CASE(of_the_node_service_need_no_worker_and_no_free_reader) {
  for (const auto* dispatch : {"auto", "inline"}) {
    std::atomic<bool> has_begun = false;
    node_pair nodes{dispatch};
    BOOST_REQUIRE_EQUAL(nodes.ask(nodes.serve([](int) { return 1; })), 1);
    std::promise<void> release;
    const auto blocker = nodes.serve([&, end = release.get_future().share()](int) {
      has_begun = true;
      end.wait();
      return 0;
    });
    // A blocked handler has either the reader thread or a worker, and this takes the other worker.
    const busy_workers busy{nodes.server.sys(), 1};
    compat::tell(blocker, 0);
    BOOST_TEST(eventually([&] { return has_begun.load(); }));
    nodes.server.sys().spawn([end = busy.end()](caf::event_based_actor*, int) { end.wait(); }, 0);
    for (int i = 0; i < 20; ++i)
      BOOST_TEST(nodes.reaches_node_service(), dispatch);
    release.set_value();
  }
}

BOOST_AUTO_TEST_CASE(of_the_node_service_include_the_reader) {
  host node{{}, true};
  BOOST_REQUIRE(node.facade().start().has_value());
  auto& module = *cluster_module::of(node.sys());
  const auto gate = entity_services::of(node.sys())
                        ->directory()
                        ->wire()
                        ->exposed()
                        .find(remoting::gate_number)
                        .who;
  const caf::scoped_actor self{node.sys()};
  compat::request(self, caf::actor_cast<caf::actor>(gate), patience, client_subscription{})
      .receive([] {}, [](const caf::error&) {});
  std::promise<void> release;
  const auto blocked = std::make_shared<std::promise<void>>();
  module.service_thread()->set_alarm(self->id(), time_point{},
                                     [blocked, end = release.get_future().share()] {
                                       blocked->set_value();
                                       end.wait();
                                     });
  blocked->get_future().wait();
  const auto content = std::make_shared<bool>();
  inline_dispatcher dispatcher{&node.sys()};
  compat::enqueue(gate, nullptr, caf::message_id{caf::message_id::request_id_mask}.response_id(),
                  caf::make_message(directory_call{[content] {}}), &dispatcher);
  if (const auto batch = dispatcher.take())
    batch->run();
  BOOST_TEST(content.use_count() == 1); // The node service has consumed the message.
  release.set_value();
}

BOOST_AUTO_TEST_CASE(of_remote_spawns_do_not_block_the_node_service) {
  static std::atomic<int> stage = 0;
  struct slow_actor : caf::event_based_actor {
    explicit slow_actor(caf::actor_config& cfg) : caf::event_based_actor(cfg) {
      stage = 1;
      stage.wait(1);
    }
  };
  for (const auto* dispatch : {"auto", "inline"}) {
    stage = 0;
    node_pair nodes{dispatch, [](auto& cfg) { cfg.template add_actor_type<slow_actor>("slow"); }};
    BOOST_REQUIRE_EQUAL(nodes.ask(nodes.serve([](int) { return 1; })), 1);
    auto spawned = std::async(std::launch::async, [&] {
      const auto member = nodes.server.facade().self().id;
      return nodes.client->facade().spawn_on(member, "slow", {}, {}, 5 * patience).has_value();
    });
    BOOST_TEST(eventually([] { return stage == 1; }));
    BOOST_TEST(nodes.reaches_node_service(), dispatch);
    stage = 2;
    stage.notify_all();
    BOOST_TEST(spawned.get());
  }
}

BOOST_AUTO_TEST_CASE(follow_the_settings) {
  const auto derive = [](const std::string& dispatch, bool is_limited) {
    caf::actor_system_config system_cfg;
    compat::set_policy(system_cfg, "sharing");
    if (is_limited)
      system_cfg.set(compat::option_name("scheduler.max-threads"), 2);
    caf::actor_system sys{system_cfg};
    config cfg;
    cfg.actors_dispatch = dispatch;
    cfg.actors_reader_threads = 7;
    net::letter_config connections;
    configure_threads(sys, cfg, connections);
    BOOST_TEST(connections.reader_threads == 7U);
    return connections.runs_work_inline;
  };
  BOOST_TEST(derive("auto", false));
  BOOST_TEST(!derive("auto", true));
  BOOST_TEST(derive("inline", true));
  BOOST_TEST(!derive("scheduler", false));
}

BOOST_AUTO_TEST_CASE(give_an_actor_no_more_than_max_throughput_in_a_turn) {
  struct recording_job final : compat::job {
    resume_result resume(detail::execution_unit*, std::size_t messages) override {
      granted = messages;
      return awaiting_message;
    }

    std::atomic<std::size_t> granted = 0;
  } job;
  host node{
      {}, false, [](auto& cfg) { cfg.set(compat::option_name("scheduler.max-throughput"), 3); }};
  inline_dispatcher dispatcher{&node.sys()};
  job.ref();
  dispatcher.exec_later(&job);
  dispatcher.take()->run();
  BOOST_TEST(eventually([&] { return job.granted == 3; }));
}

BOOST_AUTO_TEST_CASE(flush_after_the_batch_and_not_after_each_actor) {
  const auto stream = std::make_shared<flush_counter>();
  std::atomic<int> flushes_seen = -1;
  host node;
  const auto sender = [&](caf::event_based_actor* self, int) {
    return caf::behavior{[&, self](int) {
      flush_soon(stream, node.sys(), nullptr);
      flush_soon(stream, node.sys(), self->context());
      flushes_seen = stream->flushes.load();
    }};
  };
  const busy_workers busy{node.sys(), 2};
  dispatch_to(node.sys(), {node.sys().spawn<caf::hidden + caf::lazy_init>(sender, 0)});
  BOOST_TEST(flushes_seen == 0);
  BOOST_TEST(stream->flushes == 2);
}

BOOST_AUTO_TEST_CASE(survive_an_exception_that_caf_lets_escape) {
  host node;
  const caf::scoped_actor self{node.sys()};
  const auto thrower = node.sys().spawn<rethrowing_actor, caf::lazy_init>();
  self->monitor(thrower);
  dispatch_to(node.sys(), {thrower});
  caf::error reason;
  self->receive([&](const caf::down_msg& msg) { reason = msg.reason; },
                caf::after(patience) >> [] {});
  const auto expected_reason = compat::error_of(unhandled_exception);
  BOOST_TEST((reason && reason.category() == expected_reason.category()
              && reason.code() == expected_reason.code()));
}

BOOST_AUTO_TEST_CASE(hold_up_no_burst_while_all_workers_are_busy) {
  constexpr int burst = 50;
  std::atomic<int> calls = 0;
  node_pair nodes{"inline"};
  const auto counter = nodes.serve([&](int) { return ++calls; });
  auto& sys = nodes.client->sys();
  BOOST_REQUIRE_EQUAL(nodes.ask(counter), 1);
  const busy_workers busy{sys, 1};
  const auto send_and_block = [counter, end = busy.end()](caf::event_based_actor* self, int) {
    for (int i = 0; i < burst; ++i)
      compat::send(self, counter, i);
    end.wait();
  };
  sys.spawn(send_and_block, 0);
  BOOST_REQUIRE(eventually([&] { return calls == 1 + burst; }));
  sys.spawn<caf::detached>(send_and_block, 0);
  BOOST_TEST(eventually([&] { return calls == 1 + 2 * burst; }));
}

BOOST_AUTO_TEST_CASE(entities_with_backlogs_share_the_workers) {
  constexpr int entities = 8;
  constexpr int backlog = 1000;
  std::atomic<int> started = 0;
  std::atomic<int> finished = 0;
  std::atomic<int> finished_early = 0;
  host node{{}, true};
  BOOST_REQUIRE(node.facade().start().has_value());
  const auto factory = [&](caf::stateful_actor<int>* self, int) -> caf::behavior {
    return {[&, self](int) {
      const auto count = ++compat::state_of(self);
      started += count == 1 ? 1 : 0;
      if (started < entities) {
        std::this_thread::sleep_for(std::chrono::milliseconds{4});
        finished_early += count == backlog ? 1 : 0;
      }
      finished += count == backlog ? 1 : 0;
    }};
  };
  const auto busy = node.facade().entities<int>("busy", factory, {.wait = patience}).value();
  for (int message = 0; message < entities * backlog; ++message)
    compat::tell(busy, message / backlog, 0);
  BOOST_TEST(eventually([&] { return finished == entities; }));
  BOOST_TEST(finished_early == 0);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
