#include "caf_gossip/tables/holder_rules.hpp"

#include <algorithm>
#include <cstddef>

#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip::data {

namespace {

using detail::holder_view;

constexpr std::size_t named_holders_max = 8;

struct holder_count {
  std::size_t counted = 0;
  bool has_all = false;
};

holder_count count_holders(const holder_list& holders, const holder_filter& counts) {
  holder_count result{0, true};
  for (const auto& holder : holders) {
    const bool is_counted = holder.is_present() && !holder.is_gone && counts(holder);
    result.counted += is_counted ? 1 : 0;
    result.has_all &=
        is_counted || (holder.is_gone && (!holder.is_durable || holder.is_written_off));
  }
  result.has_all &= result.counted > 0;
  return result;
}

bool counts_each(const holder_view&) {
  return true;
}

std::vector<member_ref> members_among(const holder_list& holders) {
  std::vector<member_ref> result;
  result.reserve(holders.size());
  for (const auto& holder : holders)
    result.push_back(holder.member);
  std::ranges::sort(result);
  return result;
}

} // namespace

bool is_write_quorum(const holder_list& holders, const holder_filter& counts) {
  const auto [counted, has_all] = count_holders(holders, counts);
  return has_all || 2 * counted > holders.size();
}

bool is_read_quorum(const holder_list& holders, const holder_filter& counts, bool is_entry_fresh) {
  const auto [counted, has_all] = count_holders(holders, counts);
  return has_all || 2 * counted + (is_entry_fresh && counted > 0 ? 1 : 0) > holders.size();
}

bool is_listed(const detail::holding_view& entry, const member_ref& member) {
  const auto is_member = [&](const holder_view& holder) {
    return holder.is_present() && holder.member.id == member.id;
  };
  return std::ranges::any_of(entry.holders, is_member)
         || std::ranges::any_of(entry.former, is_member);
}

std::string absent_holders_text(const detail::holding_view& entry) {
  std::set<member_ref> absent;
  for (const auto* list : {&entry.holders, &entry.former})
    for (const auto& holder : *list)
      if (!holder.is_present() && !holder.is_gone && absent.size() < named_holders_max)
        absent.insert(holder.member);
  std::string text;
  for (const auto& member : absent)
    text.append(text.empty() ? "" : ", ")
        .append(in_quotes(member.id) + " at " + to_string(member.address));
  return text;
}

std::optional<detail::table_wish> next_holders(const detail::holding_view& entry,
                                               const replica_census& census) {
  // Only a replica on disk decides for a table that has one.
  const bool defers =
      !census.is_durable && std::ranges::any_of(entry.holders, &holder_view::is_durable);
  if (defers || !is_read_quorum(sources_of(entry), counts_each, true))
    return std::nullopt;
  detail::table_wish wish{entry.version, members_among(entry.holders), census.is_durable};
  if (!entry.former.empty() && is_write_quorum(entry.holders, counts_each)) {
    wish.is_synced = is_write_quorum(entry.holders, [&](const holder_view& holder) {
      return census.synced.contains(holder.member.id);
    });
    return wish.is_synced ? std::optional{wish} : std::nullopt;
  }
  std::set<member_ref> present{census.candidates.begin(), census.candidates.end()};
  std::vector<member_ref> absent;
  for (const auto& holder : entry.holders) {
    if (holder.is_gone || holder.is_durable != census.is_durable)
      continue;
    if (holder.is_present() && !census.departing.contains(holder.member.id))
      present.insert(holder.member);
    else if (!holder.is_present() && holder.has_seat)
      absent.push_back(holder.member);
  }
  const auto is_unchanged = [&](const std::vector<member_ref>& next) {
    return std::ranges::is_permutation(next, wish.holders) && entry.former.empty();
  };
  std::vector<member_ref> next{present.begin(), present.end()};
  next.insert(next.end(), absent.begin(), absent.end());
  if (present.empty() || is_unchanged(next))
    return std::nullopt;
  next.resize(std::min(next.size(), 2 * present.size() - 1));
  wish.holders = std::move(next);
  return wish;
}

} // namespace caf_gossip::data
