#include "caf_gossip/tables/row_store.hpp"

#include <algorithm>
#include <cassert>
#include <new>
#include <utility>

#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/base/gossip/inline_mix.hpp"

namespace caf_gossip::data {

namespace {

/// Gives 32 buckets, so that each round of a sweep has at least one.
constexpr unsigned first_shift = 27;

const stored_row* first_with_key(const stored_row* chain, std::string_view key) {
  while (chain != nullptr && chain->key() != key)
    chain = chain->next_in_bucket;
  return chain;
}

} // namespace

row_store::row_store(std::uint64_t seed)
    : seed_(seed), shift_(first_shift), buckets_(scan_end >> first_shift) {}

row_store::~row_store() {
  for (auto* chain : buckets_)
    while (chain != nullptr)
      ::operator delete(std::exchange(chain, chain->next_in_bucket));
}

void row_store::insert(const row& item) {
  assert(item.key.size() <= row_key_bytes_max && item.value.size() <= row_value_bytes_max);
  reserve(size_ + 1);
  auto* memory = ::operator new(sizeof(stored_row) + item.key.size() + item.value.size());
  auto* added = new (memory) stored_row{nullptr,
                                        item.id,
                                        item.stamp,
                                        item.tag,
                                        static_cast<std::uint32_t>(item.value.size()),
                                        static_cast<std::uint16_t>(item.key.size()),
                                        item.form,
                                        false};
  auto* contents = static_cast<char*>(memory) + sizeof(stored_row);
  std::ranges::copy(item.value, std::ranges::copy(item.key, contents).out);
  link(added);
  dots_.append(item.id, item.form != row_form::tombstone, added);
  ++size_;
  bytes_ += footprint(item);
}

void row_store::erase(const stored_row& target) {
  auto** place = &buckets_[bucket_of(target.key())];
  while (*place != &target)
    place = &(*place)->next_in_bucket;
  dots_.erase(target.id);
  --size_;
  bytes_ -= footprint(target.view());
  ::operator delete(std::exchange(*place, target.next_in_bucket));
}

void row_store::prefetch(const row_list& rows, std::size_t index) const {
  if (const auto far = index + 2 * prefetch_distance; far < rows.size())
    __builtin_prefetch(static_cast<const void*>(&buckets_[bucket_of(rows[far].key)]));
  if (const auto near = index + prefetch_distance; near < rows.size())
    prefetch_row(buckets_[bucket_of(rows[near].key)]);
}

const stored_row* row_store::find(std::string_view key) const {
  return first_with_key(buckets_[bucket_of(key)], key);
}

const stored_row* row_store::find_next(const stored_row& previous) {
  return first_with_key(previous.next_in_bucket, previous.key());
}

scan_cursor row_store::scan(scan_cursor from, const dot_index::visitor& visit) const {
  assert(from < scan_end);
  const auto bucket = from >> shift_;
  for (const auto* item = buckets_[bucket]; item != nullptr; item = item->next_in_bucket)
    visit(*item);
  return (bucket + 1) << shift_;
}

std::size_t row_store::bucket_of(std::string_view key) const {
  // The high bits choose the bucket, so growth splits each bucket in place, and keeps cursors.
  return detail::inline_mix(seed_, hash_bytes(key.data(), key.size())) >> (32U + shift_);
}

void row_store::link(stored_row* target) {
  target->next_in_bucket = std::exchange(buckets_[bucket_of(target->key())], target);
}

void row_store::reserve(std::size_t rows) {
  if (rows <= buckets_.size())
    return;
  assert(rows <= scan_end);
  while (scan_end >> shift_ < rows)
    --shift_;
  const auto old = std::exchange(buckets_, std::vector<stored_row*>(scan_end >> shift_));
  for (std::size_t index = 0; index < old.size(); ++index) {
    if (index + 2 * prefetch_distance < old.size()) {
      prefetch_row(old[index + 2 * prefetch_distance]);
      if (const auto* first = old[index + prefetch_distance])
        prefetch_row(first->next_in_bucket);
    }
    for (auto* chain = old[index]; chain != nullptr;)
      link(std::exchange(chain, chain->next_in_bucket));
  }
}

} // namespace caf_gossip::data
