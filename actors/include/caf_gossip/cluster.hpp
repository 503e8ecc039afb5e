/// The one header for the normal case: loading the module, the facade `cluster`, and all events.
///
/// More is in headers of its own: typed messages for actors in messages.hpp, errors as `caf::error`
/// in caf_error.hpp.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <type_traits>
#include <utility>

#include "caf_gossip/actor_access.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/dead_letters.hpp"
#include "caf_gossip/entity_inspection.hpp"
#include "caf_gossip/host_status.hpp"
#include "caf_gossip/member_access.hpp"

namespace caf_gossip {

namespace detail {
struct tracing_access;
} // namespace detail

#if CAF_GOSSIP_CAF_1
/// The module, for `CAF_MAIN(caf_gossip::node_module)` and `cfg.load<caf_gossip::node_module>()`.
/// Both do what `load` does. CAF calls these functions.
struct node_module : member_module {
  static void init_global_meta_objects();
  static void add_module_options(caf::actor_system_config& cfg);
};
#endif

/// Adds the module with remote actors and entities, its options and its message types to a
/// configuration. Call it before `cfg.parse`, so that file and command line are understood.
/// Harmless when repeated.
void load(caf::actor_system_config& cfg);

/// A light handle; copies speak of the same node. It must not outlive the actor system.
///
/// Its base classes have the calls for state (state_access.hpp), for membership (member_access.hpp)
/// and for the actors of other nodes (actor_access.hpp). Of the last, only `await`, `await_actors`
/// and `spawn_on` block. `entities_of` can wait for a second, and `entities` for its database.
class cluster final : public actor_access {
public:
  static cluster of(caf::actor_system& sys) { return {sys, module_of(sys)}; }

  /// As in `member_access`, for a condition that takes this class.
  [[nodiscard]] expected<void> await_state(const std::function<bool(const cluster&)>& holds,
                                           detail::any_duration limit) const {
    return member_access::await_state([&](const member_access&) { return holds(*this); }, limit);
  }

  // -- weight and drain ---------------------------------------------------------------------------
  // They cover all entity types of this node, never wait, and also work before `start`. A change
  // lasts until the process exits. Errors of all: invalid_state on a client; limit_reached if this
  // node's shared state is full.

  /// Replaces `gossip.host-weight`. Errors: invalid_argument unless it is 1 to 10 000.
  [[nodiscard]] expected<void> set_host_weight(std::uint32_t weight);
  /// Starts to move all shards and replicas to other hosts. This node stays a member, and can still
  /// call entities. Errors: invalid_state if no other host can take one of its types.
  [[nodiscard]] expected<void> drain();
  [[nodiscard]] expected<void> undrain();
  [[nodiscard]] expected<host_status> hosting() const;

  // -- looking inside entities --------------------------------------------------------------------
  // They ask the hosts and wait; actors send entity_inspection.hpp to `entity_inspector()`. Any
  // member or client may call them, also without a call of `entities`. Errors of all: disabled,
  // actor_not_found (the type has no host), wrong_interface (another key type), wrong_protocol (a
  // refused host), timeout, and the errors of the entity's owner or its store.

  /// Returns a page of ids, in memory or in the store, in no useful order. Pass the page's `next`
  /// until it is empty. An id that exists throughout appears, and twice if it is first saved
  /// meanwhile. After an error the same cursor can be tried again. Errors: disabled, also for a
  /// store that cannot list; invalid_argument for the cursor or the page size.
  template <class Key>
  [[nodiscard]] expected<entity_page<Key>>
  list_entities(std::string type, std::string cursor = {},
                std::uint32_t page_size = caf_gossip::list_entities::default_page_size) const {
    return list_entities({std::move(type), key_type_of<Key>(), std::move(cursor), page_size})
        .map([](const entity_key_page& page) { return page.decode<Key>(); });
  }
  /// Runs no code of the entity, and works for unreadable states.
  template <class Key>
  [[nodiscard]] expected<entity_info> describe_entity(std::string type,
                                                      const std::type_identity_t<Key>& id) const {
    return describe_entity({select_entity<Key>(std::move(type), id)});
  }
  /// Deletes the state, reminders and subscriptions, also if the state is unreadable. Returns when
  /// that is durable. An unknown id is no error. After an error it may or may not be deleted.
  /// With a built-in store, the durable messages in its inbox return to their senders.
  template <class Key>
  [[nodiscard]] expected<void> delete_entity(std::string type,
                                             const std::type_identity_t<Key>& id) {
    return delete_entity({select_entity<Key>(std::move(type), id)});
  }

  /// The same with the messages, for another timeout or for ids as text.
  [[nodiscard]] expected<entity_key_page> list_entities(caf_gossip::list_entities request) const;
  [[nodiscard]] expected<entity_info> describe_entity(caf_gossip::describe_entity request) const;
  [[nodiscard]] expected<void> delete_entity(caf_gossip::delete_entity request);

  // -- stored messages (operate/dead-letters.md) --------------------------------------------------

  /// These work like the calls above, on one page at a time. Further errors: disabled (the store is
  /// not built in). After an error a
  /// change may have happened.
  [[nodiscard]] expected<message_page> list_messages(const message_query& query) const;
  /// Counts all stored messages and reminders, and without `id` the contexts of the type's open
  /// requests. It reads only `type`, `id`, `cursor` and `timeout`.
  [[nodiscard]] expected<message_type_page> list_message_types(const message_query& query) const;
  /// Gives the messages new attempts, without a delay.
  [[nodiscard]] expected<message_changes> retry_messages(const message_query& query);
  /// Deletes the messages. Only the callers of durable requests are notified, by a refusal.
  [[nodiscard]] expected<message_changes> discard_messages(const message_query& query);
  /// Like `delete_entity`, but chooses and counts what happens to the inbox.
  [[nodiscard]] expected<message_changes>
  delete_with_inbox(const caf_gossip::delete_entity& request, inbox_disposal inbox);

  // -- actors -------------------------------------------------------------------------------------

  [[nodiscard]] entity_inspector_handle entity_inspector() const;

private:
  friend struct detail::tracing_access;

  cluster(caf::actor_system& sys, cluster_module* owner) : actor_access(sys, owner) {}
};

} // namespace caf_gossip
