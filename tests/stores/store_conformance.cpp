// The suite must find each defect that a wrapper adds to a correct store.
#include "caf_gossip/store_conformance.hpp"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/temporary_folder.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

enum class defect {
  none,
  loses_every_third_response, // Allowed by the contract.
  constant_identity,
  drops_absent_rows,
  caches_loads,
  writes_blindly,
  upserts_absent_rows,
  conflicts_on_retry,
  hides_tombstones,
  truncates_tags,
  truncates_keys,
  truncates_states,
  ignores_types,
  reverses_results,
  refuses_whole_batches,
  checks_before_writing,
  drops_wake_times,
  wakes_all_shards,
  ignores_cursors,
  strips_headers,
  replaces_key_types,
  ignores_holders,
  constant_token,
  ignores_release,
  never_expires,
  expires_early,
  leases_for_each_instance,
};

template <class Base>
class faulty_store : public Base {
public:
  faulty_store(std::shared_ptr<conditional_store> inner, defect flaw)
      : inner_(std::move(inner)), flaw_(flaw) {}

  [[nodiscard]] std::string identity() const override {
    return flaw_ == defect::constant_identity ? "same" : inner_->identity();
  }

  [[nodiscard]] std::string description() const override { return "faulty store"; }

  expected<std::vector<stored_state>> load_rows(const std::string& type,
                                                std::span<const std::string> keys) override {
    std::vector<stored_state> rows;
    for (const auto& key : keys) {
      auto row = load_row(*inner_, stored_key(key), stored_type(type));
      if (flaw_ == defect::caches_loads)
        row = cache_.try_emplace(key, row).first->second;
      if (flaw_ == defect::hides_tombstones && row.state.empty())
        row = {};
      if (flaw_ != defect::drops_absent_rows || row.tag != no_row)
        rows.push_back(row);
    }
    return rows;
  }

  std::vector<write_result> write_rows(const std::string& type,
                                       std::span<const store_write> writes) override {
    std::vector<write_result> results;
    for (const auto& write : writes)
      results.push_back(apply(stored_type(type), write));
    if (flaw_ == defect::reverses_results && results.size() > 1)
      std::reverse(results.begin() + 1, results.end());
    if (flaw_ == defect::refuses_whole_batches && mentions(initials(results), "r"))
      results.assign(results.size(), {write_status::refused, "refused"});
    if (flaw_ == defect::loses_every_third_response && ++calls_ % 3 == 0)
      results.assign(results.size(), {write_status::unknown, "lost"});
    return results;
  }

  expected<std::vector<wakeup>> load_wakeups(const std::string& type,
                                             const wakeup_query& query) override {
    auto changed = query;
    if (flaw_ == defect::wakes_all_shards)
      changed.shards.set();
    if (flaw_ == defect::ignores_cursors)
      changed.after_key.reset();
    return inner_->load_wakeups(type, changed);
  }

  expected<std::vector<std::string>> list_keys(const std::string& type,
                                               const std::optional<std::string>& after,
                                               std::size_t limit) override {
    return inner_->list_keys(type, flaw_ == defect::ignores_cursors ? std::nullopt : after, limit);
  }

  expected<std::optional<std::string>> load_key_type(const std::string& type) override {
    return inner_->load_key_type(type);
  }

  expected<std::string> record_key_type(const std::string& type,
                                        const std::string& key_type) override {
    const auto recorded = inner_->record_key_type(type, key_type);
    return flaw_ == defect::replaces_key_types ? key_type : recorded;
  }

  expected<std::optional<fencing_token>> acquire_lease(const std::string& name,
                                                       const std::string& holder,
                                                       std::chrono::milliseconds term) override {
    if (flaw_ == defect::never_expires)
      term = 1h;
    if (flaw_ == defect::expires_early && term < 1h)
      term = 0ms;
    auto token =
        inner_->acquire_lease(flaw_ == defect::leases_for_each_instance ? name + instance_ : name,
                              flaw_ == defect::ignores_holders ? "" : holder, term);
    if (flaw_ == defect::constant_token && token && *token)
      *token = 1;
    return token;
  }

  expected<void> release_lease(const std::string& name, const std::string& holder) override {
    return flaw_ == defect::ignores_release ? expected<void>{}
                                            : inner_->release_lease(name, holder);
  }

private:
  write_result apply(const std::string& type, store_write write) {
    write.key = stored_key(write.key);
    const auto current = load_row(*inner_, write.key, type).tag;
    if (write.state == "no")
      return {write_status::refused, "refused"};
    if (flaw_ == defect::conflicts_on_retry && current == write.tag)
      return {write_status::conflict};
    if (flaw_ == defect::checks_before_writing && current == write.expected_tag) {
      std::this_thread::sleep_for(5ms);
      write.expected_tag = load_row(*inner_, write.key, type).tag;
    }
    if (flaw_ == defect::writes_blindly
        || (flaw_ == defect::upserts_absent_rows && current == no_row))
      write.expected_tag = current;
    if (flaw_ == defect::truncates_tags)
      write.tag &= ~write_tag{0} >> 1U;
    if (flaw_ == defect::truncates_states)
      write.state = write.state.substr(0, 65'535);
    if (flaw_ == defect::drops_wake_times)
      write.wake_at = no_wake;
    if (flaw_ == defect::strips_headers)
      write.state.erase(0, plain_header_size(write.state));
    return write_row(*inner_, write, type);
  }

  [[nodiscard]] std::string stored_key(const std::string& key) const {
    return flaw_ == defect::truncates_keys ? key.substr(0, 255) : key;
  }

  [[nodiscard]] std::string stored_type(const std::string& type) const {
    return flaw_ == defect::ignores_types ? "" : type;
  }

  std::shared_ptr<conditional_store> inner_;
  defect flaw_;
  std::string instance_ = std::to_string(conformance::fresh_tag());
  std::map<std::string, stored_state> cache_;
  std::atomic<int> calls_ = 0;
};

/// Takes the place of the correct store's `commit`.
using group_defect = std::function<write_result(transactional_store&, commit_group)>;

class faulty_group_store final : public faulty_store<transactional_store> {
public:
  faulty_group_store(const std::shared_ptr<conditional_store>& inner, group_defect flaw)
      : faulty_store(inner, defect::none),
        groups_(dynamic_cast<transactional_store&>(*inner)),
        commit_(std::move(flaw)) {}

  expected<void> prepare_groups() override { return groups_.prepare_groups(); }

  std::vector<write_result> commit(std::span<const commit_group> groups) override {
    std::vector<write_result> results;
    for (const auto& group : groups)
      results.push_back(commit_(groups_, group));
    return results;
  }

  expected<std::vector<std::optional<stored_receipt>>>
  load_receipts(std::span<const receipt_key> keys) override {
    return groups_.load_receipts(keys);
  }

  expected<std::size_t> delete_expired_receipts(std::size_t limit) override {
    return groups_.delete_expired_receipts(limit);
  }

  expected<std::vector<std::vector<inbox_message>>>
  load_inboxes(std::span<const inbox_query> queries, inbox_limits limits) override {
    return groups_.load_inboxes(queries, limits);
  }

  expected<std::vector<inbox_size>> count_messages(std::span<const row_id> receivers) override {
    return groups_.count_messages(receivers);
  }

  expected<void> mark_messages(std::span<const mark_change> changes) override {
    return groups_.mark_messages(changes);
  }

  expected<std::vector<std::vector<std::string>>>
  list_receivers(std::span<const receiver_query> queries) override {
    return groups_.list_receivers(queries);
  }

  expected<std::vector<stored_entity>> load_entities(std::span<const row_id> entities) override {
    return groups_.load_entities(entities);
  }

private:
  transactional_store& groups_;
  group_defect commit_;
};

write_result tear_group(transactional_store& store, const commit_group& group) {
  write_result result{write_status::done};
  for (const auto& change : group)
    if (result.status == write_status::done)
      result = change.row.state == "no" ? write_result{write_status::refused}
                                        : commit_once(store, {change});
  return result;
}

write_result repeat_messages(transactional_store& store, const commit_group& group) {
  const auto result = commit_once(store, group);
  entity_change extra{"extra", {std::to_string(conformance::fresh_tag()), "state", no_row, 10}};
  extra.sent = group.back().sent;
  commit_once(store, {extra});
  return result;
}

group_defect altering(const std::function<void(entity_change&)>& alter) {
  return [alter](transactional_store& store, commit_group group) {
    std::ranges::for_each(group, alter);
    return commit_once(store, group);
  };
}

std::vector<std::string> failures_with(defect flaw, const std::string& only) {
  const temporary_folder folder;
  const auto opener = [&](const std::string& name) -> store_opener {
    return [&folder, flaw, name] {
      return std::make_shared<faulty_store<conditional_store>>(
          as_conditional(sqlite_store::open(folder.file(name))), flaw);
    };
  };
  return check_store_conformance(opener("first"),
                                 {.open_other = opener("other"),
                                  .refused_state = "no",
                                  .patience = flaw == defect::never_expires ? 100ms : patience,
                                  .only = only});
}

} // namespace

BOOST_AUTO_TEST_SUITE(store_conformance)

BOOST_AUTO_TEST_CASE(accepts_what_the_contract_allows) {
  for (const auto flaw : {defect::none, defect::loses_every_third_response})
    for (const auto& failure : failures_with(flaw, ""))
      BOOST_ERROR(failure);
}

BOOST_AUTO_TEST_CASE(finds_each_defect) {
  const std::vector<std::pair<defect, std::string>> cases{
      {defect::constant_identity, "identity"},
      {defect::drops_absent_rows, "absent keys"},
      {defect::caches_loads, "visibility"},
      {defect::writes_blindly, "conflicts"},
      {defect::upserts_absent_rows, "conflicts"},
      {defect::conflicts_on_retry, "retries"},
      {defect::conflicts_on_retry, "batch conditions"},
      {defect::hides_tombstones, "tombstones"},
      {defect::hides_tombstones, "unconditional calls"},
      {defect::truncates_tags, "tag bits"},
      {defect::truncates_keys, "binary keys"},
      {defect::truncates_states, "large state"},
      {defect::ignores_types, "types"},
      {defect::reverses_results, "batches"},
      {defect::refuses_whole_batches, "refusal"},
      {defect::drops_wake_times, "wake times"},
      {defect::wakes_all_shards, "wakeup selection"},
      {defect::ignores_cursors, "wakeup pages"},
      {defect::ignores_cursors, "key listing"},
      {defect::strips_headers, "records"},
      {defect::replaces_key_types, "key types"},
      {defect::checks_before_writing, "concurrent writers"},
      {defect::ignores_holders, "lease exclusion"},
      {defect::constant_token, "lease release"},
      {defect::ignores_release, "lease release"},
      {defect::never_expires, "lease expiry"},
      {defect::leases_for_each_instance, "concurrent leases"},
      {defect::leases_for_each_instance, "reopening"}};
  for (const auto& [flaw, check] : cases) {
    const auto failures = failures_with(flaw, check);
    BOOST_TEST_REQUIRE(failures.size() == 1U, check << " misses defect " << static_cast<int>(flaw));
    BOOST_TEST((failures[0].starts_with(check) && mentions(failures[0], " must ")), failures[0]);
  }
}

BOOST_AUTO_TEST_CASE(finds_each_defect_of_groups) {
  const std::vector<std::pair<std::string, group_defect>> cases{
      {"group atomicity", tear_group},
      {"group refusal", tear_group},
      {"group repetition", repeat_messages},
      {"concurrent repetitions", repeat_messages},
      {"concurrent groups",
       [](auto& store, const commit_group& group) { return commit_once(store, {group.front()}); }},
      {"receipts", altering([](auto& change) { change.updated_receipts.clear(); })},
      {"receipt expiry", altering([](auto& change) {
         for (auto& [id, receipt] : change.added_receipts)
           receipt.expires_at = conformance::no_expiry;
       })},
      {"inbox order", altering([](auto& change) { std::ranges::reverse(change.sent); })},
      {"consumption", altering([](auto& change) { change.consumed.clear(); })},
      {"receiver listing", altering([](auto& change) {
         for (auto& message : change.sent)
           message.shard %= 256;
       })},
      {"inbox pages", altering([](auto& change) { std::ranges::reverse(change.sent); })},
      {"count pages", repeat_messages},
      {"concurrent cursor", altering([](auto& change) { change.sent.pop_back(); })},
      {"receiver pages", altering([](auto& change) { change.sent.resize(2); })},
      {"items", altering([](auto& change) { change.clears_items = false; })},
      {"binary effects", altering([](auto& change) { change.items.erase(""); })}};
  for (const auto& planted : cases) {
    const temporary_folder folder;
    const auto failures = check_store_conformance(
        [&] {
          return std::make_shared<faulty_group_store>(
              as_conditional(sqlite_store::open(folder.file("db"))), planted.second);
        },
        {.refused_state = "no",
         .patience = planted.first == "receipt expiry" ? 300ms : patience,
         .only = planted.first,
         .checks_groups = true});
    BOOST_TEST_REQUIRE(failures.size() == 1U, planted.first << " misses its defect");
    BOOST_TEST(mentions(failures[0], " must "), failures[0]);
  }
}

BOOST_AUTO_TEST_CASE(a_store_without_the_bounded_inbox_calls_passes_their_checks) {
  const temporary_folder folder;
  const auto open = [&] {
    return std::make_shared<faulty_group_store>(
        as_conditional(sqlite_store::open(folder.file("db"))), altering([](auto&) {}));
  };
  for (const auto* check :
       {"inbox pages", "message details", "count pages", "receiver pages", "concurrent cursor"})
    BOOST_TEST(
        check_store_conformance(open, {.patience = patience, .only = check, .checks_groups = true})
            .empty(),
        check);
}

BOOST_AUTO_TEST_CASE(a_store_without_the_bounded_inbox_calls_reports_the_end_of_an_inbox) {
  const temporary_folder folder;
  const auto store = std::make_shared<faulty_group_store>(
      as_conditional(sqlite_store::open(folder.file("db"))), altering([](auto&) {}));
  BOOST_REQUIRE(store->prepare_groups());
  const conformance::group_probe probe{{store, "type", patience}};
  probe.send("sender", "a", {"1", "2", "3"});
  inbox_query query{.receiver = {"type", "a"}, .rows_max = 2, .from_position = 1};
  const auto first = probe.page(query);
  BOOST_TEST_REQUIRE((first.messages.size() == 2 && first.has_more));
  query.from_position = first.messages.back().id.position + 1;
  const auto last = probe.page(query);
  BOOST_TEST((last.messages.size() == 1 && !last.has_more));
}

BOOST_AUTO_TEST_CASE(finds_a_lease_that_expires_early) {
  // A stall of the machine hides the defect, so this allows several attempts.
  bool is_found = false;
  for (int attempt = 0; attempt < 20 && !is_found; ++attempt)
    is_found = failures_with(defect::expires_early, "lease expiry")
               == std::vector<std::string>{"lease expiry: a lease must not expire early"};
  BOOST_TEST(is_found);
}

BOOST_AUTO_TEST_CASE(reports_a_store_that_does_not_open_and_an_unknown_check) {
  const auto failures = check_store_conformance([] { return sqlite_store::open(""); });
  BOOST_TEST(mentions(failures.at(0), "open failed: the store needs the path of a file"));
  BOOST_TEST(failures_with(defect::none, "typo").at(0) == "typo: no check has this name");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
