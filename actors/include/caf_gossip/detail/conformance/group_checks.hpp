/// Checks that groups commit atomically and once. Internal to store_conformance.hpp.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

#include "caf_gossip/detail/conformance/group_probe.hpp"
#include "caf_gossip/detail/conformance/store_probe.hpp"
#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip::conformance {

inline void check_group_atomicity(const group_probe& first, const group_probe& second) {
  require(first.commit({}).empty(), "an empty batch must have no results");
  std::vector failing{first.change("written"), first.change("missing"), first.change("expired"),
                      first.change("consumer")};
  second.put("written", "state", no_row);
  failing[1].row.expected_tag = fresh_tag();
  failing[2].added_receipts["id"] = {"response", 1};
  failing[3].consumed.insert({1, fresh_tag()});
  for (const auto& change : failing) {
    const auto key = "beside " + change.row.key;
    const commit_group valid{first.change_with_effects(key),
                             first.other_type().change_with_effects(key)};
    const commit_group torn{first.change_with_effects("a"), change, first.change_with_effects("z")};
    require(first.commit({torn, valid, {first.change("b")}}) == "cdd",
            "a failed condition must fail its group, and no other group");
    require(second.is_untouched("a") && second.is_untouched("z")
                && second.row(change.row.key).tag != change.row.tag,
            "a group with a conflict must change nothing");
    require(second.has_effects(key) && second.other_type().has_effects(key),
            "a group that is done must have all its effects");
    require(second.row(key).tag == valid.front().row.tag
                && second.status_of({key, "late", no_row, fresh_tag()}) == write_status::conflict,
            "a group must fence single writes");
  }
}

inline void check_group_refusal(const group_probe& first, const group_probe& second,
                                const std::string& refused_state) {
  require(first.commit({{first.change_with_effects("a")},
                        {first.change_with_effects("b"), first.change("c", refused_state)},
                        {first.change_with_effects("d")}})
              == "drd",
          "a refused state must fail its group, and no other group");
  require(second.has_effects("a") && second.is_untouched("b") && second.has_effects("d"),
          "a refused group must change nothing");
}

inline void check_group_repetition(const group_probe& first, const group_probe& second) {
  commit_group group{first.change("a"), first.change_with_effects("b")};
  require(first.commit({group}) == "d" && second.commit({group}) == "d",
          "a repeated group must be done");
  const auto later = second.put("a", "later", group.front().row.tag);
  require(first.commit({group}) == "d", "a repetition must be done while any row has its tag");
  require(second.row("a") == stored_state{"later", later} && second.has_effects("b"),
          "a repetition must change nothing");
  second.apply(second.change("b"));
  require(first.commit({group}) == "c" && second.has_effects("b"),
          "a repetition must conflict after all its rows have changed");
}

/// Each group of a writer overlaps with two groups of the next writer, and with single writes.
inline void check_concurrent_groups(const group_probe& first, const group_probe& second) {
  const std::vector<std::string> keys{"a", "b", "c", "d", "e", "f"};
  std::size_t commits = 0;
  for (int round = 0; round < 20; ++round) {
    const auto rows = first.load(keys);
    const auto change_of = [&](std::size_t index) {
      index %= keys.size();
      return entity_change{first.type, {keys[index], "state", rows[index].tag, fresh_tag()}};
    };
    const auto winners = in_parallel(4, [&](std::size_t writer) {
      const auto& probe = writer % 2 == 0 ? first : second;
      if (const commit_group single{change_of(3)}; writer == 3)
        return probe.status_of(single[0].row) == write_status::done ? single : commit_group{};
      std::vector<commit_group> batch;
      for (std::size_t index = writer; index < writer + keys.size(); index += 2) {
        batch.push_back({change_of(index + 1), change_of(index)});
        batch.back().front().sent.push_back({{first.type, "audit"}, 0, ""});
      }
      commit_group done;
      const auto results = probe.commit(batch);
      for (std::size_t index = 0; index < batch.size(); ++index)
        if (results[index] == 'd')
          done.insert(done.end(), batch[index].begin(), batch[index].end());
      return done;
    });
    auto expected_rows = rows;
    const auto earlier_commits = commits;
    for (const auto& done : winners)
      for (const auto& change : done) {
        auto& row = expected_rows[static_cast<std::size_t>(change.row.key[0] - 'a')];
        require(row.tag == change.row.expected_tag,
                "of concurrent groups that expect the same tag, at most one must be done");
        row = {change.row.state, change.row.tag};
        commits += change.sent.size();
      }
    require(commits > earlier_commits, "of concurrent groups, one must win");
    require(second.load(keys) == expected_rows && second.inbox("audit").size() == commits,
            "exactly the groups that are done must take effect");
  }
}

inline void check_concurrent_repetitions(const group_probe& first, const group_probe& second) {
  for (std::size_t round = 1; round <= 20; ++round) {
    auto change = first.change(std::to_string(round / 2));
    change.sent.push_back({{first.type, "audit"}, 0, ""});
    const auto results = in_parallel(4, [&](std::size_t writer) {
      return (writer % 2 == 0 ? first : second).commit({{change}});
    });
    require(std::count(results.begin(), results.end(), "d") == 4,
            "concurrent repetitions must all be done");
    require(second.inbox("audit").size() == round, "concurrent repetitions must take effect once");
  }
}

} // namespace caf_gossip::conformance
