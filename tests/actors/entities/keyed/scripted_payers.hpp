/// Entities whose handlers a test writes, on the test kit.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include <caf/event_based_actor.hpp>
#include <caf/stateful_actor.hpp>

#include "actors/entities/node/open_request.hpp"
#include "caf_gossip/dead_letters.hpp"
#include "caf_gossip/durable_requests.hpp"
#include "caf_gossip/test_kit.hpp"
#include "seam/sending.hpp"

namespace caf_gossip::test {

using payer_actor = caf::stateful_actor<int>;

/// The types "payer" and "payee" add an `int` to their state, and run `script` for a string. The
/// transaction "credit" adds to a payee.
struct scripted_payers {
  /// The response to a durable request with the context `true` adds this.
  static constexpr int confirmed = 100;

  std::function<caf::result<int>(payer_actor*, int id, const std::string& command)> script;
  std::function<void(payer_actor*, int id)> on_factory;

  host_setup setup() {
    return [this](cluster& node, const std::shared_ptr<entity_store>& store) {
      const auto host = [&](const std::string& type) {
        const auto make = [this, type](payer_actor* self, int id) -> caf::behavior {
          if (on_factory && type == "payer")
            on_factory(self, id);
          return {
              [self](int amount) { return compat::state_of(self) += amount; },
              [self](bool, int) { compat::state_of(self) += confirmed; },
              [this, self, id](const std::string& command) { return script(self, id, command); }};
        };
        return node.entities<int>(type, make, {.store = store}).value();
      };
      host("payer");
      return transaction(node, "credit", credit, host("payee"));
    };
  }

  static int credit(const participant<int, int>& payee, int amount) { return *payee += amount; }

  static caf::actor payees_of(payer_actor* self) {
    return cluster::of(self->system()).entities<int>("payee").value();
  }
  static caf::actor credit_of(payer_actor* self) {
    auto node = cluster::of(self->system());
    return transaction(node, "credit").value();
  }

  static void rethrow(const caf::error& failure) {
    throw std::runtime_error{from_caf(failure).text};
  }

  /// Requests `(id, 1)`.
  static void ask(payer_actor* self, const caf::actor& receiver, int id,
                  const std::function<void()>& next, bool awaits = false) {
    auto request = compat::request(self, receiver, std::chrono::seconds{3600}, id, 1);
    const auto on_value = [next](int) { next(); };
    const auto on_error = [](const caf::error& failure) { rethrow(failure); };
    if (awaits)
      std::move(request).await(on_value, on_error);
    else
      std::move(request).then(on_value, on_error);
  }

  /// Returns an actor that responds to one `ask`.
  static caf::actor slow_actor(payer_actor* self, std::chrono::milliseconds delay) {
    return self->spawn(
        [](caf::event_based_actor* actor, std::chrono::milliseconds pause) -> caf::behavior {
          // A promise of CAF 1.x would keep this actor alive after the test.
          const auto request = std::make_shared<std::optional<open_request>>();
          return {[=](int, int) {
                    compat::tell_after(caf::strong_actor_ptr{actor->ctrl()}, pause, true);
                    request->emplace(*actor->current_mailbox_element());
                    return caf::delegated<int>{};
                  },
                  [=](bool) {
                    (*request)->respond(caf::make_message(0));
                    actor->quit();
                  }};
        },
        delay);
  }

  static std::vector<listed_message> reports(test_cluster& nodes) {
    auto listed = nodes.node().list_messages({.type = "payer", .page_size = 1000}).value().messages;
    std::erase_if(listed, [](const listed_message& message) { return message.kind != "report"; });
    return listed;
  }
};

} // namespace caf_gossip::test
