/// What encryption and authentication cost a frame of about 1 KiB, and what a signature costs.
#include <span>

#include <benchmark/benchmark.h>

#include "benchmarks/samples.hpp"
#include "caf_gossip/net/keys/frame_proof.hpp"
#include "caf_gossip/net/keys/node_keys.hpp"
#include "caf_gossip/net/keys/sealer.hpp"
#include "caf_gossip/wire/codec.hpp"
#include "tests/support/net/key_file.hpp"

namespace caf_gossip::benchmarks {

namespace {

constexpr std::size_t frame_bytes_max = std::size_t{1} << 20U;
constexpr std::size_t record_count = 24;

wire::bytes sample_frame() {
  const auto records = sample_records(record_count, 0);
  const delta updates{107, {records.begin(), records.end()}};
  return wire::encode({sample_envelope(), membership_payload{updates}}, frame_bytes_max).value();
}

void seal(benchmark::State& state) {
  const test::key_file keys;
  net::sealer sut{keys.path()};
  (void)sut.read_keys();
  const auto frame = sample_frame();
  for (auto _ : state)
    benchmark::DoNotOptimize(sut.seal(frame));
  state.counters["bytes"] = static_cast<double>(frame.size());
}

enum class protection { none, sealed, proved };

/// Opens, proves and reads a frame. Each one comes once.
void receive(benchmark::State& state, protection how) {
  const test::key_file keys;
  net::sealer sut{how == protection::none ? "" : keys.path()};
  (void)sut.read_keys();
  const auto frame = sample_frame();
  const auto sender = sample_envelope().sender.id;
  const statement hello{"hello"};
  net::node_keys theirs{sender, "cluster", {1}, {}};
  net::node_keys ours{"receiver", "cluster", {2}, {}};
  theirs.remember("receiver", ours.introduce(hello));
  ours.remember(sender, theirs.introduce(hello));
  constexpr std::size_t batch = 1024;
  std::vector<wire::bytes> frames(batch);
  std::size_t next = batch;
  for (auto _ : state) {
    if (next == batch) {
      state.PauseTiming();
      for (auto& one : frames) {
        const auto nonce = sut.next_nonce();
        auto data = frame;
        net::add_frame_proof(data, nonce, "receiver", theirs);
        one = sut.seal(std::move(data), nonce).value();
      }
      next = 0;
      state.ResumeTiming();
    }
    const auto opened = sut.open(frames[next++]).value();
    const auto read = wire::decode(opened.frame, frame_bytes_max).value();
    if (how == protection::proved
        && net::check_sender(read, opened.frame, opened.unique, ours) != net::sender_proof::right)
      state.SkipWithError("the proof is wrong");
    benchmark::DoNotOptimize(sut.is_new(opened.unique, sender));
  }
}

const statement sample = statement{"entry"}.add("key").add(std::string(100, 'x')).add(7);

void sign(benchmark::State& state) {
  const net::node_keys own{"a", "cluster", {1}, {}};
  for (auto _ : state)
    benchmark::DoNotOptimize(own.sign(sample));
}

/// What a new entry or record of another member costs more with `security-trust=pinned`.
void verify(benchmark::State& state) {
  const net::node_keys other{"b", "cluster", {2}, {}};
  net::node_keys own{"a", "cluster", {1}, {}};
  own.remember("b", other.introduce(sample));
  const auto signature = other.sign(sample);
  for (auto _ : state)
    benchmark::DoNotOptimize(own.verify("b", sample, signature));
}

BENCHMARK(seal);
BENCHMARK_CAPTURE(receive, plain, protection::none);
BENCHMARK_CAPTURE(receive, sealed, protection::sealed);
BENCHMARK_CAPTURE(receive, proved, protection::proved);
BENCHMARK(sign);
BENCHMARK(verify);

} // namespace

} // namespace caf_gossip::benchmarks

BENCHMARK_MAIN();
