// A host of six entity types and a service, whose faults the dashboard must show.
// It stores into the working directory, and reads lines of the form TYPE COMMAND ID.
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <iostream>
#include <limits>
#include <map>
#include <stdexcept>
#include <string>
#include <thread>
#include <tuple>

#include "caf_gossip/durable_requests.hpp"
#include "caf_gossip/feed.hpp"
#include "caf_gossip/main.hpp"
#include "caf_gossip/reminders.hpp"
#include "caf_gossip/service.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "seam/sending.hpp"

namespace {

namespace cg = caf_gossip;
using namespace std::chrono_literals;

using tally_actor = caf::stateful_actor<std::map<std::string, std::uint64_t>>;

bool is_broken() {
  return !std::filesystem::exists("repaired");
}

cg::service_result<int> charge_card(const std::string&, int cents) {
  if (is_broken())
    return cg::fail(cg::errc::unreachable, "HTTP 503 from the card provider");
  return cents;
}

/// The state counts the commands.
caf::behavior tally(tally_actor* self, const std::string& id, const caf::actor& card,
                    const caf::actor& shipments) {
  auto& counts = cg::compat::state_of(self);
  return {[=, &counts](const std::string& command) {
            ++counts[command];
            if (command == "ship" || command == "fill")
              cg::or_throw(cg::add_event(self, command));
            if (command == "render")
              std::this_thread::sleep_for(1500ms);
            while (command == "hang" && is_broken())
              std::this_thread::sleep_for(50ms);
            if (command == "label" && is_broken())
              throw std::runtime_error{"no <b>postcode</b> in the address"};
            if (command == "ship")
              cg::or_throw(cg::send_durable(self, shipments, id, std::string{"label"}));
            if (command == "charge")
              cg::request_durable(self, card, std::tuple{true}, 2500);
            if (command == "remind")
              cg::set_reminder(self, "deadline", 1h, std::string{"expire"});
            if (command == "fill")
              counts[id] = std::numeric_limits<std::uint64_t>::max();
          },
          [&counts](const std::string&, const std::string& event) { ++counts[event]; },
          [&counts](bool, int) { ++counts["paid"]; },
          [&counts](bool, const cg::refused& refusal) { ++counts[refusal.text]; }};
}

int caf_main(caf::actor_system& sys) {
  auto node = cg::cluster::of(sys);
  const auto store = cg::or_throw(cg::sqlite_store::open("entities.db"));
  const auto card = cg::or_throw(cg::service(node, "card", charge_card, {.store = store}));
  std::map<std::string, caf::actor> types;
  for (const auto* type : {"shipment", "cart", "customer", "invoice", "order", "stock"}) {
    const auto factory = [card, shipments = types["shipment"]](tally_actor* self,
                                                               const std::string& id) {
      return tally(self, id, card, shipments);
    };
    types[type] = cg::or_throw(node.entities<std::string>(
        type, factory, {.store = store, .message_attempts = 1, .events = true}));
  }
  cg::or_throw(node.start());
  cg::or_throw(
      cg::follow(node, "best-sellers", types["order"], types["stock"], std::string{"sold"}));
  for (std::string type, command, id; std::getline(std::cin >> type >> command >> std::ws, id);)
    cg::compat::tell(types.at(type), id, command);
  return 0;
}

} // namespace

CAF_GOSSIP_MAIN()
