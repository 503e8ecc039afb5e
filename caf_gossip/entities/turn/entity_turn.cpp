#include "caf_gossip/entities/turn/entity_turn.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

#include "caf_gossip/entities/token_search.hpp"
#include "caf_gossip/entities/turn/reminder_rules.hpp"

namespace caf_gossip {

namespace {

/// A record below this share of its shard's limit is not checked against that limit.
constexpr std::size_t checked_share = 256;
/// Rewriting a smaller record costs about as much as any commit.
constexpr std::size_t deferred_bytes_min = 4096;

void fail_outputs(std::vector<turn_output>& outputs, const error& failure) {
  for (auto& output : outputs)
    if (!output.failure)
      output.failure = failure;
}

} // namespace

entity_turn::entity_turn(const entity_config& config, std::string record,
                         std::unique_ptr<detail::item_map> items)
    : config_(config) {
  if (items)
    items_ = std::make_unique<detail::item_table>(std::move(*items));
  committed_.bytes = std::move(record);
  if (committed_.bytes.empty())
    return;
  header_ = decode_record(committed_.bytes).value_or(entity_record{});
  recorded_type_ = header_.type;
  if (!header_.unfinished.empty())
    (void)work();
}

// -- the draft ------------------------------------------------------------------------------------

void entity_turn::start(const std::optional<typed_bytes>& reproducible) {
  assert(number_ == 1);
  draft_.has_run_factory = true;
  // An upgrade that drops a reply token counts as a change by the first turn.
  if (reproducible
      && (header_.calls.tokens.empty()
          || !detail::drops_token(decode_record(committed_.bytes).value_or(entity_record{}),
                                  reproducible->bytes)))
    committed_.bytes = encode(*reproducible);
  if (header_.is_remembered != config_.remember)
    edit_header().is_remembered = config_.remember;
}

record_header& entity_turn::edit_header() {
  draft_.has_new_header = true;
  return header_;
}

detail::open_calls& entity_turn::edit_calls() {
  draft_.has_new_calls = true;
  return header_.calls;
}

void entity_turn::set_subscribed(const std::string& topic, bool is_subscribed) {
  std::erase(edit_header().topics, topic);
  if (is_subscribed)
    header_.topics.push_back(topic);
  draft_.has_new_topics = true;
}

void entity_turn::fail(error reason) {
  if (!draft_.failure)
    draft_.failure = std::make_unique<error>(std::move(reason));
}

bool entity_turn::has_run_code() const {
  return draft_.end != turn_end::skipped || draft_.has_run_factory || draft_.has_new_header;
}

bool entity_turn::keeps_state() const {
  return !has_run_code()
         || (draft_.is_read_only && draft_.end == turn_end::normal && !draft_.has_run_factory
             && !draft_.has_new_header);
}

bool entity_turn::needs_state() const {
  if (!is_live() || draft_.failure || draft_.end == turn_end::quit || keeps_state())
    return false;
  return draft_.end == turn_end::stopped || config_.tracks_changes() || draft_.has_new_header
         || committed_.bytes.size() <= config_.checked_bytes_max;
}

std::string entity_turn::encode(const typed_bytes& state) {
  header_.type = state.type;
  return encode_record(header_, state.bytes);
}

void entity_turn::draft_record(state_view state) {
  header_.type = state.type;
  if (detail::is_record_of(committed_.bytes, header_, state.bytes))
    draft_.record.reset();
  else
    draft_.record = encode_record(header_, state.bytes);
}

void entity_turn::prepare_record(const serialized_state& state) {
  prepare_record(state.map([](const std::optional<typed_bytes>& saved) {
    return saved ? std::optional{state_view{saved->type, saved->bytes}} : std::nullopt;
  }));
}

void entity_turn::prepare_record(const buffered_state& state) {
  assert(draft_.end != turn_end::thrown || draft_.failure);
  if (!state)
    return fail(state.error());
  draft_.has_state = state->has_value();
  if (draft_.has_state) {
    draft_record(**state);
    draft_.has_new_calls = false;
  } else if (draft_.has_new_header && needs_state()) {
    const auto previous = decode_record(committed_.bytes).value_or(entity_record{});
    draft_record({previous.type, previous.state});
  }
  // Without replicas, a store can take a state that does not fit into a message.
  if (!draft_.record || draft_.end == turn_end::stopped
      || (config_.has_store() && config_.replicas == 0))
    return;
  if (const auto size = draft_.record->size();
      size != committed_.bytes.size()
      && std::max(size, committed_.bytes.size()) > config_.shard_bytes_max / checked_share)
    draft_.size_to_check = size;
}

void entity_turn::omit_default_record() {
  if (draft_.has_state && !config_.has_events && header_ == record_header{.type = header_.type})
    draft_.record.emplace();
}

void entity_turn::fail_for_size() {
  fail({errc::limit_reached, "the state has " + std::to_string(draft_.size_to_check.value_or(0))
                                 + " bytes; the limit is " + std::to_string(config_.shard_bytes_max)
                                 + " for all states of its shard together, which follows from "
                                   "gossip.actors-message-bytes-max"});
}

std::optional<std::vector<std::string>> entity_turn::prepared_topics() const {
  const bool deletes = draft_.end == turn_end::quit;
  if (!is_live() || draft_.failure
      || (!draft_.has_new_topics && (!deletes || header_.topics.empty())))
    return std::nullopt;
  return deletes ? std::vector<std::string>{} : header_.topics;
}

// -- phase and outputs ----------------------------------------------------------------------------

void entity_turn::begin(bool is_continuation, turn_number served) {
  assert(!is_closed());
  const auto* present = std::get_if<running>(&phase_);
  phase_ = running{is_continuation || (present != nullptr && present->is_continuation), served};
}

std::optional<turn_result> entity_turn::add_output(turn_output output, turn_number origin) {
  assert(origin > 0 && origin <= number_);
  if (origin <= failed_through_ && !output.failure
      && !(is_running() && std::get<running>(phase_).served == origin))
    output.failure = {errc::entity_failed, "a turn was rolled back while the request was open"};
  outputs_.push_back(std::move(output));
  const auto* end = std::get_if<closed>(&phase_);
  if (is_running() || (end != nullptr && !end->outcome))
    return std::nullopt;
  turn_result result;
  release_outputs(result);
  return result;
}

turn_result entity_turn::finish() {
  assert(is_running());
  turn_result result;
  if (draft_.is_loan && draft_.end == turn_end::stopped) {
    abandon();
    result.next = after_turn::terminate;
  }
  if (status_ == status::stopped && (has_run_code() || draft_.is_loan))
    fail_outputs(outputs_, {errc::entity_failed, "its activation has stopped"});
  if (draft_.failure)
    roll_back(result);
  else if (is_deleted())
    header_ = {};
  else if (is_live() && draft_.end == turn_end::quit)
    commit_deletion(result);
  else if (is_live())
    commit(result);
  commit_work(result);
  if (result.next == after_turn::terminate && is_live())
    status_ = status::stopped;
  result.has_durable_message = draft_.has_durable_message;
  result.delay = draft_.delay;
  assert(!result.has_durable_message || result.effects || result.failure);
  if (draft_.wakeup)
    complete_wakeup(result);
  draft_ = {};
  phase_ = idle{};
  ++number_;
  release_outputs(result);
  return result;
}

void entity_turn::complete_wakeup(turn_result& result) {
  result.wakeup = std::move(draft_.wakeup);
  auto& outcome = *result.wakeup;
  const auto* kept = outcome.fired ? find_reminder(header_, outcome.fired->name) : nullptr;
  outcome.has_failed = kept != nullptr && kept->due == outcome.fired->due;
  if (outcome.has_failed)
    outcome.postponed.push_back(*outcome.fired);
  outcome.next = first_due_time(header_, outcome.now, outcome.postponed);
  if (committed_.is_deferred)
    outcome.deferred = wake_times_of(committed_.bytes);
}

bool entity_turn::may_defer_record() const {
  if (!draft_.wakeup || !draft_.wakeup->fired || !config_.is_write_through()
      || committed_.bytes.size() < deferred_bytes_min)
    return false;
  auto previous = decode_record(committed_.bytes).value_or(entity_record{});
  const auto& [name, due] = *draft_.wakeup->fired;
  if (const auto* fired = find_reminder(previous, name);
      fired == nullptr || fired->period == 0 || fired->due != due || due > draft_.wakeup->now)
    return false;
  advance_reminder(previous, name, draft_.wakeup->now);
  return encode_record(previous, previous.state) == draft_.record;
}

void entity_turn::commit(turn_result& result) {
  if (config_.has_events && has_events()) {
    committed_.is_recorded &= recorded_type_ || committed_.bytes.empty();
    if (work_)
      work_->absent_as.reset();
  }
  place_tokens();
  result.effects = std::move(draft_.effects);
  if (items_ && result.effects)
    items_->compact(result.effects->change);
  if (items_)
    items_->commit();
  if (!keeps_state())
    committed_.is_current = draft_.has_state;
  if (draft_.has_new_calls) {
    const auto prepared = decode_record(prepared_record());
    draft_.record = encode_record(header_, prepared ? prepared->state : "");
  }
  if (draft_.record && *draft_.record != committed_.bytes) {
    committed_.is_deferred = may_defer_record();
    committed_.bytes = std::move(*draft_.record);
    committed_.is_recorded = committed_.bytes.empty() && !recorded_type_;
  }
  // The core schedules wakeups from the header, and counts large records for the next check.
  if (!committed_.is_deferred
      && (config_.tracks_changes() || draft_.has_new_header || draft_.size_to_check))
    result.record = take_unrecorded();
  if (draft_.end == turn_end::stopped)
    result.next = after_turn::terminate;
}

void entity_turn::commit_deletion(turn_result& result) {
  status_ = status::deleted;
  if (header_.items_version != 0 && config_.has_effects()) {
    effects().change.clears_items = true;
    effects().change.cleared_items +=
        effects().change.items.size() + (items_ ? items_->all().size() : 0);
    effects().change.items.clear();
  }
  result.effects = std::move(draft_.effects);
  items_.reset();
  if (std::exchange(recorded_type_, std::nullopt))
    result.record = record_change::deleted{};
  header_ = {};
  committed_ = {};
}

void entity_turn::roll_back(turn_result& result) {
  result.failure = std::move(*draft_.failure);
  result.effects = std::move(draft_.refusal);
  result.is_refused = result.effects != nullptr;
  fail_outputs(outputs_, {errc::entity_failed, result.failure->text});
  header_ = decode_record(committed_.bytes).value_or(entity_record{});
  if (items_)
    items_->roll_back();
  const bool may_continue = draft_.end == turn_end::normal || draft_.end == turn_end::skipped
                            || (draft_.end == turn_end::thrown && !config_.restart_on_exception);
  // The first turn includes the factory, whose changes the behavior relies on.
  const bool can_restore = is_live() && number_ > 1 && committed_.is_current;
  result.next = may_continue && can_restore ? after_turn::restore : after_turn::terminate;
  if (std::get<running>(phase_).is_continuation || result.next == after_turn::terminate)
    failed_through_ = number_;
}

void entity_turn::abandon() {
  failed_through_ = number_;
  if (is_live())
    status_ = status::stopped;
}

record_change::any entity_turn::unrecorded() const {
  if (committed_.is_recorded)
    return record_change::unchanged{};
  return record_change::replaced{committed_.bytes};
}

record_change::any entity_turn::take_unrecorded() {
  if (std::exchange(committed_.is_recorded, true))
    return record_change::unchanged{};
  assert(!is_deleted());
  committed_.is_deferred = false;
  recorded_type_ = committed_.bytes.empty() ? std::nullopt : std::optional{header_.type};
  return record_change::replaced{committed_.bytes};
}

void entity_turn::release_outputs(turn_result& result) {
  const auto* end = std::get_if<closed>(&phase_);
  if (end != nullptr && !*end->outcome)
    fail_outputs(outputs_, end->outcome->error());
  for (auto& output : outputs_)
    output.is_barrier |= is_deleted();
  result.outputs = std::exchange(outputs_, {});
  if (end == nullptr && config_.has_store())
    complete_effects(result);
  result.item_bytes = items_ ? items_->bytes() : 0;
  result.needs_core = !std::holds_alternative<record_change::unchanged>(result.record)
                      || result.wakeup || result.has_durable_message
                      || (end == nullptr && config_.tracks_changes() && !result.outputs.empty());
}

turn_result entity_turn::close(const error& reason, std::unique_ptr<entity_payload> marker) {
  assert(!is_closed());
  turn_result result;
  if (is_running()) {
    fail(reason);
    roll_back(result);
    result.has_durable_message = draft_.has_durable_message;
    result.delay = detail::delay_reason::receiver_unavailable;
  }
  result.record = take_unrecorded();
  commit_work(result);
  result.open_work.reset();
  closed end;
  if (marker)
    outputs_.push_back({std::move(marker)});
  else
    end.outcome = std::make_unique<expected<void>>();
  release_outputs(result);
  phase_ = std::move(end);
  receipts_.reset();
  return result;
}

turn_result entity_turn::settle(const std::optional<error>& failure) {
  auto& outcome = std::get<closed>(phase_).outcome;
  assert(!outcome);
  outcome = std::make_unique<expected<void>>();
  if (failure)
    *outcome = tl::unexpected<error>{*failure};
  turn_result result;
  release_outputs(result);
  return result;
}

} // namespace caf_gossip
