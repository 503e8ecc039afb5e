/// The base of the actors that use the store in all that they do.
#pragma once

#include <cstddef>
#include <memory>
#include <utility>

#include <caf/fwd.hpp>
#include <caf/resumable.hpp>

#include "actors/cluster/state/shared_gossiper.hpp"
#include "actors/cluster/threads/actor_thread.hpp"
#include "caf_gossip/caf_version.hpp"

namespace caf_gossip {

/// Like `apart`. The other actors of the thread go on while somebody copies much of the store.
template <class Base>
class in_turn : public apart<Base> {
public:
  in_turn(caf::actor_config& cfg, std::shared_ptr<actor_thread> thread,
          std::shared_ptr<const shared_gossiper> state)
      : apart<Base>(cfg, std::move(thread)), state_(std::move(state)) {}

  caf::resumable::resume_result resume(detail::execution_unit* ctx, std::size_t messages) override {
    const auto turn = state_->take_turn();
    return turn ? apart<Base>::resume(ctx, messages) : caf::resumable::resume_later;
  }

private:
  const std::shared_ptr<const shared_gossiper> state_;
};

} // namespace caf_gossip
