/// A CAF group whose members are on any node: `sys.groups().get("cluster", "orders")`.
///
/// A node with subscribers publishes one actor for the topic in the directory. Whoever sends to the
/// group sends one message to each such node, which hands it to all of its subscribers. Messages of
/// one sender arrive in their order. A node that is being connected gets them later; one whose
/// connection breaks, or that does not subscribe yet, misses them.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include <caf/abstract_group.hpp>
#include <caf/actor_control_block.hpp>
#include <caf/group.hpp>
#include <caf/group_module.hpp>

#include "actors/links/byte_count.hpp"

namespace caf_gossip {

/// The name of the module for `group_manager::get`.
inline constexpr const char* topic_module_name = "cluster";

/// Who has subscribed on this node. Shared with the actor that others send to.
class topic_subscribers {
public:
  /// Both return whether that changed something.
  bool add(const caf::strong_actor_ptr& who);
  bool remove(const caf::actor_control_block* who);
  void clear();
  void dismiss() const;
  [[nodiscard]] bool empty() const;

  void send(const caf::strong_actor_ptr& sender, const caf::message& what,
            caf::execution_unit* ctx) const;
  /// The same for a message of another node. Leaves out those for whom more than `bytes_max` of
  /// such wait, and returns how many these are.
  std::size_t pass_on(counted_message& what, std::size_t bytes_max, caf::execution_unit* ctx) const;

private:
  mutable std::mutex mutex_;
  std::map<const caf::actor_control_block*,
           std::pair<caf::strong_actor_ptr, std::shared_ptr<byte_count>>>
      all_;
};

class topic_group final : public caf::abstract_group {
public:
  topic_group(caf::group_module& module, std::string topic, const caf::node_id& node);

  void enqueue(caf::strong_actor_ptr sender, caf::message_id mid, caf::message what,
               caf::execution_unit* ctx) override;
  bool subscribe(caf::strong_actor_ptr who) override;
  void unsubscribe(const caf::actor_control_block* who) override;
  caf::error save(caf::serializer& sink) const override;
  void stop() override;
  [[nodiscard]] const topic_subscribers& subscribers() const { return *subscribers_; }

private:
  void end_relay();

  const std::shared_ptr<topic_subscribers> subscribers_ = std::make_shared<topic_subscribers>();
  std::mutex mutex_;
  /// The actor that others send to, while there are subscribers.
  caf::strong_actor_ptr relay_;
};

class topic_module final : public caf::group_module {
public:
  explicit topic_module(caf::actor_system& sys) : caf::group_module(sys, topic_module_name) {}

  caf::expected<caf::group> get(const std::string& topic) override;
  caf::error load(caf::deserializer& source, caf::group& storage) override;
  void stop() override;
  /// The program ends (ending.hpp).
  void dismiss_subscribers() const;
  [[nodiscard]] std::size_t size() const {
    const std::lock_guard guard{mutex_};
    return topics_.size();
  }

private:
  mutable std::mutex mutex_;
  std::map<std::string, caf::group> topics_;
  /// With so many it forgets those that nobody holds or has joined.
  std::size_t sweep_at_ = 0;
};

} // namespace caf_gossip
