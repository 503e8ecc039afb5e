#include "seam/remoting/module/actors_binding.hpp"

#include <caf/actor_system_config.hpp>

#include "actors/caf_0_17/remoting/topics/topic_group.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/remoting/topics/topic_registry.hpp"

namespace caf_gossip {

namespace {

/// Has a name, so that the binding finds it in the configuration again.
struct topic_factory {
  std::shared_ptr<topic_registry> topics;

  caf::group_module* operator()() const { return new topic_module(topics->system(), topics); }
};

} // namespace

compat::actors_binding::~actors_binding() {
  if (configuration_ != nullptr)
    std::erase_if(configuration_->group_module_factories, [this](const auto& known) {
      const auto* ours = known.template target<topic_factory>();
      return ours != nullptr && ours->topics.get() == topics_;
    });
}

void compat::actors_binding::bind(caf::actor_system_config& cfg,
                                  const std::shared_ptr<topic_registry>& topics) {
  cfg.add_message_types<public_actor_types>();
  cfg.add_message_types<caf::id_block::caf_gossip_actors>();
  configuration_ = &cfg;
  topics_ = topics.get();
  cfg.group_module_factories.emplace_back(topic_factory{topics});
}

} // namespace caf_gossip
