/// Nodes that keep a map, an expiring set and counters in state directories that outlive them.
#pragma once

#include <array>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/cluster/tables/table_extension.hpp"
#include "caf_gossip/replicated_data.hpp"
#include "tests/support/actors/deterministic_actors.hpp"
#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

template <class T>
errc code_of(const expected<T>& result) {
  return result ? errc::none : result.error().code;
}

struct table_member {
  virtual_node* node;
  replicated_data data = replicated_data::of(node->sys());
  replicated_map<std::string> flags = data.map<std::string>("flags").value();
  replicated_set revoked = data.expiring_set("revoked").value();
  replicated_counters usage = data.counters("usage").value();

  [[nodiscard]] std::string flag(const std::string& key) const {
    return flags.get(key).value().value_or("-");
  }

  template <class Response = void, class Request>
  answer<Response> ask(Request request) const {
    return node->ask<Response>(data.actor(), std::move(request));
  }

  /// What `doctor` says about the tables, one finding in each line.
  [[nodiscard]] std::string findings() const {
    std::vector<finding> found;
    node->owner().find<table_extension>()->diagnose(found, false);
    std::string text;
    for (const auto& item : found)
      text += item.what + '\n';
    return text;
  }
};

/// A node has a slot, which names its directory. A restart gives it a new address and id, because
/// the virtual network never reuses an address.
struct table_nodes {
  [[nodiscard]] std::string directory(std::size_t slot) const {
    return root.file(std::to_string(slot));
  }
  [[nodiscard]] std::string journal(std::size_t slot, const std::string& table) const {
    return directory(slot) + "/" + table + ".table";
  }

  /// Adds a node that joins the running ones once it starts, unless `options` names seeds.
  virtual_node& add_node(settings options = {}) {
    std::vector<std::string> seeds;
    for (const auto& member : members)
      if (member)
        seeds = {to_string(member->node->where())};
    options.emplace(options.begin(), "seeds", caf::config_value{seeds});
    return world.add("n" + std::to_string(world.count()), options);
  }

  table_member& open(std::size_t slot, settings options = {}) {
    options.emplace_back("state-dir", caf::config_value{directory(slot)});
    return members.at(slot).emplace(table_member{&add_node(std::move(options))});
  }

  table_member& start(std::size_t slot, settings options = {}) {
    auto& member = open(slot, std::move(options));
    BOOST_REQUIRE(member.node->start().code() == errc::none);
    world.advance(3s);
    return member;
  }

  void start_three() {
    for (std::size_t slot = 0; slot < 3; ++slot)
      BOOST_REQUIRE(start(slot).node->facade().is_ready());
  }

  void crash(std::size_t slot) {
    auto* node = members.at(slot)->node;
    cut_off(*node);
    members.at(slot).reset();
    world.remove(*node);
  }

  void cut_off(const virtual_node& node) {
    for (const auto& other : members)
      if (other && other->node != &node) {
        world.network.cut(node.where(), other->node->where());
        world.network.cut(other->node->where(), node.where());
      }
  }

  table_member& at(std::size_t slot) { return members.at(slot).value(); }

  const temporary_folder root;
  deterministic_actors world;
  std::array<std::optional<table_member>, 4> members;
};

struct three_table_nodes : table_nodes {
  three_table_nodes() { start_three(); }
};

} // namespace caf_gossip::test
