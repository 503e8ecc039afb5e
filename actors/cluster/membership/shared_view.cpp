#include "actors/cluster/membership/shared_view.hpp"

#include <utility>
#include <variant>

#include "actors/cluster/time/clocks.hpp"

namespace caf_gossip {

void shared_view::update(membership_snapshot now, const std::vector<member_view>& changed) {
  const auto mode = now.mode;
  {
    const std::lock_guard guard{mutex_};
    if (!std::exchange(has_new_topology_, false) && changed.empty() && now == summary_)
      return;
    for (const auto& member : changed)
      members_.apply(member);
    if (now.mode == node_mode::stopped)
      members_.clear();
    if (!changed.empty() || now.mode == node_mode::stopped) {
      ++labels_revision_;
      owners_.reset();
    }
    summary_ = std::move(now);
    snapshot_.reset();
  }
  for (const auto& listener : listeners_)
    listener(mode);
  changed_.notify_all();
}

membership_snapshot shared_view::summary() const {
  const std::lock_guard guard{mutex_};
  return summary_;
}

shared_view::snapshot_ptr shared_view::snapshot() const {
  const std::lock_guard guard{mutex_};
  if (!snapshot_) {
    auto fresh = summary_;
    fresh.members.reserve(members_.present().size());
    for (const auto& [id, member] : members_.present())
      fresh.members.push_back(member);
    snapshot_ = std::make_shared<const membership_snapshot>(std::move(fresh));
  }
  return snapshot_;
}

void shared_view::set_tables_caught_up(std::uint64_t incarnation) {
  const std::lock_guard guard{mutex_};
  tables_caught_up_as_ = incarnation;
}

bool shared_view::are_tables_catching_up() const {
  const std::lock_guard guard{mutex_};
  return tables_caught_up_as_ && *tables_caught_up_as_ != summary_.self.incarnation;
}

std::optional<bool> shared_view::is_in_zone(const node_id& id, std::string_view zone) const {
  const std::lock_guard guard{mutex_};
  const auto found = members_.present().find(id);
  if (found == members_.present().end())
    return std::nullopt;
  return zone_of(found->second.rec) == zone;
}

bool shared_view::has_labels(const node_id& id, const label_map& labels) const {
  const std::lock_guard guard{mutex_};
  const auto found = members_.present().find(id);
  return found != members_.present().end() && caf_gossip::has_labels(found->second.rec, labels);
}

std::optional<member_view> shared_view::member(const node_id& id, std::uint64_t incarnation) const {
  const std::lock_guard guard{mutex_};
  const auto* found = members_.find(id, incarnation);
  return found == nullptr ? std::nullopt : std::optional{*found};
}

std::optional<member_ref> shared_view::oldest(const std::string& role) const {
  const std::lock_guard guard{mutex_};
  const auto found = members_.oldest_by_role().extract(role);
  return found ? std::optional{found.mapped()} : std::nullopt;
}

std::optional<member_ref> shared_view::owner_of(std::string_view key,
                                                const label_map& labels) const {
  std::unique_lock guard{mutex_};
  if (!owners_)
    owners_ = std::make_shared<const detail::key_owners>(members_);
  const auto owners = owners_;
  guard.unlock();
  const auto* found = owners->owner_of(key, labels);
  return found == nullptr ? std::nullopt : std::optional{*found};
}

void shared_view::set_stream_only_members(std::vector<node_id> members) {
  const std::lock_guard guard{mutex_};
  stream_only_members_ = std::move(members);
}

std::vector<node_id> shared_view::stream_only_members() const {
  const std::lock_guard guard{mutex_};
  return stream_only_members_;
}

void shared_view::start() {
  const std::lock_guard guard{mutex_};
  view_.start();
  failures_ = {};
  id_conflict_ = {};
}

void shared_view::stop() {
  const std::lock_guard guard{mutex_};
  view_.stop();
}

void shared_view::learn(membership_event& what) {
  const std::lock_guard guard{mutex_};
  failures_.learn(what, summary_.joined);
  id_conflict_.learn(what, summary_.self);
  if (const auto* changed = std::get_if<topology_updated>(&what)) {
    has_new_topology_ = true;
    if (auto done = view_.apply(changed->update, changed->stamp.observed_at); !done)
      what = topology_apply_failed{changed->stamp, done.error().text};
  }
}

std::string shared_view::last_refusal() const {
  const std::lock_guard guard{mutex_};
  return failures_.last();
}

std::optional<not_ready_reason> shared_view::id_conflict() const {
  const std::lock_guard guard{mutex_};
  return id_conflict_.current();
}

topology shared_view::applied() const {
  const std::lock_guard guard{mutex_};
  return view_.current();
}

void shared_view::wait_for_topology(std::chrono::milliseconds limit) const {
  (void)wait([this](const auto& summary) { return view_.applied() > 0 || !summary.joined; }, limit);
}

bool shared_view::wait(const std::function<bool(const membership_snapshot&)>& done,
                       std::chrono::milliseconds limit) const {
  std::unique_lock guard{mutex_};
  return changed_.wait_until(guard, deadline_after(limit), [&] { return done(summary_); });
}

} // namespace caf_gossip
