#include "caf_gossip/entities/keyed/receipt_table.hpp"

#include <cassert>

#include "caf_gossip/entities/open_calls.hpp"

namespace caf_gossip::detail {

namespace {

receipt_table::verdict verdict_for_receipt(const keyed_call& call, const stored_receipt& receipt) {
  if (receipt.expires_at == held_until_released && is_pending(call, receipt.value))
    return {receipt_table::step::replay, tl::unexpected<error>{response_deferred()}};
  return {receipt_table::step::replay, read_receipt(call, receipt.value)};
}

} // namespace

receipt_table::verdict receipt_table::admit(const std::string& key,
                                            const std::shared_ptr<const keyed_call>& call) {
  if (calls_.size() + queued_.size() >= sweep_size_) {
    std::erase_if(calls_, [](const auto& item) { return item.second.call.expired(); });
    std::erase_if(queued_, [](const lookup& item) { return item.call.expired(); });
    sweep_size_ = 2 * (calls_.size() + queued_.size()) + batch_max;
  }
  const auto [position, is_new] = calls_.try_emplace({key, call->id});
  auto& known = position->second;
  if (const auto running = known.call.lock())
    return running == call ? known.current
                           : verdict{step::reject, tl::unexpected<error>{call_in_progress()}};
  if (call->needs_lookup || !is_new)
    look_up(key, call);
  else
    known = {call, {step::run}};
  return known.current;
}

void receipt_table::look_up(const std::string& key, const std::shared_ptr<const keyed_call>& call) {
  calls_[{key, call->id}] = {call, {step::wait}};
  queued_.push_back({key, call});
}

void receipt_table::fill(effect_query& query) {
  assert(in_flight_.empty());
  for (; !queued_.empty() && in_flight_.size() < batch_max; queued_.pop_front())
    if (const auto call = queued_.front().call.lock()) {
      query.receipts.push_back({{config_.type, queued_.front().key}, call->id});
      in_flight_.push_back(std::move(queued_.front()));
    }
}

std::vector<std::string> receipt_table::finish(const expected<effect_rows>& rows) {
  std::vector<std::string> keys;
  for (std::size_t index = 0; index < in_flight_.size(); ++index) {
    const auto call = in_flight_[index].call.lock();
    if (!call)
      continue;
    auto& current = calls_.at({keys.emplace_back(in_flight_[index].key), call->id}).current;
    if (!rows)
      current = {step::reject, tl::unexpected<error>{config_.store_error(
                                   rows.error().code, config_.store_failure(rows.error().text))}};
    else if (const auto& receipt = rows->receipts[index])
      current = verdict_for_receipt(*call, *receipt);
    else
      current = {step::run};
  }
  in_flight_.clear();
  return keys;
}

} // namespace caf_gossip::detail
