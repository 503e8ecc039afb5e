/// An actor that remembers the messages of some types.
#pragma once

#include <memory>
#include <tuple>
#include <utility>
#include <vector>

#include <caf/event_based_actor.hpp>

#include "tests/support/actors/deterministic_actors.hpp"

namespace caf_gossip::test {

/// It drops all other messages, and must not outlive its actor system.
template <class... Messages>
class listener {
public:
  explicit listener(caf::actor_system& sys) {
    handle = spawn_role(sys, [received = received_](caf::event_based_actor* self) {
      compat::set_default_handler(*self, caf::drop);
      return caf::behavior{[received](const Messages& message) {
        std::get<std::vector<Messages>>(*received).push_back(message);
      }...};
    });
  }

  caf::actor handle;

  [[nodiscard]] caf::strong_actor_ptr pointer() const {
    return caf::actor_cast<caf::strong_actor_ptr>(handle);
  }

  /// Returns the messages since the last call.
  template <class Message = std::tuple_element_t<0, std::tuple<Messages...>>>
  std::vector<Message> take() {
    return std::exchange(std::get<std::vector<Message>>(*received_), {});
  }

private:
  using lists = std::tuple<std::vector<Messages>...>;

  std::shared_ptr<lists> received_ = std::make_shared<lists>();
};

} // namespace caf_gossip::test
