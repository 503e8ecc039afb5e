#include "actors/caf_0_17/remoting/topics/topic_group.hpp"

#include <caf/abstract_group.hpp>
#include <caf/actor_system.hpp>
#include <caf/deserializer.hpp>
#include <caf/make_counted.hpp>
#include <caf/serializer.hpp>

#include "actors/remoting/topics/topic_channel.hpp"
#include "actors/remoting/topics/topic_registry.hpp"
#include "caf_gossip/caf_error.hpp"

namespace caf_gossip {

namespace {

class topic_group final : public caf::abstract_group {
public:
  topic_group(caf::group_module& module, std::shared_ptr<topic_channel> channel)
      : caf::abstract_group(module, channel->name(), module.system().node()),
        channel_(std::move(channel)) {}

  void enqueue(caf::strong_actor_ptr sender, caf::message_id, caf::message content,
               caf::execution_unit* ctx) override {
    channel_->publish(sender, content, ctx);
  }
  bool subscribe(caf::strong_actor_ptr actor) override {
    return channel_->subscribe_or_report(actor);
  }
  void unsubscribe(const caf::actor_control_block* actor) override { channel_->unsubscribe(actor); }
  /// CAF has already written the name of the module.
  caf::error save(caf::serializer& sink) const override {
    return sink(const_cast<std::string&>(identifier()));
  }
  void stop() override {}

private:
  const std::shared_ptr<topic_channel> channel_;
};

} // namespace

caf::expected<caf::group> topic_module::get(const std::string& topic) {
  auto channel = registry_->channel(topic);
  if (!channel)
    return to_caf(channel.error());
  const std::lock_guard guard{mutex_};
  if (groups_.size() >= sweep_at_) {
    std::erase_if(groups_, [](const auto& item) { return item.second.get()->unique(); });
    sweep_at_ = 2 * groups_.size() + 1;
  }
  auto& group = groups_[topic];
  if (!group)
    group = caf::group{caf::make_counted<topic_group>(*this, std::move(*channel))};
  return group;
}

caf::error topic_module::load(caf::deserializer& source, caf::group& storage) {
  std::string topic;
  if (auto failure = source(topic))
    return failure;
  auto found = get(topic);
  if (!found)
    return std::move(found.error());
  storage = std::move(*found);
  return caf::none;
}

void topic_module::stop() {
  const std::lock_guard guard{mutex_};
  groups_.clear();
}

} // namespace caf_gossip
