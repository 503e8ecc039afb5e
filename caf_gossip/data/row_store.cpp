#include "caf_gossip/data/row_store.hpp"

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
  if (size_ == buckets_.size())
    grow();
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

void row_store::grow() {
  assert(shift_ > 0);
  const auto old = std::exchange(buckets_, std::vector<stored_row*>(buckets_.size() * 2));
  --shift_;
  for (auto* chain : old)
    while (chain != nullptr)
      link(std::exchange(chain, chain->next_in_bucket));
}

} // namespace caf_gossip::data
