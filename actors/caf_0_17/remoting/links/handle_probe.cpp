#include "actors/caf_0_17/remoting/links/handle_probe.hpp"

#include <cassert>
#include <utility>

#include <caf/actor_config.hpp>
#include <caf/actor_proxy.hpp>
#include <caf/actor_system.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/make_actor.hpp>

#include "actors/cluster/serialization/node_identity.hpp"

namespace caf_gossip {

namespace {

class trial_proxy final : public caf::actor_proxy {
public:
  explicit trial_proxy(caf::actor_config& cfg) : caf::actor_proxy(cfg) {}

  void enqueue(caf::mailbox_element_ptr, caf::execution_unit*) override {}
  void kill_proxy(caf::execution_unit* ctx, caf::error reason) override {
    cleanup(std::move(reason), ctx);
  }
};

} // namespace

handle_probe::handle_probe(caf::actor_system& sys) : proxies_(sys, *this), unit_(&sys) {
  unit_.proxy_registry_ptr(&proxies_);
}

std::uint32_t handle_probe::add_candidate(std::size_t offset) {
  assert(offset >= tried_until_);
  tried_until_ = offset + 1;
  return ++process_;
}

caf::strong_actor_ptr handle_probe::make_proxy(caf::node_id node, caf::actor_id number) {
  if (!node)
    return nullptr;
  if (tried_until_ > 0 && process_of(node) == process_
      && (handles_.empty() || handles_.back() != tried_until_ - 1))
    handles_.push_back(tried_until_ - 1);
  if (caf::actor_config cfg; trial_proxies_++ < trial_proxies_max)
    last_proxy_ = caf::make_actor<trial_proxy, caf::strong_actor_ptr>(number, std::move(node),
                                                                      &unit_.system(), cfg);
  return last_proxy_;
}

} // namespace caf_gossip
