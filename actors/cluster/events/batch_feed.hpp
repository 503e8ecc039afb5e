/// Makes the batches of one subscription to the shared state.
///
/// A feed holds the names of changed entries and no values, so the changes of a slow subscriber
/// coalesce. It reads the store in short slices: first a scan for the snapshot, then the changed
/// entries. When it holds too many names, it starts over with a snapshot.
///
/// Invariant: an entry of the subscriber's copy that differs from the store lies ahead of the scan,
/// or its name is in the store's journal, in `sending_` or in `waiting_`. No name is in both sets.
#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "caf_gossip/state/store/state_store.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip {

class batch_feed {
public:
  /// A batch ends at either bound. They limit how long a slice holds the store's lock.
  static constexpr std::size_t batch_entries_max = 1024;
  static constexpr std::size_t batch_bytes_max = 256U << 10U;
  /// Some 200 000 names with short keys.
  static constexpr std::size_t default_held_bytes_max = 32U << 20U;

  batch_feed(std::string key, bool is_prefix, std::size_t held_bytes_max = default_held_bytes_max)
      : key_(std::move(key)), is_prefix_(is_prefix), held_bytes_max_(held_bytes_max) {}

  [[nodiscard]] bool is_for(const std::string& key, bool is_prefix) const {
    return key == key_ && is_prefix == is_prefix_;
  }

  void on_changes(const store_changes& changes);
  /// Does the node have the state of all members? Pass true only after the changes up to that
  /// moment.
  void set_whole(bool is_whole);

  [[nodiscard]] bool has_batch() const;
  [[nodiscard]] entries_changed next_batch(const state_store& store);

private:
  /// What the next batch has room for.
  struct capacity {
    std::size_t entries = batch_entries_max;
    std::size_t bytes = batch_bytes_max;

    void use(const std::string& stored_key, const byte_buffer* value);
    [[nodiscard]] bool is_left() const { return entries > 0 && bytes > 0; }
  };

  void on_change(const entry_name& name);
  /// Makes the next batch start a snapshot.
  void restart();
  void scan(const state_store& store, entries_changed& batch, capacity& room);
  void add_changes(const state_store& store, entries_changed& batch, capacity& room);

  std::string key_;
  bool is_prefix_;
  std::size_t held_bytes_max_;
  bool starts_snapshot_ = true;
  /// The last entry of the scan so far; nothing = no snapshot is under way.
  std::optional<entry_name> scanned_ = entry_name{};
  /// `waiting_` follows when `sending_` is empty, so a busy key delays no other key.
  std::set<entry_name> sending_;
  std::set<entry_name> waiting_;
  std::size_t held_bytes_ = 0;
  bool is_whole_ = false;
  /// The node has been whole since `sending_` was filled.
  bool completes_load_ = false;
  /// As the last batch has said.
  bool is_loaded_ = false;
};

} // namespace caf_gossip
