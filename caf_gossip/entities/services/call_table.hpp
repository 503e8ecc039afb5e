/// The call queues of one entity type on one host, and their share of the store's lanes: permits,
/// marks and reads in `lookup`, tags in `round`, and responses in `respond`.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/random.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/services/call_queue.hpp"
#include "caf_gossip/entities/store_port.hpp"

namespace caf_gossip::detail {

/// It has one queue for the service, or for each transaction that the type's code names.
class call_table {
public:
  /// All references must outlive this object.
  call_table(const entity_config& config, entity_actions& actions, inbox_evidence& evidence,
             delivery_report& deliveries, random_source& random)
      : context_{config, actions, evidence, deliveries, random} {}
  call_table(const call_table&) = delete;
  call_table& operator=(const call_table&) = delete;

  [[nodiscard]] call_queue& queue(const std::string& key) {
    return queues_.try_emplace(key, context_, key).first->second;
  }
  /// Gives the parked calls new attempts.
  void resume(const std::string& key);
  void set_paused(bool is_paused) { context_.is_paused = is_paused; }
  void set_clock(duration wall_offset) { context_.wall_offset = wall_offset; }
  void drain(shard_id shard, time_point now);
  void release(shard_id shard);
  /// The next owner of a service must find its leases, whereas a transaction may need the handoff.
  [[nodiscard]] bool delays_handoff(shard_id shard, duration draining_for) const;
  /// As in `call_queue`.
  [[nodiscard]] bool holds_leases() const;
  void give_up_leases();

  /// The reads follow those that the query has, and `finish` takes the last pages.
  [[nodiscard]] time_point query_due() const;
  void fill(effect_query& query, time_point now);
  void finish(expected<effect_rows>& rows, time_point now);

  /// After each input: dispatches each queue, and offers the other two lanes.
  void dispatch(time_point now);
  [[nodiscard]] store_request take_request(store_lane lane, time_point now);
  void on_reply(const store_reply& reply, time_point now);
  /// Of `dispatch`.
  [[nodiscard]] time_point next_deadline() const;

  /// Of the responses that were committed since the last call.
  [[nodiscard]] std::vector<row_id> take_receivers() {
    return std::exchange(context_.receivers, {});
  }
  /// A pause counts as a mark.
  [[nodiscard]] bool has_unwritten_marks() const;
  [[nodiscard]] std::vector<call_report> reports() const;
  /// Is empty for a type without a service.
  [[nodiscard]] service_delay delay(time_point now) const;
  [[nodiscard]] std::vector<planned_attempt> plans(std::span<const std::int64_t> positions,
                                                   time_point now) const;

private:
  struct writer_lane {
    store_lane lane;
    time_point (response_writer::*due)() const;
    /// It is offered, or in flight.
    bool is_busy = false;
    std::vector<call_queue*> in_flight{};
  };

  [[nodiscard]] time_point due(const writer_lane& source) const;

  queue_context context_;
  /// A queue is never erased.
  std::map<std::string, call_queue> queues_;
  /// With the number of their reads.
  std::vector<std::pair<call_queue*, std::size_t>> reading_;
  writer_lane loads_{store_lane::round, &response_writer::load_due};
  writer_lane commits_{store_lane::respond, &response_writer::commit_due};
};

} // namespace caf_gossip::detail
