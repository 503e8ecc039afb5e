#include "actors/entities/calls/coordinator_actor.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <iterator>
#include <random>
#include <utility>

#include "actors/entities/region/shard_region.hpp"
#include "actors/stores/monitored_call.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "caf_gossip/entities/failure_cause.hpp"
#include "caf_gossip/transactional_store.hpp"

namespace caf_gossip {

namespace {

expected<detail::transaction_rows> load_participants(transactional_store& store,
                                                     const std::vector<row_id>& entities,
                                                     const std::vector<receipt_key>& receipts) {
  detail::transaction_rows loaded;
  for (auto next = entities.begin(); next != entities.end();) {
    const auto& type = next->type;
    std::vector<std::string> keys;
    for (; next != entities.end() && next->type == type; ++next)
      keys.push_back(next->key);
    auto rows = with_count(store.load_rows(type, keys), keys.size());
    if (!rows)
      return tl::unexpected<error>{rows.error()};
    std::ranges::move(*rows, std::back_inserter(loaded.rows));
  }
  if (receipts.empty())
    return loaded;
  return with_count(store.load_receipts(receipts), receipts.size()).map([&](auto found) {
    loaded.receipts = std::move(found);
    return std::move(loaded);
  });
}

} // namespace

coordinator_actor::coordinator_actor(caf::actor_config& cfg, caf::actor reader, caf::actor writer)
    : service_actor(cfg), reader_(std::move(reader)), writer_(std::move(writer)) {
  std::random_device device;
  core_ = std::make_unique<detail::transaction_coordinator>(
      shard_count, std::uniform_int_distribution<std::uint64_t>{}(device));
}

void coordinator_actor::on_exit() {
  core_.reset();
  regions_.clear();
  reader_ = writer_ = nullptr;
}

caf::strong_actor_ptr
coordinator_actor::make_entry(const caf::actor& coordinator,
                              std::weak_ptr<const hosted_transaction> transaction) {
  const auto receive = [=, weak = std::move(transaction)](caf::mailbox_element& element) {
    auto caller = std::make_shared<open_request>(element);
    if (!element.content().match_elements<keyed_request>())
      return caller->fail(to_caf({errc::invalid_argument,
                                  "call a transaction through the handle from `transaction`"}),
                          false);
    const auto hosted = weak.lock();
    if (!hosted)
      return caller->fail(to_caf({errc::already_stopped, "this node is terminating"}), false);
    post<coordinator_actor>(coordinator,
                            [hosted, caller, request = element.content().get_as<keyed_request>(0)](
                                auto& actor) { actor.submit(hosted, caller, request); });
  };
  return function_actor::make(coordinator->home_system(), receive);
}

void coordinator_actor::submit(const std::shared_ptr<const hosted_transaction>& transaction,
                               std::shared_ptr<open_request> caller, const keyed_request& request) {
  for (const auto& region : transaction->regions)
    regions_.try_emplace(region->name(), region);
  auto call = std::make_unique<transaction_request>(transaction, std::move(caller));
  // An excluded host may have another database than the owners.
  if (!std::ranges::all_of(transaction->regions, &shard_region::is_admitted))
    call->reject(
        {errc::invalid_state,
         with_cause(
             errc::store_unavailable,
             "its coordinator does not host all its entity types now; see gossipctl entities")},
        false, context());
  else if (const auto decoded = call->decode(request))
    core_->submit(std::move(call), clock().now());
  else
    call->reject(decoded.error(), false, context());
}

time_point coordinator_actor::proceed(time_point now) {
  auto actions = core_->proceed(now);
  if (!actions.groups.empty())
    commit(std::move(actions.groups));
  if (!actions.rows.empty() || !actions.receipts.empty())
    load(std::move(actions.rows), std::move(actions.receipts));
  for (auto& notice : actions.notices)
    regions_.at(notice.first)->drive(context(), [&](entity_core& core, time_point at) {
      core.notify_owners(std::move(notice.second), at);
    });
  for (auto& sent : actions.receivers)
    regions_.at(sent.first)->drive(context(), [&](entity_core& core, time_point at) {
      core.note_sent(std::move(sent.second), at);
    });
  for (auto& outcome : actions.responses)
    complete(outcome);
  return core_->next_deadline();
}

void coordinator_actor::load(std::vector<row_id> entities, std::vector<receipt_key> receipts) {
  const auto region =
      regions_.at((entities.empty() ? receipts.front().entity : entities.front()).type);
  auto job = [region, self = caf::actor_cast<caf::actor>(this), entities = std::move(entities),
              receipts = std::move(receipts)] {
    auto& store = region->store();
    auto rows = monitored_call(std::array{&store.monitor()}, store_call::load, [&] {
      return load_participants(*store.transactional(), entities, receipts);
    });
    post<coordinator_actor>(self, [rows = std::move(rows)](auto& actor) mutable {
      actor.core_->loaded(std::move(rows));
    });
  };
  compat::tell(reader_, directory_call{std::move(job)});
}

void coordinator_actor::commit(std::vector<commit_group> groups) {
  const auto region = regions_.at(groups.front().front().type);
  auto job = [region, self = caf::actor_cast<caf::actor>(this), groups = std::move(groups)] {
    auto& store = region->store();
    auto results = monitored_commit(std::array{&store.monitor()}, *store.transactional(), groups);
    store.monitor().count_rows(results);
    post<coordinator_actor>(self, [results = std::move(results)](auto& actor) {
      actor.core_->committed(results, actor.clock().now());
    });
  };
  compat::tell(writer_, directory_call{std::move(job)});
}

void coordinator_actor::complete(detail::transaction_response& outcome) {
  auto& call = static_cast<transaction_request&>(*outcome.call);
  if (outcome.is_final)
    return call.respond(std::move(outcome.response), context());
  auto failure = outcome.response.error();
  if (outcome.late) {
    auto& region = *regions_.at(outcome.late->type);
    failure.text += ": " + region.reports().label(outcome.late->key)
                    + "it is busy or migrating, or its owner "
                    + in_quotes(region.owner(outcome.late->key).value_or(""))
                    + " is unreachable or runs a release without transactions";
  }
  call.reject(failure, outcome.is_in_doubt, context());
}

} // namespace caf_gossip
