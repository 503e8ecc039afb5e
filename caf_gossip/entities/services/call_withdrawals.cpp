#include "caf_gossip/entities/services/call_withdrawals.hpp"

#include <cassert>
#include <utility>

#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/entities/request_format.hpp"
#include "caf_gossip/entities/shard.hpp"

namespace caf_gossip::detail {

namespace {

/// Omits the sender's type, which a rename changes. The number is random.
std::uint64_t hash_of_request(const row_id& sender, call_number number) {
  return hash_bytes(sender.key.data(), sender.key.size()) ^ number;
}

} // namespace

// A mark that is taken back leaves its evidence, and an operator's retry leaves the last error.
bool has_had_mark(const inbox_message& call) {
  return call.mark != message_mark::none || call.evidence != 0 || call.has_failed();
}

bool is_withdrawable(const inbox_message& call) {
  const auto request = decode_request(call.payload);
  return request && is_withdrawable(request->number);
}

// -- rows -----------------------------------------------------------------------------------------

bool call_withdrawals::on_row(const inbox_message& row, time_point now) {
  if (const auto number = decode_withdrawal(row.payload)) {
    add_withdrawal(row.id, hash_of_request(row.sender, *number), now);
    return false;
  }
  if (const auto call = decode_request(row.payload)) {
    const auto request = hash_of_request(row.sender, call->number);
    calls_[row.id] = {request, finder_.generation()};
    call_of_request_[request] = row.id;
    unmatched_.erase(request);
    refuse_unless_running(row.id);
  }
  return row.mark != message_mark::parked && !refusing_.contains(row.id);
}

void call_withdrawals::add_withdrawal(inbox_id row, request_hash request, time_point now) {
  const auto call = call_of_request_.find(request);
  if (obsolete_.contains(row))
    return;
  if (call == call_of_request_.end() && unmatched_.size() >= unmatched_max_) {
    ++overflows_;
    return;
  }
  withdrawals_[request].insert(row);
  if (call != call_of_request_.end())
    refuse_unless_running(call->second);
  else if (unmatched_.try_emplace(request, finder_.begun_passes()).second)
    finder_.note(now); // The call may have committed after this pass has read its position.
}

void call_withdrawals::on_page(bool ends_whole_pass) {
  for (auto next = calls_.begin(); ends_whole_pass && next != calls_.end();)
    if (const auto [id, call] = *next++; call.generation != finder_.generation())
      erase(id);
  for (auto next = unmatched_.begin(); next != unmatched_.end();)
    if (const auto [request, pass] = *next++; pass < finder_.finished_passes())
      consume_withdrawals(request);
}

void call_withdrawals::erase(inbox_id row) {
  obsolete_.erase(row);
  refusing_.erase(row);
  due_.erase(row);
  if (const auto call = calls_.extract(row)) {
    call_of_request_.erase(call.mapped().request);
    consume_withdrawals(call.mapped().request);
  }
}

void call_withdrawals::consume_withdrawals(request_hash request) {
  assert(!call_of_request_.contains(request));
  unmatched_.erase(request);
  if (const auto rows = withdrawals_.extract(request))
    for (const auto row : rows.mapped()) {
      obsolete_.insert(row);
      writer_.add(row, {});
    }
}

void call_withdrawals::retry(inbox_id row) {
  if (obsolete_.contains(row))
    writer_.add(row, {});
  else if (refusing_.contains(row))
    due_.insert(row);
}

void call_withdrawals::clear() {
  calls_.clear();
  call_of_request_.clear();
  withdrawals_.clear();
  unmatched_.clear();
  refusing_.clear();
  due_.clear();
  obsolete_.clear();
}

// -- refusals -------------------------------------------------------------------------------------

void call_withdrawals::refuse_unless_running(inbox_id call) {
  if (const auto* queued = schedule_.find(call);
      queued == nullptr || queued->current == queued_call::stage::waiting)
    maybe_refuse(call);
}

bool call_withdrawals::maybe_refuse(inbox_id call) {
  const auto known = calls_.find(call);
  if (known == calls_.end() || !withdrawals_.contains(known->second.request))
    return false;
  schedule_.erase(call);
  if (refusing_.insert(call).second)
    due_.insert(call);
  return true;
}

void call_withdrawals::add_reads(const row_id& queue, std::vector<inbox_query>& reads) {
  assert(reading_.empty());
  while (!due_.empty() && writer_.size() + reading_.size() < refusals_max) {
    const auto call = reading_.emplace_back(due_.extract(due_.begin()).value());
    reads.push_back({.receiver = queue,
                     .rows_max = 1,
                     .from_position = call.position,
                     .with_parked_payloads = true});
  }
}

std::span<inbox_page> call_withdrawals::take_pages(std::span<inbox_page> pages) {
  for (; !reading_.empty(); reading_.pop_back()) {
    const auto call = reading_.back();
    if (pages.empty()) {
      retry(call);
      continue;
    }
    const auto& page = pages.back();
    if (page.messages.empty() || page.messages.front().id != call)
      erase(call);
    else if (refusing_.contains(call))
      add_refusal(page.messages.front(), page.has_details);
    pages = pages.first(pages.size() - 1);
  }
  return pages;
}

void call_withdrawals::add_refusal(const inbox_message& call, bool has_details) {
  assert(schedule_.find(call.id) == nullptr);
  const bool is_untried = has_details && is_withdrawable(call) && !has_had_mark(call);
  const auto reason =
      is_untried ? error{errc::withdrawn, "the call was withdrawn before its first attempt"}
                 : error{errc::outcome_unknown,
                         "the call was withdrawn, but an attempt may have taken effect"};
  writer_.add(call.id,
              {.message = {call.sender, shard_of(call.sender.key, shards_),
                           response_to(call.payload, encode_refusal(reason)), call.context},
               .needs_unmarked = is_untried});
}

} // namespace caf_gossip::detail
