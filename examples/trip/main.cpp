/// A node that hosts trips, and runs one command for each line of input. README.md has a session.
#include "trip.hpp"

#include <iostream>
#include <iterator>
#include <sstream>
#include <stdexcept>
#include <vector>

#include <caf_gossip/main.hpp>
#include <caf_gossip/once.hpp>
#include <caf_gossip/sqlite_store.hpp>
#ifdef WITH_POSTGRES
#  include <caf_gossip/postgres_store.hpp>
#endif

#include "fake_provider.hpp"

using namespace std::chrono_literals;
using caf_gossip::or_throw;

namespace trip {

constexpr auto usage = "stock ITEM [COUNT PRICE], book TRIP FLIGHT HOTEL CARD, approve TRIP "
                       "MANAGER, cancel TRIP, status TRIP or result TRIP";

std::string describe(const stock& item) {
  return std::to_string(item.available) + " available at " + std::to_string(item.price);
}

std::string describe(const workflow::status& progress) {
  return progress.phase + (progress.detail.empty() ? "" : " (" + progress.detail + ")");
}

std::string describe(const booking& outcome) {
  return (outcome.is_booked ? "booked (" : "undone (") + outcome.note + ")";
}

template <class Result>
std::string ask(const auto& receiver, const auto&... values) {
  const caf::scoped_actor self{receiver.home_system()};
  return describe(
      or_throw(caf_gossip::compat::call<Result>(self, caf_gossip::once(receiver), 40s, values...)));
}

std::int64_t number(const std::string& word) {
  if (word.size() > 9 || word.find_first_not_of("0123456789") != std::string::npos)
    throw std::invalid_argument{"expected a number from 0 to 999999999, got " + word};
  return std::stoll(word);
}

std::string execute(const stock_handle& stocks, const saga::handle& trips,
                    const std::string& line) try {
  using workflow::status;
  std::istringstream input{line};
  const std::vector<std::string> words{std::istream_iterator<std::string>{input}, {}};
  const auto matches = [&](const char* verb, std::size_t arguments) {
    return words.size() == arguments + 1 && words[0] == verb;
  };
  if (matches("stock", 1))
    return ask<stock>(stocks, words[1], show{});
  if (matches("stock", 3))
    return ask<stock>(stocks, words[1], restock{number(words[2]), number(words[3])});
  if (matches("book", 4))
    return ask<status>(trips, words[1], workflow::start{}, itinerary{words[2], words[3], words[4]});
  if (matches("approve", 2))
    return ask<status>(trips, words[1], approval{words[2]});
  if (matches("cancel", 1))
    return ask<status>(trips, words[1], workflow::cancel{});
  if (matches("status", 1))
    return ask<status>(trips, words[1], workflow::get_status{});
  if (matches("result", 1))
    return ask<booking>(trips, words[1], workflow::await_result{});
  return std::string{"error: expected "} + usage;
} catch (const std::exception& failure) {
  return std::string{"error: "} + failure.what();
}

} // namespace trip

struct config : caf::actor_system_config {
  std::string postgres;
  std::uint32_t approval_seconds = 24 * 3600;

  config() {
    caf_gossip::compat::use_work_sharing(*this);
    opt_group{custom_options_, "global"}
#ifdef WITH_POSTGRES
        .add(postgres, "postgres", "connection string; the default is the SQLite file trip.db")
#endif
        .add(approval_seconds, "approval-seconds", "time until an unapproved trip is undone");
  }

  auto open_store() const {
#ifdef WITH_POSTGRES
    if (!postgres.empty())
      return caf_gossip::postgres_store::open(postgres);
#endif
    return caf_gossip::sqlite_store::open("trip.db");
  }
};

int caf_main(caf::actor_system& sys, const config& cfg) {
  auto node = caf_gossip::cluster::of(sys);
  const caf_gossip::entity_options options{.store = or_throw(cfg.open_store()), .store_json = true};
  const auto partners = trip::host_partners(
      node, options, {trip::fake_provider::charge_card, trip::fake_provider::refund_card});
  const auto version_1 = std::bind_front(trip::book_trip, partners, cfg.approval_seconds * 1s);
  const auto trips = trip::saga::host(node, "trip", {{1, version_1}}, options);
  or_throw(node.start());
  or_throw(node.await_joined(60s));
  std::cout << "ready at " << to_string(node.self().address) << '\n'
            << "Enter " << trip::usage << ". Ctrl-D leaves." << std::endl;
  for (std::string line; std::getline(std::cin, line);)
    std::cout << "-> " + trip::execute(partners.stocks, trips, line) << std::endl;
  return 0;
}

CAF_GOSSIP_MAIN(caf::id_block::workflow, caf::id_block::trip)
