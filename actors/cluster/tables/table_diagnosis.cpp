#include "actors/cluster/tables/table_diagnosis.hpp"

#include <algorithm>
#include <optional>

#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/membership/partition_rule.hpp"

namespace caf_gossip {

namespace {

constexpr const char* table_limit_advice =
    "remove rows, or raise gossip.table-bytes-max on all members";

/// Decodes one page, because a value of another type can be in any row of a large table. The reads
/// of the program report the others.
std::optional<finding> other_type_finding(shared_table& table) {
  const auto print = table.format().print;
  const auto page = print == nullptr ? shared_table::row_page{}
                                     : table.list(0).value_or(shared_table::row_page{});
  const auto found = std::ranges::find_if(
      page.rows, [&](const table_row& row) { return !print(row.value).has_value(); });
  if (found == page.rows.end())
    return std::nullopt;
  return finding{"the table " + in_quotes(table.options().name)
                     + " has values of another type, such as that of " + in_quotes(found->key),
                 "overwrite or erase these rows, and give a changed type a new table"};
}

std::optional<finding> refusal_finding(const refusal_log& log, doctor_window<std::uint64_t>& window,
                                       bool is_poll) {
  const auto [count, last] = log.read();
  const auto recent = count - window.baseline_for(count, is_poll);
  if (recent == 0)
    return std::nullopt;
  return finding{
      (recent == 1 ? "a call has failed: " : std::to_string(recent) + " calls have failed, last: ")
          + last.text,
      last.code == errc::limit_reached
          ? "stay below that limit; gossip.table-bytes-max sets the size of all tables"
          : "correct the program or its input"};
}

} // namespace

finding describe_finding(const shared_table& table, const data::finding& found) {
  const auto& name = table.options().name;
  const auto says = [&](const char* state, std::string advice) {
    return finding{"the table " + in_quotes(name) + " " + state + ": " + found.text,
                   std::move(advice)};
  };
  const auto force_load =
      "`gossipctl data force-load " + (name.starts_with('-') ? "-- " + name : name) + "`";
  const auto give_up = found.absent.empty() ? "run " + force_load
                                            : "run " + remove_voter_commands(found.absent)
                                                  + " if it is gone for good, or " + force_load;
  switch (found.cause) {
    case data::problem::not_loaded:
      return says("is not loaded",
                  "wait, or start the missing members; to do without their rows, " + give_up);
    case data::problem::catching_up:
      return says("has not caught up since this node was cut off",
                  "wait, or start the missing members; to do without their rows, " + give_up);
    case data::problem::no_quorum:
      return says("confirms no write",
                  "start or reconnect the missing members, or wait for one disk with "
                  "await_stored(1, limit); to do without their rows, "
                      + give_up);
    case data::problem::dropped_writes:
      return says(
          "has dropped old writes of this node",
          "write them again if they still apply; this node was away until it lost its seat");
    case data::problem::no_room:
      return says("lacks rows of other members", table_limit_advice);
    case data::problem::at_limit:
      return says("is full", table_limit_advice);
    case data::problem::storage:
      return says("refuses writes, because its journal has failed",
                  "free or repair the disk of gossip.state-dir; the node retries by itself");
    case data::problem::own_clock:
    case data::problem::peer_clock:
    case data::problem::early_expiry:
      return says("is affected by a wrong clock", "run NTP on all hosts");
    case data::problem::other_kind:
      return says("is not replicated to all members", "give the two tables different names");
    case data::problem::damaged:
      break;
  }
  return says("has found its journal damaged",
              "check the disk; the table gets the rows of other members, and once it has loaded "
              "the file is kept with the ending .unusable");
}

std::string why_waits_fail(shared_table& table) {
  auto cause = table.obstacle();
  for (auto& found :
       table.with([](data::replica&replica, data::moment at) { return replica.findings(at); }))
    if (!cause && found.cause == data::problem::no_quorum)
      cause = std::move(found);
  return cause ? "; " + cause->text + "; " + describe_finding(table, *cause).advice : "";
}

std::vector<finding> findings_of(shared_table& table) {
  std::vector<finding> findings;
  for (const auto& found :
       table.with([](data::replica&replica, data::moment at) { return replica.findings(at); }))
    findings.push_back(describe_finding(table, found));
  if (auto other_type = other_type_finding(table))
    findings.push_back(std::move(*other_type));
  return findings;
}

void table_diagnosis::diagnose(const table_registry& registry, std::vector<finding>& findings,
                               bool is_poll) {
  if (auto refused = refusal_finding(registry.refusals(), open_window_, is_poll))
    findings.push_back(std::move(*refused));
  for (const auto& table : registry.tables()) {
    // The node's readiness may have reported one of them already.
    for (auto& found : findings_of(*table))
      if (std::ranges::count(findings, found.what, &finding::what) == 0)
        findings.push_back(std::move(found));
    if (auto refused =
            refusal_finding(table->refusals(), call_windows_[table->options().name], is_poll))
      findings.push_back(std::move(*refused));
  }
}

} // namespace caf_gossip
