/// The base of the two actors that serve the feed of one database, each on a thread of its own.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "actors/entities/messages/feed_notice.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/node/service_actor.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/topics/topic_channel.hpp"
#include "actors/remoting/topics/topic_registry.hpp"
#include "actors/stores/feed/feed_store.hpp"

namespace caf_gossip::detail {

class feed_actor : public service_actor {
public:
  /// `store` must have a feed.
  feed_actor(caf::actor_config& cfg, entity_services* module, std::shared_ptr<entity_store> store)
      : service_actor(cfg),
        module_(*module),
        store_(std::move(store)),
        feed_(feed_store::of(store_.get()).value()),
        notices_(module->topics()->channel("caf.feed").value()) {}

  void on_exit() override {
    feed_.reset();
    store_.reset();
  }
  /// Its timers only poll, so the test kit may skip them.
  [[nodiscard]] virtual bool is_idle() const = 0;

protected:
  static constexpr std::chrono::seconds report_interval{10};

  /// From now on, `on_notice` says that a host has numbered events. A notice may be lost.
  void subscribe() { notices_->subscribe_or_report(ctrl()); }
  void publish_notice() {
    notices_->publish(nullptr, caf::make_message(std::string{feed_notice}), nullptr);
  }

  void report(const std::string& subject, const error& failure) {
    if (clock().now() < next_report_)
      return;
    next_report_ = clock().now() + report_interval;
    module_.directory()->report_loss("event feed", subject + ": " + failure.text);
  }

  entity_services& module_;
  /// Both are set until the actor terminates.
  std::shared_ptr<entity_store> store_;
  std::optional<feed_store> feed_;

private:
  const std::shared_ptr<topic_channel> notices_;
  time_point next_report_{};
};

} // namespace caf_gossip::detail
