#include "actors/entities/types/host_inspection.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/sec.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/messages/messages.hpp"
#include "actors/entities/feed/feed_commands.hpp"
#include "actors/entities/ids/id_text.hpp"
#include "actors/entities/inbox/unhosted_watch.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/stores/inbox_admin.hpp"
#include "actors/stores/store_adapter.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/detail/batching_store.hpp"
#include "caf_gossip/entities/placement/host_profile.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

constexpr std::chrono::seconds report_interval{10};

std::uint32_t keys_wanted(const key_batch_request& request) {
  return std::clamp<std::uint32_t>(request.limit, 1, key_batch::keys_max);
}

/// Cuts `keys` to the bytes of a batch. Returns `key_batch::last`.
std::optional<std::string> cut_to_batch(std::vector<std::string>& keys, std::size_t wanted) {
  std::size_t count = 0;
  for (std::size_t bytes = 0; count < keys.size(); ++count)
    if (bytes += keys[count].size(); count > 0 && bytes > key_batch::key_bytes_max)
      break;
  if (count == keys.size() && count < wanted)
    return std::nullopt;
  keys.resize(std::min(count, wanted));
  return keys.back();
}

template <class Response>
auto deliver_to(caf::response_promise promise) {
  return [promise = std::move(promise)](expected<Response> response) mutable {
    if (response)
      promise.deliver(std::move(*response));
    else
      promise.deliver(to_caf(response.error()));
  };
}

} // namespace

host_inspection::host_inspection(caf::event_based_actor& manager,
                                 std::shared_ptr<shard_region> region, caf::actor proxy)
    : manager_(manager), region_(std::move(region)), proxy_(std::move(proxy)) {}

void host_inspection::start(std::function<void()> on_change) {
  on_change_ = std::move(on_change);
  if (region_->config().has_effects() && inboxes_.is_supported()) {
    schedule_report(detail::report_unhosted_types);
    if (snapshot_probe())
      schedule_report([this](auto&, auto&, const auto& done) { poll_snapshots(done); });
  }
  if (region_->config().has_events)
    schedule_report(detail::report_feed);
}

void host_inspection::schedule_report(const report_poll& poll) {
  compat::send_after(&manager_, &manager_, report_interval, directory_call{[this, poll] {
    if (entity_services::of(region_->system()) != nullptr)
      poll(*region_, jobs_, [this, poll] { schedule_report(poll); });
  }});
}

std::shared_ptr<detail::snapshot_probe> host_inspection::snapshot_probe() const {
  return std::dynamic_pointer_cast<detail::snapshot_probe>(
      region_->store().traits().batching->inboxes());
}

void host_inspection::poll_snapshots(const std::function<void()>& done) {
  const auto oldest = std::make_shared<std::optional<detail::oldest_snapshot>>();
  // A store that fails has a finding of its own.
  const auto finish = [this, oldest, done](const expected<void>&) {
    const auto found = snapshots_.update(*oldest, region_->config().store_name, region_->now());
    if (std::exchange(old_snapshot_, found) != found)
      on_change_();
    done();
  };
  if (!detail::is_database_reporter(*region_))
    return finish({});
  jobs_.run(
      [oldest, probe = snapshot_probe()] {
        return probe->find_oldest_snapshot().map([&](const auto& found) { *oldest = found; });
      },
      finish);
}

const detail::parked_error&
host_inspection::note_parked(std::uint64_t messages, const std::optional<std::string>& receiver) {
  if (region_->config().has_effects() && inboxes_.is_supported()) {
    repair_.poll(messages);
    parked_error_.poll(receiver, messages);
  }
  return parked_error_;
}

const detail::parked_error&
host_inspection::note_interrupted(std::uint64_t reports, const std::optional<std::string>& entity) {
  if (region_->config().has_effects() && inboxes_.is_supported())
    report_text_.poll(entity, reports);
  return report_text_;
}

expected<void> host_inspection::check_key_type(const std::string& key_type) const {
  if (key_type.empty() || key_types_match(key_type, region_->type().key_type))
    return {};
  return fail(errc::wrong_interface,
              "the key type is " + region_->type().key_type + ", not " + printable(key_type));
}

// -- one entity -----------------------------------------------------------------------------------

expected<std::string> host_inspection::key_of(const entity_selector& entity) const {
  if (!entity.id)
    return fail(errc::invalid_argument, "the id cannot be serialized");
  if (entity.key_type.empty())
    return parse_entity_id(region_->type().key_type, *entity.id);
  return check_key_type(entity.key_type).map([&] { return *entity.id; });
}

void host_inspection::send_command(std::string key, entity_command command,
                                   std::chrono::milliseconds timeout,
                                   const std::function<void(expected<entity_info>)>& finish) {
  // This drops the mark of `not_delivered`: the region has waited already, so nobody retries.
  const auto on_error = [finish](const caf::error& failure) {
    finish(failure == caf::sec::request_timeout
               ? fail(errc::timeout, "the entity's owner did not respond in time")
               : tl::unexpected<error>{from_caf(failure)});
  };
  compat::request(&manager_, proxy_, std::max(clamp_limit(timeout), decltype(timeout){1}),
                  entity_header{std::move(key)}, command)
      .then([finish](entity_info& info) { finish(std::move(info)); }, on_error);
}

void host_inspection::erase(const inbox_request& request, bool clears_inbox,
                            const detail::inbox_commands::completion& finish) {
  const auto key = key_of({request.query.type, request.key_type, request.query.id});
  if (!key)
    return finish(tl::unexpected<error>{key.error()});
  const auto erase_state = [this, key = *key](std::chrono::milliseconds timeout,
                                              const detail::inspection_jobs::continuation& next) {
    send_command(key, {.erase = true}, timeout, [next](const expected<entity_info>& info) {
      next(info.map([](const entity_info&) {}));
    });
  };
  if (clears_inbox && region_->config().has_effects())
    return inboxes_.delete_entity(request, *key, erase_state, finish);
  erase_state(request.query.timeout, [finish](const expected<void>& result) {
    finish(result.map([] { return inbox_response{}; }));
  });
}

caf::response_promise host_inspection::handle(const describe_entity& request) {
  auto promise = manager_.make_response_promise();
  if (auto key = key_of(request.entity))
    send_command(std::move(*key), {.erase = false}, request.timeout,
                 deliver_to<entity_info>(promise));
  else
    promise.deliver(to_caf(key.error()));
  return promise;
}

caf::response_promise host_inspection::handle(const delete_entity& request) {
  auto promise = manager_.make_response_promise();
  const auto deletion = deletion_request(request, inbox_disposal::return_to_senders);
  erase(deletion, inboxes_.is_supported(),
        [promise](const expected<inbox_response>& result) mutable {
          if (result)
            fulfil(promise);
          else
            promise.deliver(to_caf(result.error()));
        });
  return promise;
}

caf::response_promise host_inspection::handle(const inbox_request& request) {
  auto promise = manager_.make_response_promise();
  if (request.is_deletion())
    erase(request, true, deliver_to<inbox_response>(promise));
  else
    inboxes_.execute(request, deliver_to<inbox_response>(promise));
  return promise;
}

caf::response_promise host_inspection::handle(const detail::feed_request& request) {
  auto promise = manager_.make_response_promise();
  detail::execute_feed_request(*region_, jobs_, request,
                               deliver_to<detail::feed_response>(promise));
  return promise;
}

caf::response_promise host_inspection::handle(const json_request& request) {
  auto promise = manager_.make_response_promise();
  if (auto key = key_of({request.type, "", request.id}))
    compat::request(&manager_, proxy_, default_inspection_timeout, entity_header{std::move(*key)},
                    request)
        .then([promise](json_response& printed) mutable { promise.deliver(std::move(printed)); },
              [promise](const caf::error& failure) mutable { promise.deliver(failure); });
  else
    promise.deliver(to_caf(key.error()));
  return promise;
}

// -- listings -------------------------------------------------------------------------------------

caf::response_promise host_inspection::handle(const key_batch_request& request) {
  auto promise = manager_.make_response_promise();
  if (const auto fits = check_key_type(request.key_type); !fits)
    promise.deliver(to_caf(fits.error()));
  else if (region_->config().store == store_kind::unconditional)
    promise.deliver(to_caf({errc::disabled, "its store is a direct subclass of entity_store, which "
                                            "cannot list keys; derive it from conditional_store"}));
  else if (!request.position.is_in_store)
    list_memory(request, promise);
  else if (region_->config().has_store())
    list_store(request, promise);
  else // A rolling restart is adding the store, so the inspector may retry.
    promise.deliver(to_caf({errc::not_started, "it has no store"}));
  return promise;
}

void host_inspection::list_memory(const key_batch_request& request, caf::response_promise promise) {
  auto local =
      region_->list_keys(request.position.shard, request.position.after, keys_wanted(request));
  const key_batch head{{},
                       cut_to_batch(local.keys, keys_wanted(request)),
                       shards_in(local.shards),
                       region_->config().has_store()};
  const auto finish = [this, head, with_texts = request.key_type.empty()](key_list keys) {
    auto batch = head;
    batch.entities = entries_for(std::move(keys), with_texts);
    return batch;
  };
  if (!region_->config().has_store() || local.keys.empty())
    return promise.deliver(finish(std::move(local.keys)));
  query_store([keys = std::move(local.keys)](store_adapter& store) { return store.unstored(keys); },
              std::move(promise), finish);
}

void host_inspection::list_store(const key_batch_request& request, caf::response_promise promise) {
  const auto wanted = keys_wanted(request);
  query_store(
      [after = request.position.after, wanted](store_adapter& store) {
        return store.list_keys(after, wanted);
      },
      std::move(promise),
      [this, wanted, with_texts = request.key_type.empty()](key_list keys) {
        // A store may return fewer keys than it has, so only an empty batch is the last.
        auto last = cut_to_batch(keys, std::clamp<std::size_t>(keys.size(), 1, wanted));
        return key_batch{entries_for(std::move(keys), with_texts), std::move(last), {}, true};
      });
}

void host_inspection::query_store(std::function<expected<key_list>(store_adapter&)> job,
                                  caf::response_promise promise,
                                  std::function<key_batch(key_list)> finish) {
  const auto keys = std::make_shared<key_list>();
  jobs_.run(
      [keys, &region = *region_, job = std::move(job)]() -> expected<void> {
        auto found = job(region.store());
        if (!found)
          return fail(errc::invalid_state,
                      region.config().store_name + " has failed: " + found.error().text);
        *keys = std::move(*found);
        return {};
      },
      [keys, respond = deliver_to<key_batch>(std::move(promise)),
       finish = std::move(finish)](const expected<void>& result) mutable {
        respond(result.map([&] { return finish(std::move(*keys)); }));
      });
}

std::vector<listed_entity> host_inspection::entries_for(key_list keys, bool with_texts) const {
  const auto& type = region_->type();
  std::vector<listed_entity> entries;
  entries.reserve(keys.size());
  for (auto& key : keys) {
    auto& entry = entries.emplace_back(listed_entity{std::move(key)});
    if (with_texts)
      entry.text = format_entity_id(type.key_type, entry.key);
    if (entry.text.starts_with(hex_id_prefix) && type.print_key != nullptr)
      (void)thrown_by([&] { entry.label = printable(type.print_key(entry.key)); });
  }
  return entries;
}

} // namespace caf_gossip
