/// What turns commit atomically with their entity's record: receipts, durable messages and items.
#pragma once

#include <algorithm>
#include <cassert>
#include <cstddef>
#include <iterator>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/keyed_call.hpp"
#include "caf_gossip/entities/trace_suffix.hpp"
#include "caf_gossip/entities/work_report.hpp"

namespace caf_gossip::detail {

/// The items of one entity, by name.
using item_map = std::map<std::string, std::string>;

struct turn_effects {
  /// What a receipt or message takes in memory besides its content.
  static constexpr std::size_t overhead = 128;
  /// Of the receipts and messages of one turn, and of those that wait for one row.
  static constexpr std::size_t bytes_max = std::size_t{32} << 20U;
  /// Further messages lose their trace contexts, because baggage must fail no turn.
  static constexpr std::size_t context_bytes_max = std::size_t{8} << 20U;

  /// Its type and row are set for the commit.
  entity_change change{};
  /// A call counts as running while anything holds it (`receipt_table`).
  std::vector<std::shared_ptr<const keyed_call>> calls{};
  /// Of receipts and messages.
  std::size_t bytes = 0;
  /// The host moves them into `change`, because a turn does not know its entity's id.
  std::vector<work_report> interrupted{};
  std::size_t context_bytes = 0;

  void add_receipt(std::shared_ptr<const keyed_call> call) {
    change.added_receipts[call->id] = {encode_receipt(*call, std::nullopt), call->expires_at};
    // The handler may have passed the request to a reply token.
    if (const auto expiry = change.receipt_expiries.extract(call->id))
      change.added_receipts[call->id] = {
          std::move(change.updated_receipts.extract(call->id).mapped()), expiry.mapped()};
    bytes += overhead + call->id.size();
    calls.push_back(std::move(call));
  }

  void complete_receipt(std::shared_ptr<const keyed_call> call, const std::string& response) {
    set_receipt(call->id, encode_receipt(*call, response));
    bytes += response.size();
    calls.push_back(std::move(call));
  }

  void update_receipt(const std::string& id, stored_receipt receipt) {
    bytes += receipt.value.size();
    set_receipt(id, std::move(receipt.value));
    set_expiry(id, receipt.expires_at);
  }

  void send(outbox_message message) {
    bytes += overhead + message.receiver.key.size() + message.payload.size();
    add_sent(std::move(message));
  }

  /// Adds the effects of a later turn.
  void append(turn_effects later) {
    change.added_receipts.merge(later.change.added_receipts);
    change.consumed.merge(later.change.consumed);
    assert(later.change.added_receipts.empty() && later.change.consumed.empty());
    for (auto& [id, receipt] : later.change.updated_receipts)
      set_receipt(id, std::move(receipt));
    for (const auto& [id, expiry] : later.change.receipt_expiries)
      set_expiry(id, expiry);
    for (auto& message : later.change.sent)
      add_sent(std::move(message));
    if (later.change.clears_items)
      change.items.clear();
    change.clears_items |= later.change.clears_items;
    change.cleared_items += later.change.cleared_items;
    for (auto& [name, value] : later.change.items)
      change.items.insert_or_assign(name, std::move(value));
    std::ranges::move(later.calls, std::back_inserter(calls));
    bytes += later.bytes;
  }

private:
  void add_sent(outbox_message&& message) {
    if (context_bytes + message.context.size() > context_bytes_max)
      std::string{dropped_context}.swap(message.context);
    else
      context_bytes += message.context.size();
    change.sent.push_back(std::move(message));
  }

  void set_expiry(const std::string& id, wake_time expiry) {
    const auto added = change.added_receipts.find(id);
    (added != change.added_receipts.end() ? added->second.expires_at
                                          : change.receipt_expiries[id]) = expiry;
  }

  void set_receipt(const std::string& id, std::string receipt) {
    const auto added = change.added_receipts.find(id);
    (added != change.added_receipts.end() ? added->second.value : change.updated_receipts[id]) =
        std::move(receipt);
  }
};

} // namespace caf_gossip::detail
