#include "caf_gossip/entities/placement/claim_bystander.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <variant>

#include "caf_gossip/entities/placement/member_hashes.hpp"

namespace caf_gossip::detail {

namespace {

std::optional<shard_message> bystander_response(const shard_message& request,
                                                const member_hashes& view) {
  if (const auto* echo = std::get_if<shard_echo>(&request))
    return shard_echo{echo->number, true};
  const auto& claim = std::get<shard_claim>(request);
  if (!member_hashes{claim.members, claim.view_digest}.includes(view))
    return std::nullopt;
  shard_grant grant;
  for (const auto& entry : claim.shards)
    grant.shards.push_back({entry.shard, entry.claim, {}, false});
  return grant;
}

} // namespace

bool claim_bystander::receive(addressed request, time_point now) {
  const auto* echo = std::get_if<shard_echo>(&request.message);
  if (echo != nullptr ? echo->is_response : !std::holds_alternative<shard_claim>(request.message))
    return true;
  const bool is_full = waiting_.size() >= waiting_max;
  if (is_full)
    waiting_.pop_front();
  waiting_.push_back({std::move(request), now + wait_limit});
  return !is_full;
}

std::vector<claim_bystander::addressed>
claim_bystander::respond(const std::vector<placement_member>& members,
                         const std::function<bool(const std::string&)>& is_known, time_point now) {
  const auto view = member_hashes::of(members);
  std::vector<addressed> responses;
  std::erase_if(waiting_, [&](const waiting_request& entry) {
    const auto& request = entry.request;
    auto response = std::ranges::binary_search(view.sorted, member_hash(request.peer))
                        ? bystander_response(request.message, view)
                        : std::nullopt;
    if (!response)
      return now >= entry.deadline;
    if (!is_known(request.type))
      responses.push_back({request.type, request.peer, std::move(*response)});
    return true;
  });
  return responses;
}

} // namespace caf_gossip::detail
