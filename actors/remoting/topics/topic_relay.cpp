#include "actors/remoting/topics/topic_relay.hpp"

#include <utility>

#include <caf/actor_config.hpp>
#include <caf/actor_system.hpp>
#include <caf/exit_reason.hpp>
#include <caf/make_actor.hpp>

#include "actors/remoting/directory/published_actor.hpp"
#include "actors/remoting/flow/byte_count.hpp"
#include "actors/remoting/messages/type_ids.hpp"
#include "seam/actors.hpp"
#include "seam/mailbox.hpp"
#include "seam/messages.hpp"

namespace caf_gossip {

namespace {

class topic_relay final : public compat::mailboxless_actor {
public:
  topic_relay(caf::actor_config& cfg, relay_handler handler)
      : compat::mailboxless_actor(cfg), handler_(std::move(handler)) {}

  void on_enqueue(caf::mailbox_element_ptr element, detail::execution_unit* ctx) override {
    if (!handle_system_message(*element, ctx, true))
      handler_(std::move(element), ctx);
  }
  [[nodiscard]] const char* name() const override { return "caf_gossip.topic_relay"; }

private:
  const relay_handler handler_;
};

} // namespace

caf::strong_actor_ptr make_topic_relay(caf::actor_system& sys, relay_handler handler) {
  caf::actor_config cfg;
  return caf::make_actor<topic_relay, caf::strong_actor_ptr>(sys.next_actor_id(), sys.node(), &sys,
                                                             cfg, std::move(handler));
}

void close_topic_relay(caf::strong_actor_ptr& relay) {
  if (const auto closed = std::exchange(relay, nullptr))
    static_cast<topic_relay*>(closed->get())->cleanup(caf::exit_reason::normal, nullptr);
}

std::string relay_name(const std::string& topic) {
  return std::string{topic_prefix} + topic;
}

caf::message to_message(topic_publication publication) {
  const auto content = std::exchange(publication.content, {});
  return compat::concat(caf::make_message(std::move(publication)), content);
}

caf::message to_message(subscription_backlog entry) {
  const auto content = std::exchange(entry.publication.content, {});
  return compat::concat(caf::make_message(std::move(entry)), content);
}

std::optional<topic_publication> publication_in(caf::mailbox_element& element) {
  auto values = compat::take_content(element);
  if (values.empty() || !values.match_element<topic_publication>(0))
    return std::nullopt;
  auto result = values.get_as<topic_publication>(0);
  result.content = compat::without_first(values);
  return result;
}

std::optional<subscription_backlog> backlog_in(caf::mailbox_element& element) {
  if (element.content().empty() || !element.content().match_element<subscription_backlog>(0))
    return std::nullopt;
  auto result = element.content().get_as<subscription_backlog>(0);
  result.publication.content = compat::without_first(compat::take_content(element));
  return result;
}

} // namespace caf_gossip
