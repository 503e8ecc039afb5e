/// Counting entities with the default options: no store, and one replica.
///
/// No response may show fewer writes than an earlier response. An entity may start empty only after
/// the last running host of a side has ended.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "caf_gossip/entities/entity_core.hpp"
#include "simulator/seats/seat_service.hpp"

namespace caf_gossip::test {

class seat_entities final : public seat_service {
public:
  using seat_service::seat_service;

  void start(host number) override;
  void follow(host number, const snapshot_ptr& membership) override;
  void work(host number) override;
  bool hand_over(host number) override;

  /// Returns whether each entity responds to a request within a few seconds.
  [[nodiscard]] bool all_respond(host number);
  /// Counts the shards that refuse requests until an operator accepts their loss.
  [[nodiscard]] std::size_t lost_shards() const;
  /// Gives up these shards and all that was acknowledged, as an operator would.
  void accept_loss();
  /// All hosts run, so from now on each entity must keep its state again.
  void end_excuses() { may_start_empty_ = false; }

  /// Since the last `accept_loss`, a host has ended without handing its states over.
  bool has_lost_host = false;
  std::size_t responses = 0;
  std::function<bool(host)> are_tables_catching_up;

private:
  /// A life is named by its first write.
  struct count {
    std::size_t life = 0;
    std::size_t writes = 0;

    friend auto operator<=>(const count&, const count&) = default;
  };
  struct request;
  struct process {
    std::unique_ptr<entity_core> core;
    snapshot_ptr membership;
    std::map<std::string, count> running;
    std::optional<detail::type_wish> wish;
    std::uint64_t wished_as = 0;
    time_point armed = never;
    bool is_host = false;
    bool is_leaving = false;
    bool has_handed_over = false;
    /// What it last knew of the other hosts.
    std::map<node_id, bool> hosts;
  };

  void forget(host number) override;
  void refresh(host number);
  void drive(host number);
  void send(host number, std::size_t entity, bool is_read);
  void transmit(host from, const member_ref& to, std::function<void(entity_core&)> call);
  void execute(host number, entity_action::any& action);
  void acknowledge(host number, const request& done);

  std::map<host, process> processes_;
  std::map<std::string, count> acknowledged_;
  std::size_t requests_ = 0;
  /// Responses to earlier requests are not checked.
  std::size_t checked_from_ = 0;
  bool may_start_empty_ = false;
};

} // namespace caf_gossip::test
