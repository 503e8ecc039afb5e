// The effects of an `entity_turn`, and its loans to transactions.
#include <algorithm>
#include <cassert>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/entities/feed/event_format.hpp"
#include "caf_gossip/entities/token_search.hpp"
#include "caf_gossip/entities/turn/entity_turn.hpp"

namespace caf_gossip {

detail::turn_effects& entity_turn::effects() {
  if (!draft_.effects)
    draft_.effects = std::make_unique<detail::turn_effects>();
  return *draft_.effects;
}

void entity_turn::consume(inbox_id message, detail::delay_reason delay) {
  draft_.delay = delay;
  draft_.has_durable_message = true;
  effects().change.consumed.insert(message);
}

void entity_turn::fail_and_refuse(error reason, inbox_id request, outbox_message refusal) {
  if (draft_.failure)
    return;
  fail(std::move(reason));
  draft_.refusal = std::make_unique<detail::turn_effects>();
  draft_.refusal->change.consumed.insert(request);
  draft_.refusal->send(std::move(refusal));
}

bool entity_turn::changes_nothing() const {
  return draft_.end == turn_end::normal && !draft_.failure && !draft_.effects
         && !draft_.has_new_calls && (!draft_.record || *draft_.record == committed_.bytes);
}

void entity_turn::set_baseline(const serialized_state& state) {
  if (state && *state)
    draft_.before = std::make_unique<baseline>(
        baseline{encode(**state), draft_.effects ? draft_.effects->change.effect_count() : 0});
}

bool entity_turn::keeps_baseline() const {
  return draft_.before && draft_.end == turn_end::normal && !draft_.failure
         && (draft_.has_state || draft_.record) && prepared_record() == draft_.before->record
         && draft_.before->effects == (draft_.effects ? draft_.effects->change.effect_count() : 0);
}

void entity_turn::defer_receipt(const call_ptr& call) {
  if (!receipts_)
    receipts_ = std::make_unique<late_receipts>();
  receipts_->deferred.insert(call);
}

void entity_turn::commit_receipt(const call_ptr& call, wake_time expiry_min) {
  if (receipts_->deferred.erase(call) > 0)
    receipts_->due.emplace_back(call, std::max(call->expires_at, expiry_min));
}

void entity_turn::withdraw_receipt(const call_ptr& call) {
  if (receipts_)
    receipts_->deferred.erase(call);
}

void entity_turn::add_late_receipts(turn_result& result) {
  for (const auto& output : result.outputs)
    if (output.receipt && !output.failure)
      commit_receipt(output.receipt->call, 0);
  for (const auto& [call, expiry] : std::exchange(receipts_->due, {})) {
    if (!result.effects)
      result.effects = std::make_unique<detail::turn_effects>();
    result.effects->add_receipt(call);
    result.effects->change.added_receipts[call->id].expires_at = expiry;
  }
}

expected<void> entity_turn::send(outbox_message message) {
  effects().send(std::move(message));
  return check_effect_bytes();
}

bool entity_turn::has_events() const {
  return draft_.effects
         && std::ranges::any_of(draft_.effects->change.sent, detail::is_event,
                                &outbox_message::payload);
}

expected<void> entity_turn::check_effect_bytes() const {
  if (!draft_.effects || draft_.effects->bytes <= detail::turn_effects::bytes_max)
    return {};
  return caf_gossip::fail(errc::limit_reached,
                          "the events and durable messages of one turn are limited to "
                              + std::to_string(detail::turn_effects::bytes_max) + " bytes");
}

std::optional<detail::waiting_caller> entity_turn::find_token(detail::call_number token) const {
  return detail::find_token(header_.calls, loaded_items(), token);
}

detail::token_map entity_turn::all_tokens() const {
  return detail::all_tokens(header_.calls, loaded_items());
}

bool entity_turn::has_all_tokens() const {
  return detail::has_all_tokens(header_.calls, loaded_items());
}

detail::waiting_caller entity_turn::close_token(detail::call_number token) {
  change_token_items(detail::recall_token(header_.calls, loaded_items(), token));
  return edit_calls().remove_token(token);
}

void entity_turn::place_tokens() {
  const bool may_write = config_.has_effects() && (!keeps_state() || draft_.has_new_calls);
  if (!may_write || !detail::may_move_tokens(header_.calls) || items() == nullptr)
    return;
  const auto record = decode_record(prepared_record());
  change_token_items(
      detail::place_tokens(header_.calls, items_->all(), record ? record->state : ""));
}

void entity_turn::change_token_items(detail::item_changes changes) {
  for (auto& [name, value] : changes)
    draft_.has_new_calls |= change_item(name, std::move(value));
}

std::set<detail::call_number> entity_turn::dropped_tokens() const {
  if (header_.calls.token_count() == 0 || !is_live() || draft_.failure || !draft_.has_state
      || !draft_.record || *draft_.record == committed_.bytes)
    return {};
  const auto previous = decode_record(committed_.bytes).value_or(entity_record{});
  detail::token_search before{header_.calls};
  auto after = before;
  before.scan(previous);
  if (items_)
    for (const auto& [name, value] : items_->replaced())
      if (value)
        before.scan(*value);
  auto dropped = before.found();
  for (const auto& [token, caller] : header_.calls.tokens) // A token opens in the record.
    if (!previous.calls.tokens.contains(token))
      dropped.insert(token);
  const auto has_losses = [&] {
    std::erase_if(dropped, [&](detail::call_number token) {
      const auto caller = after.found().contains(token) ? std::nullopt : find_token(token);
      return !caller || caller->kind == detail::caller_kind::promised;
    });
    return !dropped.empty();
  };
  after.scan(decode_record(*draft_.record).value_or(entity_record{}));
  if (has_losses() && draft_.effects) {
    for (const auto& message : draft_.effects->change.sent) // A context comes back.
      after.scan(message.payload);
    for (const auto& [name, value] : draft_.effects->change.items)
      if (value)
        after.scan(*value);
  }
  if (has_losses()) // Only a likely loss pays for a scan of all items.
    for (const auto& [name, value] : loaded_items())
      after.scan(value);
  return has_losses() ? dropped : std::set<detail::call_number>{};
}

const detail::item_map& entity_turn::loaded_items() const {
  return items_ ? items_->all() : no_items_;
}

const detail::item_table* entity_turn::items() {
  if (!items_ && header_.items_version == 0)
    items_ = std::make_unique<detail::item_table>(detail::item_map{});
  return items_.get();
}

bool entity_turn::change_item(const std::string& name, std::optional<std::string> value) {
  assert(items_);
  if (const auto* present = items_->find(name); present != nullptr ? value == *present : !value)
    return false;
  auto& change = effects().change;
  // 0.4.0 has deleted entities without their items.
  change.clears_items |= header_.items_version == 0;
  const auto history = std::to_string(header_.items_version) + ' ' + std::to_string(name.size())
                       + ' ' + name + (value ? '=' + *value : "");
  header_.items_version = hash_bytes(history.data(), history.size()) | 1U;
  change.items.insert_or_assign(name, value);
  items_->set(name, std::move(value));
  return true;
}

expected<void> entity_turn::set_item(const std::string& name, std::optional<std::string> value) {
  const bool is_erasure = !value; // Reply tokens may have taken the items beyond their limit.
  if (!change_item(name, std::move(value)))
    return {};
  draft_.has_new_header = true;
  if (is_erasure || items_->bytes() <= detail::item_table::bytes_max)
    return {};
  return caf_gossip::fail(errc::limit_reached, "the maps of one entity are limited to "
                                                   + std::to_string(detail::item_table::bytes_max)
                                                   + " bytes");
}

detail::unfinished_work& entity_turn::work() {
  if (!work_)
    work_ = std::make_unique<work_state>(work_state{detail::unfinished_work{header_.unfinished}});
  return work_->marks;
}

void entity_turn::commit_work(turn_result& result) {
  if (!work_)
    return;
  auto& marks = work_->marks;
  if (is_deleted())
    marks.interrupt_all("the entity was deleted");
  marks.finish_turn(result.failure ? &result.failure->text : nullptr);
  if (!marks.has_changes() || !config_.has_effects() || draft_.is_loan
      || status_ == status::stopped)
    return;
  auto changes = marks.take_changes();
  if (changes.marks != header_.unfinished)
    record_marks(std::move(changes.marks), result);
  // What a stop interrupts counts as cut off.
  const auto is_fallback = [](const auto& report) { return report.work.receiver.has_value(); };
  if (draft_.end != turn_end::stopped || std::ranges::all_of(changes.interrupted, is_fallback))
    result.open_work = marks.at_risk();
  if (changes.interrupted.empty())
    return;
  if (!result.effects)
    result.effects = std::make_unique<detail::turn_effects>();
  result.effects->interrupted = std::move(changes.interrupted);
}

void entity_turn::record_marks(std::string marks, turn_result& result) {
  assert(is_live());
  if (!recorded_type_)
    work_->absent_as = committed_.bytes;
  auto record = decode_record(committed_.bytes).value_or(entity_record{});
  record.unfinished = header_.unfinished = std::move(marks);
  committed_.bytes = encode_record(record, record.state);
  committed_.is_recorded = false;
  result.record = take_unrecorded();
  if (header_.unfinished.empty()
      && std::exchange(work_->absent_as, std::nullopt) == committed_.bytes) {
    recorded_type_.reset();
    result.record = record_change::deleted{};
  }
}

void entity_turn::complete_effects(turn_result& result) {
  if (receipts_)
    add_late_receipts(result);
  for (auto& output : result.outputs) {
    if (output.is_barrier && committed_.is_deferred)
      result.record = take_unrecorded();
    if (!output.receipt || output.failure)
      continue;
    if (!result.effects)
      result.effects = std::make_unique<detail::turn_effects>();
    result.effects->complete_receipt(std::move(output.receipt->call), output.receipt->response);
  }
  // Only a new tag fences the effects, so an absent entity gets a tombstone.
  if (!result.effects || !std::holds_alternative<record_change::unchanged>(result.record))
    return;
  committed_.is_recorded &= !recorded_type_;
  result.record = committed_.is_recorded ? record_change::deleted{} : take_unrecorded();
}

turn_result entity_turn::begin_loan() {
  assert(is_live() && !is_running());
  turn_result result{take_unrecorded()};
  release_outputs(result);
  begin(true);
  draft_.is_loan = true;
  return result;
}

bool entity_turn::adopt(std::string record) {
  assert(is_running() && !has_run_code() && committed_.is_recorded);
  if (record.empty())
    return !recorded_type_;
  const auto decoded = decode_record(record);
  if (!decoded)
    return false;
  header_.type = decoded->type;
  if (header_ != static_cast<const record_header&>(*decoded))
    return false;
  recorded_type_ = header_.type;
  committed_.bytes = std::move(record);
  return true;
}

} // namespace caf_gossip
