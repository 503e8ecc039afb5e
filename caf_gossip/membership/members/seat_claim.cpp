#include "caf_gossip/membership/members/seat_claim.hpp"

#include <array>
#include <charconv>
#include <cstddef>
#include <system_error>

namespace caf_gossip::detail {

namespace {

constexpr int seat_number_base = 16;

constexpr std::array seat_numbers{&seat_claim::memory, &seat_claim::process, &seat_claim::content,
                                  &seat_claim::proposal_content, &seat_claim::wishes};
/// From the lowest bit on: append only.
constexpr std::array seat_flags{&seat_claim::has_disk, &seat_claim::has_left,
                                &seat_claim::is_departing, &seat_claim::has_content,
                                &seat_claim::is_settled};

} // namespace

std::string seat_text(const seat_claim& claim) {
  std::string text;
  const auto append = [&text](std::uint64_t number) {
    std::array<char, 2 * sizeof number> digits{};
    text.append(text.empty() ? "" : " ");
    text.append(
        digits.data(),
        std::to_chars(digits.data(), digits.data() + digits.size(), number, seat_number_base).ptr);
  };
  for (const auto field : seat_numbers)
    append(claim.*field);
  std::uint64_t flags = 0;
  for (std::size_t bit = 0; bit < seat_flags.size(); ++bit)
    flags |= claim.*seat_flags[bit] ? std::uint64_t{1} << bit : 0;
  append(flags);
  return text;
}

std::optional<seat_claim> seat_claim_of(const record& member) {
  const auto found = member.attrs.find(seat_attribute);
  if (found == member.attrs.end())
    return std::nullopt;
  const auto* next = found->second.data();
  const auto* const end = next + found->second.size();
  const auto take = [&](std::uint64_t& number) {
    const auto [rest, failure] = std::from_chars(next, end, number, seat_number_base);
    next = rest == end ? end : rest + 1;
    return failure == std::errc{} && (rest == end || *rest == ' ');
  };
  seat_claim claim;
  for (const auto field : seat_numbers)
    if (!take(claim.*field))
      return std::nullopt;
  std::uint64_t flags = 0;
  if (!take(flags) || claim.memory == 0 || claim.process == 0)
    return std::nullopt;
  for (std::size_t bit = 0; bit < seat_flags.size(); ++bit)
    claim.*seat_flags[bit] = ((flags >> bit) & 1U) != 0;
  return claim;
}

} // namespace caf_gossip::detail
