// The calls of the facade for entities.
#include <type_traits>
#include <utility>

#include <caf/actor_cast.hpp>

#include "actors/cluster/threads/blocking_request.hpp"
#include "actors/entities/hosts/stats_collector.hpp"
#include "actors/entities/inspection/loss_command.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/shares/share_commands.hpp"
#include "actors/entities/types/state_key_check.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/cluster.hpp"

namespace caf_gossip {

namespace {

/// Errors: those of `loaded`; disabled after `load_cluster` alone.
expected<entity_services*> require_entities(const expected<void>& loaded,
                                            const cluster_module* owner) {
  return loaded.and_then([&]() -> expected<entity_services*> {
    if (auto* const services = owner->find<entity_services>())
      return services;
    return missing_full_library("this call");
  });
}

/// The inspector responds within `timeout`, and its error names the cause.
template <class Response, class Request>
expected<Response> ask_inspector(const expected<entity_services*>& services, caf::actor_system& sys,
                                 Request request, std::chrono::milliseconds timeout) {
  if (!services)
    return tl::unexpected<error>{services.error()};
  const auto inspector = caf::actor_cast<caf::actor>((*services)->entities().inspector(sys));
  const auto limit = clamp_limit(timeout) + detail::command_limit;
  if constexpr (std::is_void_v<Response>) {
    return detail::ask_and_wait(sys, inspector, limit, std::move(request), [] {});
  } else {
    Response result;
    const auto take = [&](Response& response) { result = std::move(response); };
    return detail::ask_and_wait(sys, inspector, limit, std::move(request), take).map([&] {
      return std::move(result);
    });
  }
}

expected<inbox_response> ask_about_inboxes(const expected<entity_services*>& services,
                                           caf::actor_system& sys, const inbox_request& request) {
  return ask_inspector<inbox_response>(services, sys, request, request.query.timeout);
}

} // namespace

expected<caf::strong_actor_ptr>
cluster::add_entities(const std::string& kind, entity_kind_type type, const entity_options& how) {
  return require_entities(require_module(), owner()).and_then([&](entity_services* services) {
    const auto& all = services->directory();
    return all->require_enabled()
        .and_then(
            [&] { return type.make ? all->require_member("run entities") : expected<void>{}; })
        .and_then([&] {
          return type.make ? check_keys_for_host(*services, cluster::of(system()), kind, how,
                                                 !type.field_names.empty())
                           : expected<void>{};
        })
        .and_then([&] { return services->entities().add(system(), kind, std::move(type), how); });
  });
}

expected<node_id> cluster::entity_owner(const std::string& kind, const caf::message& letter) const {
  return require_entities(require_module(), owner())
      .and_then([&](entity_services* services) -> expected<node_id> {
        const auto known = services->entities().find(kind);
        if (!known)
          return fail(errc::actor_not_found, "unknown entity type " + in_quotes(kind));
        const auto key = known->type().key_of(letter);
        if (!key)
          return fail(errc::invalid_argument,
                      "the ids of entity type " + in_quotes(kind) + " have a different type");
        if (auto who = known->owner({key->begin(), key->end()}))
          return std::move(*who);
        return fail(errc::actor_not_found, "no member hosts entity type " + in_quotes(kind));
      });
}

expected<std::vector<entity_census>> cluster::entities_of(std::string_view kind) const {
  return require_entities(require_module(), owner()).and_then([&](entity_services* services) {
    return services->directory()->require_joined().and_then(
        [&] { return services->entities().stats().read(system(), kind); });
  });
}

entity_inspector_handle cluster::entity_inspector() const {
  const auto services = require_entities(require_module(), owner());
  return services
             ? caf::actor_cast<entity_inspector_handle>((*services)->entities().inspector(system()))
             : entity_inspector_handle{};
}

// -- looking inside entities ----------------------------------------------------------------------

expected<entity_key_page> cluster::list_entities(caf_gossip::list_entities request) const {
  const auto timeout = request.timeout;
  return ask_inspector<entity_key_page>(require_entities(require_module(), owner()), system(),
                                        std::move(request), timeout);
}

expected<entity_info> cluster::describe_entity(caf_gossip::describe_entity request) const {
  const auto timeout = request.timeout;
  return ask_inspector<entity_info>(require_entities(require_module(), owner()), system(),
                                    std::move(request), timeout);
}

expected<void> cluster::delete_entity(caf_gossip::delete_entity request) {
  const auto timeout = request.timeout;
  return ask_inspector<void>(require_entities(require_module(), owner()), system(),
                             std::move(request), timeout);
}

expected<std::size_t> cluster::accept_loss(const std::string& type) {
  return require_entities(require_module(), owner()).and_then([&](entity_services*) {
    return detail::accept_loss_on_hosts(system(), type);
  });
}

// -- stored messages ------------------------------------------------------------------------------

expected<message_page> cluster::list_messages(const message_query& query) const {
  return ask_about_inboxes(require_entities(require_module(), owner()), system(),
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
  return ask_about_inboxes(require_entities(require_module(), owner()), system(),
                           {inbox_operation::count_types, all})
      .map([](inbox_response response) {
        return message_type_page{std::move(response.types), std::move(response.changes.next)};
      });
}

expected<message_changes> cluster::retry_messages(const message_query& query) {
  return ask_about_inboxes(require_entities(require_module(), owner()), system(),
                           {inbox_operation::retry, query})
      .map(&inbox_response::changes);
}

expected<message_changes> cluster::discard_messages(const message_query& query) {
  return ask_about_inboxes(require_entities(require_module(), owner()), system(),
                           {inbox_operation::discard, query})
      .map(&inbox_response::changes);
}

expected<message_changes> cluster::delete_with_inbox(const caf_gossip::delete_entity& request,
                                                     inbox_disposal inbox) {
  return ask_about_inboxes(require_entities(require_module(), owner()), system(),
                           deletion_request(request, inbox))
      .map(&inbox_response::changes);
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

} // namespace caf_gossip
