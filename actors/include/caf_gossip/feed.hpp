/// The event feed: events that commit with their entity's state, in one order for each database.
/// Docs: guide/feed.md.
#pragma once

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>

#include <caf/message.hpp>

#include "caf_gossip/any_actor.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/feed_event.hpp"
#include "caf_gossip/participant.hpp"

namespace caf_gossip {

/// An entity id as in `feed_event::id`, or an integer.
struct id_filter {
  id_filter() = default;
  template <std::convertible_to<std::string_view> Text>
  id_filter(const Text& id) : text(std::string_view{id}) {}
  template <std::integral Number>
  id_filter(Number id) : text(std::to_string(id)) {}

  std::optional<std::string> text;
};

struct event_query {
  static constexpr std::size_t page_size_max = 1000;

  /// A cursor. Empty = before the oldest retained event.
  std::string after{};
  /// Empty = all entity types.
  std::string type{};
  /// One entity of `type`.
  id_filter id{};
  /// A page may be shorter, or longer to complete a commit.
  std::size_t page_size = 500;
};

struct follow_options {
  /// A new follower starts at the end of the feed, and not with its whole history.
  bool only_new_events = false;
  /// Skips and counts the events that match no handler. By default only `entity_deleted` is
  /// skipped, and other events wait for a release that handles them. With `event_types`, it also
  /// skips the unlisted events whose types this host has not registered.
  bool skip_unhandled = false;
  /// A new follower starts with the oldest retained event although earlier events have expired. By
  /// default `follow` then fails.
  bool accept_partial_history = false;
};

template <class... Events>
struct event_type_list {};

/// For `follow`. The type of an event is that of its first value.
template <class Event, class... Others>
inline constexpr event_type_list<Event, Others...> event_types{};

/// Where a follower's event comes from. A rebuild gets the same values.
struct event_origin {
  /// The entity type that has added the event.
  std::string source_type;
  /// As in `feed_event`, or 0 if 0.6.0 has put the event into the inbox.
  std::int64_t position = 0;
  /// An idempotency key for a provider. It equals `feed_event::cursor`, so it differs if a restored
  /// database reuses the position. With position 0 it is unique too, but a rebuild gets another.
  std::string key;

  friend bool operator==(const event_origin&, const event_origin&) = default;
};

namespace detail {

/// The parameters of a signature of an entity type, in either CAF version.
template <class Id = void, class Source = void, class First = void, class... Rest>
struct leading_parameters {
  using id = Id;
  template <class Sources, class Event>
  static constexpr bool takes = (std::is_same_v<First, Event> && Sources::template has_id<Source>);
};

template <class Signature>
struct signature_parameters;
template <class Result, class... Parameters>
struct signature_parameters<Result(Parameters...)>
    : leading_parameters<std::remove_cvref_t<Parameters>...> {};
template <template <class, class> class Signature, template <class...> class List,
          class... Parameters, class Result>
struct signature_parameters<Signature<List<Parameters...>, Result>>
    : leading_parameters<Parameters...> {};

/// The interface of an entity type. An untyped handle accepts everything.
template <class Signatures>
struct type_interface {
  template <class Id>
  static constexpr bool has_id = true;
  template <class Sources, class Event>
  static constexpr bool handles = true;
};

template <template <class...> class List, class... Signatures>
struct type_interface<List<Signatures...>> {
  template <class Id>
  static constexpr bool has_id =
      std::disjunction_v<std::is_same<typename signature_parameters<Signatures>::id, Id>...>;
  template <class Sources, class Event>
  static constexpr bool
      handles = (signature_parameters<Signatures>::template takes<Sources, Event> || ...);
};

template <class Handle>
struct type_interface_of : type_interface<void> {};
template <class Handle>
requires requires {
  typename Handle::signatures;
}
struct type_interface_of<Handle> : type_interface<typename Handle::signatures> {};

/// Returns a sample of the event's type. The compiler's diagnostic names `Event`.
template <class Event, class Sources, class Followers>
[[nodiscard]] Event wanted_event() {
  static_assert(type_interface_of<Followers>::template handles<type_interface_of<Sources>, Event>,
                "a typed follower needs a handler for each of its event_types, which takes the "
                "source's id, the event type, and the event's further values");
  return Event{};
}

struct participant_access {
  static participant_copy& copy_of(const auto& entity) { return *entity.copy_; }
};

template <class... Values>
[[nodiscard]] durable_send make_event(const Values&... values) {
  static_assert(sizeof...(Values) > 0, "an event needs at least one value, whose type names it");
  return {nullptr, caf::make_message(values...), true};
}

/// `addressed` starts with the follower's id. `wanted` has a value of each event type, if any.
expected<void> add_follower(const cluster& node, const std::string& name, const any_actor& sources,
                            const any_actor& followers, const caf::message& addressed,
                            const follow_options& options, const caf::message& wanted = {});

} // namespace detail

/// Adds an event to the feed if the present turn commits. The entity type needs
/// `entity_options::events`. The values are stored like those of a durable message. The event
/// appears shortly after the turn's response, and its JSON stays as it was written. Followers do
/// not get its time. A factory runs at each activation, so check the state before adding an event
/// there.
///
/// An error also rolls the turn back: invalid_argument, invalid_state, limit_reached.
template <class... Values>
expected<void> add_event(caf::scheduled_actor* self, const Values&... values) {
  return detail::send_from_entity(self, detail::make_event(values...));
}

/// The same if the transaction commits. An error also fails the transaction.
template <class State, class Key, class... Values>
expected<void> add_event(const participant<State, Key>& source, const Values&... values) {
  return detail::participant_access::copy_of(source).send(detail::make_event(values...));
}

/// Lets each event of the type `sources` change the entity `id` of the type `followers` exactly
/// once, in order for each source. Its handler gets the source's id and the event's values.
///
/// The database keeps the position for this entity and `sources`; `name` is its label. Call it on
/// each start of each host of `followers`, because on other hosts the events wait. It blocks for
/// the store. Errors: invalid_argument; state_not_found for a new follower whose history has
/// expired; those of the store.
///
/// While the events of one source wait, those of other sources can be 10 s late. Dropping a
/// follower that a host follows stops it until the next start of a host. Unless it has
/// `only_new_events`, deleting its entity stops it too, and its `quit()` is reported as interrupted
/// work.
template <class Key>
[[nodiscard]] expected<void> follow(const cluster& node, const std::string& name,
                                    const any_actor& sources, const any_actor& followers,
                                    const Key& id, const follow_options& options = {}) {
  return detail::add_follower(node, name, sources, followers, caf::make_message(id, true), options);
}

/// The same for the `event_types`, whose handlers a typed follower must have. Other events are
/// skipped without a warning, but an event of a type that this host has not registered waits, and
/// `entity_deleted` always reaches a handler that matches it. The list selects by
/// `feed_event::name`, for all versions of a type. Atoms of CAF 0.17 need no registration, so each
/// unlisted atom is skipped. An atom has another name in CAF 1.x.
template <class Key, class Sources, class Followers, class Event, class... Others>
[[nodiscard]] expected<void> follow(const cluster& node, const std::string& name,
                                    const Sources& sources, const Followers& followers,
                                    const Key& id, event_type_list<Event, Others...> /*wanted*/,
                                    const follow_options& options = {}) {
  return detail::add_follower(
      node, name, sources, followers, caf::make_message(id, true), options,
      caf::make_message(detail::wanted_event<Event, Sources, Followers>(),
                        detail::wanted_event<Others, Sources, Followers>()...));
}

/// Returns nothing unless a follower's handler of an event, or a continuation of that handler,
/// calls it. Unlike `idempotency_key`, it does not make the work repeatable.
[[nodiscard]] std::optional<event_origin> current_event(caf::scheduled_actor* self);

/// Reads one page. It blocks, only reads, and needs no node. Errors: invalid_argument;
/// state_not_found for a cursor that has expired or that a restore has lost; actor_not_found for a
/// type that has never had a host. Any other error is worth a retry.
[[nodiscard]] expected<event_page> read_events(const std::shared_ptr<entity_store>& store,
                                               const event_query& query = {});

/// Returns the cursor after the last event. It blocks.
[[nodiscard]] expected<std::string> feed_head(const std::shared_ptr<entity_store>& store);

/// Returns what a follower gets: the source's id, and the event's values in this program's
/// versions. Errors: wrong_interface for an unknown type or version; invalid_argument.
[[nodiscard]] expected<caf::message> event_values(caf::actor_system& sys, const feed_event& event);

/// Sends `watcher` the selected events, stored and future, as requests with an `event_page`. No
/// page is empty, and the next one waits for the response: the handler's return, or its promise.
/// The node need not host entities. The call does not block, and store outages only delay pages. A
/// handler that blocks keeps up to 128 MiB of pages in memory, and can delay other watchers.
///
/// The watch ends when the actor terminates, responds with an error, or gets `watch_failed`.
/// Errors: invalid_argument, limit_reached, not_started, already_stopped.
[[nodiscard]] expected<void> watch_events(const cluster& node,
                                          const std::shared_ptr<entity_store>& store,
                                          const event_query& query, const any_actor& watcher);

} // namespace caf_gossip
