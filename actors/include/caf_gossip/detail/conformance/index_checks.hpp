/// The conformance checks for wake times, key listings and key types. Internal to
/// store_conformance.hpp.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "caf_gossip/detail/conformance/row_checks.hpp"
#include "caf_gossip/detail/conformance/store_probe.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip::conformance {

inline std::vector<wakeup> wakeups_of(const store_probe& probe, const wakeup_query& query) {
  return probe.retry("load_wakeups", [&] { return probe.store->load_wakeups(probe.type, query); });
}

inline wakeup_query any_wakeup() {
  return {shard_set{}.set(), wake_on_adoption, no_wake, std::nullopt, 1000};
}

inline std::vector<std::string>
keys_of(const store_probe& probe, const std::optional<std::string>& after, std::size_t limit) {
  return probe.retry("list_keys", [&] { return probe.store->list_keys(probe.type, after, limit); });
}

/// Runs with single writes and with batches.
inline void check_wake_times(const store_probe& first, const store_probe& second) {
  for (const std::size_t batch_size : {1U, 2U}) {
    std::vector<store_write> writes{{"key", "state"}, {"other", "state"}};
    writes[0].key += std::to_string(batch_size);
    writes.resize(batch_size);
    for (const wake_time time : {wake_time{5}, no_wake - 1, no_wake, wake_on_adoption, no_wake}) {
      for (auto& write : writes)
        write = {write.key, write.state, write.tag, fresh_tag(), 1};
      writes[0].wake_at = time;
      (void)first.write(writes);
      auto rival = writes;
      rival[0] = {rival[0].key, "rival", fresh_tag(), fresh_tag(), 1, 7};
      (void)first.write(rival);
      require(wakeups_of(second, any_wakeup())
                  == std::vector<wakeup>(time == no_wake ? 0 : 1, {time, writes[0].key}),
              "a row must have the wake time of its last write that was done");
    }
  }
  const store_write write{"deleted", "state", no_row, fresh_tag(), 1, 5};
  (void)first.write({write});
  first.put("deleted", "", first.row("deleted").tag);
  require(wakeups_of(second, any_wakeup()).empty(), "a deletion must remove the wake time");
}

inline void check_wakeup_selection(const store_probe& first, const store_probe& second) {
  auto other_type = first;
  other_type.type += "/other";
  (void)other_type.write({{"foreign", "state", no_row, fresh_tag(), 0, 20}});
  (void)first.write({{"late", "state", no_row, fresh_tag(), 0, 31},
                     {"until", "state", no_row, fresh_tag(), 4095, 30},
                     {"shard", "state", no_row, fresh_tag(), 4094, 15},
                     {"within", "state", no_row, fresh_tag(), 9, 20},
                     {"", "state", no_row, fresh_tag(), 0, 10},
                     {"early", "state", no_row, fresh_tag(), 0, 9}});
  wakeup_query query{shard_set{}.set(0).set(9).set(4095), 10, 30, std::nullopt, 3};
  require(wakeups_of(second, query) == std::vector<wakeup>{{10, ""}, {20, "within"}, {30, "until"}},
          "load_wakeups must return the rows of these shards and times, in the order of time");
  query.limit = 0;
  require(wakeups_of(second, query).empty(), "a page must respect its limit");
}

inline std::vector<std::string> awkward_keys() {
  auto keys = similar_names();
  keys.insert(keys.end(), {noise(20'000) + "a", noise(20'000) + "b"});
  return keys;
}

inline void check_wakeup_pages(const store_probe& first, const store_probe& second) {
  std::vector<store_write> writes;
  for (const auto& key : awkward_keys())
    writes.push_back({key, "state", no_row, fresh_tag(), shard_of(key, shard_count),
                      static_cast<wake_time>(writes.size() % 2)});
  (void)first.write(writes);
  const auto all = wakeups_of(first, any_wakeup());
  require(all.size() == writes.size(), "load_wakeups must return each row once");
  auto query = any_wakeup();
  query.limit = 1;
  for (std::size_t index = 0; index < all.size(); ++index) {
    const auto& next = all[index];
    require(wakeups_of(second, query) == std::vector{next},
            "a page must continue after the last key, also if that has lost its wake time");
    if (index % 2 == 0)
      first.put(next.key, "fired", first.row(next.key).tag);
    query.from = next.wake_at;
    query.after_key = next.key;
  }
  require(wakeups_of(second, query).empty(), "the page after the last key must be empty");
}

inline void check_key_listing(const store_probe& first, const store_probe& second) {
  require(keys_of(first, std::nullopt, 10).empty(), "a new type must have no keys");
  // In a UTF-16 file of SQLite, one of these types has the same text as the listed type.
  auto listed = first;
  listed.type += "a";
  for (const auto* suffix : {"", "b", "aa"}) {
    auto other_type = first;
    other_type.type += suffix;
    (void)other_type.write(
        {{"foreign", "1", no_row, fresh_tag()}, {"a", "1", no_row, fresh_tag()}});
  }
  const auto keys = awkward_keys();
  for (const auto& key : keys)
    listed.put(key, "state", no_row);
  listed.put("tombstone", "", no_row);
  const auto all = keys_of(listed, std::nullopt, 1000);
  require(std::ranges::is_permutation(all, keys),
          "list_keys must return each key of the type that has a state, once");
  auto reader = second;
  reader.type = listed.type;
  std::optional<std::string> after;
  for (std::size_t index = 0; index < all.size(); ++index) {
    require(keys_of(reader, after, 1) == std::vector{all[index]},
            "a page must continue after the last key, also if that was deleted");
    after = all[index];
    if (index % 2 == 0)
      listed.put(*after, "", listed.row(*after).tag);
  }
  require(keys_of(reader, after, 1).empty(), "the page after the last key must be empty");
}

inline void check_records(const store_probe& first, const store_probe& second) {
  const auto plain = encode_record({{0, 7}}, "state");
  const auto full = encode_record({{0, 7}, false, {{"alarm", 5}}}, "state");
  const auto load = [&] {
    return second.retry("load", [&] { return second.store->load(second.type, "key"); });
  };
  write_tag tag = no_row;
  for (const auto& bytes : {plain, full, plain, std::string{"state"}, plain, std::string{}}) {
    tag = first.put("key", bytes, tag);
    require(second.row("key") == stored_state{bytes, tag}, "a record must load as it was written");
    require(load() == (bytes == plain ? "state" : bytes), "load must strip only a plain header");
  }
  first.complete("save", [&] { return first.store->save(first.type, "imported", full); });
  auto query = any_wakeup();
  query.shards.reset().set(shard_of("imported", shard_count));
  require(wakeups_of(second, query) == std::vector<wakeup>{{5, "imported"}},
          "save must set the wake time of a record");
}

inline void check_key_types(const store_probe& first, const store_probe& second) {
  const auto load = [&](const std::string& type) {
    return second.retry("load_key_type", [&] { return second.store->load_key_type(type); });
  };
  require(!load(first.type), "a new type must have no key type");
  const auto recorded = in_parallel(4, [&](std::size_t writer) {
    const auto& probe = writer % 2 == 0 ? first : second;
    return probe.retry("record_key_type", [&] {
      return probe.store->record_key_type(probe.type, "int" + std::to_string(writer));
    });
  });
  require(std::ranges::count(recorded, recorded[0]) == 4 && recorded[0].starts_with("int")
              && load(first.type) == recorded[0],
          "the first key type that is recorded must stay");
  require(!load(first.type + "a"), "entity types must not share a key type");
  require(keys_of(second, std::nullopt, 1).empty(), "a key type must not be listed as a key");
}

} // namespace caf_gossip::conformance
