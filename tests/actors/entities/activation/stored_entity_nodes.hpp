/// A node that calls entities, and a host whose store the test can block, in virtual time.
#pragma once

#include <algorithm>
#include <memory>
#include <string>

#include "caf_gossip/entities.hpp"
#include "tests/actors/started_nodes.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/table_store.hpp"

namespace caf_gossip::test {

struct stored_entity_nodes : reaching_nodes {
  stored_entity_nodes() : reaching_nodes(2) {}

  virtual_node& caller() { return *nodes[0]; }
  virtual_node& owner() { return *nodes[1]; }

  template <class Factory>
  void host(Factory factory, const std::string& type = "subject") {
    local = owner().facade().entities<int>(type, factory, options).value();
    subjects = caller().facade().entities<int>(type).value();
    world.advance(1s);
  }

  template <class... Values>
  answer<int> ask(int id, Values... values) {
    return caller().ask<int>(subjects, id, values...);
  }

  [[nodiscard]] std::size_t stored_states() const {
    return static_cast<std::size_t>(std::ranges::count_if(
        store->rows, [](const auto& row) { return !row.second.state.empty(); }));
  }
  [[nodiscard]] bool has_logged(const std::string& part) const {
    return std::ranges::any_of(events.told<gossip_input_refused>(),
                               [&](const auto& event) { return mentions(event.reason, part); });
  }
  [[nodiscard]] static errc cause(const answer<int>& response) {
    return cause_of(response.failure());
  }

  std::shared_ptr<table_store> store = std::make_shared<table_store>();
  entity_options options{.store = store};
  recorder events = owner().subscribed();
  /// The type's handle on the caller, and on the owner.
  caf::actor subjects;
  caf::actor local;
};

} // namespace caf_gossip::test
