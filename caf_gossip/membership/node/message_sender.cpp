#include "caf_gossip/membership/node/message_sender.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <variant>

#include "caf_gossip/membership/message.hpp"
#include "caf_gossip/membership/node/node_context.hpp"

namespace caf_gossip {

namespace {

constexpr std::chrono::milliseconds newer_interval{200};
constexpr std::size_t newer_targets_max = 1024;

/// Returns the records that a message carries besides its own content, or null.
shared_records* updates_in(membership_payload& payload) {
  if (auto* what = std::get_if<delta>(&payload))
    return &what->records;
  const auto of_any = [](auto& what) -> shared_records* {
    if constexpr (requires { what.updates; })
      return &what.updates;
    return nullptr;
  };
  return std::visit(of_any, payload);
}

} // namespace

void message_sender::send(const member_ref& target, membership_payload payload, channel via,
                          std::uint64_t correlation, bool expects_reply) {
  const bool is_isolated = node_.is<life::isolated>();
  if (!node_.cfg.gossip_enabled || target.address == node_.self.address
      || (is_isolated && !kind_of(payload).is_question && !node_.trust.is_owed(payload)))
    return;
  if (!is_isolated)
    inform_suspect(target.address, payload);
  membership_outbound out;
  out.target = target.address;
  out.receiver = target.id;
  out.head = {node_.cfg.cluster_name,
              node_.self,
              target.incarnation,
              correlation,
              node_.is<life::client>() ? 0 : node_.members.table().roster_hash(),
              0};
  out.payload = std::move(payload);
  out.via = via;
  out.expects_reply = expects_reply;
  node_.outcome.outbounds.push_back(std::move(out));
}

/// Lifeguard 4.3 (buddy system): every message that can carry updates tells a suspect first that it
/// is suspected, so that it can refute.
void message_sender::inform_suspect(const authority& target, membership_payload& payload) const {
  const auto* entry = node_.members.table().find(target);
  auto* updates = updates_in(payload);
  if (updates == nullptr || entry == nullptr || entry->rec->status != member_status::suspect)
    return;
  if (std::find(updates->begin(), updates->end(), entry->rec) == updates->end())
    updates->insert(updates->begin(), entry->rec);
}

void message_sender::send_newer(const member_ref& peer, const member_entry& newer) {
  const auto now = node_.now;
  if (last_newer_.size() >= newer_targets_max)
    std::erase_if(last_newer_,
                  [&](const auto& item) { return item.second + newer_interval <= now; });
  const auto last = last_newer_.find(peer.address);
  const bool too_soon = last != last_newer_.end() && now < last->second + newer_interval;
  if (too_soon || (last == last_newer_.end() && last_newer_.size() >= newer_targets_max)) {
    ++node_.counted.newer_records_suppressed;
    return;
  }
  last_newer_.insert_or_assign(peer.address, now);
  send(peer, delta{0, 0, {newer.rec}});
}

} // namespace caf_gossip
