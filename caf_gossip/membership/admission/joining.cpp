#include "caf_gossip/membership/admission/joining.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace caf_gossip {

namespace {

/// All members of a large cluster learn of a new one within a second.
constexpr std::chrono::seconds time_to_be_known{3};

/// Addresses that operators have named, and that have not answered yet.
constexpr std::size_t ordered_max = 16;
/// The first failure may pass: a name that is looked up for the first time takes longest.
constexpr int failures_until_told = 2;

} // namespace

void joining::use_seeds(std::vector<authority> seeds, seed_answers answers,
                        const std::vector<member_ref>& members) {
  seeds_.start(node_.self.address, std::move(seeds));
  take(std::move(answers));
  for (const auto& member : members) {
    if (member.address == node_.self.address || seeds_.contains(member.address))
      continue;
    look_for(member);
    seeds_.add_member(member.address);
  }
}

/// Tells each failure once, until another one comes.
void joining::take(seed_answers answers) {
  const auto before = seeds_.missing();
  seeds_.use(std::move(answers), node_.now);
  for (const auto& one : seeds_.missing())
    if (one.what != missing_seed::kind::awaited
        && std::find(before.begin(), before.end(), one) == before.end())
      node_.emit(join_refused{{}, one.seed, one.code, one.reason});
  formation_.hold_until(seeds_.may_form_from(node_.cfg.form_alone_after), node_.now);
}

void joining::looked_up(seed_answers answers) {
  const auto before = seeds_.others();
  take(std::move(answers));
  if (node_.is<life::client>())
    return;
  std::vector<authority> added;
  for (const auto& one : seeds_.others())
    if (std::find(before.begin(), before.end(), one) == before.end())
      added.push_back(one);
  for (const auto& one : added)
    looked_for_.erase(one);
  if (admitted_at_ == never) {
    for (const auto& one : before)
      if (!seeds_.contains(one))
        schedule_.remove(one);
    schedule_.extend(added, node_.now);
    const bool is_first = seeds_.is_first() || is_own_address(*seeds_.first());
    return formation_.use(seeds_.others(), is_first, node_.now);
  }
  std::erase_if(added, [this](const authority& one) { return !is_missing(one); });
  for (const auto& one : added)
    join_through(one);
  if (!added.empty())
    schedule_.hurry(node_.now); // although a seed may have said that it is too early
}

void joining::clear() {
  stop();
  formation_ = {};
  seeds_ = {};
  found_at_.clear();
  looked_for_.clear();
  admitted_at_ = never;
  next_missing_ = never;
  confirmed_by_ = never;
  fetch_ = {};
  node_.has_roster = may_be_renumbered_ = has_formed_ = false;
}

void joining::stop() {
  schedule_.stop();
  ordered_.clear();
  waited_for_.clear();
  echoes_.clear();
  formation_.stop();
}

void joining::begin() {
  begin(seeds_.others(), seeds_.is_first());
}

void joining::begin(std::vector<authority> contacts, bool is_first_seed) {
  formation_.start(contacts, is_first_seed, node_.now);
  schedule_.start(std::move(contacts), node_.now);
  next_missing_ = node_.now + node_.cfg.join_retry_max;
  has_formed_ = false;
  if (formation_.is_due(node_.self.id, node_.now))
    form_cluster();
}

/// It goes on to ask the other seeds, because one of them may be back soon with another cluster.
void joining::form_cluster() {
  formation_.stop();
  for (const auto& [seed, count] : std::exchange(echoes_, {})) {
    schedule_.remove(seed);
    found_at_.insert_or_assign(seed, node_.self.id);
  }
  node_.has_roster = has_formed_ = true;
  admitted_at_ = node_.now;
  node_.members.assert_self(member_status::up);
}

void joining::join_through(const authority& who) {
  looked_for_.erase(who);
  waited_for_.erase(who);
  add_contact(who);
}

bool joining::add_contact(const authority& who) {
  return !node_.is<life::client>() && !node_.is<life::leaving>() && !node_.is_declared_dead()
         && schedule_.add(who, node_.now);
}

expected<void> joining::join_as_ordered(const authority& who) {
  if (node_.is<life::leaving>())
    return fail(errc::invalid_state, "this node is leaving the cluster");
  if (node_.is_declared_dead())
    return fail(errc::invalid_state, "this node was declared dead and has not rejoined yet");
  if ((ordered_.size() >= ordered_max && !ordered_.contains(who)) || !add_contact(who))
    return fail(errc::limit_reached, "this node already has " + std::to_string(ordered_max)
                                         + " join requests in progress; wait for them to complete");
  join_through(who);
  schedule_.hurry(node_.now);
  ordered_.insert_or_assign(who, 0);
  return {};
}

void joining::join_through(const member_ref& member) {
  if (add_contact(member.address))
    look_for(member);
}

void joining::called_by(const member_ref& member) {
  const bool was_active = schedule_.active();
  join_through(member);
  // A round that has begun may pause for seconds.
  if (was_active && node_.now >= next_called_back_) {
    next_called_back_ = node_.now + node_.cfg.reconnect_interval;
    ask_now(member.address);
  }
}

void joining::look_for(const member_ref& member) {
  if (!member.id.empty()
      && (!seeds_.contains(member.address) || looked_for_.contains(member.address)))
    looked_for_.insert_or_assign(member.address, member.id);
}

void joining::is_unknown_to(const member_ref& member) {
  if (node_.has_roster && admitted_at_ != never && node_.now >= admitted_at_ + time_to_be_known)
    join_through(member);
}

void joining::probed_by(const member_ref& member) {
  constexpr std::size_t contacts_max = 3;
  const auto known = schedule_.seeds().size();
  if (admitted_at_ != never || !schedule_.active()
      || known >= seeds_.others().size() + contacts_max)
    return;
  join_through(member);
  if (schedule_.seeds().size() > known)
    schedule_.hurry(node_.now);
}

/// Over a stream of its own, because an older one may hang since the network has failed.
void joining::ask(const authority& seed, std::uint64_t correlation) {
  const auto& own = *node_.members.table().find(node_.self.id)->rec;
  may_be_renumbered_ = true;
  const auto member = looked_for_.find(seed);
  node_.send(seed,
             join_request{with_status(own, member_status::joining),
                          member == looked_for_.end() ? node_id{} : member->second},
             channel::new_stream, correlation, true);
}

void joining::ask_now(const authority& seed) {
  const auto correlation = node_.new_correlation();
  schedule_.opened(correlation, seed);
  ask(seed, correlation);
}

void joining::tick() {
  if (node_.is_declared_dead() || node_.is<life::leaving>())
    return;
  if (formation_.is_due(node_.self.id, node_.now))
    form_cluster();
  if (node_.now >= confirmed_by_)
    ask_again_if_unknown();
  if (!schedule_.active())
    return ask_missing_seed();
  const auto correlation = node_.new_correlation();
  if (const auto seed = schedule_.next_attempt(correlation, node_.random, node_.now))
    ask(*seed, correlation);
}

/// The member that has admitted this node may have died before it told anybody, and nobody answers
/// a stranger.
void joining::ask_again_if_unknown() {
  constexpr std::size_t contacts = 4;
  confirmed_by_ = never;
  const auto& table = node_.members.table();
  const bool is_ignored = !only_witness_.empty() && table.active_count() > 2;
  if (!is_ignored && table.find(node_.self.id)->status() != member_status::joining)
    return;
  auto members = table.members();
  node_.random.sample(members, contacts);
  for (const auto& one : members)
    if (one.id != node_.self.id)
      join_through(one);
}

/// Two clusters that have a seed in common, but no member that knows the other cluster, would stay
/// apart. All members together ask a missing seed about once per `join-retry-max`.
void joining::ask_missing_seed() {
  if (node_.now < next_missing_)
    return;
  next_missing_ = node_.now + node_.cfg.join_retry_max;
  std::vector<authority> missing;
  for (const auto& seed : seeds_.others())
    if (is_missing(seed))
      missing.push_back(seed);
  const auto active = static_cast<double>(node_.members.table().active_count());
  if (node_.random.fraction() * active >= static_cast<double>(missing.size()))
    return;
  node_.random.sample(missing, 1);
  ask_now(missing.front());
}

bool joining::is_missing(const authority& seed) const {
  const auto& table = node_.members.table();
  if (table.find(seed) != nullptr)
    return false;
  const auto& members = looked_for_.contains(seed) ? looked_for_ : found_at_;
  const auto found = members.find(seed);
  const auto* entry = found == members.end() ? nullptr : table.find(found->second);
  return entry == nullptr || !is_active(entry->rec->status);
}

std::vector<authority> joining::foreign_seeds() const {
  auto foreign = seeds_.others();
  std::erase_if(foreign, [this](const authority& seed) {
    const auto found = found_at_.find(seed);
    return echoes_.contains(seed) || (found != found_at_.end() && found->second == node_.self.id);
  });
  return foreign;
}

std::vector<authority> joining::absent_seeds() const {
  auto absent = seeds_.others();
  std::erase_if(absent, [this](const authority& seed) {
    const auto* member = node_.members.table().find(seed);
    return looked_for_.contains(seed)
           || (member != nullptr && member->status() == member_status::up);
  });
  return absent;
}

void joining::reached_itself(std::uint64_t correlation) {
  const auto seed = schedule_.ended(correlation, node_.now);
  if (!seed)
    return;
  if (formation_.is_waiting()) {
    echoes_.try_emplace(*seed, 0);
    check_echo(*seed);
    return;
  }
  schedule_.remove(*seed);
  if (seeds_.contains(*seed))
    found_at_.insert_or_assign(*seed, node_.self.id);
}

/// No other node has responded at this seed. Returns whether the seed has led to this node before.
bool joining::check_echo(const authority& seed) {
  const auto found = echoes_.find(seed);
  if (found == echoes_.end())
    return false;
  if (is_own_address(seed)) {
    formation_.is_itself(seed, seeds_.first() == seed);
  } else {
    ++found->second;
    ask_now(seed);
  }
  return true;
}

bool joining::is_own_address(const authority& seed) const {
  const auto found = echoes_.find(seed);
  return found != echoes_.end() && found->second >= echo_checks;
}

void joining::asked_by(const member_ref& joiner) {
  if (node_.has_roster || joiner.id == node_.self.id)
    return;
  formation_.is_joining(joiner.id, node_.now);
  const auto& asked = schedule_.seeds();
  if (formation_.waits_for(joiner.id, node_.self.id)
      && std::find(asked.begin(), asked.end(), joiner.address) == asked.end()
      && add_contact(joiner.address)) {
    look_for(joiner);
    waited_for_.insert(joiner.address);
  }
}

expected<void> joining::awaits(const envelope& head) const {
  if (!schedule_.is_open(head.correlation))
    return fail(errc::invalid_state, "unexpected response: no matching join request");
  return {};
}

void joining::admitted(const envelope& head) {
  if (const auto seed = schedule_.ended(head.correlation, node_.now))
    if (seeds_.contains(*seed))
      found_at_.insert_or_assign(*seed, head.sender.id);
  stop();
  std::erase_if(looked_for_, [this](const auto& item) { return !seeds_.contains(item.first); });
  has_formed_ = false;
  admitted_at_ = node_.now;
  confirmed_by_ = node_.now + time_to_be_known;
  only_witness_ = head.sender.id;
  fetch_.until = node_.now + node_.cfg.join_retry_max;
  fetch_.comes_alone = updates_.peer_count() == 0;
}

void joining::refused(std::uint64_t correlation, const authority& seed, const node_id& by,
                      const refusal& why) {
  const auto asked = schedule_.ended(correlation, node_.now);
  if (asked)
    echoes_.erase(*asked);
  // An operator knows it by the address that was ordered.
  const bool is_ordered = asked && ordered_.erase(*asked) > 0;
  node_.emit(join_refused{{}, is_ordered ? *asked : seed, why.code, why.text});
  // This node is heard again. If it is kept out because it is unstable, it need not hurry.
  if (why.retry_after.count() > 0 && why.code != errc::invalid_state)
    schedule_.pause_at_most(node_.cfg.join_retry_max);
  schedule_.postpone(node_.trust.wait_for_one(why.retry_after), node_.now);
  if (why.code == errc::unknown_authority && asked)
    return give_up(*asked);
  if (why.code != errc::invalid_state && why.code != errc::wrong_cluster)
    return formation_.refused(node_.cfg.join_retry_max, node_.now);
  if (asked)
    formation_.no_cluster_at(*asked);
  if (!by.empty() && by != node_.self.id && why.retry_after.count() == 0)
    formation_.is_joining(by, node_.now);
}

/// Somebody else is where a member was. A node that only comes back goes on, because it has no
/// other way to its cluster.
void joining::give_up(const authority& where) {
  formation_.no_cluster_at(where);
  if (!seeds_.remove_member(where))
    return;
  looked_for_.erase(where);
  schedule_.remove(where);
}

void joining::tell_if_ordered(const authority& where, const std::string& why) {
  const auto found = ordered_.find(where);
  if (found == ordered_.end() || ++found->second < failures_until_told)
    return;
  ordered_.erase(found);
  node_.emit(join_refused{{}, where, errc::network_error, why});
}

void joining::failed(std::uint64_t correlation, const std::string& why) {
  if (const auto seed = schedule_.ended(correlation, node_.now)) {
    if (!check_echo(*seed))
      formation_.no_cluster_at(*seed);
    tell_if_ordered(*seed, why);
    if (waited_for_.erase(*seed) > 0 && !seeds_.contains(*seed)) { // If it lives, it asks again.
      schedule_.remove(*seed);
      looked_for_.erase(*seed);
    }
  }
  if (fetch_.request == 0 || correlation != fetch_.request)
    return;
  fetch_.request = 0;
  // The comparison of rosters brings what is missing.
  node_.has_roster = node_.has_roster || !node_.is<life::client>();
}

time_point joining::next_deadline() const {
  if (node_.is_declared_dead() || node_.is<life::leaving>())
    return never;
  return std::min({confirmed_by_, schedule_.next_deadline(), formation_.next_deadline(node_.now),
                   schedule_.active() || seeds_.others().empty() ? never : next_missing_});
}

// -- the roster ---------------------------------------------------------------------------------

void joining::poll_roster() {
  auto sources = node_.members.table().members();
  const auto& seeds = seeds_.others();
  if (fetch_.request != 0 || (sources.empty() && seeds.empty()))
    return;
  node_.random.sample(sources, 1);
  fetch_.until = node_.now + node_.cfg.join_retry_max;
  // All members that it knows may have been replaced.
  const bool asks_seed = sources.empty() || (!seeds.empty() && node_.random.below(2) == 0);
  request_page(asks_seed ? seeds[node_.random.below(seeds.size())] : sources.front().address, {});
}

void joining::request_page(const authority& from, const node_id& after) {
  fetch_.request = node_.new_correlation();
  node_.send(from, roster_request{after}, channel::stream, fetch_.request, true);
}

expected<void> joining::take_page(const envelope& head) {
  if (fetch_.request == 0 || head.correlation != fetch_.request)
    return fail(errc::invalid_state, "unexpected response: no matching member list request");
  fetch_.request = 0;
  return {};
}

void joining::received_page(const envelope& head, const roster_page& page) {
  if (!page.next.empty() && node_.now < fetch_.until)
    return request_page(head.sender.address, page.next);
  if (node_.is<life::client>())
    return;
  node_.has_roster = true;
  if (std::exchange(fetch_.comes_alone, false))
    updates_.announce_only_self();
}

} // namespace caf_gossip
