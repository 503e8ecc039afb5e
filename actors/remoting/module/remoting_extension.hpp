/// Adds remote actors to the cluster module: connections, the registry of names, and topics.
#pragma once

#include <memory>

#include "actors/cluster/module/module.hpp"
#include "actors/remoting/admin/dial_check.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/extension/upper_layer.hpp"
#include "actors/remoting/links/letters.hpp"
#include "actors/remoting/messages/directory_messages.hpp"
#include "actors/remoting/topics/topic_registry.hpp"

namespace caf_gossip {

/// Each version of CAF defines it. With CAF 0.17 it offers topics as groups until the result is
/// dropped: `cfg` may serve a further system.
[[nodiscard]] std::shared_ptr<void> bind_topics(caf::actor_system_config& cfg,
                                                const std::shared_ptr<topic_registry>& topics);

class remoting_extension final : public extension {
public:
  remoting_extension(cluster_module& owner, letters_factory make_letters,
                     std::shared_ptr<upper_layer> upper);

  /// Null with invalid settings.
  [[nodiscard]] const std::shared_ptr<actor_directory>& directory() const { return directory_; }
  [[nodiscard]] directory_actor_handle directory_actor() const;
  [[nodiscard]] const std::shared_ptr<topic_registry>& topics() const { return topics_; }
  [[nodiscard]] const upper_layer& upper() const { return *upper_; }
  [[nodiscard]] actor_metrics metrics() const;

  void init(caf::actor_system_config& cfg) override;
  void start() override;
  void stop(stop_phase phase) override;
  void keys_reloaded(bool has_removed_keys) override;
  [[nodiscard]] bool is_leaving() const override { return directory_->is_leaving(); }
  [[nodiscard]] std::vector<admin_route> routes() override;
  void write_metrics(std::string& text) const override;
  void diagnose(std::vector<finding>& findings, bool is_poll) override;
  [[nodiscard]] std::optional<std::string> describe(const gossip_update& update) const override;

private:
  void dismiss_users();

  cluster_module& owner_;
  std::shared_ptr<void> binding_;
  const letters_factory make_letters_;
  const std::shared_ptr<topic_registry> topics_;
  const std::shared_ptr<upper_layer> upper_;
  /// These two are null with `gossip.actors-enabled=false`.
  std::shared_ptr<remoting> wire_;
  std::shared_ptr<detail::dial_check> dials_;
  std::shared_ptr<actor_directory> directory_;
};

} // namespace caf_gossip
