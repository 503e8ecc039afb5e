#include "actors/cluster/deaths/death_tracker.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "actors/cluster/deaths/death_format.hpp"
#include "actors/cluster/deaths/down_notices.hpp"
#include "actors/cluster/state/state_copy.hpp"

namespace caf_gossip {

namespace {

std::optional<death_record> death_in(const gossip_update& update) {
  auto entry = update.removed ? std::nullopt : decode_death(update.value);
  return entry && update.map_key == entry->member.id ? entry : std::nullopt;
}

} // namespace

death_tracker::death_tracker(const config& cfg, std::shared_ptr<shared_gossiper> state,
                             std::shared_ptr<const shared_view> view)
    : self_(cfg.node_id),
      state_(std::move(state)),
      view_(std::move(view)),
      list_(cfg.node_id, is_client(cfg), cfg.tombstone_ttl),
      publisher_(cfg.node_id) {}

void death_tracker::on_change(std::shared_ptr<wake_up> actor) {
  const std::lock_guard guard{mutex_};
  actor_ = std::move(actor);
}

void death_tracker::on_dismissal(std::function<void(const node_id&)> listener) {
  const std::lock_guard guard{mutex_};
  on_dismissal_ = std::move(listener);
}

void death_tracker::learn(const cluster_event& event) {
  if (const auto* update = std::get_if<gossip_update>(&event)) {
    if (update->key != deaths_key && !update->key.starts_with(down_notice_prefix))
      return;
    // Merged at once, because the entry's owner may be gone before the next `synchronize`.
    const auto entry = update->key == deaths_key ? death_in(*update) : std::nullopt;
    change([&] {
      if (entry)
        list_.merge(*entry, now());
    });
  } else if (const auto* status = std::get_if<member_status_changed>(&event)) {
    const auto last = view_->member(status->member.id, status->member.incarnation);
    // The list may have ignored this death while the member was alive here.
    change([&] { list_.learn(*status, last ? last->rec : record{}); },
           status->to == member_status::dead);
  } else if (std::holds_alternative<state_received>(event)) {
    change([] {}); // Writes may have failed until now.
  } else if (std::holds_alternative<shutdown>(event)) {
    change([&] { list_.forget_members(); });
  }
}

void death_tracker::restore(const std::vector<death_record>& saved) {
  change([&] {
    for (const auto& entry : saved)
      list_.merge(entry, now());
  });
}

void death_tracker::dismiss(const member_ref& member) {
  change([&] { list_.dismiss(member.id, member.incarnation, now()); });
}

void death_tracker::change(const std::function<void()>& apply, bool always_synchronizes) {
  std::unique_lock guard{mutex_};
  const bool was_empty = list_.all().empty();
  apply();
  report_dismissals();
  const bool stays_empty = was_empty && list_.all().empty();
  const auto actor = stays_empty && !always_synchronizes ? nullptr : actor_;
  guard.unlock();
  if (actor)
    actor->request();
}

void death_tracker::report_dismissals() {
  for (const auto& id : list_.take_dismissed())
    if (on_dismissal_)
      on_dismissal_(id);
}

std::optional<std::chrono::milliseconds> death_tracker::synchronize() {
  death_publisher::published_deaths published;
  visit_entries(*state_, {.key = deaths_key}, [&](const gossip_update& update) {
    if (auto entry = death_in(update))
      published[update.member_id].emplace(*update.map_key, std::move(*entry));
  });
  const auto notices = copy_entries(*state_, {.key = down_notice_prefix, .is_prefix = true});
  const auto time = now();
  std::unique_lock guard{mutex_};
  // This node's own entries may be deaths that it has dropped since.
  for (const auto& [owner, entries] : published)
    if (owner != self_)
      for (const auto& [id, entry] : entries)
        list_.merge(entry, time);
  list_.drop_unreported([&](const node_id& id) {
    return std::ranges::any_of(published,
                               [&](const auto& item) { return item.second.contains(id); });
  });
  for (const auto& notice : notices)
    if (const auto incarnation = from_bytes<std::uint64_t>(notice.value))
      list_.dismiss(notice.key.substr(down_notice_prefix.size()), *incarnation, time);
  report_dismissals();
  list_.expire(time);
  const auto plan = publisher_.plan(list_, published, time);
  guard.unlock();
  // If a write fails, other members publish the death after their `fallback_delay`.
  for (const auto& id : plan.to_remove)
    (void)state_->with([&](gossiper& core, time_point at) {
      return core.remove_entry(to_stored_key(deaths_key, id), at);
    });
  for (const auto& entry : plan.to_set)
    (void)state_->with([&, value = encode_death(entry)](gossiper& core, time_point at) {
      return core.set_entry(to_stored_key(deaths_key, entry.member.id), value, at);
    });
  return plan.next_call ? std::optional{*plan.next_call - time} : std::nullopt;
}

std::vector<death_record> death_tracker::open(const membership_snapshot& now) const {
  std::unique_lock guard{mutex_};
  auto result = list_.open();
  guard.unlock();
  std::erase_if(result, [&](const death_record& entry) {
    return std::ranges::any_of(now.members, [&](const member_view& member) {
      return member.rec.id == entry.member.id || member.rec.address == entry.member.address;
    });
  });
  return result;
}

std::vector<death_record> death_tracker::all() const {
  const std::lock_guard guard{mutex_};
  std::vector<death_record> result;
  result.reserve(list_.all().size());
  for (const auto& [id, entry] : list_.all())
    result.push_back(entry);
  return result;
}

std::uint64_t death_tracker::replacements() const {
  const std::lock_guard guard{mutex_};
  return list_.replacements();
}

std::vector<death_record> death_tracker::replaced_after(std::uint64_t count) const {
  const std::lock_guard guard{mutex_};
  return list_.replaced_after(count, now());
}

} // namespace caf_gossip
