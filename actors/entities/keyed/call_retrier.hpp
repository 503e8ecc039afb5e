/// Sends the keyed requests of one node, and repeats them as `retry_schedule` says.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include <boost/multi_index/key.hpp>
#include <boost/multi_index/ordered_index.hpp>
#include <boost/multi_index_container.hpp>

#include "actors/entities/messages/call_messages.hpp"
#include "actors/entities/node/open_request.hpp"
#include "actors/entities/node/service_actor.hpp"
#include "actors/entities/spans/entity_span.hpp"
#include "caf_gossip/base/random.hpp"
#include "caf_gossip/entities/keyed/retry_schedule.hpp"
#include "caf_gossip/entities/transactions/coordinator_choice.hpp"
#include "caf_gossip/entities/turn/nested_call.hpp"

namespace caf_gossip {

class actor_directory;
class shard_region;

struct retried_call {
  retried_call(caf::mailbox_element& element, time_point deadline)
      : caller(element), schedule(deadline) {}

  open_request caller;
  detail::retry_schedule schedule;
  /// An entity in this region, or without a region the name of a transaction.
  std::shared_ptr<shard_region> region;
  std::string target;
  /// An empty id is generated.
  keyed_request request;
  /// For a call of an entity, before its response.
  std::function<detail::call_consequence(detail::call_end)> on_end;
  /// For a call queue. The function replaces `caller`, and gets the bytes of the response.
  std::optional<call_origin> origin;
  std::function<void(const expected<std::string>&)> on_outcome;
  trace_context trace;

  entity_span span;
  /// A request id has its low byte.
  std::uint32_t attempt = 0;
  bool is_in_flight = false;
  /// The latest error that an attempt has received.
  caf::error last_error;
  detail::coordinator_choice coordinator;
};

/// A counter follows it in a generated key.
[[nodiscard]] std::string random_key_prefix();

class call_retrier final : public service_actor {
public:
  static constexpr std::size_t calls_max = 1'000'000;
  static constexpr std::size_t bytes_max = std::size_t{256} << 20U;

  call_retrier(caf::actor_config& cfg, std::shared_ptr<actor_directory> directory);

  void add(std::shared_ptr<retried_call> call);
  /// Responds with the failure, or reports it if the call is no request.
  void fail_call(retried_call& call, caf::error failure);

  void on_exit() override;
  [[nodiscard]] const char* name() const override { return "caf_gossip.call_retrier"; }

private:
  struct numbered_call {
    std::uint64_t number = 0;
    std::shared_ptr<retried_call> call;
    /// Of the next attempt, or of the timeout.
    time_point due = never;
  };
  template <auto... Members>
  using index_by = boost::multi_index::ordered_unique<boost::multi_index::key<Members...>>;
  using call_map = boost::multi_index_container<
      numbered_call,
      boost::multi_index::indexed_by<index_by<&numbered_call::number>,
                                     index_by<&numbered_call::due, &numbered_call::number>>>;

  time_point proceed(time_point now) override;
  void attempt(call_map::iterator entry);
  /// Returns null if no accepted member has registered the transaction.
  [[nodiscard]] caf::strong_actor_ptr choose_coordinator(retried_call& call) const;
  void on_response(std::uint64_t request_id, const caf::message& response);
  void on_failure(call_map::iterator entry, const caf::error& failure);
  void give_up(call_map::iterator entry, const caf::error& failure);
  void set_due(call_map::iterator entry, time_point due);
  void erase(call_map::iterator entry);

  std::shared_ptr<actor_directory> directory_;
  /// The sender of all attempts. A request id is a call's number followed by its `attempt`.
  caf::strong_actor_ptr sender_;
  call_map calls_;
  std::uint64_t last_number_ = 0;
  std::size_t bytes_ = 0;
  /// Random, so generated keys differ between processes.
  std::string key_prefix_;
  random_source random_;
};

} // namespace caf_gossip
