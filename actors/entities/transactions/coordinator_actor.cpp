#include "actors/entities/transactions/coordinator_actor.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <random>
#include <utility>

#include "actors/cluster/time/virtual_time.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/tracing/trace_data.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "seam/messages.hpp"

namespace caf_gossip {

class coordinator_actor::reply_port final : public store_client {
public:
  reply_port(caf::actor coordinator, std::shared_ptr<shard_region> region)
      : coordinator_(std::move(coordinator)), region_(std::move(region)) {}

  store_adapter& adapter() override { return region_->store(); }
  void on_reply(detail::store_lane, detail::store_exchange& exchange) override {
    post<coordinator_actor>(coordinator_, [reply = std::move(exchange.reply)](auto& actor) mutable {
      actor.core_->on_reply(std::move(reply), actor.clock().now());
    });
  }

private:
  const caf::actor coordinator_;
  const std::shared_ptr<shard_region> region_;
};

/// The optional values that follow the `keyed_request` of a call, in this order.
struct coordinator_actor::call_layout {
  /// A `call_origin`.
  bool is_durable = false;
  /// The trace context, as a string.
  bool is_traced = false;

  /// Returns nothing for any other message.
  [[nodiscard]] static std::optional<call_layout> of(const caf::message& request) {
    std::size_t next = 0;
    const auto take = [&]<class Value>(std::in_place_type_t<Value>) {
      const bool matches = next < request.size() && request.match_element<Value>(next);
      next += matches ? 1U : 0U;
      return matches;
    };
    if (!take(std::in_place_type<keyed_request>))
      return std::nullopt;
    const call_layout layout{take(std::in_place_type<call_origin>),
                             take(std::in_place_type<std::string>)};
    take(std::in_place_type<bool>); // A caller of 0.8.0 may append it; it has no meaning.
    return next == request.size() ? std::optional{layout} : std::nullopt;
  }
};

coordinator_actor::coordinator_actor(caf::actor_config& cfg) : service_actor(cfg) {
  core_ = std::make_unique<detail::transaction_coordinator>(shard_count,
                                                            detail::timing_seed(home_system()));
}

void coordinator_actor::on_exit() {
  core_.reset();
  types_.clear();
}

void coordinator_actor::add_type(const std::shared_ptr<shard_region>& region,
                                 const std::shared_ptr<store_executor>& executor) {
  if (types_.contains(region->name()))
    return;
  const auto port = std::make_shared<reply_port>(caf::actor_cast<caf::actor>(this), region);
  types_[region->name()] = {region, executor, executor->add_coordinator(port)};
}

caf::strong_actor_ptr
coordinator_actor::make_entry(const caf::actor& coordinator,
                              std::weak_ptr<const hosted_transaction> transaction) {
  const auto receive = [coordinator,
                        weak_transaction = std::move(transaction)](caf::mailbox_element& element) {
    const auto caller = std::make_shared<open_request>(element);
    const auto request = compat::take_content(element);
    const auto layout = call_layout::of(request);
    if (!layout)
      return caller->fail(to_caf({errc::invalid_argument,
                                  "call a transaction through the handle from `transaction`"}),
                          false);
    const auto hosted = weak_transaction.lock();
    if (!hosted)
      return caller->fail(to_caf({errc::already_stopped, "this node is terminating"}), false);
    post<coordinator_actor>(coordinator, [=, layout = *layout](auto& actor) {
      actor.submit(hosted, caller, request, layout);
    });
  };
  return function_actor::make(coordinator->home_system(), receive);
}

void coordinator_actor::submit(const std::shared_ptr<const hosted_transaction>& transaction,
                               std::shared_ptr<open_request> caller, const caf::message& request,
                               call_layout layout) {
  auto call = std::make_unique<transaction_request>(transaction, std::move(caller));
  const bool is_durable = layout.is_durable;
  if (layout.is_traced)
    call->start_span(detail::decode_context(request.get_as<std::string>(is_durable ? 2 : 1)));
  // An excluded host may have another database than the owners.
  if (!std::ranges::all_of(transaction->regions, &shard_region::is_admitted))
    call->reject({errc::invalid_state,
                  "its coordinator does not host all its entity types now; see gossipctl entities",
                  failure_cause::store},
                 false, context());
  else if (const auto decoded = call->decode(request.get_as<keyed_request>(0), is_durable);
           !decoded)
    call->reject(decoded.error(), false, context());
  else if (!is_durable || call->accept_origin(request.get_as<call_origin>(1), context()))
    core_->submit(std::move(call), clock().now());
}

time_point coordinator_actor::proceed(time_point now) {
  auto actions = core_->proceed(now);
  call_store(actions);
  for (auto& notice : actions.notices)
    types_.at(notice.first).region->drive(context(), [&](entity_core& core, time_point at) {
      core.notify_owners(std::move(notice.second), at);
    });
  for (auto& sent : actions.receivers)
    types_.at(sent.first).region->drive(context(), [&](entity_core& core, time_point at) {
      core.note_sent(std::move(sent.second), at);
    });
  for (const auto& [entity, status] : actions.uninitialized)
    warn_uninitialized(entity, status, now);
  for (auto& outcome : actions.responses)
    complete(outcome);
  return core_->next_deadline();
}

void coordinator_actor::call_store(detail::coordinator_actions& actions) {
  // A call queue may belong to a type that takes part in no transaction here.
  const auto type_of = [this](const std::string& name) -> const auto& {
    const auto found = types_.find(name);
    return (found != types_.end() ? found : types_.begin())->second;
  };
  if (auto& commit = actions.commit) {
    const auto& type = type_of(commit->groups.front().front().type);
    type.executor->submit(type.client, detail::store_lane::commit, std::move(*commit));
  }
  if (auto& round = actions.round) {
    const auto& first = round->rows.empty() ? round->receipts.front().entity : round->rows.front();
    const auto& type = type_of(first.type);
    type.executor->submit(type.client, detail::store_lane::round, std::move(*round));
  }
}

void coordinator_actor::warn_uninitialized(const row_id& entity, detail::factory_status status,
                                           time_point now) {
  using enum detail::factory_status;
  auto& type = types_.at(entity.type);
  if (now < type.next_warning)
    return;
  type.next_warning = now + region_reports::log_interval;
  const std::string reason = status == declined ? "its factory has quit" : "its owner is leaving";
  type.region->reports().warn_of_loss(
      entity.key,
      "a transaction starts it from the default state, without the changes of its factory, because "
          + reason);
}

void coordinator_actor::complete(detail::transaction_response& outcome) {
  auto& call = static_cast<transaction_request&>(*outcome.call);
  if (outcome.is_final)
    return call.respond(std::move(outcome.response), context());
  auto failure = outcome.response.error();
  if (outcome.late) {
    auto& region = *types_.at(outcome.late->type).region;
    failure.text += ": " + region.reports().label(outcome.late->key)
                    + "it is busy or migrating, or its owner "
                    + in_quotes(region.owner(outcome.late->key).value_or("")) + " is unreachable";
  }
  // A late participant may wait for the store too, even if this host's calls succeed. So may an
  // earlier call with this key.
  failure.awaits_failover = (outcome.late || failure.cause == failure_cause::store
                             || failure.cause == failure_cause::in_progress)
                            && types_.begin()->second.region->config().has_failover;
  call.reject(failure, outcome.is_in_doubt, context());
}

} // namespace caf_gossip
