/// The actor that tells a shard region about members and time, and publishes what others must know.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <caf/behavior.hpp>
#include <caf/event_based_actor.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/membership/seat_requests.hpp"
#include "actors/cluster/threads/actor_thread.hpp"
#include "actors/entities/admission/host_admission.hpp"
#include "actors/entities/hosts/old_errors.hpp"
#include "actors/entities/inbox/delivery_monitor.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/types/host_inspection.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities/placement/host_profile.hpp"
#include "caf_gossip/entities/placement/view_schedule.hpp"
#include "caf_gossip/entities/stats_schedule.hpp"
#include "caf_gossip/entities/storage/store_fitness.hpp"

namespace caf_gossip {

class entity_services;

/// Responds to `hand_over` when the region is empty, and to the requests of inspectors. Closes the
/// region when it terminates. It needs no worker of CAF.
class region_manager final : public apart<caf::event_based_actor> {
public:
  /// `profile` is set on hosts.
  region_manager(caf::actor_config& cfg, std::shared_ptr<shard_region> region,
                 caf::strong_actor_ptr proxy, std::optional<host_profile> profile,
                 std::shared_ptr<key_type_check> store_check);

  void on_exit() override;
  [[nodiscard]] const char* name() const override { return "caf_gossip.region_manager"; }

protected:
  caf::behavior make_behavior() override;

private:
  [[nodiscard]] bool is_leaving() const { return leaving_ == node_.self().incarnation; }
  /// The module does not wait for ever for this actor to end, so a busy scheduler may run it later.
  [[nodiscard]] bool has_module_stopped() const;
  void flush_control(caf::timespan delay);
  /// One refresh follows all events that are in the mailbox, so a starved host skips views.
  void refresh_soon();
  [[nodiscard]] std::size_t members() const { return node_.snapshot()->members.size(); }
  /// For news that can wait for further news.
  void refresh_after(duration at_least);
  void refresh();
  void on_deadline();
  /// The types of a host settle together, so that their claims share bundles.
  void share_settled_view();
  void follow_settled_view(std::uint64_t view);
  caf::result<void> begin_handoff();
  [[nodiscard]] bool awaits_successor();
  void poll_handoff();
  void publish_stats();
  void print_parkings(std::uint64_t total);
  void gossip_stats_if_due(const entity_census& stats);
  void gossip_old_errors(const entity_census& stats);
  [[nodiscard]] bool does_other_host_use_store();
  void update_fitness(const std::string& store_failure);
  /// For changes of the statistics that are no input of the region.
  void publish_stats_soon();
  template <class Request>
  caf::response_promise inspect(const Request& request) {
    publish_stats_soon(); // They count a rejection.
    return inspection_->handle(request);
  }

  /// Lives as long as the scheduler.
  entity_services& module_;
  cluster node_;
  std::shared_ptr<shard_region> region_;
  caf::strong_actor_ptr proxy_;
  std::optional<host_admission> admission_;
  const seat_requests seats_;
  standing_wish<detail::type_wish> wish_;
  detail::store_fitness fitness_;
  /// A large cluster pauses after a comparison has found no host that can use the store.
  time_point next_comparison_{};
  bool is_refresh_due_ = false;
  detail::view_schedule view_schedule_;
  /// Empty only after `on_exit`.
  std::optional<host_inspection> inspection_;
  bool is_polling_stats_ = false;
  detail::stats_schedule stats_schedule_;
  detail::error_ages error_ages_;
  detail::delivery_monitor deliveries_;
  std::uint64_t printed_parkings_ = 0;
  /// The earliest timer that `gossip_stats_if_due` has set.
  time_point gossip_timer_ = never;
  /// The incarnation of this node that leaves. The node may start again.
  std::optional<std::uint64_t> leaving_;
  std::vector<void_promise> handoff_promises_;
};

} // namespace caf_gossip
