#include "actors/entities/module/entity_layer.hpp"

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "actors/entities/hosts/stats_collector.hpp"
#include "actors/entities/messages/feed_notice.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/messages/untraced_message.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/types/gate_handlers.hpp"
#include "actors/entities/types/state_key_check.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

class entity_layer final : public upper_layer {
public:
  explicit entity_layer(std::shared_ptr<type_registry> types) : types_(std::move(types)) {}

  [[nodiscard]] message_rules rules() const override {
    return {without_trace_context, detail::is_feed_notice};
  }
  [[nodiscard]] caf::message_handler gate_handlers(caf::event_based_actor* gate) const override {
    return entity_handlers(gate);
  }
  [[nodiscard]] bool is_host() const override { return !types_->stats().local().empty(); }

  [[nodiscard]] expected<void> check_free_keys(caf::actor_system& sys, const std::string& subject,
                                               std::size_t needed) const override {
    return caf_gossip::check_free_keys(*entity_services::of(sys), cluster::of(sys), subject,
                                       needed);
  }
  [[nodiscard]] bool are_free_keys_claimed(caf::actor_system& sys,
                                           std::size_t free_keys) const override {
    return caf_gossip::are_free_keys_claimed(sys, free_keys);
  }

  [[nodiscard]] std::vector<handover> handovers() const override {
    std::vector<handover> result;
    for (const auto& type : types_->all())
      result.push_back({type.manager, [region = type.region](std::shared_ptr<void> token) {
                          region->subscriptions().delay_leave(std::move(token));
                        }});
    return result;
  }

  void add_backlog(drain_sample& sample) const override {
    for (const auto& type : types_->all())
      type.region->decide([&sample](const entity_core& core, time_point) {
        sample.entity_backlog += core.handoff_backlog();
        sample.awaits_hosts = sample.awaits_hosts || core.awaits_hosts();
      });
  }

  /// In the manager's mailbox, this follows the `hand_over` that begins the leave.
  void hurry_leave(duration rest) const override {
    for (const auto& type : types_->all())
      compat::tell(type.manager, directory_call{[region = type.region, rest] {
                     region->drive(nullptr, [rest](entity_core& core, time_point now) {
                       core.hurry_leave(rest, now);
                     });
                   }});
  }

  [[nodiscard]] expected<void> finish_leave(detail::execution_unit* ctx) const override;
  void clear() override { types_->clear(); }

private:
  const std::shared_ptr<type_registry> types_;
};

expected<void> entity_layer::finish_leave(detail::execution_unit* ctx) const {
  std::string states;
  std::string work;
  for (const auto& known : types_->all()) {
    const auto add = [&](std::string& counts, std::size_t count) {
      if (count > 0)
        counts += (counts.empty() ? "" : ", ") + std::to_string(count) + " of type "
                  + in_quotes(known.region->name());
    };
    add(states, known.region->finish_leave(ctx));
    known.region->decide([&](entity_core& core, time_point) { add(work, core.unfinished_work()); });
  }
  if (states.empty() && work.empty())
    return {};
  std::string text = "the node has stopped, but ";
  if (!states.empty())
    text += "entity states were neither handed over nor saved: " + states
            + "; they are treated as after a crash. A leave needs a reachable host or a "
              "working store, and enough time (gossip.shutdown-timeout, "
              "gossip.leave-timeout)"
            + (work.empty() ? "" : ". Also, ");
  if (!work.empty())
    text += "it has interrupted work that was waiting for a response: " + work
            + "; `gossipctl doctor` reports it once a host runs these entities. Use "
              "request_durable, or set a longer gossip.shutdown-timeout";
  return fail(errc::invalid_state, std::move(text));
}

} // namespace

std::shared_ptr<upper_layer> make_entity_layer(std::shared_ptr<type_registry> types) {
  return std::make_shared<entity_layer>(std::move(types));
}

} // namespace caf_gossip
