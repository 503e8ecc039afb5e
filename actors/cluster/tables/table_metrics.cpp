#include "actors/cluster/tables/table_metrics.hpp"

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "actors/cluster/admin/family_writer.hpp"
#include "actors/cluster/admin/metric_writer.hpp"

namespace caf_gossip {

namespace {

struct table_sample {
  std::string table;
  data::table_statistics counted;
  bool is_ready = false;
  std::size_t problems = 0;
  std::uint64_t calls_refused = 0;
};

template <class Value>
void write_table_family(std::string& text, const std::vector<table_sample>& samples,
                        std::string_view field, std::string_view help, const Value& value_of) {
  family_writer out{text};
  out.begin("table_" + std::string{field}, help);
  for (const auto& sample : samples)
    out.add(escaped_label("table", sample.table), value_of(sample));
}

} // namespace

void write_table_metrics(std::string& text, const table_registry& registry,
                         const table_traffic& traffic) {
  using statistics = data::table_statistics;
  std::vector<table_sample> samples;
  for (const auto& table : registry.tables())
    samples.push_back(table->with([&](data::replica& replica, data::moment at) {
      return table_sample{replica.options().name, replica.statistics(), replica.is_ready(at),
                          replica.findings(at).size(), table->refusals().read().count};
    }));
  const auto write = [&](std::string_view field, std::string_view help, auto member) {
    write_table_family(text, samples, field, help,
                       [&](const table_sample& sample) { return sample.counted.*member; });
  };
  write_table_family(text, samples, "ready", "whether the table is loaded and up to date",
                     [](const table_sample& sample) { return sample.is_ready ? 1 : 0; });
  write_table_family(text, samples, "problems", "lasting problems, which gossipctl doctor explains",
                     [](const table_sample& sample) { return sample.problems; });
  write("rows", "rows, with tombstones and counter cells", &statistics::rows);
  write("bytes", "size that counts against table-bytes-max", &statistics::bytes);
  write("replicas", "members that have the table", &statistics::replicas);
  write("writers", "entries of the version vector", &statistics::writers);
  write("lag", "known writes that this node has not applied", &statistics::lag);
  write("waiters", "calls that wait for loading or storage", &statistics::waiters);
  write("subscriptions", "subscribed actors", &statistics::subscriptions);
  write("writes_total", "writes of this node", &statistics::writes);
  write("writes_refused_total", "writes that have failed", &statistics::writes_refused);
  write("rows_received_total", "rows from other members", &statistics::rows_received);
  write("duplicates_total", "received rows that were known", &statistics::duplicates);
  write("pulls_completed_total", "loads and repairs", &statistics::pulls_completed);
  write("pulls_failed_total", "abandoned loads and repairs", &statistics::pulls_failed);
  write("rows_dropped_total", "old writes that this node has lost at its return",
        &statistics::rows_dropped);
  write("snapshots_total", "rewrites of the journal", &statistics::snapshots);
  write("subscriptions_restarted_total", "new snapshots for slow subscribers",
        &statistics::subscriptions_restarted);
  write_table_family(text, samples, "calls_refused_total",
                     "calls that met a limit, an invalid argument or a value of another type",
                     [](const table_sample& sample) { return sample.calls_refused; });
  metric_writer all_tables{text, "tables"};
  all_tables.write("bytes_sent", traffic.bytes_sent);
  all_tables.write("sends_failed", traffic.sends_failed);
  all_tables.write("messages_invalid", traffic.messages_invalid);
}

} // namespace caf_gossip
