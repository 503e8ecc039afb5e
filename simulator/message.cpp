#include "simulator/message.hpp"

#include <algorithm>
#include <type_traits>

#include "caf_gossip/membership/message.hpp"

namespace caf_gossip::test {

namespace {

/// Header, table and envelope without texts.
constexpr std::size_t frame_overhead = 136;

std::size_t bytes_of(const shared_records& records) {
  std::size_t result = 0;
  for (const auto& each : records)
    result += estimated_bytes(*each);
  return result;
}

std::size_t bytes_of_state(const gossip_state& what) {
  std::size_t result = 0;
  for (const auto& [id, member] : what.members) {
    result += 48 + id.size();
    for (const auto& [key, entry] : member.entries)
      result += 56 + key.size() + entry.value.size();
  }
  return result;
}

std::size_t bytes_of(const std::optional<state_question>& what) {
  return what ? 32 + 24 * (what->ranges.size() + what->scope.size()) + 16 * what->entries.size()
              : 0;
}

std::size_t bytes_of(const std::optional<state_findings>& what) {
  return what ? 24 + 24 * what->different.size() + 8 * what->wanted.size() : 0;
}

std::size_t bytes_of(const std::optional<state_position>& what) {
  return what ? 32 + what->owner.size() + what->key.size() : 0;
}

std::size_t bytes_of(const std::optional<state_summary>& summary) {
  if (!summary)
    return 0;
  std::size_t result = 32;
  for (const auto& held : summary->held)
    result += 32 + 16 * held.ranges.size();
  return result;
}

/// The holders of all entries are mostly those of the longest entry.
std::size_t bytes_of(const detail::voter_configuration& set) {
  std::size_t result = 64 * set.voters.size();
  for (const auto* entries : {&set.data().tables, &set.data().types}) {
    std::size_t longest = 0;
    for (const auto& [name, entry] : *entries) {
      const auto holders = entry.holders.size() + entry.former.size();
      result += 56 + name.size() + holders;
      longest = std::max(longest, holders);
    }
    result += 56 * longest;
  }
  return result;
}

template <class Payload>
std::size_t body_bytes(const Payload& what) {
  if constexpr (requires { what.updates; })
    return 16 + bytes_of(what.updates);
  else if constexpr (requires {
                       what.records;
                       what.wanted;
                     })
    return 16 + bytes_of(what.records) + 8 * what.wanted.size();
  else if constexpr (requires { what.records; })
    return 32 + bytes_of(what.records);
  else if constexpr (requires { what.page; })
    return 32 + bytes_of(what.page.records);
  else if constexpr (requires { what.digest; })
    return 16 + 16 * what.digest.size() + 24 * what.scope.size();
  else if constexpr (requires { what.ranges; })
    return 16 + 24 * what.ranges.size();
  else if constexpr (requires { what.voters; })
    return 48 + bytes_of(what.voters);
  else
    return 48;
}

} // namespace

std::string_view kind_name(std::size_t kind) {
  if (kind < membership_kinds)
    return message_kinds[kind].name;
  return kind == membership_kinds ? "gossip_request" : "gossip_response";
}

std::size_t estimated_frame_bytes(const sim_message& what) {
  auto result = frame_overhead + what.head.cluster.size() + what.head.sender.id.size()
                + what.head.sender.address.host.size();
  if (const auto* mine = std::get_if<membership_payload>(&what.body))
    return result + std::visit([](const auto& payload) { return body_bytes(payload); }, *mine);
  const auto& state = std::get<state_payload>(what.body);
  if (const auto* request = std::get_if<gossip_request>(&state))
    return result + 32 + bytes_of_state(request->state) + bytes_of(request->question)
           + bytes_of(request->page_after) + bytes_of(request->summary);
  const auto& response = std::get<gossip_response>(state);
  return result + 24 + (response.state ? bytes_of_state(*response.state) : 0)
         + bytes_of(response.findings) + bytes_of(response.summary)
         + (response.page ? 24 + bytes_of(response.page->next) : 0);
}

} // namespace caf_gossip::test
