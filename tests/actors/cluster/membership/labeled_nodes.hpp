/// Three members with roles and labels.
#pragma once

#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

using texts = std::vector<std::string>;

inline settings described_by(const texts& roles, const texts& labels) {
  return {{"roles", caf::config_value{roles}}, {"labels", caf::config_value{labels}}};
}

/// "a" is the oldest member, and has neither roles nor labels. The workers "b" and "c" follow.
struct labeled_nodes : started_nodes {
  labeled_nodes() : started_nodes(1) {
    for (const auto& labels : {texts{"gpu=a100", "rack=1"}, texts{"rack=1"}}) {
      add(described_by({"worker"}, labels));
      BOOST_REQUIRE(world.advance_until([this] { return know_each_other(); }));
      world.advance(1s);
    }
  }

  virtual_node& node = *nodes[0];
  cluster sut = node.facade();

  member_ref ref(std::size_t index) { return facade(index).self(); }

  /// Sends a request to the node actor of a member.
  template <class Result = void, class Request>
  answer<Result> ask(Request request, std::size_t index = 0) {
    return nodes[index]->ask<Result>(facade(index).node_actor(), std::move(request));
  }

  void relabel(std::size_t index, change_labels change) {
    BOOST_REQUIRE(ask(std::move(change), index).code() == errc::none);
    world.advance(2s);
  }

  void stop(std::size_t index) {
    const auto stopping = nodes[index]->stop();
    world.advance(5s);
    BOOST_REQUIRE(stopping.code() == errc::none);
  }
};

} // namespace caf_gossip::test
