/// A transactional database for simulated entities. Its commits may be late, repeated, refused, or
/// of unknown outcome. Its purges follow docs/internals/decisions/0058-purges-advance-an-epoch.md.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/effect_query.hpp"
#include "caf_gossip/entities/erasure/erasure_search.hpp"
#include "simulator/entities/effects/inbox_model.hpp"
#include "simulator/entities/effects/store_meter.hpp"
#include "simulator/entities/scheduled_store.hpp"
#include "simulator/entities/wakeup_index.hpp"
#include "simulator/simulator.hpp"

namespace caf_gossip::test {

/// The simulator must not run after the end of this object, because late commits refer to it.
class group_store {
public:
  group_store(simulator& world, std::function<wake_time()> clock)
      : inboxes(world, meter), world_(world), clock_(std::move(clock)) {}

  [[nodiscard]] row_database& table_of(const std::string& type) {
    return tables_.try_emplace(type, *this, type).first->second;
  }
  /// With the tag that a load returns.
  [[nodiscard]] stored_state load(const row_id& entity);
  [[nodiscard]] write_result commit(const commit_group& group);
  [[nodiscard]] expected<detail::effect_rows> look_up(const detail::effect_query& query);
  /// The group takes its positions in the inboxes now, if it commits until `until`.
  void begin_commit(const commit_group& group, time_point until);
  [[nodiscard]] wake_time time_of_day() const { return clock_(); }
  void preload(const row_id& sender, const outbox_message& message) {
    inboxes.insert(sender, 1, message, clock_());
  }

  // The steps of a purge, for all types.

  /// Stamps the new tombstones, and returns the epoch.
  std::uint64_t advance_epoch();
  [[nodiscard]] detail::row_status status_of(const row_id& entity, std::uint64_t epoch) const;
  [[nodiscard]] std::vector<row_id> due_tombstones(std::uint64_t epoch) const;
  [[nodiscard]] bool has_receipt(const row_id& entity) const;
  void remove_tombstone(const row_id& entity);

  store_meter meter;
  inbox_model inboxes;
  /// Otherwise every call succeeds.
  bool has_faults = true;
  /// Purges run while there are faults, without a grace period.
  bool has_purges = false;
  /// These purges search nothing, like those of 0.6.0. Otherwise they end before any removal.
  bool purges_blindly = true;
  std::uint64_t purged = 0;
  /// Called after a group or a plain write has changed the tables.
  std::function<void(const commit_group&)> on_commit;

  std::map<row_id, stored_entity> entities;
  std::map<std::pair<row_id, std::string>, stored_receipt> receipts;

private:
  class table final : public row_database {
  public:
    table(group_store& store, std::string type) : store_(store), type_(std::move(type)) {}

    std::vector<expected<stored_state>> load(const std::vector<std::string>& keys) override;
    expected<std::vector<write_tag>> check(const std::vector<std::string>& keys) override;
    std::vector<write_result> write(const std::vector<store_write>& writes) override;
    expected<std::vector<wakeup>> poll(const wakeup_query& query) override {
      return store_.wakeups_[type_].select(query);
    }
    write_result commit(const commit_group& group) override { return store_.commit(group); }
    detail::item_map items(const std::string& key) override {
      return store_.entities[{type_, key}].items;
    }
    expected<detail::effect_rows> look_up(const detail::effect_query& query) override {
      return store_.look_up(query);
    }
    expected<detail::transaction_rows> load_round(const detail::round_request& request) override {
      return store_.look_up({request.receipts}).map([&](const detail::effect_rows& found) {
        detail::transaction_rows loaded{{}, found.receipts};
        for (const auto& row : request.rows)
          loaded.rows.push_back(store_.load(row));
        return loaded;
      });
    }

  private:
    group_store& store_;
    const std::string type_;
  };

  [[nodiscard]] bool happens(unsigned one_in) {
    return has_faults && world_.random().below(one_in) == 0;
  }
  [[nodiscard]] bool meets_conditions(const entity_change& change);
  [[nodiscard]] bool accepts(const row_id& entity, write_tag expected_tag);
  /// Returns false for a refusal.
  [[nodiscard]] bool call_lease(const detail::lease_call& call);
  void purge();
  write_status try_commit(const commit_group& group);
  void apply(const entity_change& change);

  simulator& world_;
  const std::function<wake_time()> clock_;
  std::map<std::string, table> tables_;
  std::map<std::string, wakeup_index> wakeups_;
  /// The holder and the expiry, by name.
  std::map<std::string, std::pair<std::string, time_point>> leases_;
  std::uint64_t epoch_ = 0;
  /// The epoch from which a tombstone loads like an absent key.
  std::map<row_id, std::uint64_t> stamps_;
  /// The groups that have expected an absent key. A duplicate arrives when the row is purged.
  std::map<row_id, std::vector<commit_group>> first_writes_;
};

} // namespace caf_gossip::test
