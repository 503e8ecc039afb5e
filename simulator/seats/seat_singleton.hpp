/// One singleton without a store. It must never run on two processes that are not frozen.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>

#include "caf_gossip/membership/singleton_rule.hpp"
#include "simulator/seats/seat_service.hpp"

namespace caf_gossip::test {

class seat_singleton final : public seat_service {
public:
  using seat_service::seat_service;

  void start(host number) override;
  void follow(host number, const snapshot_ptr& membership) override;
  void work(host) override {}
  bool hand_over(host number) override;

  [[nodiscard]] bool is_running() const;
  std::size_t starts = 0;
  std::function<bool(host)> are_tables_catching_up;

private:
  struct manager {
    singleton_rule rule{std::chrono::milliseconds{500}, partition_policy::majority};
    snapshot_ptr membership;
    /// What it has told its rule of the other members.
    std::map<node_id, member_ref> offers;
    std::set<node_id> runners;
    bool wants_lease = false;
    bool is_leaving = false;
    bool is_running = false;
    time_point last_look{};
  };

  void forget(host number) override { managers_.erase(number); }
  void look(host number);
  void read_directory(host number, manager& self);

  std::map<host, manager> managers_;
};

} // namespace caf_gossip::test
