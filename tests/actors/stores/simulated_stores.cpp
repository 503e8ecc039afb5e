// The simulator's stores keep the contract of the real stores, as far as they model it.
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/store_conformance.hpp"
#include "simulator/entities/effects/group_store.hpp"
#include "simulator/entities/store_model.hpp"
#include "simulator/simulator.hpp"

namespace caf_gossip::test {

namespace {

template <class Query, class Call>
auto results_of(std::span<const Query> queries, const Call& call) {
  std::vector<decltype(call(queries.front()))> results;
  results.reserve(queries.size());
  for (const auto& query : queries)
    results.push_back(call(query));
  return results;
}

auto not_modeled() {
  return fail(errc::invalid_argument, "the simulator does not model this call");
}

/// Passes the calls on rows to the table of their type.
template <class Base>
class row_adapter : public Base {
public:
  explicit row_adapter(std::function<row_database&(const std::string&)> table_of)
      : table_of_(std::move(table_of)) {}

  [[nodiscard]] std::string identity() const override { return "simulated"; }
  [[nodiscard]] std::string description() const override { return "simulated store"; }
  expected<std::vector<stored_state>> load_rows(const std::string& type,
                                                std::span<const std::string> keys) override {
    return results_of(keys,
                      [&](const auto& key) { return table_of_(type).load({key}).at(0).value(); });
  }
  expected<std::vector<write_tag>> load_tags(const std::string& type,
                                             std::span<const std::string> keys) override {
    return table_of_(type).check({keys.begin(), keys.end()});
  }
  std::vector<write_result> write_rows(const std::string& type,
                                       std::span<const store_write> writes) override {
    return table_of_(type).write({writes.begin(), writes.end()});
  }
  expected<std::vector<wakeup>> load_wakeups(const std::string& type,
                                             const wakeup_query& query) override {
    return table_of_(type).poll(query);
  }
  expected<std::vector<std::string>>
  list_keys(const std::string&, const std::optional<std::string>&, std::size_t) override {
    return not_modeled();
  }
  expected<std::optional<std::string>> load_key_type(const std::string&) override {
    return not_modeled();
  }
  expected<std::string> record_key_type(const std::string&, const std::string&) override {
    return not_modeled();
  }
  expected<std::optional<fencing_token>> acquire_lease(const std::string&, const std::string&,
                                                       std::chrono::milliseconds) override {
    return not_modeled();
  }
  expected<void> release_lease(const std::string&, const std::string&) override {
    return not_modeled();
  }

private:
  std::function<row_database&(const std::string&)> table_of_;
};

class group_adapter final : public row_adapter<transactional_store> {
public:
  explicit group_adapter(group_store& store)
      : row_adapter(
          [&store](const std::string& type) -> row_database& { return store.table_of(type); }),
        store_(store) {}

  expected<void> prepare_groups() override { return {}; }
  std::vector<write_result> commit(std::span<const commit_group> groups) override {
    return results_of(groups, [&](const auto& group) { return store_.commit(group); });
  }
  expected<std::vector<stored_entity>> load_entities(std::span<const row_id> ids) override {
    return results_of(ids, [&](const row_id& id) {
      return stored_entity{store_.load(id), store_.table_of(id.type).items(id.key)};
    });
  }
  expected<std::vector<std::optional<stored_receipt>>>
  load_receipts(std::span<const receipt_key> keys) override {
    return store_.look_up({.receipts = {keys.begin(), keys.end()}}).value().receipts;
  }
  expected<std::size_t> delete_expired_receipts(std::size_t limit) override {
    return store_.look_up({.deletes_expired_receipts = true, .expiry_limit = limit})
        .value()
        .deleted_receipts;
  }
  expected<void> mark_messages(std::span<const mark_change> changes) override {
    return store_.look_up({.marks = {changes.begin(), changes.end()}}).map([](const auto&) {});
  }
  expected<std::vector<inbox_page>> read_inboxes(std::span<const inbox_query> queries,
                                                 inbox_limits) override {
    return store_.look_up({.inboxes = {queries.begin(), queries.end()}}).value().inboxes;
  }
  expected<std::vector<inbox_count>> count_inboxes(std::span<const count_query> queries) override {
    return store_.look_up({.counted = {queries.begin(), queries.end()}}).value().counted;
  }
  expected<std::vector<receiver_page>>
  scan_receivers(std::span<const receiver_query> queries) override {
    return results_of(queries, [&](const auto& query) { return store_.inboxes.scan(query); });
  }
  /// The model takes limits only from a query, and these bind the first message too.
  expected<std::vector<std::vector<inbox_message>>>
  load_inboxes(std::span<const inbox_query> queries, inbox_limits limits) override {
    return results_of(queries, [&](inbox_query query) {
      query.rows_max = SIZE_MAX;
      query.limits = limits;
      auto page = store_.inboxes.read(query);
      query.limits = {1, page.next_bytes};
      return page.messages.empty() && page.next_bytes > 0 ? store_.inboxes.read(query).messages
                                                          : page.messages;
    });
  }
  expected<std::vector<inbox_size>> count_messages(std::span<const row_id> receivers) override {
    return results_of(receivers, [&](const row_id& id) { return store_.inboxes.size_of(id); });
  }
  expected<std::vector<std::vector<std::string>>>
  list_receivers(std::span<const receiver_query> queries) override {
    return results_of(queries, [&](receiver_query query) {
      // The limit of a scan counts the examined receivers, and this limit the listed receivers.
      const auto limit = std::exchange(query.limit, SIZE_MAX);
      std::vector<std::string> keys;
      for (const auto& receiver : store_.inboxes.scan(query).receivers)
        if (keys.size() < limit)
          keys.push_back(receiver.key);
      return keys;
    });
  }

private:
  group_store& store_;
};

void check_conformance(const std::shared_ptr<entity_store>& store,
                       const std::vector<std::string>& names) {
  for (const auto& name : names) {
    const auto failures =
        check_store_conformance([&] { return store; }, {.only = name, .checks_groups = true});
    BOOST_TEST(failures.empty(), (failures.empty() ? name : failures.front()));
  }
}

/// The models have one thread, and no key listing, key types or fencing tokens.
const std::vector<std::string> row_checks{
    "absent keys", "visibility",       "conflicts",        "retries",
    "tombstones",  "tag bits",         "binary keys",      "large state",
    "types",       "batches",          "batch conditions", "unconditional calls",
    "wake times",  "wakeup selection", "wakeup pages",     "records"};

} // namespace

BOOST_AUTO_TEST_SUITE(simulated_stores)

BOOST_AUTO_TEST_CASE(the_conditional_store_conforms) {
  simulator world{1};
  std::map<std::string, store_model> tables;
  const auto table_of = [&](const std::string& type) -> row_database& {
    auto& table = tables.try_emplace(type, world, true).first->second;
    table.has_faults = false;
    return table;
  };
  check_conformance(std::make_shared<row_adapter<conditional_store>>(table_of), row_checks);
}

BOOST_AUTO_TEST_CASE(the_transactional_store_conforms) {
  simulator world{1};
  group_store model{world, [] {
                      const auto now = std::chrono::system_clock::now().time_since_epoch();
                      return std::chrono::floor<std::chrono::milliseconds>(now).count();
                    }};
  model.has_faults = false;
  model.meter.profile.row_time = {};
  model.inboxes.scanned_shards = shard_count;
  model.on_commit = [](const commit_group&) {};
  model.inboxes.on_parked = [](const inbox_message&) {};
  const auto store = std::make_shared<group_adapter>(model);
  check_conformance(store, row_checks);
  check_conformance(store, {"group atomicity", "group repetition", "receipts", "receipt expiry",
                            "inbox order", "consumption", "skipped senders", "marks",
                            "receiver listing", "inbox pages", "message details", "count pages",
                            "receiver pages", "items", "binary effects"});
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
