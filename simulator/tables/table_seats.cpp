#include "simulator/tables/table_seats.hpp"

#include <algorithm>
#include <chrono>
#include <stdexcept>
#include <utility>

#include "caf_gossip/base/gossip/hashing.hpp"

namespace caf_gossip::test {

namespace {

constexpr int voting_rounds_max = 100;

} // namespace

void table_seats::start(const member_ref& self) {
  auto& own = voters_[self.address.port];
  const auto token = mix(self.address.port, self.incarnation) | 1U;
  own = {self, voter_set{token, token},         std::move(own.disk),
         {},   {self.id, {}, self.incarnation}, {},
         {}};
  own.members.emplace(self.address, own.published);
  own.set->restore(own.disk.value_or(detail::saved_voters{}));
}

void table_seats::set_members(std::size_t node, const std::vector<member_ref>& others) {
  auto& own = voters_[node];
  auto previous = std::exchange(own.members, {});
  own.members.insert(previous.extract(own.self.address));
  for (const auto& other : others)
    if (const auto known = previous.find(other.address);
        known != previous.end() && known->second.incarnation == other.incarnation)
      own.members.insert(previous.extract(known));
    else
      own.members.emplace(other.address, voter_set::member{other.id, {}, other.incarnation});
  if (!previous.empty())
    own.set->doubt_record();
}

bool table_seats::wish(std::size_t node, const std::string& table,
                       std::optional<detail::table_wish> wish) {
  auto& own = voters_[node];
  if (std::exchange(own.wish, wish) == wish)
    return false;
  own.set->wish_table(table, std::move(wish));
  return true;
}

/// As with silent seeds, a node founds no cluster while another node remembers one.
bool table_seats::may_vote(const voter& own) const {
  const auto has_voted = [](const auto& member) { return member.second.published.has_value(); };
  return own.disk || std::ranges::any_of(own.members, has_voted)
         || std::ranges::none_of(voters_, [](const voter& any) { return any.disk.has_value(); });
}

bool table_seats::count(std::size_t node,
                        const std::function<bool(std::size_t, std::size_t)>& reaches) {
  auto& own = voters_[node];
  bool has_received = false;
  for (auto& [address, member] : own.members) {
    const auto& other = voters_[address.port];
    if (&other == &own || !other.set || other.self.incarnation != member.incarnation
        || !reaches(node, address.port))
      continue;
    member = other.published;
    if (const auto* wanted = has_received ? nullptr : other.set->find(own.set->wanted())) {
      auto copy = *wanted;
      for (auto& [seat_address, seat] : copy.voters)
        seat.marks = {};
      own.set->received(std::move(copy));
      has_received = true;
    }
  }
  if (!may_vote(own))
    return false;
  const auto wanted = own.set->wanted();
  const auto [cast, claim] = own.set->update(own.members, own.self.address, now_);
  const bool has_saved = std::exchange(own.disk, own.set->state()) != own.set->state();
  own.set->saved(*own.disk);
  const bool is_new = own.published.published != cast || own.published.claim != claim;
  own.published.published = cast;
  own.published.claim = claim;
  return is_new || has_saved || wanted != own.set->wanted() || own.set->next_deadline() != never;
}

void table_seats::vote(const std::function<bool(std::size_t, std::size_t)>& reaches) {
  bool is_moving = true;
  for (int round = 0; std::exchange(is_moving, false); ++round) {
    if (round == voting_rounds_max)
      throw std::logic_error{"the voters do not agree"};
    now_ += std::chrono::seconds{1};
    for (std::size_t node = 0; node < voters_.size(); ++node)
      is_moving |= voters_[node].set && count(node, reaches);
  }
  for (auto& own : voters_)
    if (own.set && own.published.published)
      if (auto view = own.set->describe(own.members, own.self.address);
          !own.seats || view != *own.seats)
        own.seats = std::make_shared<const detail::seat_view>(std::move(view));
}

detail::table_members table_seats::members_of(std::size_t node) const {
  const auto& own = voters_[node];
  detail::table_members result{.self = own.self, .seats = own.seats};
  for (const auto& [address, member] : own.members)
    if (address != own.self.address)
      result.peers.push_back({member.id, member.incarnation, address});
  if (!own.seats || own.seats->is_stopped)
    result.why_stopped = "this side has no majority";
  return result;
}

} // namespace caf_gossip::test
