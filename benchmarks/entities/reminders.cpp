/// The cost of reminders: of setting and firing them, and of keeping many in a store.
///
/// usage: bench_reminders COUNT [CONNECTION_STRING]
///
/// It fires COUNT / 100 and COUNT / 10 reminders, and stores COUNT. The SQLite file is in TMPDIR.
/// Returns 1 if a reminder does not fire exactly once.
#include <malloc.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <ctime>
#include <exception>
#include <filesystem>
#include <functional>
#include <iostream>
#include <memory>
#include <stdexcept>
#include <string>
#include <system_error>
#include <thread>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/stateful_actor.hpp>

#include "benchmarks/entities/shared.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/conditional_store.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/postgres_store.hpp"
#include "caf_gossip/reminders.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "seam/errors.hpp"
#include "seam/sending.hpp"
#include "test_seam/types.hpp"

namespace {

namespace compat = caf_gossip::compat;
using namespace std::chrono_literals;
using namespace entity_benchmark;
using std::chrono::steady_clock;
using std::chrono::system_clock;

using store_ptr = std::shared_ptr<caf_gossip::entity_store>;
using store_opener = std::function<store_ptr()>;

constexpr std::int32_t requests_in_flight = 256;
constexpr auto idle_time = 10s;

std::atomic<std::int32_t> fired{0};

struct alarm_clock {
  std::int32_t rings = 0;
};

CAF_GOSSIP_TEST_FIELDS(alarm_clock, x.rings)

caf::behavior make_alarm_clock(caf::stateful_actor<alarm_clock>* self, std::int32_t /*key*/) {
  return {
      [self](caf::timestamp due) {
        caf_gossip::set_reminder(self, "alarm", due, caf::tick_atom{});
        return true;
      },
      [self](caf::tick_atom) {
        ++compat::state_of(self).rings;
        ++fired;
      },
      [self](caf::get_atom) { return caf_gossip::reminder_due(self, "alarm").has_value(); },
      [self](std::int32_t rings) { return compat::state_of(self).rings == rings; },
  };
}

double cpu_seconds() {
  return static_cast<double>(std::clock()) / CLOCKS_PER_SEC;
}

double heap_mib() {
  const auto heap = mallinfo2();
  return static_cast<double>(heap.uordblks + heap.hblkhd) / (1 << 20);
}

struct host {
  host(const std::string& type, const store_ptr& store)
      : clocks(checked(node.entities<std::int32_t>(type, make_alarm_clock,
                                                   {.wait = 60s, .copies = 0, .store = store}))) {
    start_and_join(node);
  }

  /// Each entity from `first` to before `end` must respond with true.
  template <class Value>
  void ask_each(std::int32_t first, std::int32_t end, Value value) {
    caf::scoped_actor self{sys};
    while (first < end) {
      std::vector<decltype(compat::request(self, clocks, caf::infinite, first, value))> responses;
      for (const auto last = std::min(end, first + requests_in_flight); first < last; ++first)
        responses.push_back(compat::request(self, clocks, caf::infinite, first, value));
      std::string failure;
      for (auto& response : responses)
        std::move(response).receive(
            [&](bool holds) { failure = holds ? failure : "an entity has a wrong state"; },
            [&](const caf::error& reason) { failure = compat::render(sys, reason); });
      if (!failure.empty())
        throw std::runtime_error{failure};
    }
  }

  settings cfg;
  caf::actor_system sys{cfg};
  caf_gossip::cluster node = caf_gossip::cluster::of(sys);
  caf::actor clocks;
};

/// Returns the CPU time of this process for `count` reminders that are all due at one time.
double set_and_fire(const store_ptr& store, std::int32_t count) {
  host member{"fire-" + std::to_string(count), store};
  fired = 0;
  const auto before = cpu_seconds();
  const caf::timestamp due = system_clock::now() + 500ms + count * 200us;
  member.ask_each(0, count, due);
  const auto pending = count - fired;
  while (fired < count) {
    if (system_clock::now() > due + 10min)
      throw std::runtime_error{std::to_string(count - fired) + " reminders have not fired"};
    std::this_thread::sleep_for(20ms);
  }
  const auto used = cpu_seconds() - before;
  member.ask_each(0, count, std::int32_t{1});
  std::printf("  %d reminders, %d pending at once: %.2f s of CPU, %.1f us each\n", count, pending,
              used, 1e6 * used / count);
  return used;
}

/// Copies the record of a real entity to the keys below `count`, with a reminder for tomorrow.
void fill(const store_ptr& store, const std::string& type, std::int32_t count) {
  const auto key_of = [](std::int32_t id) {
    const auto bytes = checked(caf_gossip::to_bytes(id));
    return std::string{bytes.begin(), bytes.end()};
  };
  host{type, store}.ask_each(0, 1, caf::timestamp{system_clock::now() + 24h});
  const auto original = checked(store->load(type, key_of(0)));
  auto record = checked(caf_gossip::decode_record(original));
  std::vector<caf_gossip::store_write> writes;
  for (std::int32_t id = 1; id < count; ++id) {
    const auto due = ++record.reminders.at(0).due;
    const auto key = key_of(id);
    writes.push_back({key, encode_record(record, record.state), caf_gossip::no_row,
                      caf_gossip::first_write_tag,
                      caf_gossip::shard_of(key, caf_gossip::shard_count), due});
    if (writes.size() < 4096 && id + 1 < count)
      continue;
    for (const auto& result :
         dynamic_cast<caf_gossip::conditional_store&>(*store).write_rows(type, writes))
      if (result.status != caf_gossip::write_status::done)
        throw std::runtime_error{"cannot fill the store: " + result.reason};
    writes.clear();
  }
}

/// The CPU time includes the host's first scans of the store.
void idle_with(const store_opener& open, std::int32_t count) {
  const auto type = "idle-" + std::to_string(count);
  fill(open(), type, count);
  const auto heap_before = heap_mib();
  host member{type, open()};
  const auto begin = steady_clock::now();
  const auto cpu_before = cpu_seconds();
  std::this_thread::sleep_for(idle_time);
  std::printf("  idle with %d pending: %.2f %% of a core (goal: below 1), %.2f MiB of heap\n",
              count, 100 * (cpu_seconds() - cpu_before) / seconds_since(begin),
              heap_mib() - heap_before);
  member.ask_each(count - 1, count, caf::get_atom{});
}

void measure(const char* title, const store_opener& open, std::int32_t count) {
  std::printf("%s:\n", title);
  const auto few = set_and_fire(open(), count / 100);
  const auto many = set_and_fire(open(), count / 10);
  std::printf("  ten times the reminders: %.1f times the work (goal: about 10)\n", many / few);
  if (open())
    for (const auto pending : {1, count})
      idle_with(open, pending);
}

struct scratch_directory {
  scratch_directory() { std::filesystem::create_directory(path); }
  scratch_directory(const scratch_directory&) = delete;
  scratch_directory& operator=(const scratch_directory&) = delete;
  ~scratch_directory() {
    std::error_code ignored;
    std::filesystem::remove_all(path, ignored);
  }

  std::filesystem::path path =
      std::filesystem::temp_directory_path() / ("bench_reminders-" + std::to_string(getpid()));
};

} // namespace

int main(int argc, char** argv) try {
  const int count = argc == 2 || argc == 3 ? std::stoi(argv[1]) : 0;
  if (count < 100 || count > 1'000'000)
    throw std::runtime_error{
        "usage: bench_reminders COUNT [CONNECTION_STRING]; COUNT is from 100 to 1000000"};
  std::setvbuf(stdout, nullptr, _IOLBF, 0);
  const scratch_directory directory;
  const auto no_store = [] { return store_ptr{}; };
  const auto sqlite = [&] {
    return checked(caf_gossip::sqlite_store::open(directory.path / "db"));
  };
  const auto postgres = [&] { return checked(caf_gossip::postgres_store::open(argv[2], {60s})); };
  measure("Without a store", no_store, count);
  measure("SQLite", sqlite, count);
  if (argc == 3)
    measure("PostgreSQL", postgres, count);
  return 0;
} catch (const std::exception& failure) {
  std::cerr << "bench_reminders: " << failure.what() << '\n';
  return 1;
}
