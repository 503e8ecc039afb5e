#include "caf_gossip/membership/members/vote.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstddef>
#include <string_view>
#include <system_error>

namespace caf_gossip {

namespace {

constexpr std::size_t vote_fields = 9;

std::string_view take_vote_field(std::string_view& rest) {
  const auto field = rest.substr(0, rest.find(' '));
  rest.remove_prefix(std::min<std::size_t>(field.size() + 1, rest.size()));
  return field;
}

} // namespace

std::string to_string(const vote& value) {
  auto text = std::to_string(value.generation);
  for (const auto field : {value.digest, value.seats, static_cast<std::uint64_t>(value.is_voter),
                           static_cast<std::uint64_t>(value.count), value.proposal,
                           value.proposal_digest, value.proposal_seats, value.narrow_count})
    text.append(" ").append(std::to_string(field));
  return text;
}

std::optional<vote> vote_of(const record& member) {
  const auto found = member.attrs.find(vote_attribute);
  if (found == member.attrs.end())
    return std::nullopt;
  std::array<std::uint64_t, vote_fields> fields{};
  std::string_view rest = found->second;
  for (auto& field : fields) {
    const auto text = take_vote_field(rest);
    const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), field);
    if (failure != std::errc{} || end != text.data() + text.size())
      return std::nullopt;
  }
  const auto [generation, digest, seats, is_voter, count, proposal, proposal_digest, proposal_seats,
              narrow_count] = fields;
  if (generation == 0 || std::max(generation, proposal) > detail::vote_generation_max
      || std::max({seats, proposal_seats, narrow_count}) > detail::vote_seats_max || is_voter > 1
      || count > static_cast<std::uint64_t>(vote_count::blocked))
    return std::nullopt;
  return vote{
      generation, digest,          seats,          is_voter == 1, static_cast<vote_count>(count),
      proposal,   proposal_digest, proposal_seats, narrow_count};
}

std::string detail::vote_text(const vote& cast, bool has_actors) {
  return to_string(cast) + (has_actors ? " 1" : " 0");
}

std::optional<bool> detail::announced_actors(const record& member) {
  const auto found = member.attrs.find(vote_attribute);
  if (found == member.attrs.end())
    return std::nullopt;
  std::string_view rest = found->second;
  for (std::size_t field = 0; field < vote_fields; ++field)
    (void)take_vote_field(rest);
  const auto flag = take_vote_field(rest);
  return flag == "0" || flag == "1" ? std::optional{flag == "1"} : std::nullopt;
}

bool has_majority(std::span<const vote> votes) {
  std::uint64_t newest = 0;
  for (const auto& cast : votes)
    newest = std::max(newest, cast.generation);
  // A member drops its proposals up to the newest generation as soon as it sees these votes.
  for (const auto& cast : votes)
    if (cast.count == vote_count::blocked && cast.proposal > newest)
      return false;
  return std::any_of(votes.begin(), votes.end(), [newest](const vote& cast) {
    return cast.generation == newest && cast.count == vote_count::majority;
  });
}

bool detail::is_narrow(const vote& set, std::span<const vote> votes, std::uint64_t members) {
  const auto has_seat = [&set](const vote& cast) {
    return cast.generation < set.generation ? cast.proposal == set.generation : cast.is_voter;
  };
  // No member agrees to the first set.
  const auto seated = static_cast<std::uint64_t>(std::ranges::count_if(votes, has_seat));
  return 2 * (set.generation > 1 ? seated : members) <= set.seats;
}

bool is_majority_current(std::span<const vote> votes, std::uint64_t members) {
  std::uint64_t newest = 0;
  for (const auto& cast : votes)
    newest = std::max(newest, cast.generation);
  return std::any_of(votes.begin(), votes.end(), [=](const vote& cast) {
    return cast.generation == newest && cast.count == vote_count::majority
           && (cast.narrow_count == members || !detail::is_narrow(cast, votes, members));
  });
}

} // namespace caf_gossip
