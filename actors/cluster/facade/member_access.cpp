#include "caf_gossip/cluster.hpp"

#include <algorithm>
#include <type_traits>
#include <utility>

#include <caf/actor.hpp>
#include <caf/actor_cast.hpp>
#include <caf/actor_system.hpp>
#include <caf/scoped_actor.hpp>

#include "actors/cluster/common/clocks.hpp"
#include "actors/cluster/common/error.hpp"
#include "actors/cluster/common/messages.hpp"
#include "actors/cluster/common/virtual_time.hpp"
#include "actors/cluster/module/config_file.hpp"
#include "actors/cluster/module/module.hpp"
#include "actors/entities/shares/share_commands.hpp"
#include "caf_gossip/base/text/rough_time.hpp"
#include "caf_gossip/messages.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

constexpr std::chrono::seconds command_limit{10};

/// Asks an actor and waits for its answer, which `take` gets.
template <class Handle, class Message, class Take>
expected<void> ask(caf::actor_system& sys, const Handle& whom, std::chrono::milliseconds limit,
                   Message what, Take take) {
  limit = clamp_limit(limit);
  caf::scoped_actor self{sys, true};
  expected<void> result;
  auto response = compat::request(self, whom, limit, std::move(what));
  detail::run_until_response(self, limit);
  std::move(response).receive(
      take, [&](const caf::error& why) { result = tl::unexpected<error>{from_caf(why)}; });
  return result;
}

/// These two are for the membership, if the module is `loaded`.
template <class Answer, class Message>
expected<Answer> query(const expected<void>& loaded, caf::actor_system& sys,
                       const cluster_module* owner, Message what) {
  Answer result;
  const auto take = [&](Answer& answer) { result = std::move(answer); };
  return loaded
      .and_then([&] { return ask(sys, owner->membership(), command_limit, std::move(what), take); })
      .map([&] { return result; });
}

template <class Message>
expected<void> command(const expected<void>& loaded, caf::actor_system& sys,
                       const cluster_module* owner, Message what) {
  return loaded ? ask(sys, owner->membership(), command_limit, std::move(what), [] {}) : loaded;
}

/// The inspector responds within the request's timeout, and its error names the cause.
template <class Response, class Request>
expected<Response> ask_inspector(const expected<void>& loaded, caf::actor_system& sys,
                                 const entity_inspector_handle& inspector, Request request) {
  if (!loaded)
    return tl::unexpected<error>{loaded.error()};
  const auto limit = clamp_limit(request.timeout) + command_limit;
  if constexpr (std::is_void_v<Response>) {
    return ask(sys, inspector, limit, std::move(request), [] {});
  } else {
    Response result;
    const auto take = [&](Response& response) { result = std::move(response); };
    return ask(sys, inspector, limit, std::move(request), take).map([&] {
      return std::move(result);
    });
  }
}

expected<inbox_response> ask_about_inboxes(const expected<void>& loaded, caf::actor_system& sys,
                                           const entity_inspector_handle& inspector,
                                           inbox_request request) {
  const auto limit = clamp_limit(request.query.timeout) + command_limit;
  inbox_response result;
  const auto take = [&](inbox_response& response) { result = std::move(response); };
  return loaded
      .and_then([&] {
        return ask(sys, caf::actor_cast<caf::actor>(inspector), limit, std::move(request), take);
      })
      .map([&] { return std::move(result); });
}

message_changes changes_in(inbox_response response) {
  return std::move(response.changes);
}

/// `members` is empty until the first topology, which is published after `topology-emit-interval`.
void publish_first_topology(const cluster_module& module, std::chrono::milliseconds limit) {
  if (!module.view()->applied().members.empty())
    return;
  compat::tell(module.membership(), flush_topology{});
  module.view()->wait_for_topology(limit);
}

bool is_confirmed(const membership_snapshot& now) {
  return now.joined && now.phase == gossip_phase::confirmed;
}

} // namespace

cluster cluster::of(caf::actor_system& sys) {
  return {sys, cluster_module::of(sys)};
}

// -- commands -------------------------------------------------------------------------------------

expected<void> cluster::start(std::chrono::milliseconds limit) {
  return require_module().and_then([&] {
    return ask(system(), owner()->gossiper(), limit, start_gossip{}, [] {})
        .map_error([this](const error& why) { return with_line(system().config(), why); });
  });
}

expected<void> cluster::stop(std::chrono::milliseconds limit) {
  return require_module().and_then(
      [&] { return ask(system(), owner()->gossiper(), limit, stop_gossip{}, [] {}); });
}

expected<void> cluster::stop() {
  constexpr std::chrono::milliseconds limit_min = std::chrono::seconds{30};
  return require_module().and_then(
      [&] { return stop(std::max(limit_min, owner()->shutdown_limit())); });
}

expected<void> cluster::down(const authority& who) {
  return command(require_module(), system(), owner(), down_member{who});
}

expected<void> cluster::remove_voter(const authority& address) {
  return command(require_module(), system(), owner(), remove_voter_seat{address});
}

expected<void> cluster::join(const authority& who) {
  return command(require_module(), system(), owner(), join_through{who});
}

expected<void> cluster::quarantine_impl(const authority& who, std::string reason,
                                        std::chrono::milliseconds ttl) {
  return command(require_module(), system(), owner(),
                 quarantine_member{who, std::move(reason), ttl});
}

expected<void> cluster::clear_quarantine(const authority& who) {
  return command(require_module(), system(), owner(), caf_gossip::clear_quarantine{who});
}

expected<void> cluster::reload_keys() {
  return require_module().and_then([&] { return owner()->reload_keys(); });
}

expected<void> cluster::change_setting(std::string name, std::string value) {
  return command(require_module(), system(), owner(),
                 caf_gossip::change_setting{std::move(name), std::move(value)});
}

// -- waiting --------------------------------------------------------------------------------------

expected<void> cluster::await_joined_impl(std::chrono::milliseconds limit) const {
  if (auto loaded = require_module(); !loaded)
    return loaded;
  const auto deadline = deadline_after(limit);
  if (owner()->view()->wait([](const auto& now) { return now.joined; }, limit)) {
    if (shared()->wait_until([this] { return is_joined(); }, time_until(deadline))) {
      publish_first_topology(*owner(), time_until(deadline));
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

expected<void> cluster::await_converged_impl(std::chrono::milliseconds limit) const {
  if (auto loaded = require_module(); !loaded)
    return loaded;
  const auto deadline = deadline_after(limit);
  const auto both = [this] {
    const auto state = state_holders();
    return is_confirmed(*snapshot()) && state.holders == state.peers;
  };
  if (owner()->view()->wait(is_confirmed, limit)
      && shared()->wait_until(both, time_until(deadline)))
    return {};
  return tl::unexpected<error>{why_not_converged(limit)};
}

error cluster::why_not_converged(std::chrono::milliseconds limit) const {
  const auto tell = [&](std::uint64_t some, std::uint64_t all, const std::string& what) {
    return error{errc::timeout, std::to_string(some) + " of " + std::to_string(all) + " peers "
                                    + what + " after " + rough(limit)};
  };
  const auto now = snapshot();
  if (!is_confirmed(*now))
    return tell(now->confirmed_peers, now->peers, "have confirmed this node's view");
  const auto state = state_holders();
  return tell(state.holders, state.peers, "have received this node's state");
}

expected<void> cluster::await_state_impl(const std::function<bool(const cluster&)>& holds,
                                         std::chrono::milliseconds limit) const {
  if (auto loaded = require_module(); !loaded)
    return loaded;
  if (shared()->wait_until([&] { return holds(*this); }, limit))
    return {};
  return fail(errc::timeout, "the state condition was not met after " + rough(limit));
}

// -- consensus ------------------------------------------------------------------------------------

expected<consensus_registration>
cluster::register_check(consensus_check check, std::function<void(const std::any&)> tell) {
  if (auto loaded = require_module(); !loaded)
    return tl::unexpected<error>{loaded.error()};
  const auto& checks = owner()->consensus();
  return checks->add(std::move(check), std::move(tell)).map([&](std::uint64_t id) {
    return consensus_registration{checks, id};
  });
}

void cluster::remove_consensus_check(std::uint64_t id) {
  if (owner() != nullptr && owner()->consensus())
    owner()->consensus()->remove(id);
}

consensus_stats cluster::consensus() const {
  return owner() != nullptr && owner()->consensus() ? owner()->consensus()->stats()
                                                    : consensus_stats{};
}

// -- reading -------------------------------------------------------------------------------------

std::shared_ptr<const membership_snapshot> cluster::snapshot() const {
  return owner() == nullptr ? std::make_shared<const membership_snapshot>()
                            : owner()->view()->snapshot();
}

std::vector<member_ref> cluster::members() const {
  return owner() == nullptr ? std::vector<member_ref>{} : owner()->view()->applied().members;
}

bool cluster::is_joined() const {
  return owner() != nullptr && owner()->view()->summary().joined && shared()->is_whole();
}

std::optional<hindrance> cluster::why_not_ready() const {
  if (auto loaded = require_module(); !loaded)
    return hindrance{loaded.error().text, "correct the configuration"};
  const auto now = snapshot();
  const auto& state = *shared();
  const bool is_stopping = owner()->directory()->is_leaving() || state.is_stopping();
  auto reason = caf_gossip::why_not_ready({*now, is_stopping, state.is_whole(),
                                           owner()->view()->last_refusal(), state.entries(),
                                           state.entries_expected()});
  if (!reason)
    return owner()->entities().why_not_ready(*this);
  // A node that has lost its id looks dead, unjoined or stopped. These are only symptoms.
  auto conflict = owner()->view()->id_conflict();
  return conflict ? conflict : reason;
}

std::vector<member_ref> cluster::members(std::string_view role) const {
  std::vector<member_ref> result;
  const auto now = snapshot();
  for (const auto& one : now->members)
    if (is_active(one.rec.status) && has_role(one.rec, role))
      result.push_back(ref_of(one.rec));
  return result;
}

member_ref cluster::self() const {
  return owner() == nullptr ? member_ref{} : owner()->view()->summary().self;
}

gossip_phase cluster::phase() const {
  return owner() == nullptr ? gossip_phase::confirmed : owner()->view()->summary().phase;
}

expected<std::vector<quarantine_view>> cluster::quarantined() const {
  return query<std::vector<quarantine_view>>(require_module(), system(), owner(), get_quarantine{});
}

expected<setting_values> cluster::settings() const {
  return query<setting_values>(require_module(), system(), owner(), get_settings{});
}

expected<membership_metrics> cluster::metrics() const {
  return query<membership_metrics>(require_module(), system(), owner(), get_membership_metrics{});
}

expected<gossiper_status> cluster::status() const {
  return require_module().map([&] { return owner()->state()->status(); });
}

std::optional<std::string> cluster::admin_address() const {
  if (!require_module() || !owner()->admin() || owner()->admin()->address.empty())
    return std::nullopt;
  return owner()->admin()->address;
}

expected<net::transport_stats> cluster::network() const {
  return require_module().map([&] { return owner()->network()->stats(); });
}

// -- looking inside entities ----------------------------------------------------------------------

expected<entity_key_page> cluster::list_entities(caf_gossip::list_entities request) const {
  return ask_inspector<entity_key_page>(require_module(), system(), entity_inspector(),
                                        std::move(request));
}

expected<entity_info> cluster::describe_entity(caf_gossip::describe_entity request) const {
  return ask_inspector<entity_info>(require_module(), system(), entity_inspector(),
                                    std::move(request));
}

expected<void> cluster::delete_entity(caf_gossip::delete_entity request) {
  return ask_inspector<void>(require_module(), system(), entity_inspector(), std::move(request));
}

// -- stored messages ------------------------------------------------------------------------------

expected<message_page> cluster::list_messages(const message_query& query) const {
  return ask_about_inboxes(require_module(), system(), entity_inspector(),
                           {inbox_operation::list, query})
      .map([](inbox_response response) {
        return message_page{std::move(response.messages), std::move(response.changes.next)};
      });
}

expected<message_type_page> cluster::list_message_types(const message_query& query) const {
  const message_query all{.type = query.type,
                          .id = query.id,
                          .selects_waiting = true,
                          .cursor = query.cursor,
                          .page_size = message_query::page_size_max,
                          .timeout = query.timeout};
  return ask_about_inboxes(require_module(), system(), entity_inspector(),
                           {inbox_operation::count_types, all})
      .map([](inbox_response response) {
        return message_type_page{std::move(response.types), std::move(response.changes.next)};
      });
}

expected<message_changes> cluster::retry_messages(const message_query& query) {
  return ask_about_inboxes(require_module(), system(), entity_inspector(),
                           {inbox_operation::retry, query})
      .map(changes_in);
}

expected<message_changes> cluster::discard_messages(const message_query& query) {
  return ask_about_inboxes(require_module(), system(), entity_inspector(),
                           {inbox_operation::discard, query})
      .map(changes_in);
}

expected<message_changes> cluster::delete_with_inbox(const caf_gossip::delete_entity& request,
                                                     inbox_disposal inbox) {
  return ask_about_inboxes(require_module(), system(), entity_inspector(),
                           deletion_request(request, inbox))
      .map(changes_in);
}

// -- weight and drain -----------------------------------------------------------------------------

expected<void> cluster::set_host_weight(std::uint32_t weight) {
  return detail::execute_share_request(system(), {.weight = weight}).map([](const host_status&) {});
}

expected<void> cluster::drain() {
  return detail::execute_share_request(system(), {.is_draining = true}).map([](const host_status&) {
  });
}

expected<void> cluster::undrain() {
  return detail::execute_share_request(system(), {.is_draining = false})
      .map([](const host_status&) {});
}

expected<host_status> cluster::hosting() const {
  return detail::execute_share_request(system(), {});
}

// -- actors ---------------------------------------------------------------------------------------

void cluster::subscribe_to(const any_actor& who, start_with first,
                           const event_selection& which) const {
  if (owner() != nullptr)
    compat::tell(owner()->event_stream(), subscribe_events{who.get(), first, which});
}

void cluster::unsubscribe(const any_actor& who) const {
  if (owner() != nullptr)
    compat::tell(owner()->event_stream(), unsubscribe_events{who.get()});
}

gossiper_handle cluster::gossiper() const {
  return owner() == nullptr ? gossiper_handle{} : gossiper_handle{owner()->gossiper()};
}

membership_coordinator_handle cluster::membership() const {
  return owner() == nullptr ? membership_coordinator_handle{}
                            : membership_coordinator_handle{owner()->membership()};
}

event_stream_handle cluster::event_stream() const {
  return owner() == nullptr ? event_stream_handle{} : event_stream_handle{owner()->event_stream()};
}

node_transport_handle cluster::transport() const {
  return owner() == nullptr ? node_transport_handle{} : node_transport_handle{owner()->transport()};
}

entity_inspector_handle cluster::entity_inspector() const {
  if (!require_module())
    return {};
  return caf::actor_cast<entity_inspector_handle>(owner()->entities().inspector(system()));
}

} // namespace caf_gossip
