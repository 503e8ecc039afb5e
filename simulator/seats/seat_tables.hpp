/// A map and a table of counters.
///
/// A ready replica must have each write that was confirmed before its node last joined: no older
/// value, no erased row, and no total without a confirmed increment.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "caf_gossip/tables/replica.hpp"
#include "simulator/seats/seat_service.hpp"

namespace caf_gossip::test {

class seat_tables final : public seat_service {
public:
  static constexpr std::array names{"map", "counters"};

  using seat_service::seat_service;

  void start(host number) override;
  void follow(host number, const snapshot_ptr& membership) override;
  void work(host number) override;
  bool hand_over(host number) override;

  void wipe(host number) { disks_.erase(number); }
  [[nodiscard]] bool is_catching_up(host number) const;
  /// Returns why a replica is not ready or confirms nothing; otherwise empty.
  [[nodiscard]] std::string obstacle() const;
  /// Writes to each table, and returns whether all writes were confirmed within a few seconds.
  [[nodiscard]] bool confirms(host number);
  void force_load(host number);
  /// All replicas are in contact, so each must have every confirmed write.
  void check_all();
  /// The writes so far may be lost.
  void excuse_writes() { excused_until_ = world_.now(); }

  std::size_t confirmations = 0;

private:
  struct table_write {
    std::string key;
    /// Of a map; the value is the index of the write.
    std::uint64_t version = 0;
    bool is_erasure = false;
    /// Of counters.
    std::uint64_t amount = 0;
    time_point written_at{};
    time_point confirmed_at = never;
  };
  struct shell {
    std::unique_ptr<data::replica> core;
    std::optional<detail::table_wish> wish;
    std::uint64_t wished_as = 0;
    time_point armed = never;
    /// The indexes of the own writes that are not confirmed yet, and how many writes there were at
    /// each call of `await_stored`.
    std::vector<std::size_t> unconfirmed;
    std::map<data::wait_id, std::size_t> waits;
    std::optional<data::wait_id> leave;
    bool has_left = false;
  };
  struct process {
    std::array<shell, names.size()> tables;
    detail::table_members members;
    /// When its present incarnation began, and that incarnation.
    time_point joined_at{};
    std::uint64_t incarnation = 0;
  };

  void forget(host number) override { processes_.erase(number); }
  [[nodiscard]] data::moment moment() const;
  void write(host number, std::size_t table, bool awaits);
  void drive(host number, std::size_t table);
  void check(host number, std::size_t table, time_point confirmed_before);
  [[nodiscard]] bool counts(const table_write& item, time_point confirmed_before) const {
    return item.confirmed_at < confirmed_before && item.written_at > excused_until_;
  }

  std::map<host, process> processes_;
  std::map<host, std::array<std::vector<data::journal_record>, names.size()>> disks_;
  std::array<std::vector<table_write>, names.size()> writes_;
  time_point excused_until_{};
};

} // namespace caf_gossip::test
