#include "caf_gossip/tables/table_state.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

namespace caf_gossip::data {

namespace {

row_list sorted_by_dot(const row_list& rows) {
  std::vector<row> views;
  views.reserve(rows.size());
  for (const auto item : rows)
    views.push_back(item);
  std::ranges::sort(views, {}, &row::id);
  row_list result;
  for (const auto& item : views)
    result.add(item);
  return result;
}

} // namespace

table_state::table_state(table_kind kind, const table_limits& limits, writer_id writer,
                         key_observer observer)
    : kind_(kind),
      limits_(limits),
      writer_(writer),
      observer_(std::move(observer)),
      rows_(hash_of({writer, 0})) {}

// -- changes --------------------------------------------------------------------------------------

void table_state::write(row item, const stored_row* replaced) {
  item.id = {writer_, vector_.at(writer_) + 1};
  assert(is_valid(item, kind_));
  insert(item);
  advance(item.id);
  open_bytes_ += footprint(item);
  has_open_tombstone_ |= item.form == row_form::tombstone;
  if (replaced != nullptr) {
    if (is_unsealed(*replaced))
      open_bytes_ -= footprint(replaced->view());
    erase(*replaced);
  }
  if (open_bytes_ >= limits_.batch_bytes)
    seal();
}

void table_state::accept(const row& item, const stored_row* replaced) {
  insert(item);
  if (replaced != nullptr)
    remove(*replaced);
}

void table_state::remove(const stored_row& target) {
  if (is_unsealed(target))
    keep_for_push(target);
  erase(target);
}

void table_state::prune(const stored_row& target) {
  pruned_through_ = std::max(pruned_through_, target.stamp);
  remove(target);
}

void table_state::expire(const stored_row& target) {
  expired_through_ = std::max(expired_through_, target.stamp);
  remove(target);
}

void table_state::report_expiry(const stored_row& target) const {
  if (observer_)
    observer_(target.key());
}

void table_state::advance(dot to) {
  const auto before = vector_.at(to.writer);
  if (to.number <= before)
    return;
  if (is_recording_)
    recorded_.try_emplace(to.writer, before);
  vector_.advance(to);
}

void table_state::advance(const delta& content) {
  for (const auto& id : content.vector)
    advance(id);
  highest_version_ = std::max(highest_version_, content.highest_version);
  expired_through_ = std::max(expired_through_, content.expired_through);
  pruned_through_ = std::max(pruned_through_, content.pruned_through);
}

void table_state::rewrite_as(writer_id writer) {
  assert(kind_ != table_kind::map);
  seal();
  const auto old = take_snapshot();
  stop_recording();
  for (const auto& id : old.vector)
    for (const auto* target : rows_in({id.writer, 0, id.number}))
      erase(*target);
  writer_ = writer;
  vector_ = {};
  expired_through_ = 0;
  sealed_through_ = 0;
  for (const auto item : old.rows)
    write(item, nullptr);
}

void table_state::prune_writers(const std::set<writer_id>& running) {
  if (kind_ == table_kind::map)
    return;
  for (const auto& [writer, number] : vector_.entries()) {
    if (writer != writer_ && !running.contains(writer) && rows_.dots().count(writer) == 0) {
      vector_.erase(writer);
      recorded_.erase(writer);
    }
  }
}

void table_state::insert(const row& item) {
  rows_.insert(item);
  if (kind_ == table_kind::map)
    highest_version_ = std::max(highest_version_, item.stamp);
  if (observer_)
    observer_(item.key);
}

void table_state::erase(const stored_row& target) {
  const auto [writer, number] = target.id;
  if (is_recording_) {
    const auto found = recorded_.find(writer);
    if (number <= (found == recorded_.end() ? vector_.at(writer) : found->second))
      removed_.push_back({writer, number - 1, number});
  }
  if (observer_ && target.form != row_form::tombstone)
    observer_(target.key());
  rows_.erase(target);
}

// -- pushes ---------------------------------------------------------------------------------------

bool table_state::is_unsealed(const stored_row& target) const {
  return target.id.writer == writer_ && target.id.number > sealed_through_;
}

void table_state::keep_for_push(const stored_row& target) {
  // The receivers will cover this dot, and may never get the row that has displaced it.
  displaced_.add(target.view());
}

void table_state::seal() {
  if (open_bytes_ == 0)
    return;
  push batch{{writer_, sealed_through_, vector_.at(writer_)}, {}, {}};
  const bool is_sorted = displaced_.empty();
  batch.rows = std::exchange(displaced_, {});
  copy_rows(batch.range, batch.rows);
  if (!is_sorted)
    batch.rows = sorted_by_dot(batch.rows);
  // A receiver could otherwise prune the tombstone, and then accept the row that it has deleted.
  if (std::exchange(has_open_tombstone_, false)) {
    announced_.advance(last_write());
    batch.dependencies = vector_.ahead_of(announced_);
    announced_.advance(batch.dependencies);
    // A batch that depends on itself makes its receivers pull.
    if (batch.dependencies.size() > limits_.listed_writers_max)
      batch.dependencies = {last_write()};
  }
  sealed_through_ = batch.range.through;
  sealed_bytes_ += std::exchange(open_bytes_, 0);
  sealed_.push_back(std::move(batch));
}

std::vector<push> table_state::take_pushes() {
  seal();
  sealed_bytes_ = 0;
  return std::exchange(sealed_, {});
}

// -- the journal ----------------------------------------------------------------------------------

delta table_state::take_snapshot() {
  stop_recording();
  is_recording_ = true;
  delta result{{}, {}, vector_.entries(), highest_version_, expired_through_, pruned_through_};
  result.rows.reserve(rows_.size(), rows_.bytes() - rows_.size() * row_overhead_bytes);
  for (const auto& [writer, number] : result.vector)
    copy_rows({writer, 0, number}, result.rows);
  return result;
}

delta table_state::take_changes() {
  delta result{
      {}, std::exchange(removed_, {}), {}, highest_version_, expired_through_, pruned_through_};
  std::ranges::sort(result.removed);
  for (const auto& [writer, after] : std::exchange(recorded_, {})) {
    result.vector.push_back({writer, vector_.at(writer)});
    copy_rows({writer, after, vector_.at(writer)}, result.rows);
  }
  return result;
}

void table_state::stop_recording() {
  is_recording_ = false;
  recorded_.clear();
  removed_.clear();
}

expected<void> table_state::replay(const delta& content) {
  assert(!is_recording_ && !has_unsent_writes());
  for (const auto& range : content.removed)
    for (const auto* target : rows_in(range))
      erase(*target);
  const version_vector after{content.vector};
  reserve(content.rows.size());
  for (std::size_t index = 0; index < content.rows.size(); ++index) {
    rows_.prefetch(content.rows, index);
    const auto item = content.rows[index];
    // No record tells of a pruned writer, whose rows may have returned since.
    const bool is_repeated = kind_ == table_kind::map && vector_.covers(item.id);
    if (is_repeated || !after.covers(item.id) || !rows_.dots().can_append(item.id))
      return fail(errc::invalid_argument, "a record does not continue the records before it");
    insert(item);
  }
  advance(content);
  sealed_through_ = vector_.at(writer_);
  return {};
}

// -- observers ------------------------------------------------------------------------------------

std::uint64_t table_state::digest() const {
  // In the other kinds, replicas prune their vectors at different times.
  return hash_of({kind_ == table_kind::map ? vector_.digest() : 0, rows_.dots().digest()});
}

std::vector<const stored_row*> table_state::rows_in(const dot_range& range) const {
  std::vector<const stored_row*> result;
  rows_.dots().for_each(range, [&](const stored_row& item) { result.push_back(&item); });
  return result;
}

void table_state::copy_rows(const dot_range& range, row_list& target) const {
  rows_.dots().for_each(range, [&](const stored_row& item) { target.add(item.view()); });
}

} // namespace caf_gossip::data
