/// The shell of a `store_scheduler` in virtual time, for the clients of one simulated host.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "caf_gossip/entities/entity_core.hpp"
#include "caf_gossip/entities/storage/store_scheduler.hpp"
#include "caf_gossip/entities/transactions/transaction_coordinator.hpp"

namespace caf_gossip::test {

/// A database answers for the rows of one type. The shell decides when it acts, and when its
/// results arrive.
class row_database {
public:
  [[nodiscard]] virtual std::vector<expected<stored_state>>
  load(const std::vector<std::string>& keys) = 0;
  [[nodiscard]] virtual expected<std::vector<write_tag>>
  check(const std::vector<std::string>& keys) = 0;
  [[nodiscard]] virtual std::vector<write_result> write(const std::vector<store_write>& writes) = 0;
  [[nodiscard]] virtual expected<std::vector<wakeup>> poll(const wakeup_query& query) = 0;

  /// Only a transactional store overrides these four.
  [[nodiscard]] virtual write_result commit(const commit_group&) { return {}; }
  [[nodiscard]] virtual detail::item_map items(const std::string& /*key*/) { return {}; }
  [[nodiscard]] virtual expected<detail::effect_rows> look_up(const detail::effect_query&) {
    return fail(errc::timeout, "timed out");
  }
  [[nodiscard]] virtual expected<detail::transaction_rows>
  load_round(const detail::round_request&) {
    return fail(errc::timeout, "timed out");
  }

protected:
  ~row_database() = default;
};

class scheduled_store {
public:
  /// One call in flight. Pass it to `execute` or `time_out`, and then to `finish`.
  using call = detail::store_ticket;

  scheduled_store(detail::store_scheduler::options settings, std::uint64_t seed)
      : scheduler_(settings, seed) {}

  void set_member_count(std::size_t members) { scheduler_.set_member_count(members); }
  /// Both must outlive this object.
  detail::store_client_id add(entity_core& core, row_database& database);
  detail::store_client_id add(detail::transaction_coordinator& coordinator, row_database& database);
  /// Takes the requests out of `actions`.
  void offer(detail::store_client_id client, detail::coordinator_actions& actions, time_point now);
  void offer(detail::store_client_id client, const entity_action::offer& action, time_point now);
  void offer(detail::store_client_id client, const entity_action::poll& action, time_point now);

  /// Returns the next call that has rows; nullptr if none may start. Probes succeed at once.
  [[nodiscard]] std::shared_ptr<call> start(time_point now);
  void execute(call& running);
  /// The call fails as a whole. If it was executed before, its writes stay.
  static void time_out(call& running);
  void finish(call& running, time_point now);
  [[nodiscard]] time_point next_deadline() const { return scheduler_.next_deadline(); }

private:
  struct client_state {
    entity_core* core = nullptr;
    row_database* database = nullptr;
    /// Instead of `core`.
    detail::transaction_coordinator* coordinator = nullptr;
  };

  detail::store_scheduler scheduler_;
  std::vector<client_state> clients_;
};

} // namespace caf_gossip::test
