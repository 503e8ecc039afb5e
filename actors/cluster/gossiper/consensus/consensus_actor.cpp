#include "actors/cluster/gossiper/consensus/consensus_actor.hpp"

#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/event_based_actor.hpp>

#include "actors/cluster/messages/notify.hpp"
#include "actors/cluster/threads/spawn_blocking.hpp"
#include "caf_gossip/base/text/thrown.hpp"

namespace caf_gossip {

namespace {

void report_check(shared_gossiper& state, const char* part, std::uint64_t id,
                  const std::string& text) {
  state.with([&](gossiper& core, time_point now) {
    core.report(part, "check " + std::to_string(id) + ", " + text, now);
  });
}

void run_callback(caf::event_based_actor*, const std::shared_ptr<shared_gossiper>& state,
                  const std::shared_ptr<consensus_registry>& registry, std::uint64_t id,
                  const consensus_registry::notification& first) {
  const std::any no_agreement;
  for (std::optional next = first; next; next = registry->next_notification(id))
    if (const auto thrown =
            thrown_by([&] { (*next->tell)(next->value ? *next->value : no_agreement); }))
      report_check(*state, "consensus callback", id, *thrown);
}

} // namespace

consensus_actor::consensus_actor(caf::actor_config& cfg, std::shared_ptr<shared_gossiper> state,
                                 std::shared_ptr<consensus_registry> registry)
    : consensus_actor_handle::base(cfg),
      state_(std::move(state)),
      registry_(std::move(registry)),
      wake_up_(std::make_shared<wake_up>(notify<consensus_actor_handle, consensus_due>(ctrl()),
                                         [weak = std::weak_ptr{registry_}] {
                                           const auto checks = weak.lock();
                                           return checks && checks->has_any();
                                         })) {
  state_->on_change(wake_up_);
  registry_->on_change(wake_up_);
}

void consensus_actor::on_exit() {
  registry_->close();
  checks_ = {};
}

consensus_actor::behavior_type consensus_actor::make_behavior() {
  return {[this](const consensus_due&) { look(); }};
}

void consensus_actor::look() {
  wake_up_->reset();
  const bool has_new = take_over();
  std::uint64_t revision = 0;
  bool is_stopped = false;
  state_->read([&](const gossiper& core) {
    revision = core.is_whole() ? core.revision() : 0;
    is_stopped = core.state() == gossiper_state::stopped;
  });
  if (has_new || seen_ != revision) {
    seen_ = revision;
    evaluate();
  }
  if (is_stopped)
    registry_->wake();
}

bool consensus_actor::take_over() {
  auto changed = registry_->take();
  // First, to have room for the new ones.
  for (const auto id : changed.removed)
    checks_.remove(id);
  for (auto& [id, check] : changed.added)
    (void)checks_.add(id, std::move(check)); // the registry has checked it
  return !changed.added.empty();
}

void consensus_actor::evaluate() {
  const auto read = [this](const std::vector<std::string>& keys) {
    return state_->read([&](const gossiper& core) {
      // Who does not know the others yet would agree with itself.
      return core.is_whole() ? core.values_of_active(keys) : std::vector<member_values>{};
    });
  };
  const auto fingerprint = [this](const std::vector<std::string>& keys) {
    return state_->read(
        [&](const gossiper& core) { return core.is_whole() ? core.fingerprint(keys) : 0; });
  };
  for (auto& change : checks_.evaluate(read, fingerprint))
    enter(std::move(change));
}

void consensus_actor::enter(consensus_checks::change what) {
  if (const auto& thrown = what.now.thrown)
    report_check(*state_, "consensus extractor", what.id,
                 "member " + thrown->first + ": " + thrown->second);
  auto now = std::make_shared<const std::any>(std::move(what.now.value));
  const auto next = registry_->set(what.id, what.now.agreed ? now : nullptr);
  if (next.first)
    spawn_blocking(system(), run_callback, state_, registry_, what.id, *next.first);
  else if (next.has_overflowed)
    report_check(*state_, "consensus callback", what.id,
                 "the callback is too slow, and misses changes before the last one");
}

} // namespace caf_gossip
