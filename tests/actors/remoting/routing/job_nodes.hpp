/// Nodes with workers that answer when a test tells them to.
#pragma once

#include <algorithm>
#include <cstddef>
#include <deque>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/response_promise.hpp>

#include "seam/sending.hpp"
#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

struct job_nodes : reaching_nodes {
  struct worker {
    caf::actor handle;
    std::vector<int> seen;
    std::deque<std::pair<caf::response_promise, int>> open;
  };

  std::deque<worker> workers;
  /// What has become of each job: "open", "done", "not delivered" or "unknown".
  std::map<int, std::string> fate;
  std::map<int, errc> code;

  ~job_nodes() {
    for (auto& one : askers_)
      kill(world, one);
    // With CAF 1.x a dropped promise responds, and then its worker may get a waiting job.
    const auto is_busy = [](const worker& hired) { return !hired.open.empty(); };
    while (std::ranges::any_of(workers, is_busy)) {
      for (auto& hired : workers)
        hired.open.clear();
      world.settle();
    }
  }

  void publish(std::size_t node, const caf::actor& who, const std::string& name = "worker") {
    BOOST_REQUIRE(facade(node).publish(name, who).has_value());
    world.advance(200ms);
  }

  worker& hire(std::size_t node) {
    auto& one = workers.emplace_back();
    one.handle = spawn_role(nodes[node]->sys(), [&one](caf::event_based_actor* self) {
      return caf::behavior{[&one, self](int job) {
                             one.seen.push_back(job);
                             return one.open.emplace_back(self->make_response_promise(), job).first;
                           },
                           [&one](caf::ok_atom) {
                             one.open.at(0).first.deliver(one.open.at(0).second + 1);
                             one.open.pop_front();
                           },
                           [self](caf::close_atom) { self->quit(); }};
    });
    publish(node, one.handle);
    return one;
  }

  /// Lets a worker answer its oldest job.
  void finish(const worker& who) {
    compat::tell(who.handle, caf::ok_atom{});
    world.settle();
  }

  /// Asks from the first node.
  void ask(const caf::actor& whom, int job) {
    fate[job] = "open";
    askers_.push_back(spawn_role(nodes[0]->sys(), [=, this](caf::event_based_actor* self) {
      compat::request(self, whom, caf::infinite, job)
          .then([=, this](int answer) { fate[job] = answer == job + 1 ? "done" : "wrong"; },
                [=, this](const caf::error& why) {
                  fate[job] = not_delivered(why) ? "not delivered" : "unknown";
                  code[job] = from_caf(why).code;
                });
    }));
    world.settle();
  }

  void give(const caf::actor& whom, const std::vector<int>& jobs) {
    for (const int job : jobs)
      ask(whom, job);
  }

  caf::actor router(routing_policy how, const routing_limits& limits = {}) {
    return facade(0).router("worker", std::move(how), limits).value();
  }

  caf::node_id system_of(std::size_t node) { return nodes[node]->sys().node(); }

private:
  std::vector<caf::actor> askers_;
};

} // namespace caf_gossip::test
