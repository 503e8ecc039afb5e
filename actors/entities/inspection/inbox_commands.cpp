#include "actors/entities/inspection/inbox_commands.hpp"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include <caf/actor_cast.hpp>
#include <caf/event_based_actor.hpp>

#include "actors/directory/actor_directory.hpp"
#include "actors/directory/published_actor.hpp"
#include "actors/entities/entity_services.hpp"
#include "actors/entities/inspection/message_pages.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/type_ids.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/batching_store.hpp"
#include "caf_gossip/entities/failure_cause.hpp"
#include "seam/sending.hpp"

namespace caf_gossip::detail {

namespace {

/// A hold outlasts the crash of the deleting host by at most this long.
constexpr std::chrono::milliseconds inbox_hold_max = std::chrono::minutes{1};

tl::unexpected<error> no_inbox_admin() {
  return fail(errc::disabled, "managing durable messages requires sqlite_store or postgres_store");
}

/// Empty without changes.
std::string disposal_text(const message_changes& changes) {
  if (changes.returned + changes.parked + changes.discarded == 0)
    return {};
  return "of its durable messages, " + std::to_string(changes.returned) + " were returned, "
         + std::to_string(changes.parked) + " parked at deleted senders, and "
         + std::to_string(changes.discarded) + " discarded";
}

} // namespace

struct inbox_commands::deletion {
  std::string key;
  std::shared_ptr<message_pages> pages;
  eraser erase;
  completion finish;
  time_point deadline;
  bool is_deleted = false;
  bool is_repeated = false;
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
            [this, pages, finish, type = request.query.type](const expected<void>& result) {
              if (type == region_.name())
                notify_owners(pages->changed_keys());
              if (const auto count = pages->response().changes.discarded; count > 0)
                region_.reports().warn("an operator has discarded " + std::to_string(count)
                                       + " durable messages to the type " + in_quotes(type));
              finish(result.map([&] { return std::move(pages->response()); }));
            });
}

// -- owners ---------------------------------------------------------------------------------------

caf::actor inbox_commands::gate_of_owner(const std::string& key) const {
  const auto* services = entity_services::of(region_.system());
  if (services == nullptr)
    return {};
  const auto owner = region_.owner(key);
  const auto gates = services->directory()->index().find(gate_name);
  for (const auto& gate : *gates)
    if (gate->member.id == owner && (gate->local || gate->revision >= inbox_revision))
      return caf::actor_cast<caf::actor>(gate->handle());
  return {};
}

void inbox_commands::notify_owners(const std::set<std::string>& keys) {
  std::map<caf::actor, std::vector<std::string>> by_owner;
  for (const auto& key : keys)
    if (const auto gate = gate_of_owner(key))
      by_owner[gate].push_back(key);
  for (auto& [gate, owned] : by_owner)
    compat::tell(gate, inbox_notice{region_.name(), std::move(owned)});
}

// -- deletions ------------------------------------------------------------------------------------

void inbox_commands::delete_entity(const inbox_request& request, std::string key, eraser erase,
                                   completion finish) {
  if (!is_supported())
    return finish(no_inbox_admin());
  const auto timeout = std::max(clamp_limit(request.query.timeout), std::chrono::milliseconds{2});
  const auto task =
      std::make_shared<deletion>(deletion{std::move(key), pages_for(request), std::move(erase),
                                          std::move(finish), region_.now() + timeout});
  const auto gate = gate_of_owner(task->key);
  if (!gate)
    return clear_inbox(task);
  // If the owner has failed, the deletion waits for its successor.
  compat::request(&manager_, gate, timeout / 2,
                  inbox_notice{region_.name(), {task->key}, std::min(timeout, inbox_hold_max)})
      .then([this, task](change_count) { clear_inbox(task); },
            [this, task](const caf::error&) { clear_inbox(task); });
}

void inbox_commands::clear_inbox(const std::shared_ptr<deletion>& task) {
  const auto has_more = std::make_shared<bool>();
  jobs_.run(
      [&region = region_, has_more, pages = task->pages, key = task->key, deadline = task->deadline,
       is_deleted = task->is_deleted]() -> expected<void> {
        if (region.now() >= deadline)
          return fail(errc::timeout, "its inbox was not cleared in time; repeat the deletion");
        const auto marked = is_deleted ? pages->mark_deleted(key) : expected<void>{};
        const auto more = marked.and_then([&] { return pages->clear_inbox(key, is_deleted); });
        if (!more)
          return fail(errc::invalid_state,
                      with_cause(errc::store_unavailable,
                                 region.config().store_failure(more.error().text)));
        *has_more = *more;
        return {};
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
                // The turn of a removed message conflicts, and takes a deletion behind it along.
                const bool may_have_conflicted = !task->pages->changed_keys().empty();
                if (result || (may_have_conflicted && !std::exchange(task->is_repeated, true)))
                  clear_inbox(task);
                else
                  complete(*task, result);
              });
}

void inbox_commands::complete(deletion& task, const expected<void>& result) {
  notify_owners({task.key});
  const auto disposal = disposal_text(task.pages->response().changes);
  if (!disposal.empty())
    region_.reports().warn(task.key, "deletion: " + disposal);
  if (result)
    task.finish(std::move(task.pages->response()));
  else
    task.finish(
        fail(result.error().code, (disposal.empty() ? "" : disposal + "; ") + result.error().text));
}

} // namespace caf_gossip::detail
