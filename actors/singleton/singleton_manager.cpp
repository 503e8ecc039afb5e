#include "actors/singleton/singleton_manager.hpp"

#include <utility>

#include <caf/exit_reason.hpp>

#include "actors/directory/published_actor.hpp"
#include "actors/module/module.hpp"
#include "actors/type_ids.hpp"
#include "caf_gossip/base/text/thrown.hpp"

namespace caf_gossip {

namespace {

/// How often a manager looks whether something is due.
constexpr std::chrono::milliseconds look_interval{100};

std::string manager_name(const std::string& name) {
  return std::string{singleton_prefix} + name;
}

} // namespace

singleton_manager::singleton_manager(caf::actor_config& cfg, std::string name,
                                     singleton_factory make, const singleton_options& how)
    : caf::event_based_actor(cfg),
      node_(cluster::of(system())),
      stream_(cluster_module::of(system())->event_stream()),
      name_(std::move(name)),
      make_(std::move(make)),
      rule_(how.settle, policy_of(*cluster_module::of(system())->status(), how.needs_majority)) {
  set_down_handler([this](const caf::down_msg& what) {
    if (running_ && what.source == running_.address()) {
      running_ = nullptr;
      rule_.failed(clock().now());
      if (auto answer = std::exchange(handed_over_, std::nullopt))
        fulfil(*answer);
    }
  });
}

void singleton_manager::on_exit() {
  if (running_)
    caf::anon_send_exit(running_, caf::exit_reason::user_shutdown);
  running_ = nullptr;
}

caf::behavior singleton_manager::make_behavior() {
  node_.subscribe<member_status_changed>(this);
  delayed_send(this, look_interval, caf::tick_atom::value);
  return {
      [this](const actor_up& what) { rule_.came(part_of(what.name), what.member, clock().now()); },
      [this](const actor_down& what) {
        const bool is_lost = what.cause == actor_down_cause::member_gone;
        rule_.went(part_of(what.name), what.member.id, is_lost, clock().now());
        look();
      },
      [this](const member_status_changed& what) {
        if (what.to == member_status::leaving)
          rule_.left(what.member.id);
      },
      [this](const hand_over&) { return end(); },
      [this](caf::tick_atom) {
        look();
        delayed_send(this, look_interval, caf::tick_atom::value);
      },
  };
}

caf::result<void> singleton_manager::end() {
  rule_.leave(node_.self().incarnation);
  if (!running_)
    return {};
  handed_over_ = make_response_promise<void>();
  caf::anon_send_exit(running_, caf::exit_reason::user_shutdown);
  return *handed_over_;
}

/// A node that has only just joined does not know yet who else offers the actor.
void singleton_manager::offer() {
  if (!is_offering_ && node_.watch(manager_name(name_), this) && node_.watch(name_, this)
      && node_.is_joined())
    is_offering_ = node_.publish(manager_name(name_), caf::actor{this}).has_value();
}

void singleton_manager::look() {
  offer();
  const auto now = node_.snapshot();
  rule_.joined_as(node_.is_joined() ? now->self.incarnation : 0, clock().now());
  const bool was_on_right_side = rule_.is_on_right_side();
  const bool may_run = rule_.may_run(*now, clock().now());
  if (rule_.is_on_right_side() != was_on_right_side)
    send(stream_, publish_events{{side_changed{{}, name_, !was_on_right_side}}});
  if (running_ && !may_run)
    caf::anon_send_exit(running_, caf::exit_reason::user_shutdown);
  else if (!running_ && may_run && rule_.should_start(now->self.id, clock().now()))
    run();
  else if (running_ && !is_published_) // The state may have room now.
    is_published_ = node_.publish(name_, running_).has_value();
}

void singleton_manager::run() {
  // A factory that throws is asked again, like one that returns nothing.
  (void)thrown_by([this] { running_ = make_(system()); });
  if (!running_)
    return rule_.failed(clock().now());
  monitor(running_);
  const auto published = node_.publish(name_, running_);
  is_published_ = published.has_value();
  if (!published && published.error().code == errc::limit_reached)
    send(stream_, publish_events{{gossip_input_refused{{},
                                                       {},
                                                       "actor " + name_,
                                                       "nobody finds it until there is room: "
                                                           + published.error().text}}});
}

} // namespace caf_gossip
