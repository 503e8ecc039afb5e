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
    voters_.crashed(change.was->address);
  } else if (voters_.is_voter(change.was->address)) {
    check_for_crash(*entry);
  }
}

/// A record does not say why a member is dead, so this node asks the member's host.
void voting::check_for_crash(const member_entry& dead) {
  std::erase_if(checks_, [this](const auto& check) { return check.second.expires <= node_.now; });
  if (checks_.size() >= checks_max || !node_.may_gossip() || node_.is<life::leaving>())
    return;
  const auto correlation = node_.new_correlation();
  checks_.emplace(correlation, crash_check{dead.rec->address, node_.now + crash_check_ttl});
  node_.send(ref_of(*dead.rec), ping{.updates = {dead.rec}}, channel::new_stream, correlation,
             true);
}

bool voting::failed(std::uint64_t correlation, errc reason) {
  const auto check = checks_.extract(correlation);
  if (check && reason == errc::connection_refused) {
    voters_.crashed(check.mapped().address);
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
  const auto progress = is_enabled_ && !voters_.empty() ? detail::bootstrap::progress{stage::done}
                                                        : bootstrap_.advance(is_enabled_);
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
  save(false);
  return cast;
}

} // namespace caf_gossip
