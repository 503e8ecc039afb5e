#include "caf_gossip/membership/voting/set_transfer.hpp"

#include <chrono>
#include <utility>
#include <vector>

namespace caf_gossip::detail {

namespace {

/// Another member is asked after this time without a response, or this long after a failure.
constexpr std::chrono::milliseconds set_request_patience{500};
constexpr std::chrono::milliseconds set_request_pause{50};

} // namespace

time_point set_transfer::fetch(const voter_set& voters, const voting_view& members) {
  const auto wanted = voters.wanted();
  if (wanted == 0)
    return never;
  if (node_.now < next_request_)
    return next_request_;
  std::vector<member_ref> sources;
  for (const auto& [address, peer] : members)
    if (const auto& claim = peer.claim;
        claim && peer.published
        && (claim->proposal_content == wanted || (claim->content == wanted && claim->has_content)))
      sources.push_back({peer.id, peer.incarnation, address});
  if (sources.empty())
    return never;
  correlation_ = node_.new_correlation();
  node_.send(sources[node_.random.below(sources.size())], voters_request{wanted}, channel::stream,
             correlation_, true);
  return next_request_ = node_.now + set_request_patience;
}

void set_transfer::serve(const envelope& head, const voters_request& request,
                         const voter_set& voters) {
  voters_response response;
  if (const auto* set = voters.find(request.set_digest)) {
    response.voters = *set;
    response.voters.generation = 0;
    for (auto& [address, seat] : response.voters.voters)
      seat.marks = {};
  }
  node_.reply(head, std::move(response), channel::same_stream);
}

/// A late response counts too, because its digest shows which set it is.
void set_transfer::receive(const envelope& head, const voters_response& response,
                           voter_set& voters) {
  if (response.voters.voters.empty()) {
    failed(head.correlation);
    return;
  }
  if (response.voters.content == voters.wanted())
    voters.received(response.voters);
  if (head.correlation == correlation_)
    next_request_ = node_.now;
}

bool set_transfer::failed(std::uint64_t correlation) {
  if (correlation == 0 || correlation != correlation_)
    return false;
  next_request_ = node_.now + set_request_pause;
  return true;
}

} // namespace caf_gossip::detail
