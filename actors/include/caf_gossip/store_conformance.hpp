/// Checks a `conditional_store` or `transactional_store` against its contract. It needs no test
/// framework. Docs: reference/custom-stores.md.
#pragma once

#include <chrono>
#include <exception>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/conditional_store.hpp"
#include "caf_gossip/detail/conformance/effect_checks.hpp"
#include "caf_gossip/detail/conformance/group_checks.hpp"
#include "caf_gossip/detail/conformance/group_probe.hpp"
#include "caf_gossip/detail/conformance/index_checks.hpp"
#include "caf_gossip/detail/conformance/lease_checks.hpp"
#include "caf_gossip/detail/conformance/paging_checks.hpp"
#include "caf_gossip/detail/conformance/row_checks.hpp"
#include "caf_gossip/detail/conformance/store_probe.hpp"
#include "caf_gossip/entities/store_records.hpp"
#include "caf_gossip/entity_store.hpp"
#include "caf_gossip/transactional_store.hpp"

namespace caf_gossip {

/// Returns a new instance of a store, as another node would open it.
using store_opener = std::function<expected<std::shared_ptr<entity_store>>()>;

struct conformance_options {
  /// Opens a store with other data, whose identity must differ. Empty skips that check.
  store_opener open_other{};
  /// A state that the store refuses, for example by a constraint. Empty skips that check.
  std::string refused_state{};
  /// How long errors and unknown writes are retried.
  std::chrono::milliseconds patience{10'000};
  /// Runs only the check with this name. Empty runs all.
  std::string only{};
  /// Adds the checks of `transactional_store`, which can need more privileges.
  bool checks_groups = false;
};

namespace conformance {

inline std::shared_ptr<conditional_store> open_checked(const store_opener& open) {
  const auto opened = open();
  require(opened.has_value(), opened ? "" : "open failed: " + opened.error().text);
  auto store = std::dynamic_pointer_cast<conditional_store>(*opened);
  require(store != nullptr, "the store must derive from conditional_store");
  return store;
}

inline void check_identity(const store_probe& first, const store_probe& second,
                           const store_opener& open_other) {
  const auto identity = first.store->identity();
  require(!identity.empty() && !first.store->description().empty(),
          "the identity and the description must not be empty");
  first.put("key", "state", no_row);
  require(first.store->identity() == identity && second.store->identity() == identity,
          "instances on the same data must have the same identity");
  require(!open_other || open_checked(open_other)->identity() != identity,
          "a store with other data must have another identity");
}

inline void check_reopening(store_probe& first, store_probe& second, const store_opener& open) {
  const std::vector<stored_state> rows{{"state", first.put("live", "state", no_row)},
                                       {"", first.put("deleted", "", no_row)}};
  const auto token = first.acquire("x", "a", long_lease);
  first.store.reset();
  second.store.reset();
  first.store = open_checked(open);
  require(first.load({"live", "deleted"}) == rows, "rows must outlive all instances");
  require(!first.acquire("x", "b", long_lease), "a lease must outlive all instances");
  first.release("x", "a");
  require(first.acquire("x", "b", long_lease) > token, "tokens must outlive all instances");
}

using check = std::pair<std::string, std::function<void(store_probe&, store_probe&)>>;

inline void add_group_checks(const conformance_options& options, std::vector<check>& checks) {
  using group_check = std::function<void(const group_probe&, const group_probe&)>;
  const auto add = [&](const char* name, const group_check& run) {
    checks.emplace_back(name, [run](store_probe& first, store_probe& second) {
      require(std::dynamic_pointer_cast<transactional_store>(first.store) != nullptr,
              "the store must derive from transactional_store");
      run({first}, {second});
    });
  };
  add("group atomicity", check_group_atomicity);
  add("group repetition", check_group_repetition);
  add("concurrent groups", check_concurrent_groups);
  add("concurrent repetitions", check_concurrent_repetitions);
  add("receipts", check_receipts);
  add("receipt expiry", check_receipt_expiry);
  add("inbox order", check_inbox_order);
  add("consumption", check_consumption);
  add("skipped senders", check_skipped_senders);
  add("marks", check_marks);
  add("concurrent marks", check_concurrent_marks);
  add("receiver listing", check_receiver_listing);
  add("inbox pages", check_inbox_pages);
  add("message details", check_message_details);
  add("count pages", check_count_pages);
  add("receiver pages", check_receiver_pages);
  add("concurrent cursor", check_concurrent_cursor);
  add("items", check_items);
  add("item snapshots", check_item_snapshots);
  add("binary effects", check_binary_effects);
  if (!options.refused_state.empty())
    add("group refusal", [&](const group_probe& first, const group_probe& second) {
      check_group_refusal(first, second, options.refused_state);
    });
}

/// The checks refer to both arguments.
inline std::vector<check> all_checks(const store_opener& open, const conformance_options& options) {
  std::vector<check> checks{
      {"identity",
       [&](auto& first, auto& second) { check_identity(first, second, options.open_other); }},
      {"absent keys", check_absent_keys},
      {"visibility", check_visibility},
      {"conflicts", check_conflicts},
      {"retries", check_retries},
      {"tombstones", check_tombstones},
      {"tag bits", check_tag_bits},
      {"binary keys", check_binary_keys},
      {"large state", check_large_state},
      {"types", check_types},
      {"batches", check_batches},
      {"batch conditions", check_batch_conditions},
      {"unconditional calls", check_unconditional_calls},
      {"wake times", check_wake_times},
      {"wakeup selection", check_wakeup_selection},
      {"wakeup pages", check_wakeup_pages},
      {"key listing", check_key_listing},
      {"records", check_records},
      {"key types", check_key_types},
      {"concurrent writers", check_concurrent_writers},
      {"lease exclusion", check_lease_exclusion},
      {"lease release", check_lease_release},
      {"lease expiry", check_lease_expiry},
      {"concurrent leases", check_concurrent_leases},
      {"reopening", [&](auto& first, auto& second) { check_reopening(first, second, open); }}};
  if (!options.refused_state.empty())
    checks.emplace_back("refusal", [&](auto& first, auto& second) {
      check_refusal(first, second, options.refused_state);
    });
  if (options.checks_groups)
    add_group_checks(options, checks);
  return checks;
}

} // namespace conformance

/// Returns "check: violated expectation" for each check that fails; nothing if the store conforms.
///
/// All calls of `open` must reach the same data. The checks take a few seconds, and leave rows and
/// leases whose names start with "conformance-". They inject no faults, so they cannot show that a
/// commit survives a power failure, or that a call returns while the database hangs.
[[nodiscard]] inline std::vector<std::string>
check_store_conformance(const store_opener& open, const conformance_options& options = {}) {
  std::vector<std::string> failures;
  bool has_run = false;
  for (const auto& [name, run] : conformance::all_checks(open, options)) {
    if (!options.only.empty() && options.only != name)
      continue;
    has_run = true;
    try {
      const auto type = "conformance-" + std::to_string(conformance::fresh_tag()) + "-";
      conformance::store_probe first{conformance::open_checked(open), type, options.patience};
      conformance::store_probe second{conformance::open_checked(open), type, options.patience};
      run(first, second);
    } catch (const std::exception& violation) {
      failures.push_back(name + ": " + violation.what());
    }
  }
  if (!has_run)
    failures.push_back(options.only + ": no check has this name");
  return failures;
}

} // namespace caf_gossip
