/// A member or client of topics_test.py. It responds to each line of its input with one line.
///
/// scripts/check_released runs the previous release's build of this file with today's script, so
/// its commands and output must stay compatible.
#include <chrono>
#include <iostream>
#include <map>
#include <sstream>
#include <stdexcept>
#include <string>
#include <type_traits>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/stateful_actor.hpp>

#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities.hpp"
#include "seam/errors.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"
#include "test_seam/subscriptions.hpp"
#include "test_seam/types.hpp"

namespace {

namespace compat = caf_gossip::compat;
using caf_gossip::test::native_topic;
using namespace std::chrono_literals;

template <class T>
T checked(caf_gossip::expected<T> result) {
  if (!result)
    throw std::runtime_error{result.error().text};
  if constexpr (!std::is_void_v<T>)
    return std::move(*result);
}

struct tally {
  int count = 0;
  int last = 0;
  /// Duplicates, and messages that were overtaken.
  int disorder = 0;
};

CAF_GOSSIP_TEST_FIELDS(tally, x.count, x.last, x.disorder)

struct tallies {
  std::map<std::string, tally> by_stream;
};

CAF_GOSSIP_TEST_FIELDS(tallies, x.by_stream)

caf::behavior count_messages(caf::stateful_actor<tallies>* self) {
  return {[self](const std::string& stream, int number) {
            auto& seen = compat::state_of(self).by_stream[stream];
            ++seen.count;
            seen.disorder += number <= std::exchange(seen.last, number) ? 1 : 0;
          },
          [self](const std::string& stream) {
            const auto& seen = compat::state_of(self).by_stream[stream];
            return std::to_string(seen.count) + ',' + std::to_string(seen.last) + ','
                   + std::to_string(seen.disorder) + ' ';
          }};
}

caf::behavior make_actor(caf::stateful_actor<tallies>* self, const native_topic& topic) {
  topic.subscribe(self);
  return count_messages(self);
}

caf::behavior make_entity(caf::stateful_actor<tallies>* self, int /*id*/) {
  checked(checked(caf_gossip::cluster::of(self->system()).topic("numbers")).subscribe(self));
  return count_messages(self);
}

struct publisher_state {
  int published = 0;
  int limit = 0;
};

/// Publishes 1, 2, 3 and so on until it is closed, and then responds with the last number. It
/// pauses when its credit is used up; a number renews the credit for that many seconds.
caf::behavior make_publisher(caf::stateful_actor<publisher_state>* self, const native_topic& topic,
                             const std::string& stream, int per_second) {
  auto& state = compat::state_of(self);
  compat::send(self, self, caf::tick_atom{});
  return {[=, &state](caf::tick_atom) {
            if (state.published < state.limit)
              topic.publish(stream, ++state.published);
            compat::send_after(self, self, 1'000'000us / per_second, caf::tick_atom{});
          },
          [per_second, &state](int seconds) {
            state.limit = state.published + (seconds * per_second);
            return std::to_string(state.published);
          },
          [self, &state](caf::close_atom) {
            self->quit();
            return std::to_string(state.published);
          }};
}

class topic_node {
public:
  explicit topic_node(caf::actor_system& sys)
      : node_(caf_gossip::cluster::of(sys)), topic_(sys, "numbers"), self_(sys) {}

  std::string run(const std::string& line) {
    std::string command;
    std::string stream;
    int count = 0;
    std::istringstream{line} >> command >> stream >> count;
    std::string result;
    if (command == "start") {
      checked(node_.start());
      checked(node_.await_joined(1h));
      result = to_string(node_.self().address);
    } else if (command == "host") {
      checked(node_.entities<int>("listener", make_entity, {.wait = 1h, .copies = 1}));
    } else if (command == "join") {
      subscriber_ = self_->system().spawn<caf::hidden>(make_actor, topic_);
    } else if (command == "publish") {
      publish(stream, count);
    } else if (command == "credit") {
      result = ask(publisher_, count);
    } else if (command == "halt") {
      result = ask(std::exchange(publisher_, nullptr), caf::close_atom{});
    } else if (command == "actor") {
      result = ask(subscriber_, stream);
    } else if (command == "entities") {
      const auto entities = checked(node_.entities<int>("listener"));
      for (int id = 0; id < count; ++id)
        result += ask(entities, id, stream);
    } else if (command == "owned") {
      for (const auto& host : checked(node_.entities_of("listener")))
        result += host.member == node_.self().id ? std::to_string(host.running) : "";
    } else if (command == "members") {
      for (const auto& member : node_.members())
        result += member.id + ' ';
    } else if (command == "stop") {
      checked(node_.stop());
    }
    return result;
  }

private:
  void publish(const std::string& stream, int per_second) {
    publisher_ = self_->system().spawn<caf::hidden>(make_publisher, topic_, stream, per_second);
  }

  template <class... Values>
  std::string ask(const caf::actor& receiver, const Values&... values) {
    std::string result = "failed ";
    compat::request(self_, receiver, 60s, values...)
        .receive([&](std::string& response) { result = std::move(response); },
                 [&](const caf::error& failure) {
                   std::cerr << "topic_node: " << compat::render(self_->system(), failure) << '\n';
                 });
    return result;
  }

  caf_gossip::cluster node_;
  native_topic topic_;
  caf::scoped_actor self_;
  caf::actor subscriber_;
  caf::actor publisher_;
};

} // namespace

int main(int argc, char** argv) try {
  caf::actor_system_config cfg;
  compat::set_policy(cfg, "sharing");
  cfg.set(compat::option_name("scheduler.max-threads"), 2);
  caf_gossip::load(cfg);
  checked(caf_gossip::parse(cfg, argc, argv));
  caf::actor_system sys{cfg};
  topic_node node{sys};
  for (std::string line; std::getline(std::cin, line);)
    std::cout << node.run(line) << std::endl;
} catch (const std::exception& failure) {
  std::cerr << "topic_node: " << failure.what() << '\n';
  return 2;
}
