#include "actors/topics/topic_group.hpp"

#include <utility>

#include <caf/actor_config.hpp>
#include <caf/actor_system.hpp>
#include <caf/deserializer.hpp>
#include <caf/exit_reason.hpp>
#include <caf/make_actor.hpp>
#include <caf/make_counted.hpp>
#include <caf/monitorable_actor.hpp>
#include <caf/serializer.hpp>

#include "actors/directory/published_actor.hpp"
#include "actors/ending.hpp"
#include "actors/error.hpp"
#include "actors/links/actor_wire.hpp"
#include "actors/module/module.hpp"

namespace caf_gossip {

namespace {

static_assert(topic_prefix.size() + 245 == 255);

/// Topics and actors of users have names of their own.
std::string directory_name(const std::string& topic) {
  return std::string{topic_prefix} + topic;
}

std::shared_ptr<actor_directory> directory_of(caf::actor_system& sys) {
  const auto* owner = cluster_module::of(sys);
  return owner == nullptr ? nullptr : owner->directory();
}

/// Hands what comes from other nodes to the subscribers of this one.
class topic_relay final : public caf::monitorable_actor {
public:
  topic_relay(caf::actor_config& cfg, std::shared_ptr<topic_subscribers> to,
              std::weak_ptr<actor_wire> wire)
      : caf::monitorable_actor(cfg), to_(std::move(to)), wire_(std::move(wire)) {}

  void enqueue(caf::mailbox_element_ptr what, caf::execution_unit* ctx) override {
    if (handle_system_message(*what, ctx, true))
      return;
    auto* const counted = dynamic_cast<counted_message*>(what.get());
    const auto wire = wire_.lock();
    if (counted == nullptr || !wire)
      return to_->send(what->sender, what->move_content_to_message(), ctx);
    for (auto slow = to_->pass_on(*counted, wire->waiting_bytes_max(), ctx); slow > 0; --slow) {
      ++wire->counters().messages_refused;
      wire->losses().add("a subscriber of a topic does not keep up");
    }
  }
  [[nodiscard]] const char* name() const override { return "caf_gossip.topic_relay"; }

private:
  const std::shared_ptr<topic_subscribers> to_;
  const std::weak_ptr<actor_wire> wire_;
};

} // namespace

// -- topic_subscribers ----------------------------------------------------------------------------

bool topic_subscribers::add(const caf::strong_actor_ptr& who) {
  const std::lock_guard guard{mutex_};
  return all_.try_emplace(who.get(), who, std::make_shared<byte_count>()).second;
}

bool topic_subscribers::remove(const caf::actor_control_block* who) {
  const std::lock_guard guard{mutex_};
  return all_.erase(who) > 0;
}

void topic_subscribers::clear() {
  decltype(all_) gone;
  const std::lock_guard guard{mutex_};
  gone.swap(all_);
}

void topic_subscribers::dismiss() const {
  const std::lock_guard guard{mutex_};
  for (const auto& [address, one] : all_)
    caf_gossip::dismiss(one.first);
}

bool topic_subscribers::empty() const {
  const std::lock_guard guard{mutex_};
  return all_.empty();
}

void topic_subscribers::send(const caf::strong_actor_ptr& sender, const caf::message& what,
                             caf::execution_unit* ctx) const {
  const std::lock_guard guard{mutex_};
  for (const auto& [address, one] : all_)
    one.first->enqueue(sender, caf::make_message_id(), what, ctx);
}

std::size_t topic_subscribers::pass_on(counted_message& what, std::size_t bytes_max,
                                       caf::execution_unit* ctx) const {
  const auto content = what.move_content_to_message();
  std::size_t left_out = 0;
  const std::lock_guard guard{mutex_};
  for (const auto& [address, one] : all_) {
    const auto& [who, unread] = one;
    if (unread->has_room(bytes_max))
      who->enqueue(caf::mailbox_element_ptr{new counted_message(what.sender, caf::make_message_id(),
                                                                content, what.may_be_seen(),
                                                                {unread, what.content_bytes()})},
                   ctx);
    else
      ++left_out;
  }
  return left_out;
}

// -- topic_group ----------------------------------------------------------------------------------

topic_group::topic_group(caf::group_module& module, std::string topic, const caf::node_id& node)
    : caf::abstract_group(module, std::move(topic), node) {}

void topic_group::enqueue(caf::strong_actor_ptr sender, caf::message_id, caf::message what,
                          caf::execution_unit* ctx) {
  subscribers_->send(sender, what, ctx);
  const auto directory = directory_of(system());
  if (!directory)
    return;
  const auto listing = directory->index().find(directory_name(identifier()));
  for (const auto& one : *listing)
    if (!one->local)
      one->handle()->enqueue(sender, caf::make_message_id(), what, ctx);
}

bool topic_group::subscribe(caf::strong_actor_ptr who) {
  if (!subscribers_->add(who))
    return false;
  const std::lock_guard guard{mutex_};
  const auto directory = directory_of(system());
  if (!directory || !directory->require_open(who) || relay_)
    return true;
  caf::actor_config cfg;
  relay_ = caf::make_actor<topic_relay, caf::strong_actor_ptr>(
      system().next_actor_id(), system().node(), &system(), cfg, subscribers_, directory->wire());
  // A program that reaches no other nodes has a local group.
  if (const auto done = directory->publish(directory_name(identifier()), relay_, {});
      !done
      && (done.error().code == errc::limit_reached
          || done.error().code == errc::authority_conflict)) {
    end_relay();
    directory->report(
        "topic " + identifier(),
        "messages of other nodes do not come, until this is mended and one more actor joins: "
            + done.error().text);
  }
  return true;
}

void topic_group::unsubscribe(const caf::actor_control_block* who) {
  if (!subscribers_->remove(who))
    return;
  const std::lock_guard guard{mutex_};
  if (subscribers_->empty())
    end_relay();
}

/// That removes it from the directory.
void topic_group::end_relay() {
  if (const auto relay = std::exchange(relay_, nullptr))
    static_cast<topic_relay*>(relay->get())->cleanup(caf::exit_reason::normal, nullptr);
}

/// CAF has written the name of the module before.
caf::error topic_group::save(caf::serializer& sink) const {
  return sink(const_cast<std::string&>(identifier()));
}

void topic_group::stop() {
  subscribers_->clear();
  const std::lock_guard guard{mutex_};
  relay_ = nullptr;
}

// -- topic_module ---------------------------------------------------------------------------------

caf::expected<caf::group> topic_module::get(const std::string& topic) {
  if (!check_actor_name(directory_name(topic)))
    return to_caf(
        {errc::invalid_argument,
         in_quotes(topic)
             + " is no name of a topic; allowed are up to 245 bytes without control characters"});
  const std::lock_guard guard{mutex_};
  if (topics_.size() >= sweep_at_) {
    std::erase_if(topics_, [](const auto& one) {
      return one.second.get()->unique()
             && static_cast<topic_group*>(one.second.get())->subscribers().empty();
    });
    sweep_at_ = 2 * topics_.size() + 1;
  }
  auto& group = topics_[topic];
  if (!group)
    group = caf::group{caf::make_counted<topic_group>(*this, topic, system().node())};
  return group;
}

caf::error topic_module::load(caf::deserializer& source, caf::group& storage) {
  std::string topic;
  if (auto why = source(topic))
    return why;
  auto found = get(topic);
  if (!found)
    return std::move(found.error());
  storage = std::move(*found);
  return caf::none;
}

void topic_module::dismiss_subscribers() const {
  const std::lock_guard guard{mutex_};
  for (const auto& [topic, group] : topics_)
    static_cast<topic_group*>(group.get())->subscribers().dismiss();
}

void topic_module::stop() {
  std::map<std::string, caf::group> all;
  {
    const std::lock_guard guard{mutex_};
    all.swap(topics_);
  }
  for (const auto& [topic, group] : all)
    group.get()->stop();
}

} // namespace caf_gossip
