// The calls of `cluster` for actors on all nodes.
#include "caf_gossip/cluster.hpp"

#include <variant>

#include <caf/actor_config.hpp>
#include <caf/make_actor.hpp>
#include <caf/scoped_actor.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/threads/blocking_request.hpp"
#include "actors/cluster/threads/spawn_blocking.hpp"
#include "actors/cluster/time/clocks.hpp"
#include "actors/cluster/time/virtual_time.hpp"
#include "actors/remoting/module/remoting_extension.hpp"
#include "actors/remoting/routing/collector.hpp"
#include "actors/remoting/routing/job_queue.hpp"
#include "actors/remoting/routing/router.hpp"
#include "actors/remoting/singleton/singleton_manager.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/text/rough_time.hpp"
#include "caf_gossip/messages.hpp"
#include "caf_gossip/state/store/key.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

/// Requires the extension.
remoting_extension& remoting_of(const cluster_module* owner) {
  return *owner->find<remoting_extension>();
}

/// Returns the directory. Errors: those of `loaded`; disabled after `load_cluster` alone.
expected<actor_directory*> directory_of(const expected<void>& loaded, const cluster_module* owner) {
  return loaded.and_then([&]() -> expected<actor_directory*> {
    if (const auto* layer = owner->find<remoting_extension>())
      return layer->directory().get();
    return missing_full_library("this call");
  });
}

/// Does not wait on a node that is not running, or in virtual time.
void await_join_in_progress(const cluster_module& owner, std::chrono::milliseconds limit) {
  const auto& state = *owner.state();
  const auto is_over = [&state] {
    return state.is_whole() || state.status().state != gossiper_state::running;
  };
  if (!is_deterministic(owner.system()) && !is_over())
    (void)state.wait_until(is_over, limit);
}

} // namespace

expected<void> cluster::publish_actor(const std::string& name, const caf::strong_actor_ptr& who,
                                      const actor_interface& interface) {
  return directory_of(require_module(), owner()).and_then([&](auto* all) {
    return all->publish(name, who, interface);
  });
}

expected<void> cluster::withdraw_actor(std::string_view name, const caf::strong_actor_ptr& who) {
  return directory_of(require_module(), owner()).and_then([&](auto* all) {
    return all->withdraw(name, who);
  });
}

expected<caf::strong_actor_ptr> cluster::find_actor(std::string_view name,
                                                    const actor_interface& interface) const {
  return directory_of(require_module(), owner()).and_then([&](auto* all) {
    return all->find(name, interface);
  });
}

expected<std::vector<caf::strong_actor_ptr>>
cluster::find_actors(std::string_view name, const actor_interface& interface) const {
  return directory_of(require_module(), owner()).and_then([&](auto* all) {
    return all->find_all(name, interface);
  });
}

expected<caf::strong_actor_ptr> cluster::wait_for_actor(std::string_view name,
                                                        const actor_interface& interface,
                                                        std::chrono::milliseconds limit) const {
  auto found = find_actor(name, interface);
  if (found || found.error().code != errc::actor_not_found)
    return found;
  const auto is_there = [&] {
    found = find_actor(name, interface);
    return found || found.error().code != errc::actor_not_found;
  };
  if (remoting_of(owner()).directory()->index().wait_until(is_there, deadline_after(limit)))
    return found;
  return tl::unexpected<error>{
      remoting_of(owner()).directory()->not_published(errc::timeout, name, limit)};
}

expected<void> cluster::await_actors(std::string_view name, std::size_t count,
                                     detail::any_duration limit) const {
  return directory_of(require_module(), owner()).and_then([&](auto* all) -> expected<void> {
    const auto& index = all->index();
    const auto deadline = deadline_after(limit);
    if (index.wait_until([&] { return index.find(name)->size() >= count; }, deadline)) {
      // The actors arrive just before the join ends, and `find_all` often follows.
      await_join_in_progress(*owner(), time_until(deadline));
      return {};
    }
    if (all->is_closed())
      return tl::unexpected<error>{all->not_published(errc::timeout, name, limit)};
    return fail(errc::timeout, std::to_string(index.find(name)->size()) + " of "
                                   + std::to_string(count) + " actors are published as "
                                   + in_quotes(name) + " after " + rough(limit));
  });
}

expected<void> cluster::watch(const std::string& name, const any_actor& who) const {
  return directory_of(require_module(), owner()).and_then([&](auto* all) {
    return all->watch(name, who.get());
  });
}

void cluster::unwatch(const any_actor& who) const {
  if (const auto all = directory_of(require_module(), owner()))
    (*all)->unwatch(caf::actor_cast<caf::actor_addr>(who.get()));
}

expected<void> cluster::monitor_node(const any_actor& who, const node_id& member) const {
  return directory_of(require_module(), owner()).and_then([&](auto* all) {
    // The actor that follows the members answers, because it knows them in order.
    return all->monitors().check(who.get()).map([&] {
      compat::tell(directory(), monitor_member{member, who.get()});
    });
  });
}

expected<topic_handle> cluster::topic(const std::string& name) const {
  return directory_of(require_module(), owner())
      .and_then([](auto* directory) { return directory->require_enabled(); })
      .and_then([&] { return remoting_of(owner()).topics()->channel(name); })
      .map([](auto channel) { return topic_handle{std::move(channel)}; });
}

expected<caf::actor> cluster::router(const std::string& name, routing_policy how,
                                     const routing_limits& limits) const {
  return make_router(name, {{}, std::move(how)}, limits);
}

expected<caf::actor> cluster::collector(const actor_selection& actors,
                                        detail::any_duration timeout) const {
  return directory_of(require_module(), owner())
      .and_then([](auto* all) { return all->require_enabled(); })
      .and_then([&] { return check_actor_name(actors.name); })
      .and_then([&] { return detail::format_labels(actors.labels); })
      .map([&](const auto&) {
        return make_collector(system(), remoting_of(owner()).directory(), actors.name,
                              {actors.labels, owner()->view()}, timeout);
      });
}

expected<collected_responses> cluster::collect(const actor_selection& actors,
                                               std::chrono::milliseconds timeout,
                                               caf::message request) const {
  collected_responses result;
  const auto take = [&](collected_responses& all) { result = std::move(all); };
  if (const auto all = directory_of(require_module(), owner());
      all && (*all)->wire() && !(*all)->knows_cluster()) {
    const auto deadline = deadline_after(timeout);
    await_join_in_progress(*owner(), timeout);
    timeout = time_until(deadline);
  }
  return collector(actors, timeout)
      .and_then([&](const caf::actor& receiver) {
        return detail::ask_and_wait(system(), receiver,
                                    clamp_limit(timeout) + detail::command_limit,
                                    std::move(request), take);
      })
      .map([&] { return std::move(result); });
}

expected<caf::actor> cluster::make_router(const std::string& name, with_labels selection,
                                          const routing_limits& limits,
                                          const actor_interface& interface) const {
  auto& policy = selection.policy;
  const bool prefers_zone = selection.prefers_zone;
  return directory_of(require_module(), owner())
      .and_then([](auto* all) { return all->require_enabled(); })
      .and_then([&] { return check_actor_name(name); })
      .and_then([&] { return detail::format_labels(selection.labels); })
      .and_then([&](const auto&) -> expected<caf::actor> {
        label_selector selector{selection.labels, owner()->view()};
        if (prefers_zone && std::holds_alternative<route::broadcast>(policy))
          return fail(errc::invalid_argument, "prefer_zone requires a policy that chooses one "
                                              "actor, but route::broadcast sends to all");
        auto preference =
            prefers_zone ? remoting_of(owner()).directory()->own_zone() : zone_preference{};
        if (const auto* idle = std::get_if<route::idle>(&policy))
          return make_job_queue(system(), remoting_of(owner()).directory(), name, *idle, limits,
                                std::move(preference), std::move(selector), interface);
        caf::actor_config cfg;
        return caf::make_actor<class router, caf::actor>(
            system().next_actor_id(), system().node(), &system(), cfg,
            remoting_of(owner()).directory(), owner()->state(), name, std::move(policy), limits,
            std::move(preference), std::move(selector), interface);
      });
}

expected<caf::actor> cluster::singleton(const std::string& name, singleton_factory make,
                                        const singleton_options& how) {
  auto without_token = [make = std::move(make)](caf::actor_system& sys, fencing_token) {
    return make(sys);
  };
  return add_singleton(name, std::move(without_token), how, false);
}

expected<caf::actor> cluster::add_singleton(const std::string& name, fenced_singleton_factory make,
                                            const singleton_options& options, bool needs_token,
                                            const actor_interface& published,
                                            const actor_interface& required) {
  return directory_of(require_module(), owner())
      .and_then([](auto* all) { return all->require_member("run a singleton"); })
      .and_then([&] { return check_singleton_name(name); })
      .and_then([&] { return check_lease_options(options, needs_token); })
      .and_then([&] {
        constexpr std::size_t manager_and_instance = 2;
        return remoting_of(owner()).upper().check_free_keys(
            system(), "the singleton " + in_quotes(name),
            manager_and_instance + (options.store ? 1U : 0U));
      })
      .and_then([&] { return make_router(name, {}, options.waiting, required); })
      .map([&](caf::actor proxy) {
        if (singleton_policy(*owner()->status(), options) == partition_policy::majority)
          compat::tell(owner()->membership(), enable_voting{});
        remoting_of(owner()).directory()->local().reserve_key(std::string{singleton_prefix} + name);
        remoting_of(owner()).directory()->local().reserve_key(name);
        const auto publish_instance = [node = cluster::of(system()), name,
                                       published](const caf::actor& instance) mutable {
          return node.publish_actor(name, caf::actor_cast<caf::strong_actor_ptr>(instance),
                                    published);
        };
        owner()->add_until_finish(system().spawn<singleton_manager, caf::hidden>(
            name, std::move(make), options, *owner()->status(), owner()->event_stream(),
            publish_instance, remoting_of(owner()).directory(),
            seat_requests{owner()->membership()}, owner()->view()));
        return proxy;
      });
}

expected<node_id> cluster::choose_member(routing_policy how) const {
  return directory_of(require_module(), owner())
      .and_then([](auto* all) { return all->require_enabled(); })
      .and_then([&]() -> expected<node_id> {
        const auto all = remoting_of(owner()).directory()->index().find(gate_name);
        if (all->empty())
          return fail(errc::not_started, "no member is reachable yet");
        chooser sut{std::move(how), owner()->state(), detail::timing_seed(system())};
        return sut.choose(*all, caf::make_message()).map([](const auto* chosen) {
          return chosen->member.id;
        });
      });
}

caf_gossip::actor_metrics cluster::actor_metrics() const {
  return directory_of(require_module(), owner()) ? remoting_of(owner()).metrics()
                                                 : caf_gossip::actor_metrics{};
}

expected<caf::strong_actor_ptr>
cluster::spawn_remotely(const node_id& member, const std::string& type, caf::message arguments,
                        const std::string& name, std::chrono::milliseconds limit,
                        const actor_interface& interface) const {
  if (auto enabled = directory_of(require_module(), owner()).and_then([](auto* all) {
        return all->require_enabled();
      });
      !enabled)
    return tl::unexpected<error>{enabled.error()};
  caf::scoped_actor self{system(), true};
  expected<caf::strong_actor_ptr> result;
  limit = clamp_limit(limit);
  auto response = compat::request(self, directory(), limit,
                                  spawn_on_member{member, type, std::move(arguments), name, limit});
  detail::run_until_response(self, limit);
  std::move(response).receive(
      [&](caf::strong_actor_ptr& who) { result = std::move(who); },
      [&](const caf::error& why) { result = tl::unexpected<error>{from_caf(why)}; });
  if (result)
    if (auto fits =
            check_interface(type, portable_interface((*result)->get()->message_types()), interface);
        !fits)
      return tl::unexpected<error>{fits.error()};
  return result;
}

actor_directory_handle cluster::directory() const {
  const auto* layer = owner() == nullptr ? nullptr : owner()->find<remoting_extension>();
  return layer == nullptr ? actor_directory_handle{}
                          : actor_directory_handle{layer->directory_actor()};
}

} // namespace caf_gossip
