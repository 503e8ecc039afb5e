/// Decides when the output of a turn may leave its host, and holds the output until then.
///
/// Outputs wait in lanes: one for each row of the store, and one for the replicas of each shard.
///
/// Invariants:
/// * The outputs of a lane leave in the order of their arrival.
/// * An output leaves without a failure only after its position has been confirmed.
/// * Every output leaves once, at the latest when `wait` has passed.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/entity_config.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/entities/turn/turn_result.hpp"

namespace caf_gossip {

class output_gate {
public:
  /// The number of a store operation on a row, or of a change of a shard.
  using position = std::uint64_t;
  static constexpr position all = std::numeric_limits<position>::max();

  enum class condition : std::uint8_t { none, replicas, store };

  class lane {
  public:
    [[nodiscard]] bool empty() const { return outputs_.empty(); }
    [[nodiscard]] position first_position() const { return outputs_.front().awaited; }
    [[nodiscard]] time_point deadline() const {
      return empty() ? never : outputs_.front().deadline;
    }
    /// Returns the first `commit_trace` of the outputs that wait for `last` or an earlier position.
    [[nodiscard]] std::string first_trace(position last) const;

  private:
    friend class output_gate;
    struct held_output {
      position awaited = 0;
      time_point deadline{};
      std::unique_ptr<entity_payload> payload;
    };
    std::list<held_output> outputs_;
  };

  /// Both references must outlive this object.
  output_gate(const entity_config& config, entity_actions& actions);

  /// Returns what an output has to wait for. With `none` the output has left, perhaps as an error.
  /// `is_fenced` concerns its activation, `is_revoked` its shard.
  [[nodiscard]] condition admit(turn_output& output, bool is_fenced, bool is_revoked);
  void hold(shard_id shard, lane& target, position awaited, std::unique_ptr<entity_payload> payload,
            time_point now);
  /// Releases the outputs that wait for `confirmed` or an earlier position.
  void release(shard_id shard, lane& source, position confirmed,
               const std::optional<error>& failure = {});
  /// Fails the outputs whose deadline is not after `limit`.
  void expire(shard_id shard, lane& source, time_point limit, const error& failure);

  /// `entity_config::buffered_max` limits it, because the owner then delivers no further messages.
  [[nodiscard]] std::size_t size() const { return size_; }
  [[nodiscard]] bool holds(shard_id shard) const { return size_ > 0 && shard_sizes_[shard] > 0; }
  [[nodiscard]] std::size_t size(shard_id shard) const {
    return size_ > 0 ? shard_sizes_[shard] : 0;
  }

private:
  void release_first(shard_id shard, lane& source, const std::optional<error>& failure);

  const entity_config& config_;
  entity_actions& actions_;
  std::vector<std::size_t> shard_sizes_;
  std::size_t size_ = 0;
  /// List nodes of released outputs, which save an allocation for each response.
  std::list<lane::held_output> spare_;
};

} // namespace caf_gossip
