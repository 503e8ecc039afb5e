#include "caf_gossip/membership/voting/voting.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/membership/members/bootstrap_stage.hpp"
#include "caf_gossip/membership/members/vote.hpp"

namespace caf_gossip {

namespace {

/// Changes within this time are counted together, because a count reads all members.
constexpr std::chrono::microseconds recount_delay_min{1000};
constexpr std::chrono::microseconds recount_delay_per_member{100};
constexpr std::chrono::microseconds recount_delay_max{10'000};

/// By then the network has reported every failure to connect.
constexpr std::chrono::seconds crash_check_ttl{10};

voter_set::member voter_of(const record& rec) {
  auto cast = vote_of(rec);
  return {rec.id, cast, rec.incarnation, cast ? detail::seat_claim_of(rec) : std::nullopt};
}

} // namespace

voting::voting(node_context& node, detail::bootstrap& founding, std::uint64_t seed)
    : node_(node),
      bootstrap_(founding),
      seed_(seed),
      is_enabled_(node.cfg.in_partition == "majority") {}

// -- inputs of the shell --------------------------------------------------------------------------

void voting::enable() {
  is_enabled_ = true;
  schedule();
}

void voting::persist(detail::saved_voters state) {
  persisted_ = std::move(state);
}

void voting::saved(const detail::saved_voters& state) {
  voters_.saved(state);
  schedule();
}

/// The shell completes the save of a leave before the process can end.
void voting::save(const record* leave) {
  if (!persisted_ || voters_.empty())
    return;
  auto state = voters_.state();
  if (voters_.awaits_content() && state.proposals.empty())
    return; // This node has agreed to nothing, and nobody may be left to send that set.
  state.has_left |= leave != nullptr && !voter_of(*leave).is_departing();
  if (leave != nullptr || state != *persisted_)
    node_.outcome.voters_to_save = persisted_ = std::move(state);
}

void voting::start() {
  const auto token = mix(seed_, node_.self.incarnation) | 1U;
  if (process_ == 0)
    process_ = token;
  voters_ = {token, process_};
  if (persisted_)
    voters_.restore(*persisted_);
}

void voting::clear() {
  voters_ = {1, 1};
  seats_.reset();
  is_departing_ = awaits_release_ = had_majority_ = false;
  checks_.clear();
  outdated_until_.reset();
  roll_call_.clear();
  rival_leases_.clear();
  due_ = never;
}

void voting::wish_table(const std::string& table, std::optional<detail::table_wish> wish) {
  voters_.wish_table(table, std::move(wish));
  schedule();
}

void voting::wish_type(const std::string& type, std::optional<detail::type_wish> wish) {
  voters_.wish_type(type, wish);
  schedule();
}

void voting::want_lease(const std::string& singleton, bool is_wanted) {
  if (is_wanted)
    lease_users_.insert(singleton);
  else
    lease_users_.erase(singleton);
  schedule();
}

void voting::begin_departure() {
  if (std::exchange(is_departing_, true))
    return;
  voters_.depart();
  awaits_release_ = seats_ && node_.is<life::member>() && (persisted_ || !seats_->absent.empty());
  schedule();
}

void voting::schedule() {
  if ((!is_enabled_ && node_.cfg.bootstrap_expect <= 1) || node_.is<life::client>()
      || node_.is<life::stopped>())
    return;
  const auto members = static_cast<std::int64_t>(node_.members.table().active_count());
  due_ = std::min(due_, node_.now
                            + std::min(recount_delay_max,
                                       recount_delay_min + recount_delay_per_member * members));
}

// -- members that are gone ------------------------------------------------------------------------

void voting::changed(const member_change& change) {
  const auto* latest = change.where ? &*node_.members.table().at(*change.where).rec : nullptr;
  if (change.is && latest != nullptr && latest->attrs.contains(vote_attribute))
    is_enabled_ = true;
  schedule();
  if (!is_enabled_ || !change.was || !change.is_new_run())
    return;
  voters_.doubt_record();
  if (seats_ && (seats_->is_current || !seats_->may_rival_run)) {
    auto doubted = *seats_;
    doubted.is_current = false;
    doubted.may_rival_run = true;
    seats_ = std::make_shared<const detail::seat_view>(std::move(doubted));
    seats_revision_ = 0;
  }
  if (change.id != node_.self.id)
    return on_loss(change, latest);
  awaits_release_ = false;
  voters_.forget_wishes(); // They were those of a member that had missed nothing.
  roll_call_.clear();
  if (change.to == member_status::leaving && latest != nullptr)
    save(latest);
}

/// `latest` is the member's tombstone, or the record of its next incarnation.
void voting::on_loss(const member_change& change, const record* latest) {
  const auto& lost = *change.was;
  if (change.is) {
    // A process that rejoins brings its vote.
    if (latest != nullptr && !latest->attrs.contains(vote_attribute))
      on_refused(lost, false);
  } else if (change.why.kind == cause_kind::refused || change.why.kind == cause_kind::replaced) {
    on_refused(lost, false);
  } else if (change.to != member_status::dead && latest != nullptr) {
    voters_.left(lost.address, voter_of(*latest));
  } else {
    rival_leases_[lost.address] = node_.now + roll_call_.margin();
    if (change.why.kind == cause_kind::downed)
      voters_.dismiss(lost);
    if (latest != nullptr && !voters_.empty())
      check_for_crash(lost, false, {node_.members.table().at(*change.where).rec});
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
void voting::on_refused(const member_ref& voter, bool is_late) {
  const auto& own = node_.self.address;
  const bool is_bound = node_.cfg.advertise.empty() || own.host == node_.cfg.bind_address;
  rival_leases_.erase(voter.address);
  if (is_bound && detail::is_same_machine(own, voter.address) && !outdated_until_)
    voters_.ended(voter);
  else
    voters_.crashed(voter, is_late || outdated_until_);
}

/// A voter that was frozen may have been killed since, and a lost machine may be back.
void voting::check_lost_voters(const voter_set::view& members) {
  const auto voters = voters_.worth_checking(members);
  if (voters.empty())
    return;
  if (node_.now >= next_check_) {
    next_check_ = node_.now + node_.cfg.reconnect_interval;
    for (const auto& voter : voters)
      check_for_crash({{}, 0, voter.address}, true, {});
  }
  due_ = std::min(due_, next_check_);
}

/// A record does not say why a member is dead, so this node asks the member's host.
void voting::check_for_crash(const member_ref& voter, bool is_late, shared_records updates) {
  std::erase_if(checks_, [this](const auto& check) { return check.second.expires <= node_.now; });
  if (checks_.size() >= checks_max || !node_.may_gossip() || node_.is<life::leaving>())
    return;
  const auto correlation = node_.new_correlation();
  checks_.emplace(correlation, crash_check{voter, is_late, node_.now + crash_check_ttl});
  node_.send(voter, ping{.updates = std::move(updates)}, channel::new_stream, correlation, true);
}

bool voting::dismiss(const authority& address) {
  schedule();
  return is_enabled_ && voters_.dismiss({{}, 0, address});
}

expected<void> voting::write_off(const authority& address) {
  schedule();
  return voters_.write_off(address).map([&] { rival_leases_.erase(address); });
}

// -- messages -------------------------------------------------------------------------------------

void voting::handle(const envelope& head, const voters_request& request) {
  transfer_.serve(head, request, voters_);
}

void voting::handle(const envelope& head, const voters_response& response) {
  transfer_.receive(head, response, voters_);
  schedule();
}

void voting::handle(const envelope& head, const ping_ack&) {
  if (roll_call_.responded(head) && seats_
      && (!seats_->has_majority_lease || seats_->may_rival_run))
    schedule();
}

bool voting::failed(std::uint64_t correlation, errc reason) {
  if (transfer_.failed(correlation)) {
    schedule();
    return true;
  }
  const auto check = checks_.extract(correlation);
  if (check && reason == errc::connection_refused) {
    on_refused(check.mapped().voter, check.mapped().is_late);
    schedule();
  }
  return !check.empty() || roll_call_.owns(correlation);
}

// -- counting -------------------------------------------------------------------------------------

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
    const auto [cast, claim] = count();
    next.attrs.erase(stage::attribute);
    next.attrs.insert_or_assign(vote_attribute, detail::vote_text(cast, has_actors_));
    next.attrs.insert_or_assign(detail::seat_attribute, detail::seat_text(claim));
  } else {
    next.attrs.insert_or_assign(stage::attribute, std::string{progress.stage});
    due_ = progress.deadline;
  }
  if (next.attrs == own->rec->attrs)
    return;
  ++next.version;
  node_.members.apply_own(std::move(next));
}

voter_set::ballot voting::count() {
  voter_set::view members;
  node_.members.table().visit([&](const member_entry& entry) {
    if (is_active(entry.rec->status))
      members.emplace(entry.rec->address, voter_of(*entry.rec));
  });
  const auto& self = node_.self.address;
  members.insert_or_assign(self, voter_set::member{node_.self.id, {}, node_.self.incarnation});
  const auto own = voters_.update(members, self, node_.now);
  due_ = std::min(voters_.next_deadline(), transfer_.fetch(voters_, members));
  if (own.cast.count != vote_count::majority)
    check_lost_voters(members);
  else if (outdated_until_ && node_.now < *outdated_until_)
    due_ = std::min(due_, *outdated_until_);
  else
    outdated_until_.reset();
  save(nullptr);
  awaits_release_ = voters_.awaits_release();
  const auto responders = call_roll(members);
  // If all members have responded, their votes decide whether they are a majority.
  const bool have_all_responded = responders.size() == members.size();
  const bool has_lease =
      !lease_users_.empty() && (have_all_responded || voters_.is_majority(responders));
  // A silent member may run a singleton of which this node has yet to learn.
  const bool has_rival = may_rival_run(members, voters_.is_stopped())
                         || (!lease_users_.empty() && !have_all_responded);
  const auto revision = mix(voters_.revision(), (has_lease ? 1U : 0U) + (has_rival ? 2U : 0U));
  if (std::exchange(seats_revision_, revision) != revision || !seats_) {
    auto view = voters_.describe(members, self);
    view.has_majority_lease = has_lease;
    view.may_rival_run = has_rival;
    if (!seats_ || view != *seats_)
      seats_ = std::make_shared<const detail::seat_view>(std::move(view));
  }
  return own;
}

/// Returns the members that have responded within the lease; none without a singleton.
voter_set::view voting::call_roll(const voter_set::view& members) {
  if (lease_users_.empty()) {
    roll_call_.clear();
    return {};
  }
  due_ = std::min(due_, roll_call_.call(members, seats_ && seats_->has_majority_lease));
  return roll_call_.responders(members);
}

bool voting::may_rival_run(const voter_set::view& members, bool is_stopped) {
  const bool has_majority = !is_stopped && !voters_.awaits_content();
  // A member that has changed sides may have responded to a roll call there until now.
  if (!std::exchange(had_majority_, has_majority) && has_majority)
    for (const auto& voter : voters_.absent(members, [](const auto&, const auto& seat) {
           return seat.marks.state == detail::seat_state::voting;
         }))
      rival_leases_[voter.address] = node_.now + roll_call_.margin();
  std::erase_if(rival_leases_, [&](const auto& lease) {
    return lease.second <= node_.now || members.contains(lease.first);
  });
  for (const auto& [address, end] : rival_leases_)
    due_ = std::min(due_, end);
  return !has_majority || !rival_leases_.empty();
}

std::vector<member_ref> voting::lost_voters() const {
  if (!seats_)
    return {};
  const auto& absent = seats_->absent;
  return {absent.begin(),
          absent.begin() + static_cast<std::ptrdiff_t>(std::min(absent.size(), lost_voters_max))};
}

} // namespace caf_gossip
