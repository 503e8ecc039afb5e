#include "actors/entities/inbox/entity_waits.hpp"

#include "actors/entities/services/call_status.hpp"
#include "caf_gossip/entities/call_queue_key.hpp"

namespace caf_gossip::detail {

entity_waits describe_waits(const open_calls& calls, const token_map& tokens,
                            const std::function<std::string(const row_id&)>& print_id) {
  const auto name_of = [&](const row_id& peer) {
    if (!is_call_queue(peer.key))
      return "entity " + peer.type + " " + print_id(peer);
    const auto queue = name_queue(peer.type, peer.key);
    return queue.kind + " " + queue.name;
  };
  entity_waits waits{calls.request_count, tokens.size()};
  for (const auto& request : calls.requests)
    waits.requests.push_back({name_of(request.receiver), request.since, request.label});
  for (const auto& [token, caller] : tokens) {
    if (waits.callers.size() == open_calls::described_max)
      break;
    waits.callers.push_back({caller.kind == caller_kind::ordinary ? "ordinary request"
                             : caller.kind == caller_kind::keyed  ? "keyed request"
                                                                  : name_of(caller.entity),
                             caller.since});
  }
  return waits;
}

} // namespace caf_gossip::detail
