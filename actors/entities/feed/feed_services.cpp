#include "actors/entities/feed/feed_services.hpp"

#include "actors/cluster/threads/spawn_blocking.hpp"
#include "actors/entities/feed/event_messages.hpp"
#include "actors/entities/feed/event_pages.hpp"
#include "actors/entities/feed/feed_reader.hpp"
#include "actors/entities/feed/feed_writer.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/region/region_proxy.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/serialization/stored_value.hpp"
#include "actors/stores/feed/follower_table.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/detail/transaction_support.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/entities/entity_core.hpp"

namespace caf_gossip::detail {

template <class Actor, class Job>
expected<void> feed_services::post(actor_map& actors, caf::actor_system& sys,
                                   const std::shared_ptr<entity_store>& store, Job job) {
  const auto database = store_traits::of(store.get()).conditional->identity();
  const std::lock_guard guard{mutex_};
  auto* const module = entity_services::of(sys);
  if (is_cleared_ || module == nullptr)
    return fail(errc::already_stopped, "this node is terminating");
  auto& actor = actors[database];
  if (!actor) {
    actor = spawn_blocking<Actor>(sys, module, store);
    module->add(actor);
  }
  service_actor::post<Actor>(actor, std::move(job));
  return {};
}

expected<void> feed_services::add_source(caf::actor_system& sys, const std::string& name,
                                         const entity_kind_type& type,
                                         const entity_options& options) {
  const auto feed = feed_store::of(options.store.get());
  if (!feed || options.save_after != entity_options::write_through)
    return fail(errc::invalid_argument,
                "`events` needs sqlite_store or postgres_store, without `save_after`");
  if (const auto id = save_message_value(sys, type.key_message({}), 0); !id)
    return fail(errc::invalid_argument, "events contain its ids, but " + id.error().text);
  return feed->prepare().and_then([&] {
    return post<feed_writer>(writers_, sys, options.store,
                             [name](auto& writer) { writer.start(name); });
  });
}

expected<void> feed_services::add_follower(caf::actor_system& sys,
                                           const std::shared_ptr<entity_store>& store,
                                           const feed_follower& follower) {
  return post<feed_writer>(writers_, sys, store, [follower](feed_writer& writer) {
    writer.start(follower.target.type);
    writer.add_follower(follower);
  });
}

expected<void> feed_services::add_watch(caf::actor_system& sys,
                                        const std::shared_ptr<entity_store>& store,
                                        event_watch watch) {
  watch.permit = permit_;
  if (std::cmp_greater(permit_.use_count() - 1, watches_max))
    return fail(errc::limit_reached,
                "this node has reached its limit of " + std::to_string(watches_max) + " watches");
  return post<feed_reader>(readers_, sys, store,
                           [added = std::make_shared<event_watch>(std::move(watch))](auto& reader) {
                             reader.add(std::move(*added));
                           });
}

void feed_services::note_commit(const std::string& database) {
  const std::lock_guard guard{mutex_};
  if (const auto writer = writers_.find(database); writer != writers_.end())
    feed_writer::note_commit(writer->second);
}

void feed_services::clear() {
  const std::lock_guard guard{mutex_};
  is_cleared_ = true;
  for (auto* actors : {&writers_, &readers_})
    for (const auto& [database, actor] : std::exchange(*actors, {}))
      compat::send_exit(actor);
}

// -- the public calls -----------------------------------------------------------------------------

namespace {

expected<void> check_followed_type(shard_region& sources, shard_region& followers) {
  if (sources.type().make && !sources.config().has_events)
    return fail(errc::invalid_argument,
                "set entity_options::events for the entity type " + in_quotes(sources.name()));
  // The hosts of the sources may start later.
  if (const auto database = sources.storage().inbox_database();
      database ? *database != followers.store().identity()
               : database.error().code != errc::invalid_state)
    return fail(errc::invalid_argument, "the entity type " + in_quotes(sources.name())
                                            + " must write through to the follower's database");
  return {};
}

/// Lets this host handle the follower's events, also those that have waited for this call.
void admit_events(shard_region& followers, const feed_follower& follower, follow_rules rules) {
  followers.services().entities().feeds().follows().add(follower.target, follower.source_type,
                                                        std::move(rules));
  followers.drive(nullptr, [&](entity_core& core, time_point now) {
    if (core.delivery().delayed[static_cast<std::size_t>(delay_reason::unknown_message)].count > 0)
      core.reread_inbox(follower.target.key, now);
  });
}

std::int64_t first_position_for(const follow_options& options) {
  if (options.only_new_events)
    return feed_store::at_head;
  return options.accept_partial_history ? feed_store::at_start : 0;
}

void log_follower_change(shard_region& followers, const std::string& name, follower_change change) {
  const auto log = [&](const char* text) {
    followers.reports().note_operator_action("the follower " + in_quotes(name) + text);
  };
  switch (change) {
    case follower_change::none:
    case follower_change::added:
      break;
    case follower_change::renamed:
      return log(" had another name; it keeps its position and its state");
    case follower_change::resumed:
      return log(" was dropped; it resumes at its position");
    case follower_change::restarted:
      return log(" begins anew, because its entity was deleted");
  }
}

expected<void> start_follower(const std::string& name, shard_region& sources,
                              shard_region& followers, const caf::message& addressed,
                              const follow_options& options, const event_names& wanted) {
  const auto retained = followers.retain();
  if (!retained)
    return fail(errc::already_stopped, "this node is terminating");
  if (!followers.type().make)
    return fail(errc::invalid_argument,
                "call `follow` on the hosts of the entity type " + in_quotes(followers.name()));
  const auto key = followers.type().key_of(addressed);
  if (!key)
    return fail(errc::invalid_argument,
                "its id must have the key type of " + in_quotes(followers.name()));
  const feed_follower follower{name,
                               sources.name(),
                               {followers.name(), {key->begin(), key->end()}},
                               {first_position_for(options)}};
  const std::shared_ptr<entity_store> store{followers.store().backend(),
                                            followers.store().transactional()};
  const follow_rules rules{name, wanted, options.skip_unhandled, !options.only_new_events,
                           followers.store().identity()};
  auto& feeds = followers.services().entities().feeds();
  return followers.config()
      .require_effects("it")
      .and_then([&] { return check_followed_type(sources, followers); })
      .and_then(
          [&] { return feeds.follows().check_unique(follower.target, sources.name(), rules); })
      .and_then([&] { return feed_store::of(store.get()); })
      .and_then([&](const feed_store& feed) {
        return follower_table{feed}.add(follower, follower.cursor.position).map([&](auto change) {
          log_follower_change(followers, name, change);
        });
      })
      .and_then([&] {
        admit_events(followers, follower, rules);
        return feeds.add_follower(followers.system(), store, follower);
      });
}

} // namespace

expected<void> add_follower(const cluster& node, const std::string& name, const any_actor& sources,
                            const any_actor& followers, const caf::message& addressed,
                            const follow_options& options, const caf::message& wanted) {
  const auto source_type = region_of(sources.get());
  const auto follower_type = region_of(followers.get());
  const auto is_valid = [&](const std::shared_ptr<shard_region>& region) {
    return region && !region->type().is_service && &region->system() == &system_access::of(node);
  };
  const auto started =
      is_valid(source_type) && is_valid(follower_type)
          ? names_of_events(follower_type->system(), wanted).and_then([&](const auto& names) {
              return start_follower(name, *source_type, *follower_type, addressed, options, names);
            })
          : fail(errc::invalid_argument, "both handles must come from `entities` on this node, "
                                         "not from `once` or `entity_ref`");
  return started.map_error([&](const error& failure) {
    return error{failure.code, "cannot add the follower " + in_quotes(name) + ": " + failure.text};
  });
}

} // namespace caf_gossip::detail

namespace caf_gossip {

expected<void> watch_events(const cluster& node, const std::shared_ptr<entity_store>& store,
                            const event_query& query, const any_actor& watcher) {
  auto& sys = detail::system_access::of(node);
  auto* const module = entity_services::of(sys);
  if (module == nullptr || !module->directory())
    return fail(errc::not_started, "watch_events needs the loaded module, with valid settings");
  const auto& actor = watcher.get();
  if (!actor || actor->node() != sys.node() || region_of(actor)
      || dynamic_cast<entity_body*>(actor->get()) != nullptr)
    return fail(errc::invalid_argument,
                "a watcher must be an ordinary actor of this node; for an entity, call `follow`");
  auto added =
      detail::feed_store::of(store.get())
          .and_then([&](const auto&) { return detail::parse_event_query(query); })
          .and_then([&](const auto& cursor) {
            return module->entities().feeds().add_watch(sys, store, {actor, query, cursor, {}});
          });
  if (!added && added.error().code == errc::limit_reached)
    ++module->topics()->counters().subscriptions_refused;
  return added;
}

} // namespace caf_gossip
