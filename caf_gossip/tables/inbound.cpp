#include "caf_gossip/tables/inbound.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "caf_gossip/tables/reconciliation.hpp"
#include "caf_gossip/tables/row_rules.hpp"

namespace caf_gossip::data {

namespace {

/// A missing write may still be on its way, so a gap starts a pull only after this time.
constexpr std::chrono::milliseconds gap_patience{200};

/// A replica that rejects a pull would otherwise fetch the same rows in each round.
constexpr std::chrono::seconds rejection_pause{30};

/// Digests always differ beside continuous writes. The pause between the resulting pulls grows with
/// their vectors and audits, so they take about 1 kB/s until the pause reaches its limit.
constexpr std::chrono::milliseconds repair_pause_per_byte{1};
constexpr std::chrono::minutes repair_pause_max{1};

/// About the encoded sizes.
constexpr std::size_t vector_entry_bytes = 10;
constexpr std::size_t audit_range_bytes = 14;
constexpr std::size_t gap_bytes = 3;

} // namespace

void inbound::on_status(const peer& sender, const status& msg) {
  auto& from = sources_[sender.member.id];
  from.has_other_digest = msg.digest != context_.state.digest();
  from.has_expired_early &= from.has_other_digest;
  if (!from.has_other_digest && sender.has_history())
    note_pull(sender, context_.state.vector(), sender.wall_at(context_.at.now));
}

void inbound::note_pull(const peer& origin, version_vector shared, unix_time wall) {
  auto& from = sources_[origin.member.id];
  from.pulled_version = origin.version;
  from.shared = std::move(shared);
  from.shared_at = wall;
  from.has_lacked_room = false;
  has_pulled_from_loaded_ |= origin.is_loaded();
  has_pulled_from_authority_ |= context_.is_authority(origin);
  if (std::ranges::none_of(sources_, [](const auto& item) { return item.second.has_lacked_room; }))
    context_.lack_of_room.reset();
}

void inbound::expect(const peer& sender, dot id) {
  auto& from = sources_[sender.member.id];
  if (id.writer != from.latest.writer)
    drop_early_pushes(from);
  if (id.writer != from.latest.writer || id.number > from.latest.number)
    from.latest = id;
}

void inbound::on_push(const peer& sender, push&& batch) {
  expect(sender, {batch.range.writer, batch.range.through});
  context_.counted.rows_received += batch.rows.size();
  const auto after = batch.range.after;
  const auto bytes = batch.bytes();
  const bool is_admitted =
      early_bytes_ < context_.options.limits.queue_bytes_max || can_apply(context_.state, batch);
  if (is_admitted && sources_[sender.member.id].early.try_emplace(after, std::move(batch)).second)
    early_bytes_ += bytes;
  else
    ++context_.counted.pushes_dropped;
  apply_early_pushes();
}

void inbound::apply_early_pushes() {
  // A push may be the dependency of another peer's push.
  for (bool has_applied = true; has_applied && early_bytes_ > 0;) {
    has_applied = false;
    for (auto& [id, from] : sources_) {
      while (!from.early.empty() && can_apply(context_.state, from.early.begin()->second)) {
        const auto next = from.early.extract(from.early.begin());
        early_bytes_ -= next.mapped().bytes();
        if (count(from, apply_push(context_.state, next.mapped()))) {
          has_applied = true;
          from.gap_due = never;
        }
      }
    }
  }
}

void inbound::drop_early_pushes(source& from) {
  for (const auto& [after, batch] : std::exchange(from.early, {}))
    early_bytes_ -= batch.bytes();
}

bool inbound::count(source& from, const expected<std::size_t>& duplicates) {
  from.has_lacked_room |= !duplicates;
  if (duplicates)
    context_.counted.duplicates += *duplicates;
  else
    context_.lack_of_room = duplicates.error().text;
  return duplicates.has_value();
}

time_point inbound::pull_due(const peer& other, const source& from, bool needs_all) const {
  const auto& seats = context_.members.seats;
  // Without the entry, this replica can tell neither whether the peer is outdated, nor itself.
  const bool knows_entry = context_.is_loaded || (seats && (seats->is_current || seats->is_legacy));
  if (!context_.is_source(other) || !(knows_entry || context_.is_authority(other)))
    return never;
  const bool knows_version = !from.pulled_version || other.version == context_.version();
  // Counters fold only what each replica is known to have, and a crash loop leaves little time.
  const bool lacks_first_pull = !from.pulled_version && context_.is_caught_up
                                && context_.options.kind == table_kind::counters;
  auto due = never;
  if (lacks_first_pull || (needs_all && knows_version && from.pulled_version != other.version)
      || (!context_.is_caught_up && other.is_loaded() && !has_pulled_from_loaded_)
      || (!context_.is_caught_up && context_.is_authority(other)))
    due = context_.at.now;
  else if (context_.is_loaded)
    due =
        std::min(from.gap_due, from.has_other_digest || from.has_lacked_room ? repair_at_ : never);
  return std::max({due, from.retry_at, resume_at_});
}

time_point inbound::run(bool needs_all) {
  const auto now = context_.at.now;
  if (pull_ && pull_->deadline <= now)
    abandon_pull();
  if (pull_)
    return pull_->deadline;
  auto next = never;
  std::vector<const peer*> candidates;
  for (const auto& [id, other] : context_.peers.all()) {
    auto& from = sources_[id];
    from.gap_due = context_.state.vector().covers(from.latest)
                       ? never
                       : std::min(from.gap_due, now + gap_patience);
    if (const auto due = pull_due(other, from, needs_all); due <= now)
      candidates.push_back(&other);
    else
      next = std::min(next, due);
  }
  // After a pull from a loaded replica, the other pulls are small.
  if (!context_.is_caught_up && std::ranges::any_of(candidates, &peer::is_loaded))
    std::erase_if(candidates, [](const peer* other) { return !other->is_loaded(); });
  if (candidates.empty())
    return next;
  start_pull(*candidates[context_.random.below(candidates.size())]);
  return pull_->deadline;
}

void inbound::start_pull(const peer& responder) {
  // The pages will cover these pushes. The pushes that continue the pages need the room.
  if (early_bytes_ >= context_.options.limits.queue_bytes_max)
    drop_early_pushes(sources_[responder.member.id]);
  const auto id = context_.random.bits();
  auto request =
      needs_whole_table_ ? pull_request{id, {}, {}} : make_pull_request(context_.state, id);
  pull_ = transfer{responder.member, request.pull, version_vector{request.vector},
                   sources_[responder.member.id].latest, context_.at.now + page_timeout};
  pull_->overhead_bytes = (request.vector.size() + request.unlisted.size()) * vector_entry_bytes
                          + request.audit.size() * audit_range_bytes;
  context_.send({responder.member}, std::move(request));
}

void inbound::on_page(const peer& sender, page msg) {
  if (!pull_ || pull_->id != msg.pull || pull_->responder.id != sender.member.id)
    return;
  if (msg.index == 0) {
    pull_->origin = sender;
    pull_->origin_wall = sender.wall_at(context_.at.now);
  }
  const bool is_last = msg.is_last;
  if (!stage(std::move(msg))) {
    abandon_pull();
  } else if (is_last) {
    finish_pull(sender);
  } else {
    pull_->deadline = context_.at.now + page_timeout;
    context_.send({sender.member}, page_request{pull_->id});
  }
}

bool inbound::stage(page msg) {
  const auto& rows = msg.content.rows;
  if (msg.index != pull_->pages.size() || (!rows.empty() && rows[0].id <= pull_->last_row))
    return false;
  if (!rows.empty())
    pull_->last_row = rows[rows.size() - 1].id;
  context_.counted.rows_received += rows.size();
  pull_->overhead_bytes += msg.content.removed.size() * gap_bytes;
  pull_->staged_bytes += msg.content.bytes() + sizeof(delta);
  pull_->pages.push_back(std::move(msg.content));
  // Beside a full table, the pages may have a gap for each row.
  const auto staged_max = 2 * with_headroom(context_.state.limits().bytes_max);
  if (pull_->staged_bytes <= staged_max)
    return true;
  context_.lack_of_room = "a pull has exceeded " + std::to_string(staged_max) + " bytes";
  sources_[pull_->responder.id].has_lacked_room = true;
  resume_at_ = context_.at.now + rejection_pause;
  return false;
}

void inbound::finish_pull(const peer& responder) {
  auto& from = sources_[pull_->responder.id];
  // The responder's vector would claim rows that it has dropped, and that still count here.
  from.has_expired_early = std::ranges::any_of(pull_->pages, [&](const delta& part) {
    return part.expired_through > to_stamp(context_.at.wall);
  });
  if (from.has_expired_early || !covers_its_rows(pull_->pages))
    return abandon_pull();
  if (!apply_pull(responder))
    return;
  ++context_.counted.pulls_completed;
  auto shared = pull_->requested;
  for (const auto& [writer, after, through] : pull_->pages.back().behind) {
    shared.erase(writer);
    shared.advance({writer, after});
  }
  note_pull(pull_->origin, std::move(shared), pull_->origin_wall);
  // If that write is still missing, the responder has forgotten its vector.
  if (from.latest == pull_->latest) {
    from.latest = {};
    drop_early_pushes(from);
  }
  const auto pause = repair_pause_per_byte * static_cast<std::int64_t>(pull_->overhead_bytes);
  repair_at_ = context_.at.now + std::clamp<duration>(pause, round_interval, repair_pause_max);
  pull_.reset();
  for (auto& [id, other] : sources_) {
    other.has_other_digest = false;
    other.gap_due = never;
  }
  apply_early_pushes();
  // No other replica may get a pruned writer back from this replica.
  context_.prune_writers();
}

/// An outdated replica drops what it alone has, as far as the others have forgotten its rivals.
bool inbound::apply_pull(const peer& responder) {
  auto& state = context_.state;
  const auto& pages = pull_->pages;
  const bool drops_rows = context_.is_outdated()
                          && (is_listed(*context_.entry, responder.member)
                              || (responder.is_loaded() && !responder.is_forced));
  const auto unknown = drops_rows || state.kind() == table_kind::counters
                           ? unknown_to_responder(state, pull_->requested, pages)
                           : std::vector<dot_range>{};
  const auto erased = possibly_erased(state, unknown, pages);
  needs_whole_table_ = !erased.empty() && pull_->requested.size() > 0;
  if (needs_whole_table_) {
    pull_.reset();
    return false;
  }
  for (const auto* item : erased)
    state.remove(*item);
  const auto count_cells = [&] {
    std::size_t cells = 0;
    for (const auto& range : unknown)
      state.rows().dots().for_each(range, [&](const stored_row& item) {
        cells += item.form == row_form::cell && item.stamp > to_stamp(context_.at.wall) ? 1 : 0;
      });
    return cells;
  };
  const auto cells = count_cells();
  const bool is_applied =
      count(sources_[responder.member.id],
            apply_pages(state, pull_->requested, pages, responder.wall_at(context_.at.now)));
  context_.counted.rows_dropped += erased.size() + cells - std::min(cells, count_cells());
  if (!is_applied) {
    resume_at_ = context_.at.now + rejection_pause;
    abandon_pull();
  }
  return is_applied;
}

void inbound::abandon_pull() {
  auto& from = sources_[pull_->responder.id];
  from.retry_at = context_.at.now + (from.has_expired_early ? rejection_pause : round_interval);
  ++context_.counted.pulls_failed;
  pull_.reset();
}

void inbound::on_refusal(const peer& sender, const pull_refusal& msg) {
  if (pull_ && pull_->id == msg.pull && pull_->responder.id == sender.member.id)
    abandon_pull();
}

void inbound::forget(const node_id& id) {
  if (pull_ && pull_->responder.id == id)
    abandon_pull();
  drop_early_pushes(sources_[id]);
  sources_.erase(id);
}

void inbound::restart() {
  sources_.clear();
  early_bytes_ = 0;
  forget_pulls();
}

void inbound::forget_pulls() {
  for (auto& [id, from] : sources_)
    from.pulled_version.reset();
  pull_.reset();
  repair_at_ = {};
  has_pulled_from_loaded_ = has_pulled_from_authority_ = false;
}

bool inbound::has_pulled(const member_ref& member, std::optional<std::uint64_t> version) const {
  const auto found = sources_.find(member.id);
  if (found == sources_.end() || context_.peers.find(member) == nullptr)
    return false;
  const auto& pulled = found->second.pulled_version;
  return pulled && (!version || pulled == version);
}

settled_writes inbound::settled() const {
  const auto& seats = context_.members.seats;
  bool is_known = context_.is_legacy()
                  || (context_.entry && context_.is_caught_up && seats && seats->is_current);
  if (context_.entry)
    for (const auto* list : {&context_.entry->holders, &context_.entry->former})
      for (const auto& holder : *list)
        is_known &= holder.is_gone || context_.is_self(holder)
                    || context_.peers.find(holder.member) != nullptr;
  std::vector<const version_vector*> vectors;
  auto wall = unix_time::max();
  for (const auto& [id, other] : context_.peers.all()) {
    if (other.is_known && !other.has_history() && other.phase != replica_phase::unopened)
      continue;
    const auto from = sources_.find(id);
    const bool is_holder = context_.entry && is_listed(*context_.entry, other.member);
    if (other.phase == replica_phase::unopened && !is_holder)
      continue;
    is_known &= from != sources_.end();
    if (!is_known)
      break;
    vectors.push_back(&from->second.shared);
    wall = std::min(wall, from->second.shared_at);
  }
  const auto covers = [is_known, vectors = std::move(vectors)](dot id) {
    return is_known
           && std::ranges::all_of(vectors, [id](const auto* shared) { return shared->covers(id); });
  };
  return {covers, is_known ? wall : unix_time{}};
}

std::vector<node_id> inbound::early_expirers() const {
  std::vector<node_id> result;
  for (const auto& [id, from] : sources_)
    if (from.has_expired_early)
      result.push_back(id);
  return result;
}

std::uint64_t inbound::lag() const {
  std::uint64_t result = 0;
  for (const auto& [id, from] : sources_)
    result += from.latest.number
              - std::min(from.latest.number, context_.state.vector().at(from.latest.writer));
  return result;
}

} // namespace caf_gossip::data
