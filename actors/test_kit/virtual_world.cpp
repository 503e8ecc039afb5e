#include "actors/test_kit/virtual_world.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>

#include <caf/settings.hpp>

#include "actors/cluster/module/module.hpp"
#include "seam/sending.hpp"

namespace caf_gossip::detail {

virtual_scheduler& scheduler_of(caf::actor_system& sys) {
  return dynamic_cast<virtual_scheduler&>(sys.scheduler());
}

void end_module(caf::actor_system& sys) {
  const auto* owner = cluster_module::of(sys);
  scheduler_of(sys).run();
  if (owner == nullptr)
    return;
  owner->supervision().stop();
  for (const auto& actor : owner->actors()) {
    compat::send_exit(actor, caf::exit_reason::user_shutdown);
    scheduler_of(sys).run();
  }
}

authority virtual_world::at(std::size_t index) {
  return {"127.0.0.1", static_cast<std::uint16_t>(5000 + index)};
}

void virtual_world::load_module(caf::actor_system_config& cfg, const std::string& id,
                                const authority& address, transport_maker make_transport,
                                extension_factory add_extensions) {
  const auto with_limits = [make = std::move(make_transport)](const config& settings) {
    net::transport_config limits;
    limits.cluster_name = settings.cluster_name;
    limits.request_timeout = settings.gossip_request_timeout;
    return make(limits);
  };
  caf_gossip::load_module(cfg, {with_limits, std::move(add_extensions)});
  caf::put(cfg.content, "gossip.node-id", id);
  caf::put(cfg.content, "gossip.bind-address", address.host);
  caf::put(cfg.content, "gossip.port", static_cast<std::int64_t>(address.port));
}

void virtual_world::attach(caf::actor_system& sys) {
  schedulers_.push_back(&scheduler_of(sys));
  schedulers_.back()->clock().current_time = now_;
}

void virtual_world::detach(caf::actor_system& sys) {
  std::erase(schedulers_, &scheduler_of(sys));
}

bool virtual_world::step() {
  for (auto* scheduler : schedulers_)
    if (run_job(*scheduler))
      return true;
  return on_idle();
}

void virtual_world::settle() {
  for (bool active = true; active || on_idle();) {
    active = false;
    for (std::size_t index = 0; index < schedulers_.size(); ++index)
      while (index < schedulers_.size() && run_job(*schedulers_[index]))
        active = true;
  }
}

time_point virtual_world::next_timer() const {
  auto result = never;
  for (auto* scheduler : schedulers_)
    if (const auto& timers = scheduler->clock().schedule(); !timers.empty())
      result = std::min(result, timers.begin()->first);
  return result;
}

time_point virtual_world::next_stop(time_point end) {
  return std::min(end, next_timer());
}

void virtual_world::jump_to(time_point moment) {
  now_ = std::max(now_, moment);
  network.advance(now_);
  for (auto* scheduler : schedulers_) {
    auto& clock = scheduler->clock();
    clock.current_time = now_;
    while (!clock.schedule().empty() && clock.schedule().begin()->first <= now_)
      clock.trigger_timeout();
  }
  settle();
}

void virtual_world::advance(duration span) {
  const auto end = now_ + span;
  settle();
  do
    jump_to(next_stop(end));
  while (now_ < end || next_timer() <= end);
}

bool virtual_world::advance_until(const std::function<bool()>& condition, duration limit) {
  const auto end = now_ + limit;
  settle();
  while (!condition()) {
    if (now_ >= end)
      return false;
    jump_to(next_stop(end));
  }
  return true;
}

} // namespace caf_gossip::detail
