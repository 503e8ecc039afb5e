// The handles that `once` and `transaction` return.
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <caf/make_actor.hpp>

#include "actors/cluster/time/virtual_time.hpp"
#include "actors/entities/activation/entity_activation.hpp"
#include "actors/entities/activation/response_path.hpp"
#include "actors/entities/ids/entity_ref.hpp"
#include "actors/entities/keyed/call_retrier.hpp"
#include "actors/entities/keyed/keyed_target.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/region/region_proxy.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/serialization/reminder_codec.hpp"
#include "actors/entities/serialization/state_schema.hpp"
#include "actors/entities/spans/traced_handle.hpp"
#include "actors/entities/tracing/trace_data.hpp"
#include "actors/entities/tracing/trace_scope.hpp"
#include "actors/entities/transactions/transaction_request.hpp"
#include "actors/entities/transactions/transaction_table.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/receipt_hold.hpp"
#include "caf_gossip/once.hpp"
#include "seam/messages.hpp"

namespace caf_gossip {

namespace {

/// A handler that blocks for the response cannot finish its turn first.
bool is_blocking_call(const caf::mailbox_element& element) {
  return element.sender && element.mid.is_request() && !compat::has_stages(element)
         && element.sender->get()->getf(caf::abstract_actor::is_blocking_flag);
}

std::string generate_nested_key() {
  thread_local std::string prefix;
  thread_local std::uint64_t count = 0;
  if (prefix.empty())
    prefix = random_key_prefix();
  return prefix + std::to_string(count++);
}

/// Returns null if the entity's store has no effects.
detail::call_ref hold_nested_call(entity_activation& entity, const caf::mailbox_element& element,
                                  retried_call& call) {
  auto& request = call.request;
  if (request.id.empty())
    request.id = generate_nested_key();
  auto held = entity.hold_call(element, {call.region ? call.region->name() : "", call.target,
                                         request.id, request.expires_at, request.message,
                                         detail::encode_context(call.trace)});
  if (!held)
    return nullptr;
  call.on_end = [held, caller = entity.weak_from_this()](detail::call_end outcome) {
    const auto next = held->end(outcome);
    if (const auto activation = next.needs_turn ? caller.lock() : nullptr)
      activation->post([held](detail::activation_machine& machine) { machine.end_call(held); });
    return next;
  };
  return held;
}

void watch_blocking_call(caf::actor_system& sys, entity_activation& entity, retried_call& call) {
  const auto watched = std::make_shared<detail::blocking_call>(
      "the turn with a blocking call to "
          + in_quotes(call.region ? call.region->name() : call.target),
      call.request.id);
  entity.reports().note_unfinished_work(entity.key(), watched->origin());
  const bool reports_rollback = entity.machine().note_blocking_call(watched);
  call.on_end = [watched](detail::call_end outcome) { return watched->end(outcome); };
  // The store cannot take a report of these failures.
  auto log_loss = [watched, reports_rollback, trace = detail::trace_scope::current(),
                   caller = entity.shared_from_this()](const caf::error& failure) {
    const detail::trace_scope scope{trace};
    if (failure && watched->may_have_effect()
        && (!reports_rollback || outcome_of(failure) != call_outcome::rolled_back))
      caller->reports().report_missed(
          caller->key(), 1,
          watched->origin() + " has failed after the call had left: " + from_caf(failure).text);
  };
  after_commit(sys, entity, std::move(log_loss), false);
}

struct encoded_call {
  /// The key of the entity, or the name of the transaction.
  std::string name;
  std::string message;
};

class keyed_handle final : public keyed_target_holder {
public:
  using keyed_target_holder::keyed_target_holder;

  static caf::strong_actor_ptr make(caf::actor_system& sys, keyed_target target) {
    caf::actor_config cfg;
    return caf::make_actor<keyed_handle, caf::strong_actor_ptr>(sys.next_actor_id(), sys.node(),
                                                                &sys, cfg, std::move(target));
  }

private:
  void on_enqueue(caf::mailbox_element_ptr element, detail::execution_unit*) override {
    auto& sys = home_system();
    const auto* module = entity_services::of(sys);
    if (element->content().match_elements<caf::exit_msg>())
      return;
    if (module == nullptr || !module->directory() || !module->directory()->wire()) {
      const auto failure = to_caf({errc::not_started, "this node has no entities"});
      return target().key ? fail_request(element->sender, element->mid, failure)
                          : turn_back(*element, failure);
    }
    if (!target().region && element->sender)
      if (auto* const caller = dynamic_cast<entity_body*>(element->sender->get()))
        if (auto* const activation = dynamic_cast<entity_activation*>(caller->home()))
          activation->loans().note_transaction(*caller, element->mid);
    if (!target().region && !element->sender && entity_activation::running() != nullptr)
      entity_activation::running()->machine().note_transaction();
    auto* const entity = entity_activation::running();
    const bool is_blocking = entity != nullptr && is_blocking_call(*element);
    auto& wire = *module->directory()->wire();
    if (const auto valid = target().check(); !valid)
      return wire.give_up(*element, to_caf(valid.error()));
    auto encoded = encode(*element);
    if (!encoded)
      return fail_unsent(wire, *element, encoded.error(), entity);
    const auto call = make_call(*element, std::move(*encoded));
    if (!call)
      return wire.give_up(*element, to_caf(call.error()));
    const auto held =
        entity != nullptr && !is_blocking ? hold_nested_call(*entity, *element, **call) : nullptr;
    auto submit = [service = module->entities().retrier(sys), added = *call,
                   held](const caf::error& failure) {
      if (held && held->retries_overload())
        added->schedule.retry_overload();
      if (failure && !added->caller.has_requester()
          && outcome_of(failure) == call_outcome::rolled_back)
        return; // The call is undone with its turn, which is no loss.
      service_actor::post<call_retrier>(service, [added, failure](auto& retrier) {
        failure ? retrier.fail_call(*added, as_not_delivered(failure)) : retrier.add(added);
      });
    };
    if (is_blocking)
      watch_blocking_call(sys, *entity, **call);
    if (entity == nullptr || is_blocking)
      return submit({});
    after_commit(sys, *entity, std::move(submit), entity->region().config().has_effects());
  }

  /// Another release may have sent the same key, although this one cannot encode the call.
  void fail_unsent(remoting& wire, const caf::mailbox_element& element, const error& reason,
                   entity_activation* caller) const {
    const bool can_run_again = caller != nullptr
                               && (caller->machine().handled_call() != nullptr
                                   || caller->machine().handled_message() != nullptr);
    if (can_run_again)
      caller->turn().fail(reason);
    if (!element.mid.is_request() || (!target().key && !can_run_again))
      return wire.give_up(element, to_caf(reason));
    fail_request(element.sender, element.mid,
                 to_caf(detail::leave_in_doubt(reason, can_run_again)));
  }

  [[nodiscard]] expected<encoded_call> encode(caf::mailbox_element& element) const {
    auto content = compat::copy_content(element);
    auto name = target().transaction;
    if (target().region) {
      const auto key = target().region->type().key_of(content);
      if (!key)
        return tl::unexpected<error>{key.error()};
      name.assign(key->begin(), key->end());
      content = compat::without_first(content);
    }
    auto message = encode_reminder_message(home_system(), content);
    if (!message)
      return fail(message.error().code, "cannot send a keyed request: " + message.error().text);
    return encoded_call{std::move(name), std::move(*message)};
  }

  expected<std::shared_ptr<retried_call>> make_call(caf::mailbox_element& element,
                                                    encoded_call encoded) const {
    auto& sys = home_system();
    auto request = make_request(encoded.name, std::move(encoded.message));
    if (!request)
      return tl::unexpected<error>{request.error()};
    auto call =
        std::make_shared<retried_call>(element, sys.clock().now() + target().options.retry_for);
    if (!target().options.retry_for.is_set())
      call->schedule.allow_failover(sys.clock().now(), target().key_lifetime());
    call->region = target().region;
    call->request = std::move(*request);
    call->target = std::move(encoded.name);
    call->trace = detail::trace_scope::current();
    return call;
  }

  /// A handler that runs again repeats its calls with the same keys.
  [[nodiscard]] expected<keyed_request> make_request(const std::string& name,
                                                     std::string message) const {
    auto* const caller = target().key ? nullptr : entity_activation::running();
    const auto derivation = caller == nullptr
                                ? std::nullopt
                                : caller->machine().derive_key(
                                    caller->original_id(),
                                    target().region ? target().region->name() + '\0' + name : name);
    if (!derivation)
      return tl::unexpected<error>{derivation.error()};
    const auto& derived = *derivation;
    const auto* outer = derived ? caller->machine().handled_call() : nullptr;
    return expiry(derived.has_value()).map([&](wake_time expires_at) {
      return keyed_request{derived        ? detail::derived_key_prefix + *derived
                           : target().key ? detail::chosen_key_prefix + *target().key
                                          : "",
                           expires_at,
                           outer != nullptr ? outer->needs_lookup : derived || target().key,
                           std::move(message)};
    });
  }

  [[nodiscard]] expected<wake_time> expiry(bool is_derived) const {
    auto* const caller = entity_activation::running();
    const bool is_from_entity = caller != nullptr && caller->region().config().has_effects();
    detail::key_facts facts{.lifetime = target().key_lifetime(is_from_entity),
                            .is_chosen = target().key.has_value(),
                            .is_derived = is_derived,
                            .has_default_lifetime = !target().options.key_lifetime};
    const auto now = detail::store_time_of_day(home_system()) / std::chrono::milliseconds{1};
    if (!is_from_entity)
      return detail::receipt_expiry(facts, now);
    facts.message = caller->machine().handled_message();
    facts.outer = caller->machine().handled_call();
    facts.can_hold = can_hold_receipts(caller->region());
    if (target().key)
      if (const auto own = caller->machine().idempotency_key(caller->original_id()))
        facts.is_derived = target().key->find(*own) != std::string::npos;
    auto result = detail::receipt_expiry(facts, now);
    if (!result) // The handler must not take it for a refusal.
      caller->turn().fail(result.error());
    return result;
  }

  [[nodiscard]] bool can_hold_receipts(shard_region& callers) const {
    const auto database =
        target().region
            ? target().region->storage().inbox_database().value_or("")
            : callers.services().entities().transactions().database_of(target().transaction);
    return callers.store().traits().batching != nullptr && database == callers.store().identity();
  }
};

expected<void> check_participant(shard_region* region, const detail::participant_type& type,
                                 shard_region* first) {
  if (region == nullptr || !region->type().make)
    return fail(errc::invalid_argument, "each handle must be that of a type which this node hosts");
  const auto invalid = [&](const char* text) {
    return fail(errc::invalid_argument, "the entity type " + in_quotes(region->name()) + text);
  };
  if (auto supported = region->config().require_effects("it"); !supported)
    return supported;
  if (region->config().stale_reads)
    return invalid(" must not have stale_reads");
  if (region->type().has_constructor_arguments)
    return invalid(" must not have constructor arguments, because a transaction default-constructs "
                   "its states");
  if (!region->type().schema->format().has_type_of(state_format{*type.state})
      || region->type().key_type != type.key_type)
    return invalid(" has another state type or id type than its participant");
  if (region->store().identity() != first->store().identity())
    return invalid(" must use the same database as the other participants");
  return {};
}

} // namespace

caf::strong_actor_ptr detail::make_keyed_handle(const caf::strong_actor_ptr& target,
                                                std::optional<std::string> key,
                                                const once_options& options) {
  if (!target)
    return nullptr;
  if (const auto* binding = entity_binding_of(target))
    return make_entity_ref({make_keyed_handle(binding->entities, std::move(key), options),
                            binding->id, binding->make_interface});
  if (const auto* binding = trace_binding_of(target))
    return make_traced_handle(make_keyed_handle(binding->target, std::move(key), options),
                              binding->context);
  const auto* keyed = dynamic_cast<const keyed_handle*>(target->get());
  auto result = keyed != nullptr ? keyed->target() : keyed_target{region_of(target)};
  if (key)
    result.key = std::move(key);
  if (options.retry_for.is_set())
    result.options.retry_for = options.retry_for;
  if (options.key_lifetime)
    result.options.key_lifetime = options.key_lifetime;
  return keyed_handle::make(*target->home_system, std::move(result));
}

expected<caf::strong_actor_ptr> detail::find_transaction(caf::actor_system& sys,
                                                         const std::string& name,
                                                         const actor_interface& interface) {
  const auto* module = entity_services::of(sys);
  if (module == nullptr || !module->directory())
    return fail(errc::not_started, "the module is not running; call caf_gossip::load");
  if (name.empty() || !check_actor_name(transaction_name(name)))
    return fail(errc::invalid_argument,
                "the name of a transaction must have 1 to 239 bytes and no control characters");
  if (auto found = module->directory()->find(transaction_name(name), interface);
      !found && found.error().code != errc::actor_not_found
      && (found.error().code != errc::wrong_interface || !interface.empty()))
    return found;
  return keyed_handle::make(sys, {.transaction = name, .interface = interface});
}

expected<caf::strong_actor_ptr>
detail::add_transaction(caf::actor_system& sys, const std::string& name,
                        transaction_definition definition,
                        const std::vector<caf::strong_actor_ptr>& handles) {
  std::vector<std::shared_ptr<shard_region>> regions;
  for (const auto& handle : handles) {
    const auto& type = definition.types.at(regions.size());
    auto* const region = regions.emplace_back(region_of(handle)).get();
    if (const auto valid = check_participant(region, type, regions.front().get()); !valid)
      return fail(valid.error().code, "transaction " + in_quotes(name) + ": " + valid.error().text);
    regions.back() = region->retain();
    if (!regions.back())
      return fail(errc::already_stopped, "this node is terminating");
  }
  auto& table = regions.front()->services().entities().transactions();
  const auto hosted = std::make_shared<const hosted_transaction>(
      hosted_transaction{name, std::move(definition), std::move(regions)});
  return find_transaction(sys, name, {})
      .and_then([&](const auto&) { return table.add(sys, hosted); })
      .and_then([&] { return find_transaction(sys, name, hosted->definition.interface); });
}

} // namespace caf_gossip
