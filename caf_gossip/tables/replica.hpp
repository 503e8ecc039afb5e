/// The core of one replicated table on one node. internals/protocol/tables.md has the rules, and
/// the duties of a shell.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "caf_gossip/tables/catch_up.hpp"
#include "caf_gossip/tables/inbound.hpp"
#include "caf_gossip/tables/journal_queue.hpp"
#include "caf_gossip/tables/outcome.hpp"
#include "caf_gossip/tables/page_server.hpp"
#include "caf_gossip/tables/replica_context.hpp"
#include "caf_gossip/tables/row_rules.hpp"
#include "caf_gossip/tables/subscriptions.hpp"
#include "caf_gossip/tables/waiters.hpp"

namespace caf_gossip::data {

/// States: restoring until the first `set_members`, then loading, loaded, and after `hand_over`
/// leaving. A loaded set or counter table loads again if a wrong clock has made it drop rows.
///
/// Threads: replicas share nothing, so a shell has one lock for each. Const members change nothing,
/// and may run under a shared lock. No member calls user code.
///
/// Errors: reads and writes fail with invalid_state until the table is loaded, and with
/// invalid_argument on a table of another kind. While the own clock is not trusted, all but the
/// reads of a map fail with invalid_state. Writes also fail with invalid_argument, limit_reached,
/// store_unavailable while the journal fails, and already_stopped after `hand_over`. A failed write
/// has no effect.
class replica {
public:
  /// `table_catalog::open` validates the options. **The seed must be new at each start,** because
  /// the writer id derives from it.
  replica(table_options options, std::uint64_t seed);
  replica(const replica&) = delete;
  replica& operator=(const replica&) = delete;

  // -- reads --------------------------------------------------------------------------------------

  /// Of a map.
  [[nodiscard]] expected<std::optional<std::string>> get(moment at, std::string_view key) const;
  /// Of a set.
  [[nodiscard]] expected<bool> contains(moment at, std::string_view key) const;
  /// Of counters. The total falls only when increments expire.
  [[nodiscard]] expected<std::uint64_t> total(moment at, std::string_view key) const;
  /// Of any kind.
  [[nodiscard]] expected<std::optional<entry>> find(moment at, std::string_view key) const;
  /// Starts at 0. The table may change between two pages.
  [[nodiscard]] expected<entry_page> list(moment at, scan_cursor from,
                                          const entry_filter& filter = {}) const;

  // -- writes -------------------------------------------------------------------------------------
  // These change no outcome, but may make `next_deadline` earlier.

  [[nodiscard]] expected<void> put(moment at, std::string_view key, std::string_view value,
                                   type_tag type = 0);
  /// Needs no room in the table.
  [[nodiscard]] expected<void> erase(moment at, std::string_view key);
  /// Never shortens the life of an element.
  [[nodiscard]] expected<void> insert(moment at, std::string_view key, unix_time expiry);
  /// Each distinct expiry takes a row, so use the end of a period.
  [[nodiscard]] expected<void> add(moment at, std::string_view key, std::uint64_t amount,
                                   std::optional<unix_time> expiry = std::nullopt);

  // -- waiting ------------------------------------------------------------------------------------
  // Each id gets one completion in a later outcome: success or timeout. Errors: limit_reached.

  [[nodiscard]] expected<wait_id> await_loaded(moment at, std::chrono::milliseconds timeout);
  /// Waits until `members` members, of which this node may be one, have stored all earlier writes
  /// of this node. 0 means a majority of the table's holders, including the absent ones. For a
  /// durable table, only durable replicas count.
  [[nodiscard]] expected<wait_id> await_stored(moment at, std::size_t members,
                                               std::chrono::milliseconds timeout);
  /// Refuses further writes until the node's next incarnation, and waits until the replicas that
  /// stay have the table. The last replica waits for its own disk. The wait also ends when no
  /// replica has pulled a page for `stall`.
  [[nodiscard]] expected<wait_id> hand_over(moment at, std::chrono::milliseconds timeout,
                                            std::chrono::milliseconds stall);

  // -- subscriptions ------------------------------------------------------------------------------

  /// Before the table is loaded, each subscription gets a snapshot. Errors: limit_reached.
  [[nodiscard]] expected<subscription_id> subscribe(bool with_snapshot);
  void unsubscribe(subscription_id id) { subscriptions_.remove(id); }
  /// Call it after each outcome, and whenever the subscriber has processed a batch.
  /// Returns nothing if the subscriber is up to date, or while reads fail.
  [[nodiscard]] std::optional<change_batch> next_batch(moment at, subscription_id id);

  // -- inputs of the shell ------------------------------------------------------------------------

  /// Call it for each record of the journal, before all other inputs. Errors: invalid_argument for
  /// a table of another kind or a record out of sequence. The replica must then be discarded.
  [[nodiscard]] expected<void> restore(const journal_record& record);
  /// The journal has a torn tail, or was too damaged for `restore`. So the table is not new.
  void report_damage(std::string reason);
  /// Call it once the node has joined, and after each change. With a new incarnation the replica
  /// catches up again.
  void set_members(moment at, detail::table_members members);
  /// `msg` must satisfy the checks of the decoder.
  void receive(moment at, const member_ref& sender, message msg);
  void tick(moment at);
  /// All records up to `sequence` are synced.
  void on_stored(moment at, std::uint64_t sequence);
  /// A record could not be written or synced. The shell discards records until the next snapshot.
  void on_storage_failed(moment at, std::string reason);
  /// An operator accepts the rows that this replica has, although replicas are missing.
  void force_load(moment at);
  /// The size of the node's other tables, from `table_catalog::bytes_of_others`.
  void set_bytes_of_others(std::size_t bytes) { context_.state.set_bytes_of_others(bytes); }

  [[nodiscard]] outcome take_outcome();
  /// Takes constant time.
  [[nodiscard]] time_point next_deadline() const;

  // -- observers ----------------------------------------------------------------------------------

  [[nodiscard]] bool is_loaded() const { return context_.is_loaded; }
  /// Its reads succeed, and it does not lack confirmed writes that it could have.
  [[nodiscard]] bool is_ready(moment at) const;
  /// For the membership. It changes only through the inputs of the shell.
  [[nodiscard]] const std::optional<detail::table_wish>& wish() const { return wish_; }
  [[nodiscard]] table_statistics statistics() const;
  [[nodiscard]] std::vector<finding> findings(moment at) const;
  [[nodiscard]] const table_options& options() const { return context_.options; }
  [[nodiscard]] const table_state& state() const { return context_.state; }

private:
  [[nodiscard]] expected<void> check_read(moment at, table_kind kind) const;
  template <class Write>
  [[nodiscard]] expected<void> write(moment at, table_kind kind, const Write& perform);
  [[nodiscard]] expected<wait_id> wait(moment at, wait_goal goal, std::size_t members,
                                       std::chrono::milliseconds timeout,
                                       std::chrono::milliseconds stall);
  void advance(moment at);
  void dispatch(const peer& sender, payload body);
  void send_status(std::vector<member_ref> receivers, bool wants_reply);
  void send_pushes();
  void run_round();
  /// Ends each input of the shell.
  void settle();
  void maybe_reload();
  void finish_catch_up();
  void count_replicas();
  [[nodiscard]] bool is_catching_up() const;
  [[nodiscard]] bool lacks_write_quorum() const;
  [[nodiscard]] std::string absent_holders() const;
  [[nodiscard]] std::vector<member_ref> absent_seats() const;
  [[nodiscard]] bool has_expired_early(moment at) const;

  subscriptions subscriptions_;
  replica_context context_;
  inbound inbound_{context_};
  page_server page_server_{context_};
  journal_queue journal_{context_};
  waiters waiters_{context_, journal_, page_server_};
  catch_up catch_up_{context_, inbound_, journal_};
  std::optional<detail::table_wish> wish_;
  /// The members, or what a peer or the journal reports, have changed since `wish_` was derived.
  bool is_wish_due_ = false;
  std::optional<std::string> damage_;
  /// The node has rejoined, and the replica has not caught up since.
  bool has_rejoined_ = false;
  bool is_leaving_ = false;
  bool has_reloaded_ = false;
  unsigned sweep_part_ = 0;
  time_point push_at_ = never;
  time_point push_pause_end_{};
  time_point round_at_ = never;
  /// The earliest deadline of the pull and the waiters.
  time_point settle_at_ = never;
};

} // namespace caf_gossip::data
