#include <caf/actor_system_config.hpp>

#include "actors/caf_0_17/remoting/topics/topic_group.hpp"
#include "actors/remoting/module/remoting_extension.hpp"

namespace caf_gossip {

namespace {

/// Has a name, so that the binding finds it in the configuration again.
struct topic_factory {
  std::shared_ptr<topic_registry> topics;

  caf::group_module* operator()() const { return new topic_module(topics->system(), topics); }
};

} // namespace

std::shared_ptr<void> bind_topics(caf::actor_system_config& cfg,
                                  const std::shared_ptr<topic_registry>& topics) {
  cfg.group_module_factories.emplace_back(topic_factory{topics});
  const auto is_this_factory = [topics](const auto& known) {
    const auto* factory = known.template target<topic_factory>();
    return factory != nullptr && factory->topics == topics;
  };
  return {nullptr, [&cfg, is_this_factory](void*) {
            std::erase_if(cfg.group_module_factories, is_this_factory);
          }};
}

} // namespace caf_gossip
