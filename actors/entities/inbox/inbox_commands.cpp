#include "actors/entities/inbox/inbox_commands.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "actors/entities/feed/follower_stop.hpp"
#include "actors/entities/ids/id_text.hpp"
#include "actors/entities/inbox/message_pages.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "caf_gossip/base/failure_cause.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/detail/batching_store.hpp"
#include "caf_gossip/entities/call_queue_key.hpp"

namespace caf_gossip::detail {

namespace {

tl::unexpected<error> no_inbox_admin() {
  return fail(errc::disabled, "managing durable messages requires sqlite_store or postgres_store");
}

/// Empty without changes.
std::string disposal_text(const message_changes& changes) {
  if (changes.returned + changes.parked + changes.discarded == 0)
    return {};
  return "of its durable messages, " + std::to_string(changes.returned) + " were returned, "
         + std::to_string(changes.parked) + " parked at deleted senders, and "
         + std::to_string(changes.discarded) + " discarded"
         + (changes.discarded_reports == 0
                ? ""
                : ", including " + std::to_string(changes.discarded_reports)
                      + " reports of interrupted work");
}

std::set<std::string> receivers_of(const std::vector<inbox_edit>& edits) {
  std::set<std::string> keys;
  for (const auto& edit : edits)
    keys.insert(edit.row.key);
  return keys;
}

/// Of the messages that are not parked.
std::map<std::string, std::optional<node_id>> waiting_owners(shard_region& region,
                                                             const std::vector<inbox_edit>& edits) {
  std::map<std::string, std::optional<node_id>> owners;
  for (const auto& edit : edits)
    if (!edit.needs_parked && !owners.contains(edit.row.key))
      owners.emplace(edit.row.key, region.owner(edit.row.key));
  return owners;
}

} // namespace

struct inbox_commands::deletion {
  std::string key;
  std::shared_ptr<message_pages> pages;
  eraser erase;
  completion finish;
  time_point deadline;
  std::chrono::milliseconds timeout;
  /// The owner that holds the inbox.
  std::optional<node_id> owner{};
  /// The position of a message that the entity may still commit, or 0.
  std::int64_t running_message = 0;
  bool is_deleted = false;
  /// For the jobs of the store.
  std::shared_ptr<follower_stop> followers{};
};

bool inbox_commands::is_supported() const {
  auto* store = region_.store().traits().batching;
  return store != nullptr && store->inboxes() != nullptr;
}

std::shared_ptr<message_pages> inbox_commands::pages_for(const inbox_request& request) const {
  auto& store = region_.store();
  return std::make_shared<message_pages>(region_.system(), *store.transactional(),
                                         store.traits().batching->inboxes(), request);
}

void inbox_commands::execute(const inbox_request& request, const completion& finish) {
  if (!region_.config().has_store() && request.query.type == region_.name())
    return finish(inbox_response{});
  if (!is_supported())
    return finish(no_inbox_admin());
  const auto pages = pages_for(request);
  jobs_.run([pages] { return pages->execute(); },
            [this, pages, finish](const expected<void>& result) {
              if (result && !pages->deferred().empty())
                discard_deferred(pages, finish);
              else
                respond(*pages, pages->changed_keys(), result, finish);
            });
}

void inbox_commands::discard_deferred(const std::shared_ptr<message_pages>& pages,
                                      const completion& finish) {
  inbox_hold::selection waiting;
  for (const auto& edit : pages->deferred())
    if (!edit.needs_parked)
      waiting[edit.row.key].insert(edit.row.id.position);
  held_.merge(receivers_of(pages->deferred()));
  std::make_shared<inbox_hold>(manager_, region_, std::move(waiting), inbox_hold::duration_max)
      ->acquire(clamp_limit(pages->query().timeout) / 3 * 2,
                [this, pages, finish](const inbox_hold::obstacles& obstacles) {
                  discard_held(pages, obstacles, finish);
                });
}

void inbox_commands::discard_held(const std::shared_ptr<message_pages>& pages,
                                  const inbox_hold::obstacles& obstacles,
                                  const completion& finish) {
  const auto receivers = receivers_of(pages->deferred());
  const auto kept = std::erase_if(pages->deferred(), [&](const inbox_edit& edit) {
    const auto found = obstacles.find(edit.row.key);
    // A queue names only one of its running calls.
    return !edit.needs_parked && found != obstacles.end()
           && (found->second.position == 0 || found->second.position == edit.row.id.position
               || is_call_queue(edit.row.key));
  });
  jobs_.run(
      [&region = region_, pages, owners = waiting_owners(region_, pages->deferred()),
       latest = region_.now() + inbox_hold::duration_max / 4]() -> expected<void> {
        if (region.now() >= latest || owners != waiting_owners(region, pages->deferred()))
          return fail(errc::timeout,
                      "the store is too slow, or an entity has migrated; repeat the command");
        return pages->apply(pages->deferred());
      },
      [this, pages, finish, obstacles, receivers, kept](expected<void> result) {
        std::set<std::string> released;
        for (const auto& key : receivers) {
          held_.erase(held_.find(key));
          // Otherwise the hold stays, so that a repeated command does not meet the next attempt.
          if (const auto found = obstacles.find(key);
              found == obstacles.end() || found->second.position == 0)
            released.insert(key);
        }
        if (result && !obstacles.empty()) {
          const auto& [key, obstacle] = *obstacles.begin();
          result =
              fail(obstacle.reason.code,
                   "discarded " + std::to_string(pages->response().changes.discarded) + " and kept "
                       + std::to_string(kept) + " messages of this page; entity "
                       + in_quotes(format_entity_id(region_.type().key_type, key)) + ": "
                       + obstacle.reason.text);
        }
        respond(*pages, released, result, finish);
      });
}

void inbox_commands::release(std::set<std::string> keys) {
  std::erase_if(keys, [this](const std::string& key) { return held_.contains(key); });
  inbox_hold::release(region_, keys);
}

void inbox_commands::respond(message_pages& pages, const std::set<std::string>& released,
                             const expected<void>& result, const completion& finish) {
  const auto& type = pages.query().type;
  if (type == region_.name())
    release(released);
  if (const auto count = pages.response().changes.discarded; count > 0)
    region_.reports().note_operator_action("an operator has discarded " + std::to_string(count)
                                           + " durable messages to the type " + in_quotes(type));
  finish(result.map([&] { return std::move(pages.response()); }));
}

// -- deletions ------------------------------------------------------------------------------------

void inbox_commands::delete_entity(const inbox_request& request, std::string key, eraser erase,
                                   completion finish) {
  if (!is_supported())
    return finish(no_inbox_admin());
  if (is_call_queue(key))
    return finish(fail(errc::invalid_argument,
                       "this id names open calls, and no entity; run gossipctl calls refuse"));
  const auto timeout = std::max(clamp_limit(request.query.timeout), std::chrono::milliseconds{2});
  const auto task =
      std::make_shared<deletion>(deletion{std::move(key), pages_for(request), std::move(erase),
                                          std::move(finish), region_.now() + timeout, timeout});
  task->followers = std::make_shared<follower_stop>(region_, task->key);
  held_.insert(task->key);
  hold_inbox(task);
}

void inbox_commands::hold_inbox(const std::shared_ptr<deletion>& task) {
  task->owner = region_.owner(task->key);
  const auto proceed = [this, task](const inbox_hold::obstacles& obstacles) {
    const auto* obstacle = obstacles.empty() ? nullptr : &obstacles.begin()->second;
    // A stuck handler must not prevent a deletion.
    task->running_message = obstacle != nullptr ? obstacle->position : 0;
    if (obstacle == nullptr || task->running_message != 0)
      clear_inbox(task);
    else if (obstacle->reason.code == errc::timeout
             && region_.now() + task->timeout / 4 < task->deadline)
      hold_inbox(task);
    else
      complete(*task, tl::unexpected<error>{obstacle->reason});
  };
  std::make_shared<inbox_hold>(manager_, region_, inbox_hold::selection{{task->key, {}}},
                               task->timeout)
      ->acquire(std::min<duration>(task->timeout / 3, task->deadline - region_.now()), proceed);
}

void inbox_commands::clear_inbox(const std::shared_ptr<deletion>& task) {
  // A hold does not migrate with its shard.
  if (!task->is_deleted && region_.now() < task->deadline
      && region_.owner(task->key) != task->owner)
    return hold_inbox(task);
  const auto has_more = std::make_shared<bool>();
  jobs_.run(
      [&region = region_, has_more, pages = task->pages, key = task->key, deadline = task->deadline,
       followers = task->followers, is_deleted = task->is_deleted,
       kept = task->is_deleted ? 0 : task->running_message]() -> expected<void> {
        if (region.now() >= deadline)
          return fail(errc::timeout, "its inbox was not cleared in time; repeat the deletion");
        return (is_deleted ? pages->mark_deleted(key) : followers->begin())
            .and_then([&] { return pages->clear_inbox(key, is_deleted, kept); })
            .and_then([&](bool is_incomplete) {
              *has_more = is_incomplete;
              return is_deleted && !is_incomplete ? followers->finish() : expected<void>{};
            })
            .or_else([&](const error& failure) -> expected<void> {
              return fail_with(errc::invalid_state, failure_cause::store,
                               region.config().store_failure(failure.text));
            });
      },
      [this, task, has_more](const expected<void>& result) {
        if (result && *has_more)
          clear_inbox(task);
        else if (result && !task->is_deleted)
          erase_state(task);
        else
          complete(*task, result);
      },
      inspection_jobs::purpose::deletion);
}

void inbox_commands::erase_state(const std::shared_ptr<deletion>& task) {
  task->erase(std::chrono::ceil<std::chrono::milliseconds>(task->deadline - region_.now()),
              [this, task](const expected<void>& result) {
                task->is_deleted = result.has_value();
                if (result)
                  clear_inbox(task);
                else
                  complete(*task, result);
              });
}

void inbox_commands::complete(deletion& task, const expected<void>& result) {
  held_.erase(held_.find(task.key));
  release({task.key});
  const auto disposal = disposal_text(task.pages->response().changes);
  if (!disposal.empty())
    region_.reports().warn(task.key, "deletion: " + disposal);
  if (result)
    task.finish(std::move(task.pages->response()));
  else
    task.finish(tl::unexpected<error>{
        with_prefix(disposal.empty() ? "" : disposal + "; ", result.error())});
}

} // namespace caf_gossip::detail
