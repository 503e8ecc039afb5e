/// The conformance checks for rows. Internal to store_conformance.hpp.
///
/// In each check `first` and `second` are separate instances of the store on the same data.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "caf_gossip/detail/conformance/store_probe.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip::conformance {

inline void check_absent_keys(const store_probe& first, const store_probe& second) {
  require(first.load({"a", "", "b"}) == std::vector<stored_state>(3),
          "a key that was never written must load as stored_state{}");
  require(second.row("a") == stored_state{}, "a load must not create a row");
  require(first.load({}).empty() && first.write({}).empty(), "empty calls must succeed");
}

inline void check_visibility(const store_probe& first, const store_probe& second) {
  write_tag tag = no_row;
  for (int round = 0; round < 6; ++round) {
    const auto state = "state " + std::to_string(round);
    tag = (round % 3 == 0 ? second : first).put("key", state, tag);
    for (const auto* reader : {&second, &first})
      require(reader->row("key") == stored_state{state, tag},
              "each instance must load the state and the tag of the last write that was done");
  }
}

inline void check_conflicts(const store_probe& first, const store_probe& second) {
  const auto stale = first.put("key", "old", no_row);
  const auto current = second.put("key", "new", stale);
  for (const auto* state : {"rival", ""}) {
    for (const auto tag : {stale, no_row, write_tag{1}, fresh_tag()})
      require(first.status_of({"key", state, tag, fresh_tag()}) == write_status::conflict,
              "a write or deletion that expects another tag than the row's must conflict");
    for (const auto tag : {current, write_tag{1}})
      require(first.status_of({"absent", state, tag, fresh_tag()}) == write_status::conflict,
              "a write that expects a tag must conflict if the key has no row");
  }
  require(second.load({"key", "absent"}) == std::vector<stored_state>{{"new", current}, {}},
          "a conflict must not change a row");
}

inline void check_retries(const store_probe& first, const store_probe& second) {
  std::vector<store_write> history;
  for (const auto* state : {"created", "updated", "", "recreated"}) {
    const store_write write{"key", state, history.empty() ? no_row : history.back().tag,
                            fresh_tag()};
    for (const auto* writer : {&first, &first, &second})
      require(writer->status_of(write) == write_status::done,
              "repeating the write whose tag the row has must be done");
    for (const auto& late : history)
      require(first.status_of(late) == write_status::conflict,
              "a late duplicate of an earlier write must conflict");
    require(second.row("key") == stored_state{state, write.tag}, "a retry must not change a row");
    history.push_back(write);
  }
}

inline void check_tombstones(const store_probe& first, const store_probe& second) {
  for (const std::string key : {"written", "never written"}) {
    const auto tag =
        first.put(key, "", key == "written" ? first.put(key, "state", no_row) : no_row);
    require(second.row(key) == stored_state{"", tag},
            "a deleted key must load with an empty state and the tag of the deletion");
    require(second.status_of({key, "late", no_row, fresh_tag()}) == write_status::conflict,
            "a write that expects no row must conflict with a tombstone");
    second.put(key, "again", tag);
  }
}

inline void check_tag_bits(const store_probe& first, const store_probe& second) {
  write_tag current = no_row;
  for (const write_tag tag : {write_tag{2}, write_tag{1} << 63U, ~write_tag{0}}) {
    current = first.put("key", "state", current, tag);
    require(second.row("key").tag == tag, "a tag must keep all 64 bits");
  }
  for (unsigned bit = 0; bit < 64; ++bit)
    require(first.status_of({"key", "rival", current ^ (write_tag{1} << bit), fresh_tag()})
                == write_status::conflict,
            "tags that differ in one bit must conflict");
}

/// Incompressible, and equal on each call.
inline std::string noise(std::size_t size) {
  std::string bytes(size, '\0');
  for (std::uint64_t value = 1; auto& byte : bytes) {
    value = value * 6364136223846793005U + 1442695040888963407U;
    byte = static_cast<char>(value >> 56U);
  }
  return bytes;
}

/// Names that a collation, a conversion or a C string would confuse.
inline std::vector<std::string> similar_names() {
  return {"",     {"\0", 1}, {"\0a", 2}, {"\0b", 2}, "a",  "A",   "a ",   "aa",    "ab",
          "\xff", "\xfe",    "\xc3\xa4", "1",        "01", "1.0", "NULL", "'\"\\", "{%,_}"};
}

inline void check_binary_keys(const store_probe& first, const store_probe& second) {
  auto keys = similar_names();
  keys.insert(keys.end(), {noise(20'000) + "a", noise(20'000) + "b"});
  std::vector<stored_state> rows;
  for (const auto& key : keys) {
    const auto state = key + std::string(1, '\0');
    rows.push_back({state, first.put(key, state, no_row)});
  }
  require(second.load(keys) == rows, "keys and states must be kept and compared byte for byte");
}

inline void check_large_state(const store_probe& first, const store_probe& second) {
  const auto state = noise(std::size_t{1} << 20U);
  const auto tag = first.put("key", state, no_row);
  require(second.row("key") == stored_state{state, tag}, "a state of 1 MiB must load unchanged");
}

inline void check_types(const store_probe& first, const store_probe& second) {
  const auto with_suffix = [](store_probe probe, const std::string& suffix) {
    probe.type += suffix;
    return probe;
  };
  for (const auto& suffix : similar_names()) {
    require(with_suffix(first, suffix).row("key") == stored_state{},
            "entity types must not share rows");
    with_suffix(first, suffix).put("key", "of " + suffix, no_row);
  }
  for (const auto& suffix : similar_names())
    require(with_suffix(second, suffix).row("key").state == "of " + suffix,
            "entity types must not share rows");
  require(with_suffix(second, "k").row("ey") == stored_state{},
          "the boundary between type and key must matter");
}

inline void check_batches(const store_probe& first, const store_probe& second) {
  constexpr std::size_t count = 1000;
  std::vector<std::string> keys;
  std::vector<store_write> writes;
  std::vector<stored_state> rows;
  for (std::size_t i = 0; i < count; ++i) {
    keys.push_back(std::to_string(i * 7919 % count)); // Not sorted.
    writes.push_back({keys[i], "state " + keys[i], i % 3 == 0 ? fresh_tag() : no_row, fresh_tag(),
                      static_cast<std::uint16_t>(4095 - i)});
    rows.push_back(i % 3 == 0 ? stored_state{} : stored_state{writes[i].state, writes[i].tag});
  }
  const auto results = first.write(writes);
  for (std::size_t i = 0; i < count; ++i)
    require(results[i].status == (i % 3 == 0 ? write_status::conflict : write_status::done),
            "each write of a batch must have its own result, in the order of the writes");
  require(second.load(keys) == rows, "a batch must load in the order of its keys");
}

/// A store may treat batches and single writes differently, so this repeats each case in one batch.
inline void check_batch_conditions(const store_probe& first, const store_probe& second) {
  const auto tag = fresh_tag();
  const auto live = [&](const std::string& key) { return first.put(key, "old", no_row); };
  const std::vector<store_write> writes{
      {"create", "new", no_row, tag},
      {"update", "new", live("update"), tag},
      {"delete", "", live("delete"), tag},
      {"delete absent", "", no_row, tag},
      {"recreate", "new", first.put("recreate", "", no_row), tag},
      {"stale", "new", live("stale") ^ (write_tag{1} << 63U), tag},
      {"exists", "new", no_row, tag},
      {"tombstone", "new", no_row, tag}};
  constexpr std::size_t applicable = 5;
  live("exists");
  first.put("tombstone", "", no_row);
  for (const auto* writer : {&first, &second}) {
    const auto results = writer->write(writes);
    for (std::size_t i = 0; i < writes.size(); ++i) {
      const bool is_written = second.row(writes[i].key) == stored_state{writes[i].state, tag};
      require(results[i].status == (i < applicable ? write_status::done : write_status::conflict)
                  && is_written == (i < applicable),
              "a batch and its retry must follow the rules of single writes: " + writes[i].key);
    }
  }
}

inline void check_refusal(const store_probe& first, const store_probe& second,
                          const std::string& refused_state) {
  const auto kept = first.put("b", "kept", no_row);
  const std::vector<store_write> writes{{"a", "1", no_row, fresh_tag()},
                                        {"b", refused_state, kept, fresh_tag()},
                                        {"c", "3", no_row, fresh_tag()}};
  const auto results = first.write(writes);
  require(results[1].status == write_status::refused && !results[1].reason.empty(),
          "the refused state must be refused with a reason");
  require(results[0].status == write_status::done && results[2].status == write_status::done,
          "a refusal must not affect the other writes of its batch");
  require(
      second.load({"a", "b", "c"})
          == std::vector<stored_state>{{"1", writes[0].tag}, {"kept", kept}, {"3", writes[2].tag}},
      "a refusal must leave its row unchanged, and the other rows written");
}

inline void check_unconditional_calls(const store_probe& first, const store_probe& second) {
  const auto& type = first.type;
  const auto tag = first.put("key", "fenced", no_row);
  second.complete("save", [&] { return second.store->save(type, "key", "imported"); });
  require(first.status_of({"key", "stale", tag, fresh_tag()}) == write_status::conflict,
          "save must change the tag of a row");
  require(first.retry("load", [&] { return first.store->load(type, "key"); }) == "imported",
          "load must return what save wrote");
  second.complete("save_all", [&] {
    return second.store->save_all(type, {{"key", ""}, {"b", "2"}});
  });
  require(first.row("key").state.empty() && first.row("key").tag != no_row,
          "save_all must leave a tombstone for an empty state");
  require(first.row("b").state == "2" && first.row("b").tag != no_row, "save_all must write rows");
  first.put("b", "3", first.row("b").tag);
  for (const auto* key : {"b", "absent"})
    second.complete("remove", [&] { return second.store->remove(type, key); });
  require(first.row("b").state.empty(), "remove must delete the state");
}

/// Four threads race for the same rows, two on each instance, and half of them in reverse order.
inline void check_concurrent_writers(const store_probe& first, const store_probe& second) {
  const std::vector<std::string> batch{"a", "b", "c", "d", "e", "f", "g", "h"};
  for (int round = 0; round < 30; ++round) {
    const auto keys = round % 2 == 0 ? std::vector{batch.front()} : batch;
    auto rows = first.load(keys);
    const auto wins = in_parallel(4, [&](std::size_t writer) {
      std::vector<store_write> writes;
      writes.reserve(keys.size());
      for (std::size_t i = 0; i < keys.size(); ++i)
        writes.push_back({keys[i], std::to_string(fresh_tag()), rows[i].tag, fresh_tag()});
      if (writer >= 2)
        std::reverse(writes.begin(), writes.end());
      const auto results = (writer % 2 == 0 ? first : second).write(writes);
      std::vector<store_write> done;
      for (std::size_t i = 0; i < writes.size(); ++i)
        if (results[i].status == write_status::done)
          done.push_back(writes[i]);
      return done;
    });
    rows = second.load(keys);
    std::size_t winners = 0;
    for (const auto& done : wins)
      for (const auto& write : done) {
        ++winners;
        require(rows[static_cast<std::size_t>(write.key[0] - 'a')]
                    == stored_state{write.state, write.tag},
                "of concurrent writes that expect the same tag, at most one must be done");
      }
    require(winners == keys.size(), "of concurrent writes that expect the row's tag, one must win");
  }
}

} // namespace caf_gossip::conformance
