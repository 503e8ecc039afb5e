#include "actors/entities/region/region_proxy.hpp"

#include <set>
#include <string>
#include <utility>

#include <caf/actor_config.hpp>
#include <caf/actor_system.hpp>
#include <caf/make_actor.hpp>

#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/spans/traced_handle.hpp"
#include "seam/actors.hpp"

namespace caf_gossip {

namespace {

/// It has no mailbox, and does not terminate with an actor that is linked to it.
class region_proxy final : public compat::mailboxless_actor {
public:
  region_proxy(caf::actor_config& cfg, std::shared_ptr<shard_region> region)
      : compat::mailboxless_actor(cfg), region_(std::move(region)) {}

  void on_enqueue(caf::mailbox_element_ptr element, detail::execution_unit* ctx) override {
    region_->current().receive(std::move(element), ctx);
  }
  [[nodiscard]] std::set<std::string> message_types() const override {
    return region_->current().type().interface;
  }
  [[nodiscard]] const char* name() const override { return "caf_gossip.region_proxy"; }
  [[nodiscard]] std::shared_ptr<shard_region> region() const {
    return region_->current().shared_from_this();
  }

private:
  const std::shared_ptr<shard_region> region_;
};

} // namespace

caf::strong_actor_ptr make_region_proxy(const std::shared_ptr<shard_region>& region) {
  auto& sys = region->system();
  caf::actor_config cfg;
  return caf::make_actor<region_proxy, caf::strong_actor_ptr>(sys.next_actor_id(), sys.node(), &sys,
                                                              cfg, region);
}

std::shared_ptr<shard_region> region_of(const caf::strong_actor_ptr& handle) {
  const auto* proxy = handle ? dynamic_cast<const region_proxy*>(handle->get()) : nullptr;
  if (proxy != nullptr)
    return proxy->region();
  const auto* binding = trace_binding_of(handle);
  return binding != nullptr ? region_of(binding->target) : nullptr;
}

} // namespace caf_gossip
