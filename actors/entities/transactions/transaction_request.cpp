#include "actors/entities/transactions/transaction_request.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/time/virtual_time.hpp"
#include "actors/entities/inbox/outbox.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/serialization/added_fields.hpp"
#include "actors/entities/serialization/message_schemas.hpp"
#include "actors/entities/serialization/reminder_codec.hpp"
#include "actors/entities/serialization/request_hashes.hpp"
#include "actors/entities/serialization/state_codec.hpp"
#include "actors/entities/serialization/state_schema.hpp"
#include "actors/entities/serialization/stored_messages.hpp"
#include "actors/entities/tracing/trace_data.hpp"
#include "actors/entities/tracing/trace_scope.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/entities/call_queue_key.hpp"
#include "caf_gossip/entities/request_format.hpp"
#include "caf_gossip/entities/token_search.hpp"
#include "caf_gossip/entities/transactions/transaction_coordinator.hpp"
#include "seam/entities/message_signature.hpp"

namespace caf_gossip {

namespace {

/// Such a receipt only saves a rerun that would conflict. The time allows for wrong clocks.
constexpr std::chrono::hours durable_receipt_lifetime{1};

class state_copy final : public detail::participant_copy {
public:
  state_copy(shard_region& region, const std::string& key) : region_(region), key_(key) {}

  [[nodiscard]] void* state() const override { return state_.get(); }

  expected<void> send(const detail::durable_send& message) override {
    auto sent = make_outbox_message(region_, key_, message, true).and_then([&](auto&& encoded) {
      effects_.send(std::forward<decltype(encoded)>(encoded));
      return effects_.bytes <= detail::turn_effects::bytes_max
                 ? expected<void>{}
                 : fail(errc::limit_reached, "the durable messages of a participant are too large");
    });
    has_events_ |= message.is_event;
    if (all_sent_)
      all_sent_ = sent;
    return sent;
  }

  expected<void> load(const std::optional<entity_record>& record) {
    const auto& type = region_.type();
    is_new_ = !record;
    if (record && type.may_use_last_message && record->type == state_type{}
        && region_.wire().decode(record->state))
      return fail(errc::invalid_argument, "its stored state is the result of entity_ends");
    return type.schema->format()
        .construct()
        .and_then([&](std::shared_ptr<void> state) {
          state_ = std::move(state);
          return !record || (type.may_use_last_message && record->state.empty())
                     ? expected<void>{}
                     : type.schema->load(state_.get(), record->type, record->state);
        })
        .and_then([&] { return type.schema->save(state_.get()); })
        .map([&](typed_bytes saved) { loaded_ = std::move(saved); });
  }

  expected<detail::participant_change> save() {
    const auto& schema = *region_.type().schema;
    return save_checked_state(region_.system(), schema, state_.get()).map([&](typed_bytes saved) {
      detail::participant_change change{std::nullopt, std::move(effects_.change.sent)};
      if (is_new_ ? (has_events_ && !saved.bytes.empty())
                        || !region_.defaults().is_default(schema, saved)
                  : saved.type != loaded_.type || saved.bytes != loaded_.bytes)
        change.state = std::move(saved);
      return change;
    });
  }

  [[nodiscard]] const expected<void>& all_sent() const { return all_sent_; }
  [[nodiscard]] tl::unexpected<error> blame(const error& failure,
                                            failure_cause cause = failure_cause::handler) const {
    return detail::fail_with(errc::entity_failed, cause,
                             region_.reports().label(key_) + failure.text);
  }

private:
  shard_region& region_;
  const std::string& key_;
  std::shared_ptr<void> state_;
  /// The stored bytes may have an earlier version, or another order of a hash table.
  typed_bytes loaded_;
  bool is_new_ = false;
  /// See `entity_turn::has_events`.
  bool has_events_ = false;
  detail::turn_effects effects_;
  expected<void> all_sent_;
};

auto unreadable_arguments(std::string text) {
  return detail::fail_with(errc::invalid_argument, failure_cause::unreadable, std::move(text));
}

} // namespace

std::uint8_t hosted_transaction::generation() const {
  auto sum = std::uint64_t{highest_field_version()} + message_schemas::instance().generation();
  for (const auto& region : std::set(regions.begin(), regions.end()))
    sum += region->type().schema->generation();
  return static_cast<std::uint8_t>(std::min<std::uint64_t>(sum, UINT8_MAX));
}

caf::actor_system& transaction_request::system() const {
  return transaction_->regions.front()->system();
}

void transaction_request::start_span(const trace_context& parent) {
  span_ = {system(), parent};
  span_.describe("transaction", transaction_->name, span_kind::server);
}

void transaction_request::finish_span(const error* failure) const {
  if (failure != nullptr)
    span_.fail(*failure);
  else if (run_end_ != never)
    span_.child("commit", run_end_).finish();
  else
    span_.set_attribute("caf.stored_response", true);
  span_.finish();
}

expected<void> transaction_request::decode(const keyed_request& request, bool is_durable) {
  auto arguments = load_stored_values(system(), request.message, 0);
  // Callers of all releases try another coordinator after this code.
  if (!arguments && arguments.error().code == errc::wrong_interface)
    return detail::fail_with(errc::invalid_argument, failure_cause::unknown_message,
                             arguments.error().text + detail::rollout_hint);
  if (!arguments)
    return unreadable_arguments(arguments.error().text);
  arguments_ = std::move(*arguments);
  const auto ids = transaction_->definition.ids_in(arguments_);
  if (!ids)
    return unreadable_arguments("the values "
                                + compat::to_text(system(), compat::signature_of(arguments_))
                                + " do not match its parameters; send an id for each participant");
  std::map<row_id, std::size_t> known;
  for (std::size_t parameter = 0; parameter < ids->size(); ++parameter)
    for (const auto& id : (*ids)[parameter]) {
      if (!id)
        return fail(errc::invalid_argument, id.error().text);
      auto& region = *transaction_->regions[parameter];
      const auto [entry, is_new] =
          known.try_emplace({region.name(), {id->begin(), id->end()}}, participants.size());
      positions_.push_back(entry->second);
      if (is_new) {
        participants.push_back(entry->first);
        regions_.push_back(&region);
      }
    }
  for (const auto& region : transaction_->regions)
    if (const auto limit = region->config().request_age_max)
      age_max = std::min(*limit, age_max.value_or(*limit));
  arrival_ = transaction_->regions.front()->now();
  key = with_equivalent_hashes(system(), request.call(), request.message);
  key.id = 't' + transaction_->name + '\0' + key.id;
  if (is_durable)
    key.expires_at = (detail::store_time_of_day(system()) + durable_receipt_lifetime)
                     / std::chrono::milliseconds{1};
  return detail::check_expiry(key, transaction_->regions.front()->time_of_day()
                                       / std::chrono::milliseconds{1});
}

bool transaction_request::accept_origin(const call_origin& origin, detail::execution_unit* ctx) {
  const auto valid =
      origin.database == transaction_->regions.front()->store().identity()
          ? detail::transaction_coordinator::check_size(*this)
          : fail(errc::invalid_argument, "its participants must use the database of its caller");
  if (valid)
    respond_in_group({origin.caller_type, detail::call_queue_key(transaction_->name)},
                     {.id = {origin.position, origin.sender_tag},
                      .sender = {origin.caller_type, origin.caller_key},
                      .payload = origin.payload,
                      .context = detail::encode_context(span_.context())});
  else
    caller_->respond(caf::make_message(keyed_response{detail::encode_refusal(
                         {valid.error().code, "transaction " + in_quotes(transaction_->name) + ": "
                                                  + valid.error().text})}),
                     ctx);
  if (!valid)
    finish_span(&valid.error());
  return valid.has_value();
}

expected<caf::message>
transaction_request::call_function(std::vector<detail::participant_copy*>& bound,
                                   std::size_t state_bytes) {
  auto& monitor = regions_.front()->monitor();
  entity_monitor::probe probe{participants.front().key};
  const auto start = monitor.now();
  entity_monitor::turn_sample sample{
      .mailbox_time = {}, .state_bytes = state_bytes, .is_durable = static_cast<bool>(queued)};
  span_.child("loans", arrival_.value_or(run_end_)).finish();
  const auto run_span = span_.child("run");
  const detail::trace_scope scope{run_span.context()};
  if (const auto arrival = std::exchange(arrival_, std::nullopt))
    sample.mailbox_time = start - *arrival;
  monitor.begin_turn(probe, compat::signature_of(arguments_), start);
  caf::message result;
  const auto thrown =
      thrown_by([&] { result = transaction_->definition.run(arguments_, bound.begin()); });
  run_end_ = monitor.now();
  monitor.end_turn(probe, sample, run_end_);
  if (thrown)
    run_span.fail({errc::entity_failed, "thrown: " + *thrown}, true);
  run_span.finish();
  refusal_.reset();
  if (thrown)
    return fail(errc::entity_failed, "its function has thrown: " + *thrown);
  if (!result.match_elements<caf::error>())
    return result;
  refusal_ = from_caf(result.get_as<caf::error>(0)).text;
  return caf::make_message(as_passed_on(result.get_as<caf::error>(0)));
}

expected<detail::transaction_output>
transaction_request::run(std::span<const std::optional<entity_record>> records) {
  std::vector<state_copy> copies;
  copies.reserve(records.size());
  for (std::size_t index = 0; index < records.size(); ++index) {
    auto& copy = copies.emplace_back(*regions_[index], participants[index].key);
    if (const auto loaded = copy.load(records[index]); !loaded)
      return copy.blame(loaded.error(), failure_cause::unreadable);
  }
  std::vector<detail::participant_copy*> bound;
  bound.reserve(positions_.size());
  for (const auto position : positions_)
    bound.push_back(&copies[position]);
  const auto result = call_function(bound, records.front() ? records.front()->state.size() : 0);
  if (!result)
    return tl::unexpected<error>{result.error()};
  auto response = encode_response(system(), *result);
  if (!response)
    return fail(errc::entity_failed, response.error().text);
  detail::transaction_output output{std::move(*response)};
  for (auto& copy : copies) {
    if (!copy.all_sent())
      return copy.blame(copy.all_sent().error());
    if (refusal_)
      continue;
    auto change = copy.save();
    if (!change)
      return copy.blame(change.error());
    if (const auto& record = records[output.changes.size()];
        record && change->state && detail::drops_token(*record, change->state->bytes)) {
      auto failure = copy.blame(
          {errc::invalid_state,
           "a transaction must not drop an open reply token; only its entity can reply"});
      detail::report_test_defect(system(), failure.value().text);
      return failure;
    }
    output.changes.push_back(std::move(*change));
  }
  return output;
}

void transaction_request::respond(expected<std::string> response, detail::execution_unit* ctx) {
  if (refusal_)
    regions_.front()->monitor().count_failure(request_failure::application_error,
                                              participants.front().key, *refusal_, nullptr);
  finish_span(response ? nullptr : &response.error());
  caller_->respond(caf::make_message(keyed_response{
                       queued ? "" : response_or_error(system(), std::move(response))}),
                   ctx);
}

void transaction_request::reject(const error& failure, bool is_in_doubt,
                                 detail::execution_unit* ctx) {
  const auto reason =
      detail::with_prefix("transaction " + in_quotes(transaction_->name) + ": ", failure);
  finish_span(&failure);
  const detail::trace_scope scope{span_.context()}; // For the log.
  if (!participants.empty() && failure.code != errc::invalid_argument)
    regions_.front()->monitor().count_failure(
        attempt_failure_kind_of(failure, static_cast<bool>(queued)), participants.front().key,
        reason.text, nullptr);
  // Only an error that is retried leaves the caller in doubt.
  caller_->fail(to_caf(is_in_doubt ? detail::as_in_doubt(reason) : reason),
                is_in_doubt || failure.code == errc::entity_failed, ctx);
}

} // namespace caf_gossip
