#include "caf_gossip/member_access.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include <caf/actor_system.hpp>

#include "actors/cluster/messages/messages.hpp"
#include "actors/cluster/module/config_file.hpp"
#include "actors/cluster/module/module.hpp"
#include "actors/cluster/threads/blocking_request.hpp"
#include "actors/cluster/threads/ending.hpp"
#include "actors/cluster/time/clocks.hpp"
#include "caf_gossip/base/text/rough_time.hpp"
#include "caf_gossip/messages.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

/// These two are for the membership, if the module is `loaded`.
template <class Answer, class Message>
expected<Answer> query(const expected<void>& loaded, caf::actor_system& sys,
                       const cluster_module* owner, Message what) {
  Answer result;
  const auto take = [&](Answer& answer) { result = std::move(answer); };
  return loaded
      .and_then([&] {
        return detail::ask_and_wait(sys, owner->membership(), detail::command_limit,
                                    std::move(what), take);
      })
      .map([&] { return result; });
}

template <class Message>
expected<void> command(const expected<void>& loaded, caf::actor_system& sys,
                       const cluster_module* owner, Message what) {
  return loaded ? detail::ask_and_wait(sys, owner->membership(), detail::command_limit,
                                       std::move(what), [] {})
                : loaded;
}

/// `members` is empty until the first topology, which is published after `topology-emit-interval`.
void publish_first_topology(const cluster_module& module, std::chrono::milliseconds limit) {
  if (!module.view()->applied().members.empty())
    return;
  compat::tell(module.membership(), flush_topology{});
  module.view()->wait_for_topology(limit);
}

expected<void> require_intact(const expected<void>& loaded, const cluster_module* owner) {
  if (const auto failure = loaded ? owner->supervision().failure() : std::nullopt)
    return fail(errc::invalid_state, failure->what);
  if (loaded && owner->gossiper()
      && has_ended(*caf::actor_cast<caf::abstract_actor*>(owner->gossiper())))
    return fail(errc::invalid_state, "an exit signal has terminated this node's gossiper; use "
                                     "stop() for a node that has to start again");
  return loaded;
}

bool is_confirmed(const membership_snapshot& now) {
  return now.joined && now.phase == gossip_phase::confirmed;
}

} // namespace

cluster_module* member_access::module_of(caf::actor_system& sys) {
  return cluster_module::of(sys);
}

// -- commands -------------------------------------------------------------------------------------

expected<void> member_access::start(detail::any_duration limit) {
  return require_intact(require_module(), owner()).and_then([&] {
    return detail::ask_and_wait(system(), owner()->gossiper(), limit, start_gossip{}, [] {})
        .map_error([this](const error& why) { return with_line(system().config(), why); });
  });
}

expected<void> member_access::stop(detail::any_duration limit) {
  return require_module().and_then([&] {
    return detail::ask_and_wait(system(), owner()->gossiper(), limit, stop_gossip{}, [] {});
  });
}

expected<void> member_access::stop() {
  constexpr std::chrono::milliseconds limit_min = std::chrono::seconds{30};
  return require_module().and_then(
      [&] { return stop(std::max(limit_min, owner()->shutdown_limit())); });
}

expected<void> member_access::down(const authority& who) {
  return command(require_module(), system(), owner(), down_member{who});
}

expected<void> member_access::remove_voter(const authority& address) {
  return command(require_module(), system(), owner(), caf_gossip::remove_voter{address});
}

expected<void> member_access::join(const authority& who) {
  return command(require_module(), system(), owner(), join_through{who});
}

expected<void> member_access::quarantine(const authority& who, std::string reason,
                                         detail::any_duration ttl) {
  return command(require_module(), system(), owner(),
                 quarantine_member{who, std::move(reason), ttl});
}

expected<void> member_access::clear_quarantine(const authority& who) {
  return command(require_module(), system(), owner(), caf_gossip::clear_quarantine{who});
}

expected<void> member_access::reload_keys() {
  return require_module().and_then([&] { return owner()->reload_keys(); });
}

expected<void> member_access::change_setting(std::string name, std::string value) {
  return command(require_module(), system(), owner(),
                 caf_gossip::change_setting{std::move(name), std::move(value)});
}

expected<void> member_access::change_labels(label_map set, std::vector<std::string> remove) {
  return command(require_intact(require_module(), owner()), system(), owner(),
                 caf_gossip::change_labels{std::move(set), std::move(remove)});
}

// -- waiting --------------------------------------------------------------------------------------

expected<void> member_access::await_joined(detail::any_duration limit) const {
  if (auto loaded = require_module(); !loaded)
    return loaded;
  const auto deadline = deadline_after(limit);
  if (owner()->view()->wait([](const auto& now) { return now.joined; }, limit)) {
    if (shared()->wait_until([this] { return is_joined(); }, time_until(deadline))) {
      publish_first_topology(*owner(), time_until(deadline));
      for (const auto& layer : owner()->extensions())
        if (auto admitted = layer->await_admission(time_until(deadline)); !admitted)
          return admitted;
      return {};
    }
    const auto why_not = why_not_ready();
    return fail(errc::timeout, (why_not ? why_not->what : "this node has only just joined")
                                   + (limit.count() > 0 ? " after " + rough(limit) : ""));
  }
  const auto& view = *owner()->view();
  return fail(errc::timeout, "this node has not joined "
                                 + (limit.count() > 0 ? "within " + rough(limit) : "yet") + "; "
                                 + why_not_joined(view.summary(), view.last_refusal()));
}

expected<void> member_access::await_converged(detail::any_duration limit) const {
  if (auto loaded = require_module(); !loaded)
    return loaded;
  const auto deadline = deadline_after(limit);
  const auto& view = *owner()->view();
  const auto check_view = [&view](const membership_snapshot& now) {
    if (!is_confirmed(now))
      view.request_confirmations();
    return is_confirmed(now);
  };
  const auto both = [&] {
    const auto state = state_holders();
    return check_view(*snapshot()) && state.holders == state.peers;
  };
  if (view.wait(check_view, limit) && shared()->wait_until(both, time_until(deadline)))
    return {};
  return tl::unexpected<error>{why_not_converged(limit)};
}

error member_access::why_not_converged(std::chrono::milliseconds limit) const {
  const auto tell = [&](std::uint64_t some, std::uint64_t all, const std::string& what) {
    return error{errc::timeout, std::to_string(some) + " of " + std::to_string(all) + " peers "
                                    + what + (limit.count() > 0 ? " after " + rough(limit) : "")};
  };
  const auto now = snapshot();
  if (!is_confirmed(*now))
    return tell(now->confirmed_peers, now->peers, "have confirmed this node's view");
  const auto state = state_holders();
  auto result = tell(state.holders, state.peers, "have received this node's state");
  if (const auto refusing = shared()->read([](const auto& core) { return core.refusing_peers(); });
      !refusing.empty())
    result.text += "; it exceeds the state limits of " + refusing.front();
  return result;
}

expected<void> member_access::await_state(const std::function<bool(const member_access&)>& holds,
                                          detail::any_duration limit) const {
  if (auto loaded = require_module(); !loaded)
    return loaded;
  if (shared()->wait_until([&] { return holds(*this); }, limit))
    return {};
  return fail(errc::timeout, "the state condition was not met after " + rough(limit));
}

// -- consensus ------------------------------------------------------------------------------------

expected<consensus_registration>
member_access::register_check(consensus_check check, std::function<void(const std::any&)> tell) {
  if (auto loaded = require_module(); !loaded)
    return tl::unexpected<error>{loaded.error()};
  const auto& checks = owner()->consensus();
  return checks->add(std::move(check), std::move(tell)).map([&](std::uint64_t id) {
    return consensus_registration{checks, id};
  });
}

void member_access::remove_consensus_check(std::uint64_t id) {
  if (owner() != nullptr && owner()->consensus())
    owner()->consensus()->remove(id);
}

consensus_stats member_access::consensus() const {
  return owner() != nullptr && owner()->consensus() ? owner()->consensus()->stats()
                                                    : consensus_stats{};
}

// -- reading -------------------------------------------------------------------------------------

std::shared_ptr<const membership_snapshot> member_access::snapshot() const {
  return owner() == nullptr ? std::make_shared<const membership_snapshot>()
                            : owner()->view()->snapshot();
}

std::vector<member_ref> member_access::members() const {
  return owner() == nullptr ? std::vector<member_ref>{} : owner()->view()->applied().members;
}

bool member_access::is_joined() const {
  return owner() != nullptr && owner()->view()->summary().joined && shared()->is_whole();
}

std::optional<not_ready_reason> member_access::why_not_ready() const {
  if (auto loaded = require_module(); !loaded)
    return not_ready_reason{loaded.error().text, "correct the configuration"};
  if (auto failure = owner()->supervision().failure())
    return failure;
  const auto now = snapshot();
  const auto& state = *shared();
  const bool is_stopping =
      std::ranges::any_of(owner()->extensions(), &extension::is_leaving) || state.is_stopping();
  auto reason = caf_gossip::why_not_ready({*now, is_stopping, state.is_whole(),
                                           owner()->view()->last_refusal(), state.entries(),
                                           state.entries_expected(), state.has_refusals()});
  if (!reason) {
    for (const auto& layer : owner()->extensions())
      if (auto obstacle = layer->why_not_ready())
        return obstacle;
    return std::nullopt;
  }
  // A node that has lost its id looks dead, unjoined or stopped. These are only symptoms.
  auto conflict = owner()->view()->id_conflict();
  return conflict ? conflict : reason;
}

std::vector<member_ref> member_access::members(std::string_view role) const {
  std::vector<member_ref> result;
  const auto now = snapshot();
  for (const auto& one : now->members)
    if (is_active(one.rec.status) && has_role(one.rec, role))
      result.push_back(ref_of(one.rec));
  return result;
}

std::vector<member_view> member_access::members_with(const label_map& labels,
                                                     std::string_view role) const {
  std::vector<member_view> result;
  const auto now = snapshot();
  std::ranges::copy_if(now->members, std::back_inserter(result), [&](const member_view& member) {
    const bool fits_role = role.empty() || has_role(member.rec, role);
    return is_active(member.rec.status) && fits_role && has_labels(member.rec, labels);
  });
  return result;
}

std::optional<member_view> member_access::member(const node_id& id,
                                                 std::uint64_t incarnation) const {
  return owner() == nullptr ? std::nullopt : owner()->view()->member(id, incarnation);
}

std::optional<member_ref> member_access::oldest(std::string_view role) const {
  return owner() == nullptr ? std::nullopt : owner()->view()->oldest(std::string{role});
}

std::optional<member_ref> member_access::owner_of(std::string_view key,
                                                  const label_map& labels) const {
  return owner() == nullptr ? std::nullopt : owner()->view()->owner_of(key, labels);
}

member_ref member_access::self() const {
  return owner() == nullptr ? member_ref{} : owner()->view()->summary().self;
}

gossip_phase member_access::phase() const {
  return owner() == nullptr ? gossip_phase::confirmed : owner()->view()->summary().phase;
}

expected<std::vector<quarantine_view>> member_access::quarantined() const {
  return query<std::vector<quarantine_view>>(require_module(), system(), owner(), get_quarantine{});
}

expected<setting_values> member_access::settings() const {
  return query<setting_values>(require_module(), system(), owner(), get_settings{});
}

expected<membership_metrics> member_access::metrics() const {
  return query<membership_metrics>(require_module(), system(), owner(), get_membership_metrics{});
}

expected<gossiper_status> member_access::status() const {
  return require_module().map([&] { return owner()->state()->status(); });
}

std::optional<std::string> member_access::admin_address() const {
  if (!require_module() || !owner()->admin() || owner()->admin()->address.empty())
    return std::nullopt;
  return owner()->admin()->address;
}

expected<net::transport_stats> member_access::network() const {
  return require_module().map([&] { return owner()->network()->stats(); });
}

// -- actors ---------------------------------------------------------------------------------------

void member_access::subscribe_to(const any_actor& who, start_with first,
                                 const event_selection& which) const {
  if (owner() != nullptr)
    compat::tell(owner()->event_stream(), subscribe_events{who.get(), first, which});
}

void member_access::unsubscribe(const any_actor& who) const {
  if (owner() != nullptr)
    compat::tell(owner()->event_stream(), unsubscribe_events{who.get()});
}

gossiper_handle member_access::gossiper() const {
  return owner() == nullptr ? gossiper_handle{} : gossiper_handle{owner()->gossiper()};
}

membership_coordinator_handle member_access::membership() const {
  return owner() == nullptr ? membership_coordinator_handle{}
                            : membership_coordinator_handle{owner()->membership()};
}

event_stream_handle member_access::event_stream() const {
  return owner() == nullptr ? event_stream_handle{} : event_stream_handle{owner()->event_stream()};
}

node_actor_handle member_access::node_actor() const {
  return owner() == nullptr ? node_actor_handle{} : owner()->node_actor();
}

node_transport_handle member_access::transport() const {
  return owner() == nullptr ? node_transport_handle{} : node_transport_handle{owner()->transport()};
}

} // namespace caf_gossip
