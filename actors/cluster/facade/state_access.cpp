#include "caf_gossip/state_access.hpp"

#include <type_traits>

#include <caf/actor.hpp>
#include <caf/actor_cast.hpp>

#include "actors/cluster/module/module.hpp"
#include "actors/cluster/serialization/value_search.hpp"
#include "actors/cluster/state/library_state.hpp"
#include "actors/cluster/state/state_copy.hpp"
#include "caf_gossip/messages.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

expected<void> state_access::require_module() const {
  if (module_ == nullptr)
    return fail(errc::not_started, "the module is not loaded; call caf_gossip::load(cfg) first");
  if (!module_->status())
    return fail(module_->status().error().code, module_->status().error().text);
  return {};
}

expected<void> state_access::require_no_message(const value_writer& write) const {
  if (holds_message(system(), write))
    return fail(errc::invalid_argument, std::string{"the value"} + holds_message_text
                                            + "set its values or its text instead");
  return {};
}

shared_gossiper* state_access::shared() const {
  return module_ == nullptr ? nullptr : module_->state().get();
}

namespace {

/// Lets `call` change the core, unless there is none.
template <class Call>
auto change(const expected<void>& loaded, shared_gossiper* state, Call call)
    -> std::invoke_result_t<Call, gossiper&, time_point> {
  if (!loaded)
    return tl::unexpected<error>{loaded.error()};
  return state->with(call);
}

template <class Call>
auto read(const expected<void>& loaded, const shared_gossiper* state, Call call)
    -> std::invoke_result_t<Call, const gossiper&> {
  if (!loaded)
    return tl::unexpected<error>{loaded.error()};
  return state->read(call);
}

} // namespace

// -- values ---------------------------------------------------------------------------------------

expected<gossip_values> state_access::get_state(std::string_view key) const {
  return read(require_module(), shared(),
              [&](const gossiper& core) { return core.get_state(key); });
}

expected<gossip_key_value> state_access::get_state(const node_id& member,
                                                   std::string_view key) const {
  return read(require_module(), shared(),
              [&](const gossiper& core) { return core.get_state(member, key); });
}

expected<void> state_access::set_state(std::string_view key, byte_buffer value) {
  return change(require_module(), shared(), [&](gossiper& core, time_point now) {
    return core.set_state(key, std::move(value), now);
  });
}

expected<void> state_access::set_state(std::string_view key, byte_buffer value,
                                       detail::any_duration ttl) {
  return change(require_module(), shared(), [&](gossiper& core, time_point now) {
    return core.set_state(key, std::move(value), now, ttl);
  });
}

expected<void> state_access::set_state_request(std::string_view key, byte_buffer value) {
  if (auto loaded = require_module(); !loaded)
    return loaded;
  const auto set = [&](gossiper& core, time_point now) {
    return core.set_state(key, std::move(value), now);
  };
  return shared()->try_with(set, module_->status()->gossip_request_timeout);
}

expected<void> state_access::remove_state(std::string_view key) {
  return change(require_module(), shared(),
                [&](gossiper& core, time_point now) { return core.remove_state(key, now); });
}

// -- maps -----------------------------------------------------------------------------------------

expected<void> state_access::set_map_state(std::string_view key, std::string_view map_key,
                                           byte_buffer value) {
  return change(require_module(), shared(), [&](gossiper& core, time_point now) {
    return core.set_map_state(key, map_key, std::move(value), now);
  });
}

expected<void> state_access::set_map_entry(std::string_view key, std::string_view map_key,
                                           byte_buffer value, detail::any_duration ttl) {
  return change(require_module(), shared(), [&](gossiper& core, time_point now) {
    return core.set_map_state(key, map_key, std::move(value), now, milliseconds{ttl});
  });
}

expected<std::optional<byte_buffer>> state_access::get_map_state(std::string_view key,
                                                                 std::string_view map_key) const {
  return read(require_module(), shared(),
              [&](const gossiper& core) { return core.get_map_state(key, map_key); });
}

expected<void> state_access::remove_map_state(std::string_view key, std::string_view map_key) {
  return change(require_module(), shared(), [&](gossiper& core, time_point now) {
    return core.remove_map_state(key, map_key, now);
  });
}

expected<std::vector<std::string>> state_access::get_map_keys(std::string_view key) const {
  return require_module().and_then([&] { return copy_map_keys(*shared(), key); });
}

expected<merged_map> state_access::get_merged_map_state(std::string_view key) const {
  return require_module().and_then([&] { return copy_merged_map(*shared(), key); });
}

expected<merged_map> state_access::get_merged_map_state(std::string_view key,
                                                        std::string_view map_key) const {
  return read(require_module(), shared(),
              [&](const gossiper& core) { return core.get_merged_map(key, map_key); });
}

// -- blocking -------------------------------------------------------------------------------------

expected<std::vector<node_id>> state_access::get_blocked_members() const {
  return read(require_module(), shared(),
              [](const gossiper& core) { return core.blocked_members(); });
}

expected<void> state_access::block_members(const std::vector<node_id>& ids) {
  return change(require_module(), shared(),
                [&](gossiper& core, time_point now) { return core.block_members(ids, now); });
}

expected<void> state_access::unblock_member(const node_id& id) {
  return change(require_module(), shared(),
                [&](gossiper& core, time_point now) { return core.unblock_member(id, now); });
}

std::vector<blocked_view> state_access::blocks() const {
  return shared() == nullptr ? std::vector<blocked_view>{} : shared()->blocks();
}

// -- reading -------------------------------------------------------------------------------------

caf_gossip::state_metrics state_access::state_metrics() const {
  return shared() == nullptr ? caf_gossip::state_metrics{}
                             : shared()->read([](const gossiper& core) { return core.metrics(); });
}

std::uint64_t state_access::own_sequence() const {
  return shared() == nullptr
             ? 0
             : shared()->read([](const gossiper& core) { return core.own_sequence(); });
}

caf_gossip::state_holders state_access::state_holders() const {
  if (shared() == nullptr)
    return {};
  // Each call of `with` wakes the waiting callers, which then call this function again.
  if (!shared()->read([](const gossiper& core) { return core.confirms_host_entries(); }))
    shared()->with([](gossiper& core, time_point) { core.confirm_host_entries(); });
  return shared()->read([](const gossiper& core) { return core.holders(); });
}

std::uint64_t state_access::undecodable() const {
  return shared() == nullptr ? 0 : shared()->undecodable();
}

void state_access::count_undecodable() const {
  if (shared() != nullptr)
    shared()->count_undecodable();
}

// -- actors ---------------------------------------------------------------------------------------

void state_access::set_actor_counter(std::function<member_heartbeat()> from) {
  if (module_ != nullptr)
    module_->counter()->replace(std::move(from));
}

expected<caf_gossip::actor_statistics> state_access::actor_statistics() const {
  return get_state(heartbeat_key).map([](const gossip_values& heartbeats) {
    caf_gossip::actor_statistics result;
    for (const auto& [id, heartbeat] : heartbeats) {
      const auto& counts = result.members[id] =
          decode_heartbeat(heartbeat.value).value_or(member_heartbeat{}).actor_counts;
      for (const auto& [kind, count] : counts) // Another member can send any number.
        (void)__builtin_add_overflow(result.totals[kind], count, &result.totals[kind]);
    }
    return result;
  });
}

namespace {

expected<void> reserve_and_subscribe(cluster_module& owner, reserved_subscription message) {
  const auto& request = message.request;
  if (auto valid = check_subscription(request.key, request.is_prefix, request.first);
      !valid || !request.subscriber)
    return valid;
  return owner.subscriptions()->reserve({request.subscriber->address(), request.key,
                                         request.is_prefix, message.decode, message.is_batched},
                                        [&](std::uint64_t ticket) {
                                          message.ticket = ticket;
                                          compat::tell(owner.event_stream(), std::move(message));
                                        });
}

template <class Message>
void cancel_and_unsubscribe(cluster_module* owner, const Message& message) {
  if (owner == nullptr || !message.subscriber)
    return;
  subscription_quota::selection ended{message.subscriber->address()};
  if constexpr (std::is_same_v<Message, unsubscribe_key>)
    ended = {ended.subscriber, message.key, message.is_prefix};
  owner->subscriptions()->cancel(ended, [&] { compat::tell(owner->event_stream(), message); });
}

} // namespace

expected<void> state_access::subscribe_to(const any_actor& who, std::string key, bool is_prefix,
                                          start_with first, update_decoder decoder) const {
  if (auto loaded = require_module(); !loaded)
    return loaded;
  return reserve_and_subscribe(*module_, {{who.get(), std::move(key), is_prefix, first}, decoder});
}

expected<void> state_access::subscribe_to_batches(const any_actor& subscriber, std::string key,
                                                  bool is_prefix) const {
  if (auto loaded = require_module(); !loaded)
    return loaded;
  return reserve_and_subscribe(
      *module_, {.request = {subscriber.get(), std::move(key), is_prefix, start_with::live},
                 .is_batched = true});
}

void state_access::unsubscribe_state(const any_actor& who) const {
  cancel_and_unsubscribe(module_, caf_gossip::unsubscribe_state{who.get()});
}

void state_access::unsubscribe_key(const any_actor& subscriber, std::string key) const {
  cancel_and_unsubscribe(module_,
                         caf_gossip::unsubscribe_key{subscriber.get(), std::move(key), false});
}

void state_access::unsubscribe_prefix(const any_actor& subscriber, std::string prefix) const {
  cancel_and_unsubscribe(module_,
                         caf_gossip::unsubscribe_key{subscriber.get(), std::move(prefix), true});
}

// -- the keys of the library ----------------------------------------------------------------------

namespace detail {

expected<void> library_state::set_state(std::string_view key, byte_buffer value,
                                        std::optional<std::chrono::milliseconds> ttl) const {
  return change(node_.require_module(), node_.shared(), [&](gossiper& core, time_point now) {
    return core.set_entry(to_stored_key(key), std::move(value), now, ttl);
  });
}

expected<void> library_state::set_map_state(std::string_view key, std::string_view map_key,
                                            byte_buffer value) const {
  return change(node_.require_module(), node_.shared(), [&](gossiper& core, time_point now) {
    return core.set_entry(to_stored_key(key, map_key), std::move(value), now);
  });
}

expected<void> library_state::remove_state(std::string_view key) const {
  return change(node_.require_module(), node_.shared(), [&](gossiper& core, time_point now) {
    return core.remove_entry(to_stored_key(key), now);
  });
}

expected<void> library_state::remove_map_state(std::string_view key,
                                               std::string_view map_key) const {
  return change(node_.require_module(), node_.shared(), [&](gossiper& core, time_point now) {
    return core.remove_entry(to_stored_key(key, map_key), now);
  });
}

} // namespace detail

} // namespace caf_gossip
