// What the documents of 78c9fd3 offer to programs: its README.md, docs/actors.md and
// docs/sharing-state.md. Do not bring it up to date: it shows that such programs go on working.

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <string>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/group.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <caf_gossip/base/event_stamp.hpp>
#include <caf_gossip/base/signatures/entry_signature.hpp>
#include <caf_gossip/caf_error.hpp>
#include <caf_gossip/cluster.hpp>
#include <caf_gossip/membership/members/shared_record.hpp>
#include <caf_gossip/messages.hpp>
#include <caf_gossip/remote.hpp>

using namespace std::chrono_literals;

namespace {

using doubler = caf::typed_actor<caf::replies_to<int>::with<int>>;

void require(bool holds, const std::string& what) {
  if (holds)
    return;
  std::cerr << "failed: " << what << '\n';
  std::exit(1);
}

struct load {
  int jobs = 0;
};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, load& x) {
  return f(x.jobs);
}

doubler::behavior_type doubling(doubler::pointer, int factor) {
  return {[factor](int number) { return factor * number; }};
}

caf::behavior greeter(caf::event_based_actor*, const std::string& node) {
  return {[node](const std::string& name) { return "hello " + name + ", this is " + node; }};
}

/// Uses a doubler wherever it runs, and quits when it has the answer.
caf::behavior user(caf::event_based_actor* self, const caf_gossip::cluster& cluster) {
  cluster.watch("doubler", self);
  return {
      [=](const caf_gossip::actor_up& found) {
        self->request(found.as<doubler>(), 5s, 21).then([=](int answer) {
          std::cout << answer << " from " << found.member.id << std::endl;
          self->quit();
        });
      },
      [=](const caf_gossip::actor_down& gone) { std::cout << gone.name << " is gone\n"; },
  };
}

/// Is not hidden, and quits with the node.
caf::behavior watcher(caf::event_based_actor* self, const caf_gossip::cluster& cluster,
                      const caf::actor& observer) {
  self->set_default_handler(caf::drop);
  cluster.subscribe(self, caf_gossip::start_with::snapshot);
  cluster.subscribe_state(self, "load", caf_gossip::start_with::snapshot);
  cluster.subscribe_prefix(self, "topic");
  cluster.monitor_node(self, "nobody");
  return {
      [=](const caf_gossip::gossip_update& what) { self->send(observer, what.key); },
      [=](const caf_gossip::node_down& gone) { self->send(observer, gone.member.id); },
      [=](const caf_gossip::shutdown&) { self->quit(); },
  };
}

/// What a node of that version has left in its `state-dir`.
std::string stored_folder() {
  std::string folder = (std::filesystem::temp_directory_path() / "gossip-XXXXXX").string();
  require(::mkdtemp(folder.data()) != nullptr, "make a folder");
  std::ofstream{folder + "/node.json"} << R"({
  "cluster": "caf-gossip",
  "format": 1,
  "incarnation": 1797845257457246,
  "keys": {},
  "members": [],
  "node": "a"
})";
  return folder;
}

struct node_config : caf::actor_system_config {
  explicit node_config(const std::string& folder) {
    set("scheduler.policy", caf::atom("sharing"));
    caf_gossip::load_remote(*this);
    set("gossip.state-dir", folder);
    set("gossip.roles", std::vector<std::string>{"worker"});
  }
};

void greet(caf::scoped_actor& self, const caf_gossip::cluster& cluster) {
  const auto greeters = cluster.router("greeter");
  for (int i = 0; i < 4; ++i)
    self->request(*greeters, 5s, "world")
        .receive(
            [](const std::string& answer) { std::cout << answer << std::endl; },
            [](const caf::error& why) { require(false, to_string(caf_gossip::from_caf(why))); });
}

void talk(caf::actor_system& sys, caf_gossip::cluster& cluster) {
  caf::scoped_actor self{sys};
  sys.spawn(watcher, cluster, caf::actor{self});
  self->receive([](const std::string& gone) { require(gone == "nobody", "monitor a node"); });
  const auto topic = sys.groups().get("cluster", "orders");
  require(static_cast<bool>(topic), "have a topic");
  const auto one = cluster.singleton("one", [](caf::actor_system& host) {
    return host.spawn<caf::hidden>(greeter, std::string{"one"});
  });
  self->request(*one, 10s, "you")
      .receive([](const std::string&) {}, [](const caf::error&) { require(false, "singleton"); });
  require(cluster.members("worker").size() == 1, "have a role");
  require(cluster.set("load", load{7}).has_value(), "publish a value");
  require(cluster.get<load>("load")->size() == 1, "read it");
  require(cluster.await_converged(10s).has_value(), "be sure of it");
  self->request(cluster.membership(), 5s, caf_gossip::get_membership{})
      .receive([](const caf_gossip::membership_snapshot& now) { require(now.joined, "be joined"); },
               [](const caf::error&) { require(false, "ask the membership"); });
  greet(self, cluster);
}

} // namespace

int main(int argc, char** argv) {
  const auto folder = stored_folder();
  node_config cfg{folder};
  if (auto error = cfg.parse(argc, argv))
    return std::cerr << caf_gossip::explain(error) << '\n', 2;
  if (cfg.cli_helptext_printed)
    return 0;
  caf::actor_system sys{cfg};
  auto cluster = caf_gossip::cluster::of(sys);
  const auto joined = cluster.start().and_then([&] { return cluster.await_joined(10s); });
  if (!joined)
    return std::cerr << to_string(joined.error()) << '\n', 1;
  require(cluster.self().id == "a", "have its name from the last run");
  std::filesystem::remove_all(folder);
  const auto mine = sys.spawn<caf::hidden>(greeter, cluster.self().id);
  cluster.publish("greeter", mine);
  cluster.publish("doubler", sys.spawn<caf::hidden>(doubling, 2));
  talk(sys, cluster);
  caf::scoped_actor self{sys};
  const auto done = sys.spawn(user, cluster);
  self->wait_for(done);
  cluster.stop();
  return 0;
}
