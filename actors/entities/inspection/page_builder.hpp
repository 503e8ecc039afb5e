/// Assembles one page of entity ids from the hosts' batches. Pure, and not thread-safe.
///
/// A listing reads the memory of all hosts first, and then the store. It misses no id that exists
/// throughout, because of two invariants:
/// * The position passes a shard only in a round in which a host had that shard. So a shard that
///   migrates between the responses of two hosts is read again.
/// * A state leaves the memory only for the store, which is read later.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "actors/entities/messages/inspection_messages.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/entity_inspection.hpp"

namespace caf_gossip {

class page_builder {
public:
  /// A page with this many bytes of keys is full.
  static constexpr std::size_t page_bytes_max = std::size_t{4} << 20U;

  /// `cursor` is empty or the `next` of a page. Errors: invalid_argument.
  [[nodiscard]] static expected<page_builder> resume(std::string_view cursor,
                                                     std::uint32_t page_size);

  /// In memory a round needs a batch from every host; in the store, from one host.
  [[nodiscard]] const listing_position& position() const { return position_; }
  /// The number of keys to request from each of `hosts`.
  [[nodiscard]] std::uint32_t batch_limit(std::size_t hosts) const;

  /// Adds the batches of one round. Returns the shard at which it had to stop because no host had
  /// it, if there is one. The next round should wait a moment then.
  std::optional<shard_id> add_round(std::vector<key_batch> batches);

  /// The page is full, or the listing has ended.
  [[nodiscard]] bool is_complete() const { return has_ended_ || is_full(); }
  /// Returns the ids so far, and the cursor behind them.
  [[nodiscard]] entity_key_page take_page();

private:
  page_builder(listing_position position, std::uint32_t page_size);

  [[nodiscard]] bool is_full() const;
  void append(listed_entity entity);
  std::optional<shard_id> add_from_memory(std::vector<key_batch> batches);
  void add_from_store(key_batch batch);

  listing_position position_;
  std::uint32_t page_size_;
  std::vector<listed_entity> entities_;
  /// The keys of `entities_`. A state may be saved between the rounds.
  std::set<std::string> keys_;
  std::size_t bytes_ = 0;
  bool has_ended_ = false;
};

} // namespace caf_gossip
