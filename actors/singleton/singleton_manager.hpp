/// Runs the one actor of a name if singleton_rule.hpp wants this node to.
///
/// Every node that offers the actor has a manager, and publishes it in the directory.
#pragma once

#include <optional>
#include <string>

#include <caf/behavior.hpp>
#include <caf/event_based_actor.hpp>

#include "actors/error.hpp"
#include "actors/events/event_stream_actor.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/membership/singleton_rule.hpp"
#include "caf_gossip/singleton.hpp"

namespace caf_gossip {

class singleton_manager : public caf::event_based_actor {
public:
  singleton_manager(caf::actor_config& cfg, std::string name, singleton_factory make,
                    const singleton_options& how);

  void on_exit() override;
  [[nodiscard]] const char* name() const override { return "caf_gossip.singleton_manager"; }

protected:
  caf::behavior make_behavior() override;

private:
  /// This node leaves: ends the actor before others start theirs.
  caf::result<void> end();
  void look();
  /// Publishes this manager when the node has joined.
  void offer();
  void run();
  [[nodiscard]] singleton_part part_of(const std::string& name) const {
    return name == name_ ? singleton_part::runs : singleton_part::offers;
  }

  cluster node_;
  const event_stream_actor_handle stream_;
  const std::string name_;
  const singleton_factory make_;
  singleton_rule rule_;
  bool is_offering_ = false;
  bool is_published_ = false;
  caf::actor running_;
  /// Who waits until the actor has ended.
  std::optional<void_promise> handed_over_;
};

} // namespace caf_gossip
