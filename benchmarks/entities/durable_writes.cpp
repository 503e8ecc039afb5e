/// Durable entities on PostgreSQL, beside plain statements to the same server. Run it through
/// benchmarks/entities/durable_writes, which starts and stops the server.
///
/// usage: bench_durable_writes ROUNDS CONNECTION_STRING [--outage | SQLITE_FILE]
///
/// `--outage` adds requests while the database is down. With a file, it measures only the cost of
/// `store_json`, in both databases.
///
/// Returns 1 if a request fails while the database is up, or succeeds while it is down.
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <future>
#include <iostream>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/stateful_actor.hpp>
#include <libpq-fe.h>

#include "benchmarks/entities/shared.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/postgres_store.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "seam/errors.hpp"
#include "seam/sending.hpp"
#include "test_seam/types.hpp"

namespace {

namespace compat = caf_gossip::compat;
using namespace std::chrono_literals;
using namespace entity_benchmark;
using std::chrono::steady_clock;

constexpr int entity_count = 1000;
constexpr int batch_size = 256; // the writes in flight, and the rows of the baseline's batch
constexpr std::size_t state_bytes = 100;
constexpr auto turn = 500ms;

double quantile(std::vector<double> values, double fraction) {
  std::sort(values.begin(), values.end());
  return values.at(static_cast<std::size_t>(fraction * static_cast<double>(values.size() - 1)));
}

struct measurement {
  /// In seconds, of successful and failed requests.
  std::vector<double> latencies;
  /// The number of failed requests by error message.
  std::map<std::string, std::size_t> errors;
  double seconds = 0;

  [[nodiscard]] double rate() const { return static_cast<double>(latencies.size()) / seconds; }
  [[nodiscard]] double latency() const { return quantile(latencies, 0.5); }
};

// -- the baseline: one prepared compare-and-set in each transaction, of one row or of a batch -----

class plain_statements {
public:
  explicit plain_statements(const std::string& connection_string)
      : connection_(PQconnectdb(connection_string.c_str()), PQfinish) {
    const auto setup = "SET synchronous_commit = on; SET enable_seqscan = off;"
                       "CREATE TABLE baseline (key int PRIMARY KEY, tag bigint, state bytea)"
                       " WITH (fillfactor = 80);" // as the store's table
                       "INSERT INTO baseline SELECT key, 0, '' FROM generate_series(0, "
                       + std::to_string(entity_count - 1) + ") key";
    affected_rows(PQexec(connection_.get(), setup.c_str()));
    affected_rows(PQprepare(connection_.get(), "write",
                            "UPDATE baseline SET tag = tag + 1, state = $3"
                            " WHERE key = $1 AND tag = $2",
                            3, nullptr));
    affected_rows(PQprepare(connection_.get(), "write_batch",
                            "UPDATE baseline SET tag = old_tag + 1, state = new_state"
                            " FROM unnest($1::int[], $2::bigint[], $3::bytea[])"
                            " AS writes (changed_key, old_tag, new_state)"
                            " WHERE key = changed_key AND tag = old_tag",
                            3, nullptr));
  }

  measurement measure() {
    measurement result;
    const std::string state(state_bytes, 'x');
    const auto begin = steady_clock::now();
    for (auto sent = begin; sent < begin + turn; sent = steady_clock::now(), ++writes_) {
      const auto key = std::to_string(writes_ % entity_count);
      const auto tag = std::to_string(writes_ / entity_count);
      const char* values[] = {key.c_str(), tag.c_str(), state.c_str()};
      if (affected_rows(PQexecPrepared(connection_.get(), "write", 3, values, nullptr, nullptr, 0))
          != "1")
        throw std::runtime_error{"the baseline statement has not updated its row"};
      result.latencies.push_back(seconds_since(sent));
    }
    result.seconds = seconds_since(begin);
    return result;
  }

  /// Returns writes per second.
  double measure_batches() {
    const std::string state(state_bytes, 'x');
    const auto begin = steady_clock::now();
    const auto writes_before = writes_;
    while (steady_clock::now() < begin + turn) {
      std::string keys;
      std::string tags;
      std::string states;
      for (int row = 0; row < batch_size; ++row, ++writes_) {
        const char separator = row == 0 ? '{' : ',';
        keys += separator + std::to_string(writes_ % entity_count);
        tags += separator + std::to_string(writes_ / entity_count);
        states += separator + state;
      }
      const char* arrays[] = {(keys += '}').c_str(), (tags += '}').c_str(),
                              (states += '}').c_str()};
      if (affected_rows(
              PQexecPrepared(connection_.get(), "write_batch", 3, arrays, nullptr, nullptr, 0))
          != std::to_string(batch_size))
        throw std::runtime_error{"the baseline statement has not updated all its rows"};
    }
    const auto rate = static_cast<double>(writes_ - writes_before) / seconds_since(begin);
    // The dead rows would slow down the next measurement of the baseline.
    affected_rows(PQexec(connection_.get(), "VACUUM baseline"));
    return rate;
  }

private:
  std::string affected_rows(PGresult* raw) {
    const std::unique_ptr<PGresult, void (*)(PGresult*)> result{raw, PQclear};
    if (PQresultStatus(raw) != PGRES_COMMAND_OK)
      throw std::runtime_error{PQerrorMessage(connection_.get())};
    return PQcmdTuples(raw);
  }

  std::unique_ptr<PGconn, void (*)(PGconn*)> connection_;
  std::int64_t writes_ = 0;
};

// -- entities -------------------------------------------------------------------------------------

struct counter {
  std::int32_t total = 0;
  std::string padding = std::string(state_bytes - 5, 'x');
};

CAF_GOSSIP_TEST_FIELDS(counter, x.total, x.padding)

caf::behavior make_counter(caf::stateful_actor<counter>* self, std::int32_t /*key*/) {
  return {[self](std::int32_t more) { return compat::state_of(self).total += more; }};
}

struct load {
  caf::actor region;
  int in_flight = 1;
  steady_clock::duration duration = turn;
  std::int32_t first_key = 0;
  std::int32_t keys = entity_count;
};

/// Keeps a number of writes in flight, to one entity after the other.
class load_generator final : public caf::event_based_actor {
public:
  load_generator(caf::actor_config& cfg, load plan, std::shared_ptr<std::promise<measurement>> out)
      : caf::event_based_actor(cfg), plan_(std::move(plan)), out_(std::move(out)) {}

  caf::behavior make_behavior() override {
    for (int i = 0; i < plan_.in_flight; ++i)
      send_next();
    return {};
  }

private:
  void send_next() {
    const auto sent = steady_clock::now();
    compat::request(this, plan_.region, caf::infinite, plan_.first_key + sent_++ % plan_.keys,
                    std::int32_t{1})
        .then([this, sent](std::int32_t) { complete(sent); },
              [this, sent](const caf::error& reason) {
                ++result_.errors[compat::render(system(), reason)];
                complete(sent);
              });
  }

  void complete(steady_clock::time_point sent) {
    result_.latencies.push_back(seconds_since(sent));
    if (steady_clock::now() < begin_ + plan_.duration) {
      send_next();
    } else if (std::cmp_equal(result_.latencies.size(), sent_)) {
      result_.seconds = seconds_since(begin_);
      out_->set_value(std::move(result_));
    }
  }

  const load plan_;
  const std::shared_ptr<std::promise<measurement>> out_;
  const steady_clock::time_point begin_ = steady_clock::now();
  std::int32_t sent_ = 0;
  measurement result_;
};

/// A member with two entity types, `plain` without a store and `durable` with one.
struct member {
  /// Hosts the entities if it has a store. Otherwise it only sends requests.
  member(const std::shared_ptr<caf_gossip::entity_store>& store,
         const std::vector<std::string>& seeds)
      : cfg(seeds) {
    plain = checked(store ? node.entities<std::int32_t>("plain", make_counter, {.copies = 0})
                          : node.entities<std::int32_t>("plain"));
    durable = checked(store ? node.entities<std::int32_t>("durable", make_counter, {.store = store})
                            : node.entities<std::int32_t>("durable"));
    start_and_join(node);
  }

  measurement run(const load& plan) {
    const auto done = std::make_shared<std::promise<measurement>>();
    auto result = done->get_future();
    sys.spawn<load_generator, caf::hidden>(plan, done);
    if (result.wait_for(plan.duration + 60s) != std::future_status::ready)
      throw std::runtime_error{"a request has had no response for 60 s"};
    return result.get();
  }

  measurement measure(const load& plan) {
    auto result = run(plan);
    if (!result.errors.empty())
      throw std::runtime_error{"a request failed: " + result.errors.begin()->first};
    return result;
  }

  settings cfg;
  caf::actor_system sys{cfg};
  caf_gossip::cluster node = caf_gossip::cluster::of(sys);
  caf::actor plain;
  caf::actor durable;
};

// -- the parts ------------------------------------------------------------------------------------

void print_rows(const std::map<std::string, std::vector<double>>& rows) {
  for (const auto& [label, values] : rows)
    std::printf("  %-48s %10.2f (%.2f to %.2f)\n", label.substr(2).c_str(), quantile(values, 0.5),
                quantile(values, 0), quantile(values, 1));
}

/// All variants take turns, and each ratio is computed within one round.
void compare(member& sender, plain_statements& baseline, int rounds) {
  // Activates all entities.
  sender.measure({sender.plain, entity_count});
  sender.measure({sender.durable, entity_count});
  std::map<std::string, std::vector<double>> rows;
  for (int round = 0; round < rounds; ++round) {
    const auto batched = sender.measure({sender.durable, batch_size});
    rows["8 rows per second, 256 in each statement"].push_back(baseline.measure_batches());
    const auto statements = baseline.measure();
    const auto single = sender.measure({sender.durable}).latency();
    const auto plain = sender.measure({sender.plain}).latency();
    rows["1 statements per second, one in each transaction"].push_back(statements.rate());
    rows["2 durable writes per second, 256 in flight"].push_back(batched.rate());
    rows["3 throughput ratio (goal: at least 5)"].push_back(batched.rate() / statements.rate());
    rows["4 one commit, us"].push_back(1e6 * statements.latency());
    rows["5 plain entity request, us"].push_back(1e6 * plain);
    rows["6 durable write, one in flight, us"].push_back(1e6 * single);
    rows["7 latency ratio (goal: at most 1.5)"].push_back(single / (plain + statements.latency()));
  }
  print_rows(rows);
}

void compare_json(const std::shared_ptr<caf_gossip::entity_store>& store, const char* database,
                  int rounds) {
  member sender{store, {}};
  const auto with_json = checked(sender.node.entities<std::int32_t>(
      "with_json", make_counter, {.store = store, .store_json = true}));
  std::printf("The cost of store_json with %s:\n", database);
  sender.measure({sender.durable, entity_count});
  sender.measure({with_json, entity_count});
  std::map<std::string, std::vector<double>> rows;
  for (int round = 0; round < rounds; ++round) {
    const auto rate = sender.measure({sender.durable, 256}).rate();
    const auto json_rate = sender.measure({with_json, 256}).rate();
    const auto latency = sender.measure({sender.durable}).latency();
    const auto json_latency = sender.measure({with_json}).latency();
    rows["1 writes per second, 256 in flight"].push_back(rate);
    rows["2 the same with JSON"].push_back(json_rate);
    rows["3 throughput ratio"].push_back(json_rate / rate);
    rows["4 one write in flight, us"].push_back(1e6 * latency);
    rows["5 the same with JSON, us"].push_back(1e6 * json_latency);
    rows["6 latency ratio"].push_back(json_latency / latency);
  }
  print_rows(rows);
}

double resident_mib() {
  double total_pages = 0;
  double resident_pages = 0;
  std::ifstream{"/proc/self/statm"} >> total_pages >> resident_pages;
  return resident_pages * static_cast<double>(sysconf(_SC_PAGESIZE)) / (1 << 20);
}

void ask_script(const char* command) {
  std::cout << command << std::endl;
  if (std::string done; !std::getline(std::cin, done))
    throw std::runtime_error{"expected a line on standard input"};
}

/// Each wave has 10 000 requests in flight: to the active entities, or to ids never used before.
void outage(member& sender) {
  constexpr int wave = 10'000;
  ask_script("stop the database");
  std::printf("Without the database; %.1f MiB resident at first:\n", resident_mib());
  for (int round = 0; round < 8; ++round) {
    const bool is_new = round % 2 == 1;
    const auto result = sender.run(
        {sender.durable, wave, 0s, is_new ? round * wave : 0, is_new ? wave : entity_count});
    std::size_t failed = 0;
    for (const auto& [text, count] : result.errors)
      failed += count;
    if (failed != wave)
      throw std::runtime_error{"a write was acknowledged without the database"};
    const auto& [text, count] =
        *std::max_element(result.errors.begin(), result.errors.end(),
                          [](const auto& a, const auto& b) { return a.second < b.second; });
    std::printf("  %s ids: %.1f MiB; %zu failed after %.1f to %.1f s; %zu with: %s\n",
                is_new ? "new" : "old", resident_mib(), failed, quantile(result.latencies, 0),
                quantile(result.latencies, 1), count, text.c_str());
  }
  ask_script("start the database");
  const auto begin = steady_clock::now();
  while (!sender.run({sender.durable, entity_count, 0s}).errors.empty())
    if (seconds_since(begin) > 60)
      throw std::runtime_error{"requests still fail 60 s after the database has started"};
  std::printf("All entities accept writes again after %.1f s.\n", seconds_since(begin));
}

} // namespace

int main(int argc, char** argv) try {
  if (argc < 3 || argc > 4 || std::atoi(argv[1]) < 1)
    throw std::runtime_error{
        "usage: bench_durable_writes ROUNDS CONNECTION_STRING [--outage | SQLITE_FILE]"};
  std::setvbuf(stdout, nullptr, _IOLBF, 0);
  const int rounds = std::atoi(argv[1]);
  const bool has_outage = argc == 4 && argv[3] == std::string{"--outage"};
  if (argc == 4 && !has_outage) {
    compare_json(checked(caf_gossip::postgres_store::open(argv[2])), "PostgreSQL", rounds);
    compare_json(checked(caf_gossip::sqlite_store::open(argv[3])), "SQLite", rounds);
    return 0;
  }
  plain_statements baseline{argv[2]};
  member host{checked(caf_gossip::postgres_store::open(argv[2])), {}};
  member peer{nullptr, {to_string(host.node.self().address)}};
  std::printf("Requests from another member; median of %d rounds (range):\n", rounds);
  compare(peer, baseline, rounds);
  std::printf("Requests from the host itself:\n");
  compare(host, baseline, rounds);
  if (has_outage)
    outage(peer);
  return 0;
} catch (const std::exception& failure) {
  std::cerr << "bench_durable_writes: " << failure.what() << '\n';
  return 1;
}
