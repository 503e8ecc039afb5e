/// How long a node that has just come waits for the state of its cluster, and the next change after
/// many: first_transfer [ENTRIES [NEWCOMERS [MEMBERS]]], by default 4000 1 2.
///
/// Each node is an actor system of its own. They talk over loopback, with the default settings but
/// for the bounds of the state. The entries have 100 bytes and are shared among the members.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <iostream>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>

#include "caf_gossip/cluster.hpp"
#include "seam/runtime.hpp"

using namespace caf_gossip;
using namespace std::chrono_literals;
using std::chrono::steady_clock;

namespace {

constexpr std::size_t value_bytes = 100;

double ms_since(steady_clock::time_point begun) {
  return std::chrono::duration<double, std::milli>(steady_clock::now() - begun).count();
}

void require(const expected<void>& done) {
  if (done)
    return;
  std::cerr << to_string(done.error()) << '\n';
  std::exit(1);
}

class node {
public:
  explicit node(const std::string& seed) {
    compat::set_policy(cfg_, "sharing");
    cfg_.set(compat::option_name("scheduler.max-threads"), 2);
    load(cfg_);
    cfg_.set("gossip.actors-dispatch", "inline");
    const auto put = [&](const std::string& name, auto value) {
      caf::put(cfg_.content, "gossip." + name, value);
    };
    put("bind-address", std::string{"127.0.0.1"});
    put("state-keys-max", 200'000);
    put("state-member-bytes-max", 64 << 20);
    if (!seed.empty())
      put("seeds", std::vector<std::string>{seed});
    sys_ = std::make_unique<caf::actor_system>(cfg_);
    require(facade().start());
  }

  [[nodiscard]] cluster facade() const { return cluster::of(*sys_); }

  void write(const std::string& key, char what = 'x') const {
    require(facade().set_state(key, byte_buffer(value_bytes, static_cast<std::uint8_t>(what))));
  }

  /// Returns how many entries of all members this node has.
  [[nodiscard]] std::uint64_t entries() const { return facade().status()->entries; }

private:
  caf::actor_system_config cfg_;
  std::unique_ptr<caf::actor_system> sys_;
};

using nodes = std::vector<std::unique_ptr<node>>;

/// Prints how long the last member waits for a change that the first one makes.
void change_one(const nodes& members, char to, const std::string& when) {
  const auto begun = steady_clock::now();
  members.front()->write("single", to);
  for (const auto& one : members)
    require(one->facade().await_state(
        [to](const cluster& here) {
          const auto all = here.get_state("single");
          return std::any_of(all->begin(), all->end(), [to](const auto& of) {
            return of.second.value == byte_buffer(value_bytes, static_cast<std::uint8_t>(to));
          });
        },
        10s));
  std::cout << "one change " << when << ": " << ms_since(begun) << " ms\n";
}

} // namespace

int main(int argc, char** argv) {
  const auto argument = [&](int which, int otherwise) {
    return argc > which ? std::atoi(argv[which]) : otherwise;
  };
  const auto entries = static_cast<std::size_t>(argument(1, 4000));
  const auto newcomers = argument(2, 1);
  const auto members = static_cast<std::size_t>(argument(3, 2));

  nodes all;
  all.push_back(std::make_unique<node>(""));
  const auto seed = to_string(all.front()->facade().self().address);
  while (all.size() < members)
    all.push_back(std::make_unique<node>(seed));
  for (const auto& one : all)
    require(one->facade().await_joined(30s));

  auto begun = steady_clock::now();
  for (std::size_t i = 0; i < entries; ++i)
    all[i % members]->write("key" + std::to_string(i));
  std::cout << entries << " entries written: " << ms_since(begun) << " ms\n";
  change_one(all, '1', "at once afterwards");
  const auto has_all = [&](const auto& one) { return one->entries() >= entries; };
  while (!std::all_of(all.begin(), all.end(), has_all))
    std::this_thread::sleep_for(1ms);
  std::cout << "all members have them: " << ms_since(begun) << " ms\n";
  change_one(all, '2', "then");

  begun = steady_clock::now();
  std::vector<std::thread> starting;
  nodes come(static_cast<std::size_t>(newcomers));
  for (auto& place : come)
    starting.emplace_back([&] {
      place = std::make_unique<node>(seed);
      require(place->facade().await_joined(60s));
    });
  for (auto& one : starting)
    one.join();
  std::cout << "newcomers joined: " << ms_since(begun) << " ms\n";
  if (!std::all_of(come.begin(), come.end(), has_all))
    return std::cerr << "a newcomer has joined without the whole state\n", 1;
  for (auto& one : come)
    all.push_back(std::move(one));
  change_one(all, '3', "after the join");
  return 0;
}
