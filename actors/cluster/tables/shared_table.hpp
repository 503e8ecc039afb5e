/// One open table: its replica behind a lock, for the program's threads and the table actor.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "actors/cluster/state/shared_gossiper.hpp"
#include "actors/cluster/tables/refusal_log.hpp"
#include "actors/cluster/tables/table_clock.hpp"
#include "caf_gossip/detail/value_text.hpp"
#include "caf_gossip/tables/replica.hpp"

namespace caf_gossip {

/// What the tables of a node share.
struct table_host {
  table_clock clock;
  /// Of the table actor.
  std::shared_ptr<wake_up> wake;
  /// From the node's stop until its next start. While it is set, no call of the program uses the
  /// clock, so a handle that outlives its actor system only fails.
  std::atomic<bool> is_stopped{false};
};

/// Thread-safe. Calls work on the caller's thread, and wake the table actor when they bring the
/// replica's deadline forward. No user code runs under the lock.
class shared_table {
public:
  shared_table(std::unique_ptr<data::replica> replica, const detail::value_format& format,
               std::shared_ptr<table_host> host);

  /// For a table that has only served its journal so far, before the program gets it.
  void set_format(const detail::value_format& format) { format_ = format; }

  /// These never change once the program has the table.
  [[nodiscard]] const data::table_options& options() const { return replica_->options(); }
  [[nodiscard]] const detail::value_format& format() const { return format_; }

  // -- for the program; the errors name the table -------------------------------------------------

  [[nodiscard]] expected<void> put(std::string_view key, const table_value& value);
  [[nodiscard]] expected<void> erase(std::string_view key);
  [[nodiscard]] expected<void> insert(std::string_view key, unix_time expiry);
  [[nodiscard]] expected<void> insert(std::string_view key, std::chrono::milliseconds ttl);
  [[nodiscard]] expected<std::uint64_t> add(std::string_view key, std::uint64_t amount,
                                            std::optional<unix_time> expiry);
  [[nodiscard]] expected<bool> contains(std::string_view key);
  [[nodiscard]] expected<std::uint64_t> total(std::string_view key);
  [[nodiscard]] expected<std::optional<table_row>> find(std::string_view key);

  /// Makes the table load with the rows that this side has.
  [[nodiscard]] expected<void> force_load();

  struct row_page {
    std::vector<table_row> rows;
    data::scan_cursor next = data::scan_end;
  };
  [[nodiscard]] expected<row_page> list(data::scan_cursor from,
                                        const data::entry_filter& filter = {});

  /// Returns what `call(replica, moment)` returns, which is an `expected`.
  template <class Call, class Result = std::invoke_result_t<Call, data::replica&, data::moment>>
  [[nodiscard]] Result call(const Call& perform) {
    if (host_->is_stopped)
      return tl::unexpected{named({errc::already_stopped, "the node has stopped"})};
    auto result = with(perform);
    if (!result)
      result.error() = refused(result.error());
    return result;
  }

  /// Names the table in an error. A limit or an invalid argument also goes to `refusals`.
  [[nodiscard]] error refused(const error& reason);
  [[nodiscard]] error named(const error& reason) const;
  [[nodiscard]] const refusal_log& refusals() const { return refusals_; }

  // -- for the library ----------------------------------------------------------------------------

  /// Like `call`, whether or not the node runs, and with any result.
  template <class Call>
  auto with(const Call& perform) {
    const auto at = host_->clock.now();
    const input_guard guard{*this};
    return perform(*replica_, at);
  }

  struct step_result {
    data::outcome effects;
    time_point deadline = never;
    std::size_t bytes = 0;
    std::optional<detail::table_wish> wish;
  };
  /// For the table actor: ticks if the replica is due, and takes its outcome.
  [[nodiscard]] step_result step();

  /// Why reads fail or are stale, as of the last `step`. It never waits for the replica's lock.
  [[nodiscard]] std::optional<data::finding> obstacle() const;

private:
  class input_guard {
  public:
    explicit input_guard(shared_table& table) : table_(table) { table_.mutex_.lock(); }
    input_guard(const input_guard&) = delete;
    input_guard& operator=(const input_guard&) = delete;
    ~input_guard();

  private:
    shared_table& table_;
  };

  const std::unique_ptr<data::replica> replica_;
  detail::value_format format_;
  const std::shared_ptr<table_host> host_;
  std::mutex mutex_;
  /// The earliest deadline that the table actor knows of, or has been woken for.
  time_point known_deadline_ = never;
  refusal_log refusals_;

  mutable std::mutex obstacle_mutex_;
  std::optional<data::finding> obstacle_;
};

[[nodiscard]] table_row to_row(data::entry&& found);
[[nodiscard]] std::vector<table_row> to_rows(std::vector<data::entry>&& entries);

} // namespace caf_gossip
