#include "caf_gossip/entities/placement/shard_owners.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <functional>
#include <utility>

#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/base/gossip/inline_mix.hpp"

namespace caf_gossip::detail {

namespace {

// All constants here are part of the protocol: members with other values choose other owners.

/// The fraction bits of a fixed-point logarithm.
constexpr unsigned log_bits = 30;
/// A logarithm is at most 2^36, so its product with this still fits into 64 bits.
constexpr std::uint32_t inverse_weight_scale = 1U << 27U;
/// A cap is 9/8 of a host's part: at most 47 shards for each of 100 hosts, 15 % above the mean.
constexpr std::uint64_t cap_scale = 1024;
constexpr std::uint64_t cap_factor = cap_scale * 9 / 8;

/// log2(1 + i / 256). Each squaring yields one bit.
constexpr auto log2_table = [] {
  std::array<std::uint64_t, 257> table{};
  for (std::size_t i = 0; i < 256; ++i) {
    auto value = std::uint64_t{256 + i} << (log_bits - 8);
    for (unsigned step = 0; step < log_bits; ++step) {
      value = (value * value) >> log_bits;
      const auto bit = value >> (log_bits + 1);
      value >>= bit;
      table[i] = 2 * table[i] + bit;
    }
  }
  table.back() = std::uint64_t{1} << log_bits;
  return table;
}();

/// Returns -log2(hash / 2^64), which is exponentially distributed and never rises with `hash`.
std::uint64_t negative_log2(std::uint64_t hash) {
  const auto zeros = static_cast<unsigned>(std::countl_zero(hash | 1U));
  const auto mantissa = hash << zeros << 1U;
  const auto row = static_cast<std::size_t>(mantissa >> 56U);
  const auto between = (mantissa >> 24U) & 0xffff'ffffU;
  return (std::uint64_t{zeros + 1} << log_bits) - log2_table[row]
         - (((log2_table[row + 1] - log2_table[row]) * between) >> 32U);
}

std::uint64_t host_id_hash(const member_ref& member) {
  return hash_bytes(member.id.data(), member.id.size());
}

} // namespace

inline std::uint64_t shard_owners::host::score(std::size_t shard) const {
  const auto draw = inline_mix(hash, shard);
  return inverse_weight == 0 ? draw : ~(negative_log2(draw) * inverse_weight);
}

std::vector<shard_owners::host>
shard_owners::hosts_among(const std::vector<placement_member>& members) {
  const bool do_shares_count = std::ranges::any_of(members, [](const placement_member& entry) {
    return entry.is_host && entry.share.weight > 0;
  });
  std::vector<std::pair<std::uint64_t, const placement_member*>> order;
  for (const auto& entry : members)
    if (entry.is_host)
      order.emplace_back(host_id_hash(entry.member), &entry);
  std::ranges::sort(order, [](const auto& left, const auto& right) {
    return left.first != right.first ? left.first < right.first
                                     : left.second->member < right.second->member;
  });
  std::vector<host> hosts;
  hosts.reserve(order.size());
  std::uint32_t heaviest = 0;
  for (const auto& [hash, entry] : order) {
    auto share = do_shares_count ? entry->share : host_share{};
    share.weight = std::min(share.weight, weight_max);
    heaviest = std::max(heaviest, share.weight);
    hosts.push_back({hash, 0, share, entry->member, entry->zone, entry->machine});
  }
  const auto is_lighter = [&](const host& entry) {
    return entry.share.weight > 0 && entry.share.weight < heaviest;
  };
  if (std::ranges::any_of(hosts, is_lighter))
    for (auto& entry : hosts)
      if (entry.share.weight > 0)
        entry.inverse_weight = inverse_weight_scale / entry.share.weight;
  return hosts;
}

shard_owners::host_index shard_owners::find(std::uint64_t hash, const member_ref& member) const {
  for (auto entry = std::ranges::lower_bound(hosts_, hash, {}, &host::hash);
       entry != hosts_.end() && entry->hash == hash; ++entry)
    if (entry->member == member)
      return static_cast<host_index>(entry - hosts_.begin());
  return no_host;
}

shard_set shard_owners::set_members(const std::vector<placement_member>& members) {
  const auto previous = std::exchange(hosts_, hosts_among(members));
  std::vector<host_index> unchanged;
  std::vector<bool> is_gone;
  for (const auto& before : previous) {
    const auto index = find(before.hash, before.member);
    const bool is_same = index != no_host && hosts_[index].share == before.share
                         && hosts_[index].inverse_weight == before.inverse_weight;
    is_gone.push_back(index == no_host);
    unchanged.push_back(is_same ? index : no_host);
  }
  shard_set abandoned;
  if (previous.size() == hosts_.size() && std::ranges::count(unchanged, no_host) == 0)
    return abandoned;
  for (std::size_t shard = 0; shard < owners_.size(); ++shard)
    if (is_gone[owners_[shard]])
      abandoned.set(shard);
  update_first_choices(unchanged);
  owners_ = first_choices_;
  if (std::ranges::any_of(hosts_, [](const host& entry) { return entry.share.is_capped; }))
    apply_caps();
  return abandoned;
}

shard_owners::choice shard_owners::choose(std::size_t shard,
                                          const std::vector<host_index>& candidates,
                                          choice best) const {
  for (const auto index : candidates)
    if (const auto score = hosts_[index].score(shard);
        score >= best.score && (score > best.score || index < best.index))
      best = {score, index};
  return best;
}

void shard_owners::update_first_choices(const std::vector<host_index>& unchanged) {
  std::vector<bool> is_known(hosts_.size());
  for (const auto index : unchanged)
    if (index != no_host)
      is_known[index] = true;
  std::vector<host_index> all;
  std::vector<host_index> added;
  for (host_index index = 0; index < hosts_.size(); ++index)
    if (hosts_[index].share.weight > 0) {
      all.push_back(index);
      if (!is_known[index])
        added.push_back(index);
    }
  first_choices_.resize(hosts_.empty() ? 0 : shards_, no_host);
  for (std::size_t shard = 0; shard < first_choices_.size(); ++shard) {
    auto& first = first_choices_[shard];
    first = first == no_host ? no_host : unchanged[first];
    if (first == no_host)
      first = choose(shard, all, {}).index;
    else if (!added.empty())
      first = choose(shard, added, {hosts_[first].score(shard), first}).index;
  }
}

/// Deviation: each host rounds at its own threshold. Otherwise one join could lower all caps.
std::vector<std::size_t> shard_owners::capacities() const {
  std::uint64_t total_weight = 0;
  for (const auto& entry : hosts_)
    total_weight += entry.share.weight;
  std::vector<std::size_t> result;
  result.reserve(hosts_.size());
  for (const auto& entry : hosts_) {
    const auto scaled =
        cap_factor * shards_ * entry.share.weight / std::max<std::uint64_t>(total_weight, 1);
    const auto cap = static_cast<std::size_t>((scaled + entry.hash % cap_scale) / cap_scale);
    result.push_back(entry.share.is_capped || entry.share.weight == 0 ? cap : shards_);
  }
  return result;
}

/// A full host keeps the shards with its highest scores. Each other shard goes to its best host
/// with spare capacity, or stays if rounding has left no capacity.
void shard_owners::apply_caps() {
  auto spare = capacities();
  std::vector<std::pair<std::uint64_t, std::size_t>> by_score;
  by_score.reserve(shards_);
  for (std::size_t shard = 0; shard < shards_; ++shard)
    by_score.emplace_back(hosts_[owners_[shard]].score(shard), shard);
  std::ranges::sort(by_score, std::greater{});
  shard_set excess;
  for (const auto& [score, shard] : by_score)
    if (spare[owners_[shard]] > 0)
      --spare[owners_[shard]];
    else
      excess.set(shard);
  std::vector<host_index> open;
  for (host_index index = 0; index < hosts_.size(); ++index)
    if (spare[index] > 0)
      open.push_back(index);
  for_each_shard(excess, [&](shard_id shard) {
    if (open.empty())
      return;
    owners_[shard] = choose(shard, open, {}).index;
    if (--spare[owners_[shard]] == 0)
      std::erase(open, owners_[shard]);
  });
}

const member_ref* shard_owners::runner_up(shard_id shard) const {
  std::vector<host_index> others;
  others.reserve(hosts_.size());
  for (host_index index = 0; index < hosts_.size(); ++index)
    if (index != owners_[shard] && hosts_[index].share.weight > 0)
      others.push_back(index);
  return others.empty() ? nullptr : &hosts_[choose(shard, others, {}).index].member;
}

shard_set shard_owners::owned_by(const member_ref& member) const {
  const auto index = find(host_id_hash(member), member);
  shard_set result;
  for (std::size_t shard = 0; shard < owners_.size(); ++shard)
    if (owners_[shard] == index)
      result.set(shard);
  return result;
}

std::vector<member_ref> shard_owners::replicas(shard_id shard, const member_ref& primary,
                                               failure_domains primary_domains,
                                               std::size_t count) const {
  const auto own = find(host_id_hash(primary), primary);
  std::vector<member_ref> result;
  for (const bool is_drained : {false, true}) {
    if (result.size() == count)
      break;
    std::vector<replica_candidate> candidates;
    candidates.reserve(hosts_.size());
    for (host_index index = 0; index < hosts_.size(); ++index)
      if (const auto& other = hosts_[index];
          index != own && (other.share.weight == 0) == is_drained)
        candidates.push_back({other.score(shard), {other.zone, other.machine}, index});
    for (const auto index :
         choose_replicas(std::move(candidates), primary_domains, count - result.size()))
      result.push_back(hosts_[index].member);
  }
  return result;
}

} // namespace caf_gossip::detail
