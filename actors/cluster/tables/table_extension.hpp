/// Attaches the replicated tables to a node: their actors, readiness, routes, metrics and findings.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include <caf/actor.hpp>

#include "actors/cluster/extension/extension.hpp"
#include "actors/cluster/membership/membership_coordinator_actor.hpp"
#include "actors/cluster/tables/table_actor.hpp"
#include "actors/cluster/tables/table_diagnosis.hpp"

namespace caf_gossip {

/// A node that has no table and no journal starts no thread for them, and sends nothing.
class table_extension final : public extension {
public:
  struct node_parts {
    const config& cfg;
    std::shared_ptr<net::transport> network;
    std::shared_ptr<shared_view> view;
    std::shared_ptr<const shared_gossiper> state;
    membership_actor_handle membership;
    /// Null without a state directory.
    std::shared_ptr<const state_folder> folder;
  };

  /// The network and the membership must not have started.
  table_extension(caf::actor_system& sys, const node_parts& node);

  [[nodiscard]] const std::shared_ptr<table_registry>& registry() const { return registry_; }
  /// Returns the actors once, for the module to end them in this order: first the table actor.
  [[nodiscard]] std::vector<caf::actor> take_actors() { return std::exchange(actors_, {}); }

  void stop(stop_phase phase) override;
  [[nodiscard]] std::optional<not_ready_reason> why_not_ready() const override;
  [[nodiscard]] expected<void> await_admission(std::chrono::milliseconds limit) const override;
  [[nodiscard]] std::vector<admin_route> routes() override;
  void write_metrics(std::string& text) const override;
  void diagnose(std::vector<finding>& findings, bool is_poll) override;

private:
  [[nodiscard]] std::shared_ptr<actor_thread> add_thread(caf::actor_system& sys);

  const std::shared_ptr<const shared_view> view_;
  std::shared_ptr<table_registry> registry_;
  const std::shared_ptr<table_traffic> traffic_ = std::make_shared<table_traffic>();
  std::vector<std::shared_ptr<actor_thread>> threads_;
  std::vector<caf::actor> actors_;
  table_diagnosis diagnosis_;
};

} // namespace caf_gossip
