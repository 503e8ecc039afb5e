#include "caf_gossip/planes/client_notes.hpp"

namespace caf_gossip {

std::optional<client_news> answer_client(const client_question& what,
                                         const membership_snapshot& roster, const gossiper& state) {
  client_news result;
  result.number = what.number;
  if (!roster.joined || roster.is_isolated || !state.is_whole())
    return result;
  if (what.roster == roster.version && what.position.hash == state.mirror_hash())
    return std::nullopt;
  result.page = state.mirror().page_after(what.position.watermark, what.state_hash);
  result.roster = roster.version;
  if (what.roster != roster.version)
    for (const auto& one : roster.members)
      result.members.push_back(one.rec);
  return result;
}

} // namespace caf_gossip
