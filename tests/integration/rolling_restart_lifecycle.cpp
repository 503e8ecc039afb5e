// Nodes that are restarted one after the other while others ask their actors.
#include <atomic>
#include <chrono>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include <caf/event_based_actor.hpp>
#include <caf/response_promise.hpp>

#include "caf_gossip/caf_error.hpp"
#include "seam/sending.hpp"
#include "tests/integration/host.hpp"

namespace {

using namespace caf_gossip;
using namespace caf_gossip::test;

constexpr int workers = 4;
constexpr int restarts = 20;

/// Answers after some time, so that there are always open requests.
caf::behavior work(caf::event_based_actor* self, std::chrono::milliseconds takes) {
  const auto open = std::make_shared<std::vector<caf::response_promise>>();
  return {[=](int) {
            open->push_back(self->make_response_promise());
            if (open->size() == 1)
              compat::send_after(self, self, takes, caf::tick_atom{});
            return open->back();
          },
          [=](caf::tick_atom) {
            for (auto& one : std::exchange(*open, {}))
              one.deliver(1);
          }};
}

/// Actors of one node that ask one request after the other.
class clients {
public:
  clients(host& on, int count, const routing_policy& how = {})
      : counted_(std::make_shared<tally>()) {
    const auto router = on.facade().router("worker", how, {.wait = patience}).value();
    counted_->running = count;
    for (int i = 0; i < count; ++i)
      on.sys().spawn<caf::hidden>(ask, router, counted_);
  }

  [[nodiscard]] int answered() const { return counted_->answered; }
  [[nodiscard]] int failed() const { return counted_->failed; }

  /// Waits for the last answers. CAF may hang if a system ends while its actors ask each other.
  void end() {
    counted_->goes_on = false;
    BOOST_REQUIRE(eventually([this] { return counted_->running == 0; }));
  }

private:
  struct tally {
    std::atomic<bool> goes_on = true;
    std::atomic<int> running = 0;
    std::atomic<int> answered = 0;
    std::atomic<int> failed = 0;
  };

  static void ask(caf::event_based_actor* self, const caf::actor& whom,
                  const std::shared_ptr<tally>& counted) {
    const auto next = [=] {
      if (counted->goes_on)
        ask(self, whom, counted);
      else
        --counted->running;
    };
    compat::request(self, whom, caf::infinite, 1)
        .then(
            [=](int) {
              ++counted->answered;
              next();
            },
            [=](const caf::error& why) {
              BOOST_TEST_MESSAGE("a request has failed: " << from_caf(why).text);
              ++counted->failed;
              next();
            });
  }

  std::shared_ptr<tally> counted_;
};

/// A node with a worker and a client, or with neither.
struct member {
  std::unique_ptr<host> node;
  std::unique_ptr<clients> asking;
};

member start(const std::string& id, const std::string& seed = {}) {
  options with{{"node-id", caf::config_value{id}},
               {"leave-timeout", span(patience)},
               // However slow this machine is, nobody looks dead.
               {"suspicion-timeout", span(patience)}};
  if (!seed.empty())
    with.emplace_back("seeds", list({seed}));
  member result{std::make_unique<host>(with, true), nullptr};
  auto node = result.node->facade();
  if (!seed.empty())
    BOOST_REQUIRE(
        node.publish("worker", result.node->sys().spawn<caf::hidden>(work, 2ms)).has_value());
  BOOST_REQUIRE(node.start().has_value());
  const auto joined = node.await_joined(patience);
  BOOST_REQUIRE_MESSAGE(joined, (joined ? "" : joined.error().text));
  if (!seed.empty())
    result.asking = std::make_unique<clients>(*result.node, 2);
  return result;
}

} // namespace

BOOST_AUTO_TEST_SUITE(rolling_restart_lifecycle)

BOOST_AUTO_TEST_CASE(fails_no_request) {
  const auto front = start("front");
  const auto seed = front.node->address();
  const auto name_of = [](int number) { return "worker " + std::to_string(number % workers); };
  const auto finds_all = [&] {
    return eventually([&] { return front.node->facade().find_all("worker")->size() == workers; });
  };
  std::vector<member> all;
  for (int i = 0; i < workers; ++i)
    all.push_back(start(name_of(i), seed));
  BOOST_REQUIRE(finds_all());
  clients outside{*front.node, 20};
  clients with_jobs{*front.node, 8, route::idle{}};
  for (int i = 0; i < restarts; ++i) {
    const auto before = outside.answered();
    BOOST_REQUIRE(eventually([&] { return outside.answered() > before + 200; }));
    auto& next = all[static_cast<std::size_t>(i % workers)];
    // Half of the nodes leave while they have clients, the others when their actor system ends.
    if (i % 2 == 0)
      BOOST_TEST(next.node->facade().stop(patience).has_value());
    next.asking->end();
    BOOST_TEST(next.asking->failed() == 0);
    next.node.reset();
    next = start(name_of(i), seed);
    BOOST_REQUIRE(finds_all());
  }
  for (const auto& one : all)
    one.asking->end();
  outside.end();
  with_jobs.end();
  BOOST_TEST(with_jobs.failed() == 0);
  BOOST_TEST(with_jobs.answered() > restarts);
  BOOST_TEST(outside.failed() == 0);
  BOOST_TEST_MESSAGE(outside.answered() << " requests of 20 clients were answered");
}

BOOST_AUTO_TEST_SUITE_END()
