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
        if (count(apply_push(context_.state, next.mapped()))) {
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

bool inbound::count(const expected<std::size_t>& duplicates) {
  if (duplicates)
    context_.counted.duplicates += *duplicates;
  else
    context_.lack_of_room = duplicates.error().text;
  return duplicates.has_value();
}

time_point inbound::pull_due(const peer& other, const source& from) const {
  auto due = never;
  if (!context_.is_loaded) {
    if (other.is_loaded() || (other.has_history() && !from.is_pulled))
      due = context_.at.now;
  } else if (other.has_history()) {
    const bool needs_repair = from.has_other_digest || context_.lack_of_room;
    due = std::min(from.gap_due, needs_repair ? repair_at_ : never);
  }
  return std::max({due, from.retry_at, resume_at_});
}

time_point inbound::run() {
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
    if (const auto due = pull_due(other, from); due <= now)
      candidates.push_back(&other);
    else
      next = std::min(next, due);
  }
  // One pull from a loaded replica loads the table.
  if (!context_.is_loaded && std::ranges::any_of(candidates, &peer::is_loaded))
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
  auto request = make_pull_request(context_.state, context_.random.bits());
  pull_ = transfer{responder.member, request.pull, version_vector{request.vector},
                   sources_[responder.member.id].latest, context_.at.now + page_timeout};
  pull_->overhead_bytes = (request.vector.size() + request.unlisted.size()) * vector_entry_bytes
                          + request.audit.size() * audit_range_bytes;
  context_.send({responder.member}, std::move(request));
}

void inbound::on_page(const peer& sender, page msg) {
  if (!pull_ || pull_->id != msg.pull || pull_->responder.id != sender.member.id)
    return;
  if (msg.index == 0)
    pull_->is_from_loaded = sender.is_loaded();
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
  if (!count(apply_pages(context_.state, pull_->requested, pull_->pages,
                         responder.wall_at(context_.at.now)))) {
    resume_at_ = context_.at.now + rejection_pause;
    return abandon_pull();
  }
  ++context_.counted.pulls_completed;
  context_.lack_of_room.reset();
  is_caught_up_ |= pull_->is_from_loaded;
  from.is_pulled = true;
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
  pull_.reset();
  repair_at_ = {};
  is_caught_up_ = false;
}

bool inbound::has_pulled(const node_id& id) const {
  const auto found = sources_.find(id);
  return found != sources_.end() && found->second.is_pulled;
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
