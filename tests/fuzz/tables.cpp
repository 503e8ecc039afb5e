#include <chrono>
#include <string>
#include <utility>
#include <variant>

#include "caf_gossip/tables/replica.hpp"
#include "caf_gossip/wire/data_codec.hpp"
#include "caf_gossip/wire/data_journal.hpp"
#include "tests/fuzz/targets.hpp"
#include "tests/support/tables/new_cluster.hpp"

namespace caf_gossip::fuzz {

namespace {

data::table_options fuzzed_table(const std::string& name, data::table_kind kind) {
  data::table_options options;
  options.name = name;
  options.kind = kind;
  return options;
}

/// All that a replica sends and records can be read again.
void require_readable(const data::outcome& effects) {
  for (const auto& out : effects.messages)
    require(wire::decode_data_message(wire::encode_data(out.content).value()) == out.content,
            "a replica sends valid messages");
  for (const auto& [sequence, record] : effects.records)
    require(wire::decode_data_record(wire::encode_data(record).value()) == record,
            "a replica writes valid records");
}

void restore_and_sweep(input file) {
  for (const auto kind :
       {data::table_kind::map, data::table_kind::expiring_set, data::table_kind::counters}) {
    data::replica table{fuzzed_table("fuzzed", kind), 1};
    const auto read =
        wire::read_journal(file, [&](const auto& record) { return table.restore(record); });
    if (!read)
      continue;
    require(*read > 0 && *read <= file.size(), "a journal ends within its file");
    data::moment at{{}, unix_time{std::chrono::days{20'000}}};
    table.force_load(at);
    table.set_members(at, test::new_cluster());
    for (unsigned round = 0; round < data::rounds_per_sweep; ++round) {
      at.now += data::round_interval;
      table.tick(at);
    }
    require_readable(table.take_outcome());
  }
}

} // namespace

void table_message(input bytes) {
  auto msg = wire::decode_data_message(bytes);
  if (!msg)
    return;
  require(wire::decode_data_message(wire::encode_data(*msg).value()) == *msg,
          "a message keeps its fields");
  const member_ref sender{"sender", 1, {}};
  const data::moment at{{}, msg->header.sent_at};
  data::replica table{fuzzed_table(msg->header.table, msg->header.kind), 1};
  table.set_members(at, test::new_cluster({sender}));
  table.receive(at, sender, {msg->header, data::status{}});
  // A page counts only as the response to the replica's own pull.
  for (const auto& out : table.take_outcome().messages)
    if (const auto* request = std::get_if<data::pull_request>(&out.content.body))
      if (auto* page = std::get_if<data::page>(&msg->body))
        page->pull = request->pull;
  table.receive(at, sender, std::move(*msg));
  table.force_load(at);
  require_readable(table.take_outcome());
}

void table_journal(input bytes) {
  restore_and_sweep(bytes);
  // The fuzzer cannot guess checksums, so the bytes are also the body of a sound record.
  wire::bytes file;
  if (const auto record = wire::decode_data_record(bytes))
    if (wire::append_journal_record(file, *record))
      restore_and_sweep(file);
}

} // namespace caf_gossip::fuzz
