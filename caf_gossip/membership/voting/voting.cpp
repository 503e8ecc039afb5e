#include "caf_gossip/membership/voting/voting.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "caf_gossip/membership/members/bootstrap_stage.hpp"
#include "caf_gossip/membership/members/vote.hpp"

namespace caf_gossip {

namespace {

/// Changes within this time are counted together, because a count reads all members.
constexpr std::chrono::milliseconds recount_delay{10};

/// By then the network has reported every failure to connect.
constexpr std::chrono::seconds crash_check_ttl{10};

} // namespace

voting::voting(node_context& node, detail::bootstrap& founding)
    : node_(node), bootstrap_(founding), is_enabled_(node.cfg.in_partition == "majority") {}

void voting::enable() {
  is_enabled_ = true;
  schedule();
}

void voting::persist(detail::saved_voters state) {
  persisted_ = std::move(state);
  clear();
}

void voting::saved(const detail::saved_voters& state) {
  voters_.saved(state);
  schedule();
}

void voting::save(bool is_leaving) {
  if (!persisted_ || voters_.empty())
    return;
  auto state = voters_.state();
  state.has_left |= is_leaving;
  if (state != *persisted_)
    node_.outcome.voters_to_save = persisted_ = std::move(state);
}

void voting::clear() {
  voters_ = {};
  if (persisted_)
    voters_.restore(*persisted_);
  checks_.clear();
  lost_voters_.clear();
  outdated_until_.reset();
  due_ = never;
}

void voting::schedule() {
  if ((is_enabled_ || node_.cfg.bootstrap_expect > 1) && !node_.is<life::client>()
      && !node_.is<life::stopped>())
    due_ = std::min(due_, node_.now + recount_delay);
}

void voting::changed(const member_change& change) {
  const auto* entry = change.where ? &node_.members.table().at(*change.where) : nullptr;
  if (change.is && entry != nullptr && entry->rec->attrs.contains(vote_attribute))
    is_enabled_ = true;
  schedule();
  if (change.id == node_.self.id && change.was && change.to == member_status::leaving)
    save(true);
  if (!is_enabled_ || !change.was || change.is || change.id == node_.self.id || entry == nullptr)
    return;
  if (change.to != member_status::dead) {
    if (change.why.kind != cause_kind::replaced)
      voters_.left(change.was->address);
  } else if (change.why.kind == cause_kind::refused) {
    on_refused(change.was->address);
  } else if (voters_.is_voter(change.was->address)) {
    check_for_crash(ref_of(*entry->rec), {entry->rec});
  }
}

void voting::woke_up_late(duration pause) {
  if (pause < node_.cfg.suspicion_timeout || voters_.empty())
    return;
  outdated_until_ = node_.now + crash_check_ttl;
  schedule();
}

/// No firewall lies between two processes of one machine. An advertised host may be a gateway to
/// several machines.
void voting::on_refused(const authority& address) {
  const auto& own = node_.self.address;
  const bool is_bound = node_.cfg.advertise.empty() || own.host == node_.cfg.bind_address;
  if (is_bound && is_same_machine(own, address) && !outdated_until_)
    voters_.left(address);
  else
    voters_.crashed(address);
}

/// A voter that was frozen may have been killed since, and a lost machine may be back.
void voting::check_lost_voters(const voter_set::view& members) {
  const auto addresses = voters_.worth_checking(members);
  if (addresses.empty())
    return;
  if (node_.now >= next_check_) {
    next_check_ = node_.now + node_.cfg.reconnect_interval;
    for (const auto& address : addresses)
      check_for_crash({{}, 0, address}, {});
  }
  due_ = std::min(due_, next_check_);
}

/// A record does not say why a member is dead, so this node asks the member's host.
void voting::check_for_crash(const member_ref& voter, shared_records updates) {
  std::erase_if(checks_, [this](const auto& check) { return check.second.expires <= node_.now; });
  if (checks_.size() >= checks_max || !node_.may_gossip() || node_.is<life::leaving>())
    return;
  const auto correlation = node_.new_correlation();
  checks_.emplace(correlation, crash_check{voter.address, node_.now + crash_check_ttl});
  node_.send(voter, ping{.updates = std::move(updates)}, channel::new_stream, correlation, true);
}

bool voting::failed(std::uint64_t correlation, errc reason) {
  const auto check = checks_.extract(correlation);
  if (check && reason == errc::connection_refused) {
    on_refused(check.mapped().address);
    schedule();
  }
  return !check.empty();
}

expected<void> voting::write_off(const authority& address) {
  schedule();
  return voters_.write_off(address);
}

void voting::tick() {
  if (node_.now < due_)
    return;
  due_ = never;
  const auto* own = node_.members.table().find(node_.self.id);
  if (own == nullptr || own->rec->status != member_status::up)
    return; // The next change of this record schedules a count.
  if (!node_.has_roster)
    return schedule();
  namespace stage = detail::bootstrap_stage;
  detail::bootstrap::progress progress{stage::done};
  if (!is_enabled_ || voters_.empty())
    progress = bootstrap_.advance(is_enabled_);
  else if (!own->rec->attrs.contains(vote_attribute))
    progress = bootstrap_.resume();
  auto next = *own->rec;
  if (is_enabled_ && progress.stage == stage::done) {
    next.attrs.erase(stage::attribute);
    next.attrs.insert_or_assign(vote_attribute, detail::vote_text(count(), has_actors_));
  } else {
    next.attrs.insert_or_assign(stage::attribute, std::string{progress.stage});
    due_ = progress.deadline;
  }
  if (next.attrs == own->rec->attrs)
    return;
  ++next.version;
  node_.members.apply_own(std::move(next));
}

vote voting::count() {
  voter_set::view members;
  node_.members.table().visit([&](const member_entry& entry) {
    const auto& rec = *entry.rec;
    if (is_active(rec.status))
      members.emplace(rec.address,
                      voter_set::member{rec.id,
                                        rec.id == node_.self.id ? std::nullopt : vote_of(rec),
                                        rec.incarnation});
  });
  const auto cast = voters_.update(members, node_.now);
  due_ = voters_.next_deadline();
  lost_voters_ = voters_.lost(members, lost_voters_max);
  if (cast.count != vote_count::majority)
    check_lost_voters(members);
  else if (outdated_until_ && node_.now < *outdated_until_)
    due_ = std::min(due_, *outdated_until_);
  else
    outdated_until_.reset();
  save(false);
  return cast;
}

} // namespace caf_gossip
