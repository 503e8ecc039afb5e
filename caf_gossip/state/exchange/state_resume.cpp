#include "caf_gossip/state/exchange/state_resume.hpp"

#include <algorithm>
#include <utility>

#include "caf_gossip/base/back_off.hpp"
#include "caf_gossip/state/store/key.hpp"

namespace caf_gossip {

namespace {

/// The owner rejects requests until it has learned of the rejoin.
constexpr duration resume_pause_min = std::chrono::milliseconds{2};

} // namespace

void state_resume::retain(const node_id& id) {
  const auto& store = node_.store;
  if (!store.has_member(id) || store.bytes_of(id) < bytes_min || store.refusals().contains(id)
      || store.find(id, gracefully_left_key) != nullptr)
    return;
  copies_.erase(id);
  auto bytes = store.bytes_of(id);
  for (const auto& [owner, retained] : copies_)
    bytes += retained.bytes;
  const auto prefix = prefix_of(store.held_of(store.owner_hash(id)).ranges);
  if (prefix > 0 && bytes <= node_.cfg.state_bytes_max / share)
    copies_.emplace(
        id, copy{store.incarnation_of(id), {}, prefix, store.bytes_of(id), node_.now + retention});
  update_context();
}

/// An entry that a page has brought is newer, and stays.
void state_resume::fill(const node_id& id, gossip_member_state entries, bool is_last) {
  const auto found = copies_.find(id);
  if (found == copies_.end() || !found->second.is_filling)
    return;
  auto& retained = found->second;
  while (!entries.empty())
    retained.entries.insert(retained.entries.end(), entries.extract(entries.begin()));
  retained.is_filling = !is_last;
}

void state_resume::changed(const peer_change& change) {
  const auto& id = change.who.id;
  const auto found = copies_.find(id);
  if (found != copies_.end() && change.how == peer_change::added)
    start(found->second);
  else if (found != copies_.end() && change.how == peer_change::removed
           && found->second.is_resuming)
    copies_.erase(found);
  update_context();
}

void state_resume::restart() {
  incarnations_.push_back(node_.self.incarnation);
  if (incarnations_.size() > incarnations_max)
    incarnations_.pop_front();
  std::erase_if(copies_, [](const auto& item) { return item.second.is_merging; });
  for (auto& [id, retained] : copies_)
    if (node_.store.has_member(id))
      start(retained);
  update_context();
}

void state_resume::clear() {
  copies_.clear();
  incarnations_.clear();
  update_context();
}

/// It gives up after the time for which the initial transfer waits for a silent member.
void state_resume::start(copy& retained) {
  retained.is_resuming = true;
  retained.expires_at = node_.now + 3 * node_.cfg.gossip_request_timeout;
  retained.due = node_.now;
  retained.pause = resume_pause_min;
  retained.after = {{}, {}, true};
  retained.owner_prefix.reset();
}

void state_resume::update_context() {
  node_.is_resuming =
      std::ranges::any_of(copies_, [](const auto& item) { return item.second.is_resuming; });
}

time_point state_resume::next_deadline() const {
  auto result = never;
  for (const auto& [id, retained] : copies_)
    result = std::min(result, retained.due);
  return result;
}

void state_resume::tick() {
  if (copies_.empty())
    return;
  std::erase_if(copies_, [this](const auto& item) { return item.second.expires_at <= node_.now; });
  for (auto& [id, retained] : copies_)
    if (retained.due <= node_.now && !retained.is_merging)
      ask(id, retained);
  update_context();
}

void state_resume::ask(const node_id& id, copy& retained) {
  if (!exchange_.is_free(id))
    return failed(id);
  retained.due = never;
  state_summary summary{{{node_.store.owner_hash(id), 0, ranges_up_to(retained.prefix)}}};
  summary.retained_incarnation = retained.incarnation;
  exchange_.send_fetch(id, retained.after, std::move(summary), delta_exchange::question::resume);
}

void state_resume::failed(const node_id& id) {
  const auto found = copies_.find(id);
  if (found == copies_.end())
    return;
  auto& retained = found->second;
  retained.due = node_.now + retained.pause;
  retained.pause = back_off{.most = duration{node_.cfg.gossip_interval} / 2}.after(retained.pause);
}

void state_resume::answered(const node_id& id, const gossip_response& response) {
  auto item = copies_.extract(id);
  update_context();
  if (item.empty() || !response.page || !response.summary
      || response.summary->retained_incarnation != item.mapped().incarnation)
    return;
  auto& retained = item.mapped();
  if (!retained.owner_prefix)
    retained.owner_prefix = prefix_of(response.summary->held, node_.store.owner_hash(id));
  if (response.state && response.state->members.contains(id))
    for (const auto& [key, entry] : response.state->members.at(id).entries) {
      retained.bytes += entry_bytes(key, entry.value);
      retained.entries.insert_or_assign(key, entry);
    }
  if (const auto& next = response.page->next; !next) {
    retained.is_merging = true;
    retained.due = node_.now;
    retained.expires_at = node_.now + retention;
    copies_.insert(std::move(item));
  } else if (next->key > retained.after.key
             // The owner may have replaced each retained entry.
             && retained.bytes / 2 <= node_.cfg.state_member_bytes_max) {
    retained.after = *next;
    ask(id, copies_.insert(std::move(item)).position->second);
  }
  update_context();
}

std::optional<state_resume::resumed_slice> state_resume::take_slice() {
  std::optional<resumed_slice> slice;
  for (auto& [id, retained] : copies_) {
    if (!retained.is_merging || retained.due > node_.now)
      continue;
    retained.due = node_.now + slice_pause;
    if (slice || retained.is_filling)
      continue;
    slice = {id, {}};
    while (!retained.entries.empty() && slice->entries.size() < entries_per_slice)
      slice->entries.insert(slice->entries.end(),
                            retained.entries.extract(retained.entries.begin()));
  }
  if (slice && copies_.at(slice->owner).entries.empty()) {
    slice->prefix = *copies_.extract(slice->owner).mapped().owner_prefix;
    update_context();
  }
  return slice;
}

gossip_response state_resume::answer(const node_id& id, const gossip_request& request) const {
  const auto& store = node_.store;
  const auto self = store.owner_hash(node_.self.id);
  const auto incarnation = request.summary->retained_incarnation;
  // A signature names the incarnation.
  const bool is_own_state =
      store.signs() ? incarnation == node_.self.incarnation
                    : std::ranges::find(incarnations_, incarnation) != incarnations_.end();
  gossip_response result;
  if (!is_own_state || prefix_of(request.summary->held, self) < store.own_collected())
    return result;
  delta_target target{id};
  target.held = &request.summary->held;
  delta_builder page{target, message_limits(node_.cfg), store.revision()};
  auto after = *request.page_after;
  after.is_own = true;
  result.page.emplace().next = store.add_page(std::move(after), page);
  result.state = std::move(page.delta().state);
  result.summary = state_summary{{store.held_of(self)}, {}, incarnation};
  return result;
}

} // namespace caf_gossip
