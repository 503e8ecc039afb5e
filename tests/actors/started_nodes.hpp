/// Whole nodes that have found each other.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <caf/event_based_actor.hpp>

#include "tests/support/actors/deterministic_actors.hpp"

namespace caf_gossip::test {

inline byte_buffer bytes_of(std::string_view text) {
  return {text.begin(), text.end()};
}

/// Starts nodes named "a", "b", "c" ... in virtual time.
struct started_nodes {
  explicit started_nodes(std::size_t count, const settings& options = {}) {
    for (std::size_t i = 0; i < count; ++i)
      add(options);
    BOOST_REQUIRE(world.advance_until([&] { return know_each_other(); }, 10s));
    world.advance(1s);
  }

  virtual_node& add(settings options = {}) {
    if (!nodes.empty())
      options.push_back(deterministic_actors::through_first());
    nodes.push_back(&world.add(std::string(1, static_cast<char>('a' + nodes.size())), options));
    BOOST_REQUIRE(nodes.back()->start().code() == errc::none);
    return *nodes.back();
  }

  [[nodiscard]] bool know_each_other() {
    for (auto* one : nodes)
      if (one->facade().members().size() != nodes.size()
          || one->facade().state_holders().peers + 1 != nodes.size())
        return false;
    return true;
  }

  virtual_node& operator[](std::size_t i) { return *nodes.at(i); }
  cluster facade(std::size_t i) { return nodes.at(i)->facade(); }

  /// What node `reader` sees of the member `whose`, as text; "-" when there is none.
  std::string seen(std::size_t reader, const node_id& whose, std::string_view key) {
    const auto value = facade(reader).get_state(whose, key);
    return value ? std::string{value->value.begin(), value->value.end()} : "-";
  }

  void cut_off(std::size_t one) {
    for (auto* another : nodes)
      if (another != nodes[one]) {
        world.network.cut(nodes[one]->where(), another->where());
        world.network.cut(another->where(), nodes[one]->where());
      }
  }

  void reconnect(std::size_t one) {
    for (auto* another : nodes) {
      world.network.mend(nodes[one]->where(), another->where());
      world.network.mend(another->where(), nodes[one]->where());
    }
  }

  deterministic_actors world;
  std::vector<virtual_node*> nodes;
};

struct two_nodes : started_nodes {
  two_nodes() : started_nodes(2) {}
};

struct three_nodes : started_nodes {
  three_nodes() : started_nodes(3) {}
};

// -- their actors ---------------------------------------------------------------------------------

/// Answers a number with the next one, and a text not at all. Remembers both.
struct counting_actor {
  std::vector<int> numbers;
  std::vector<std::string> texts;

  caf::actor in(virtual_node& on) {
    return spawn_role(on.sys(), [this](caf::event_based_actor* self) {
      return caf::behavior{[this](int number) {
                             numbers.push_back(number);
                             return number + 1;
                           },
                           [this, self](const std::string& text) {
                             texts.push_back(text);
                             return unanswered(self);
                           }};
    });
  }
};

/// Nodes whose actors reach each other.
struct reaching_nodes : started_nodes {
  explicit reaching_nodes(std::size_t count = 3)
      : started_nodes(count, {{"actors-enabled", caf::config_value{true}}}) {}
};

inline void kill(deterministic_actors& world, caf::actor& who) {
  compat::send_exit(who, caf::exit_reason::kill);
  who = nullptr;
  world.settle();
}

} // namespace caf_gossip::test
