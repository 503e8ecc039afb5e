/// A host or the client of benchmarks/feed/run.py.
///
/// Prints JSON lines: its address, and then the result of each input line "ID COMMAND NUMBER".
///
///   plain COUNT, event COUNT   makes that many writes, without or with one event each
///   watch COUNT                returns the microseconds from each request until its event arrives
///   fill COUNT                 adds that many events to each source
///   follow, handled            starts the follower; counts its handler's runs on this host
///   total                      returns the follower's count, or -1 after a misplaced event
///   scan                       counts all events with `read_events`
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <iostream>
#include <memory>
#include <sstream>
#include <stdexcept>
#include <string>
#include <thread>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/stateful_actor.hpp>

#include "caf_gossip/caf_error.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/feed.hpp"
#include "caf_gossip/main.hpp"
#include "caf_gossip/portable.hpp"
#include "caf_gossip/postgres_store.hpp"

namespace {

namespace compat = caf_gossip::compat;
using caf_gossip::or_throw;
using namespace std::chrono_literals;

constexpr int source_count = 1000;
constexpr int writes_in_flight = 256;
constexpr std::size_t state_bytes = 100;

std::atomic<int> handled{0};

struct settings : caf::actor_system_config {
  settings() {
    opt_group{custom_options_, "global"}
        .add(postgres, "postgres", "the connection string")
        .add(has_events, "events", "sets entity_options::events");
    caf_gossip::load(*this);
  }

  std::string postgres;
  bool has_events = false;
};

/// An event has its index in its turn, and the number of that turn's events.
caf::behavior make_source(caf::stateful_actor<std::string>* self, int /*id*/) {
  return {[self, &state = compat::state_of(self)](int events) {
    state.assign(state_bytes, state.starts_with('a') ? 'b' : 'a');
    for (int index = 0; index < events; ++index)
      caf_gossip::add_event(self, index, events);
    return events;
  }};
}

struct totals {
  int count = 0;
  /// For each source.
  std::string next_index = std::string(source_count, '\0');
};

template <class Inspector>
caf_gossip::detail::inspect_result<Inspector> inspect(Inspector& f, totals& x) {
  return compat::fields(f, x, "count", x.count, "next_index", x.next_index);
}

caf::behavior make_follower(caf::stateful_actor<totals>* self, int /*id*/) {
  auto& state = compat::state_of(self);
  return {[&state](int source, int index, int events) {
            auto& next = state.next_index.at(static_cast<std::size_t>(source));
            state.count = next == index && state.count >= 0 ? state.count + 1 : -1;
            next = static_cast<char>((index + 1) % events);
            ++handled;
          },
          [&state](bool /*read*/) { return state.count; }};
}

void write_next(caf::event_based_actor* self, const caf::actor& sources, int events,
                int* remaining) {
  if (*remaining > 0)
    compat::mail(self, --*remaining % source_count, events)
        .request(sources, 60s)
        .then([=](int) { write_next(self, sources, events, remaining); },
              [](const caf::error& failure) {
                std::cerr << "a write has failed: " << caf_gossip::from_caf(failure).text << '\n';
                std::_Exit(1);
              });
}

struct commands {
  caf::actor_system& sys;
  std::shared_ptr<caf_gossip::entity_store> store;
  caf::actor sources{};
  caf::actor followers{};

  void write(int count, int events) const {
    caf::scoped_actor {
      sys
      } -> wait_for(sys.spawn([&](caf::event_based_actor* self) {
        for (int started = 0; started < writes_in_flight; ++started)
          write_next(self, sources, events, &count);
      }));
  }

  [[nodiscard]] std::string watch(int count) const {
    const caf::scoped_actor self{sys};
    or_throw(caf_gossip::watch_events(caf_gossip::cluster::of(sys), store,
                                      {.after = or_throw(caf_gossip::feed_head(store))},
                                      caf::actor_cast<caf::actor>(self)));
    std::string latencies;
    for (int id = 0; id < count; ++id) {
      std::this_thread::sleep_for(1ms * (id * 37 % 100)); // out of step with any timer
      const auto begin = std::chrono::steady_clock::now();
      or_throw(compat::call<int>(self, sources, 60s, id, 1));
      self->receive([id](const caf_gossip::event_page& page) {
        if (page.events.size() != 1 || page.events.front().id != std::to_string(id))
          throw std::runtime_error{"the watcher has got the wrong events"};
        return true;
      });
      latencies +=
          (id == 0 ? "" : ",") + std::to_string((std::chrono::steady_clock::now() - begin) / 1us);
    }
    return '[' + latencies + ']';
  }

  [[nodiscard]] std::size_t scan() const {
    std::size_t count = 0;
    for (caf_gossip::event_page page{.has_more = true}; page.has_more; count += page.events.size())
      page = or_throw(caf_gossip::read_events(store, {.after = page.next}));
    return count;
  }

  [[nodiscard]] std::string run(const std::string& command, int count) const {
    if (command == "watch")
      return watch(count);
    if (command == "scan")
      return std::to_string(scan());
    if (command == "total")
      return std::to_string(
          or_throw(compat::call<int>(caf::scoped_actor{sys}, followers, 60s, 0, true)));
    if (command == "follow")
      or_throw(caf_gossip::follow(caf_gossip::cluster::of(sys), "totals", sources, followers, 0));
    else if (command == "fill")
      write(source_count, count);
    else if (command != "handled")
      write(count, command == "event" ? 1 : 0);
    return std::to_string(handled);
  }
};

void run(settings& cfg) {
  caf::actor_system sys{cfg};
  auto node = caf_gossip::cluster::of(sys);
  commands all{sys, or_throw(caf_gossip::postgres_store::open(cfg.postgres))};
  const bool is_client = get_or(cfg, "gossip.mode", "member") == "client";
  all.sources =
      or_throw(is_client ? node.entities<int>("source")
                         : node.entities<int>("source", make_source,
                                              {.store = all.store, .events = cfg.has_events}));
  all.followers =
      or_throw(is_client ? node.entities<int>("totals")
                         : node.entities<int>("totals", make_follower, {.store = all.store}));
  or_throw(node.start().and_then([&] { return node.await_joined(60s); }));
  std::cout << R"({"id":0,"value":")" << to_string(node.self().address) << "\"}" << std::endl;
  for (std::string line; std::getline(std::cin, line);) {
    std::string id;
    std::string command;
    int count = 0;
    std::istringstream{line} >> id >> command >> count;
    const auto result = all.run(command, count);
    std::cout << R"({"id":)" << id << R"(,"value":)" << result << '}' << std::endl;
  }
}

} // namespace

int main(int argc, char** argv) try {
  settings cfg;
  or_throw(caf_gossip::parse(cfg, argc, argv));
  run(cfg);
  return 0;
} catch (const std::exception& failure) {
  std::cerr << "bench_feed_node: " << failure.what() << '\n';
  return 1;
}
