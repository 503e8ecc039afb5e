/// The mailbox of a simulated actor. As in CAF, urgent inputs come first, and a skipped input is
/// offered again after each consumed input.
#pragma once

#include <array>
#include <cstddef>
#include <functional>
#include <list>
#include <utility>
#include <variant>
#include <vector>

#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/turn/activation_input.hpp"
#include "simulator/entities/actor/model_messages.hpp"

namespace caf_gossip::test {

struct model_input : detail::activation_input {
  std::variant<std::monostate, entity_message, model_response, entity_action::deliver_durable,
               entity_action::wake, entity_action::resume, passivation_mode, std::function<void()>>
      content{};
  time_point arrival{};
};

class model_mailbox {
public:
  void push(model_input input) {
    requests_ += input.kind == detail::input_kind::request ? 1U : 0U;
    lanes_[input.is_urgent ? 0 : 1].unread.push_back(std::move(input));
  }

  /// Returns nullptr if all inputs were skipped.
  [[nodiscard]] const model_input* next() const {
    for (const auto& lane : lanes_)
      if (!lane.unread.empty())
        return &lane.unread.front();
    return nullptr;
  }

  /// Offers inputs until `consume` returns true. It may push further inputs.
  void consume_one(const std::function<bool(const model_input&)>& consume) {
    while (const auto* input = next()) {
      auto& source = lanes_[input->is_urgent ? 0 : 1];
      source.skipped.splice(source.skipped.end(), source.unread, source.unread.begin());
      if (!consume(*input))
        continue;
      requests_ -= input->kind == detail::input_kind::request ? 1U : 0U;
      source.skipped.pop_back();
      return offer_again();
    }
  }

  [[nodiscard]] std::size_t requests() const { return requests_; }

  /// Empties the mailbox.
  [[nodiscard]] std::vector<entity_message> take_requests() {
    offer_again();
    std::vector<entity_message> messages;
    for (auto& input : lanes_[1].unread)
      if (auto* message = std::get_if<entity_message>(&input.content))
        messages.push_back(std::move(*message));
    *this = {};
    return messages;
  }

private:
  struct input_lane {
    std::list<model_input> skipped;
    std::list<model_input> unread;
  };

  void offer_again() {
    for (auto& lane : lanes_)
      lane.unread.splice(lane.unread.begin(), lane.skipped);
  }

  std::array<input_lane, 2> lanes_;
  std::size_t requests_ = 0;
};

} // namespace caf_gossip::test
